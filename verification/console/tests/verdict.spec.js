/** @file The findings that come from stored facts, and not from a consumer's complaint. */
import { fileURLToPath } from "node:url";
import { expect } from "@playwright/test";
import { Cluster } from "./cluster.js";
import { test } from "./console-page.js";

const FIXTURE = fileURLToPath(new URL("../src/test/java/io/raftlog/console/VerdictFixture.java", import.meta.url));

test("reports lost records, another member's full disk, and a failing election", ({ ui, page }) =>
  Cluster.run(FIXTURE, async (cluster) => {
    await ui.signIn(cluster);
    await expect(ui.rows("Findings", "sender of log mails has lost")).toContainText(/Problem.*up to 3 records/s);
    await expect(ui.rows("Findings", "n3 has a full disk")).toContainText("Problem");
    await expect(ui.rows("Members", "This member")).toContainText(/\d [KMGT]iB/);
    await expect(ui.rows("Members", /^\s*n3/)).toContainText(/full disk.*unknown/s);
    await expect(ui.rows("Logs", "mails")).toContainText(/\d (Ki)?B/);
    await expect(ui.card("State machines")).toContainText("election importer is held by n2");
    await expect(ui.card("State machines")).toContainText("the table is 0% full");
    await expect(ui.rows("Findings", "nightly-report")).toContainText(/Warning.*keeps changing hands/s);
    await expect(ui.card("Findings")).not.toContainText("subscription");

    await ui.openSection("Consumer groups");
    await expect(ui.rows("Groups")).toHaveText([/sender.*Lost records/s, /archive/]);
    await page.setViewportSize({ width: 375, height: 800 });
    await expect(ui.rows("Groups", "sender").getByRole("cell", { name: "5", exact: true })).toBeInViewport({
      ratio: 1,
    });

    await ui.link("sender").click();
    await expect(page.getByText("up to 3 records were trimmed")).toHaveCount(1);
    await ui.button("Resume").click();
    await expect(ui.dialog).toContainText("resuming does not restore them");
    await ui.confirm("Cancel");
    await ui.button("Skip trimmed records").click();
    await ui.confirm("Skip trimmed records", "Skipped the trimmed records before offset 3.");
    await expect(ui.figure("State")).toHaveText("Paused");
    await expect(ui.figure("Lag")).toHaveText("2");
  }));
