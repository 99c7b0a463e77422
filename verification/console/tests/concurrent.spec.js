/** @file Changes that another operator, or the group itself, overtakes. */
/** @import { Page } from "@playwright/test" */
import { expect } from "@playwright/test";
import { Cluster, FIXTURE } from "./cluster.js";
import { test } from "./console-page.js";

const PAYOUTS = ["refunds", "payouts", "failed"];

/**
 * Keeps the page at the overview that it receives next, as if the operator acted between two polls.
 * @param {Page} page
 */
async function freezeOverview(page) {
  const response = await page.waitForResponse("**/v1/overview?*");
  const frozen = { headers: response.headers(), body: await response.text() };
  await page.route("**/v1/overview?*", (route) => route.fulfill(frozen));
}

test("reports what another operator has already replayed or discarded", ({ ui, page }) =>
  Cluster.run(FIXTURE, async (cluster) => {
    /** @param {string} verb @param {string[]} options */
    const other = (verb, ...options) => cluster.commandLine("subscriptions", verb, ...PAYOUTS, ...options, "--yes");
    /** @param {number} number */
    const row = (number) => ui.rows("Newest first", `refund-${number}`);
    /** @param {number} number */
    const offsetOf = (number) => row(number).getByRole("button", { name: "Details" }).innerText();
    await ui.signIn(cluster, "#/dead-letters");
    await ui.link("30 dead letters").click();

    await other("replay", "--offset", await offsetOf(29));
    await expect(row(29)).toHaveCount(0);

    await freezeOverview(page);
    await other("discard", "--offset", await offsetOf(28));
    await ui.button("Replay", row(28)).click();
    await expect(ui.dialog).toContainText("had already been discarded.");
    await ui.confirm("Close");
    await expect(row(28)).toHaveCount(0);

    const offset = await offsetOf(27);
    await ui.button("Discard", row(27)).click();
    await expect(ui.dialog).toContainText("permanently discards");
    await other("replay", "--offset", offset);
    await ui.confirm("Discard", "had already been replayed.");

    await ui.button("Discard all").click();
    await expect(ui.dialog).toContainText("discards 27 dead letters");
    await other("replay");
    await ui.confirm("Discard all", "Discarded 0 dead letters. Another request had already replayed or discarded 27");
  }));

test("skips trimmed records although the group has moved", ({ ui, page }) =>
  Cluster.run(FIXTURE, async (cluster) => {
    await cluster.send("trim a reader's records");
    await ui.signIn(cluster, "#/group?log=events&name=reader");
    await ui.button("Skip trimmed records").click();
    await freezeOverview(page);
    await cluster.send("move the reader");

    await ui.confirm("Skip trimmed records", "Skipped the trimmed records before offset 8.");

    await cluster.commandLine("subscriptions", "pause", "events", "reader");
    await ui.button("Pause").click();
    await ui.confirm("Pause", "The group was already paused.");
    await page.unrouteAll();
    await expect(ui.figure("Lag")).toHaveText("2");
  }));
