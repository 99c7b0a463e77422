/** @file Rewinds, and the dead letters that they redeliver. */
import { expect } from "@playwright/test";
import { Cluster, FIXTURE } from "./cluster.js";
import { test } from "./console-page.js";

const GROUP = "#/group?log=invoices&name=printing";

test("rewinds with the command line's preview, and shows the dead letters as redelivered", ({ ui, page }) =>
  Cluster.run(FIXTURE, async (cluster) => {
    await cluster.send("fail two invoices");
    await ui.signIn(cluster, GROUP);
    await expect(ui.figure("Pending dead letters")).toHaveText("2");
    await expect(ui.figure("Lag")).toHaveText("0");
    await cluster.send("fix the printer");

    await ui.button("Rewind").click();
    await expect(page.getByLabel("Rewind to")).toBeFocused();
    await ui.submit("Rewind to", "yesterday");
    await expect(ui.dialog.getByRole("alert")).toContainText("is not a place");
    await ui.submit("Rewind to", "1,000");
    await expect(ui.dialog.getByRole("alert")).toContainText("Offset 1000 is beyond the end");
    await ui.submit("Rewind to", "2001-01-01");
    await expect(ui.dialog).toContainText(/means 2001-01-01 05:30:00.000\+05:30.*to offset 0, so up to 3 records/s);
    await page.getByLabel("Rewind to").fill("1");
    await expect(ui.button("Rewind", ui.dialog)).toBeHidden();
    await ui.button("Preview", ui.dialog).click();
    const preview = await ui.dialog.getByText("to offset 1,").innerText();
    await expect(cluster.commandLine("subscriptions", "rewind", "invoices", "printing", "1")).rejects.toThrow(
      preview.slice(1),
    );
    await ui.confirm("Rewind", "receives all records from offset 1 on");
    await expect.poll(() => cluster.printed("printed")).toEqual(["0", "1", "2"]);
    await expect(page.getByRole("main")).toContainText("need no replay");

    await page.goto(`${cluster.url}#/trace?log=invoices&offset=1`);
    await expect(ui.rows("Offset 1", "printing")).toContainText("Redelivered");
    await expect(ui.button("Replay")).toHaveCount(0);

    await ui.link("View dead letters").click();
    await expect(ui.rows("Newest first", "Redelivered")).toHaveCount(2);
    await expect(page.getByRole("button", { name: "Replay" })).toHaveCount(0);
    await ui.button("Discard all").click();
    await ui.confirm("Discard all", "Discarded 2 dead letters.");
    await page.getByLabel("Include replayed and discarded").click();
    await expect(ui.rows("Newest first", "Redelivered")).toHaveCount(2);
  }));

test("refreshes an open list and trace when dead letters are added or redelivered", ({ ui, page }) =>
  Cluster.run(FIXTURE, async (cluster) => {
    await cluster.send("fail two invoices");
    await ui.signIn(cluster, GROUP);
    await ui.link("2", ui.figure("Pending dead letters")).click();
    await expect(ui.rows("Newest first", "Pending")).toHaveCount(2);
    await cluster.send("append an invoice");
    await expect(ui.rows("Newest first", "Pending")).toHaveCount(3);

    await page.goto(`${cluster.url}#/trace?log=invoices&key=invoice-2`);
    await expect(ui.rows("Offset 2", "printing")).toContainText("Dead-lettered");
    await cluster.send("fix the printer");
    await cluster.commandLine("subscriptions", "rewind", "invoices", "printing", "2", "--yes");
    await expect(ui.rows("Offset 2", "printing")).toContainText("Redelivered");

    await ui.link("View dead letters").click();
    await ui.button("Replay all").click();
    await expect(ui.dialog).toContainText(/appends 1 dead letter.*skips 2 dead letters/s);
    await expect(ui.dialog).not.toContainText("--");
    await ui.confirm("Replay all", "Replayed 1 dead letter. Cleared 2 redelivered dead letters");
  }));

test("describes the pause of an outbox, and offers no rewind", async ({ ui, cluster }) => {
  await ui.signIn(cluster, "#/outboxes");
  await ui.rows("Outboxes").getByRole("link").first().click();
  await ui.button("Pause").click();
  await expect(ui.dialog).toContainText(/Pause the outbox.*wait in the database/s);
  await ui.confirm("Cancel");
  await expect(ui.button("Rewind")).toHaveCount(0);
});
