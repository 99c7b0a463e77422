import { expect } from "@playwright/test";
import { test } from "./console-page.js";

test("finds a failed order by its key, replays it, and sees it handled", async ({ ui, cluster }) => {
  await ui.signIn(cluster);
  await ui.link("orders", ui.card("Logs")).click();
  await ui.submit("Key", "order-42");
  await expect(ui.rows("Offset 42", "billing")).toContainText(/Dead-lettered.*the card was declined/s);

  await ui.button("Replay").click();
  await expect(ui.dialog).toContainText(/offset 42 of orders, and has\s+the key order-42.*billing/s);
  expect(cluster.printed("billed")).toEqual([]);
  await ui.confirm("Replay", "Replayed 1 dead letter.");

  await expect(ui.card("Offset 42").getByText("Replayed", { exact: true })).toBeVisible();
  await expect(ui.card("Offset 60")).toContainText("Replayed copy of offset 42");
  await expect(ui.rows("Offset 60", "billing")).toContainText("Committed");
  await expect.poll(() => cluster.printed("billed")).toEqual(["42"]);
});

test("discards one dead letter, and replays all the others", async ({ ui, page, cluster }) => {
  await ui.signIn(cluster, "#/dead-letters");
  await ui.link("30 dead letters").click();
  await expect(ui.rows("Newest first").first()).toContainText(
    /refund-29.*at io.raftlog.console.BrowserFixture.failIf/s,
  );
  await expect(ui.rows("Newest first").first()).toBeInViewport();
  await ui.button("Older").press("Enter");
  await expect(ui.rows("Newest first")).toContainText([4, 3, 2, 1, 0].map((offset) => `refund-${offset}`));
  await expect(ui.button("Older")).toBeFocused();
  await ui.button("Oldest").click();
  await expect(ui.rows("Oldest first", "the bank is closed")).toHaveCount(25);
  await expect(ui.rows("Pending by root cause")).toHaveText(/30\s*java.io.IOException/);
  await ui.button("Newer").click();
  await expect(ui.rows("Oldest first")).toHaveCount(5);

  await ui.button("Discard all").click();
  await ui.confirm("Cancel");
  await ui.button("Discard", ui.rows("Oldest first", "refund-27")).click();
  await ui.confirm("Discard", "Discarded 1 dead letter.");
  await expect(ui.rows("Oldest first")).toHaveCount(4);
  await ui.button("Replay all").click();
  await ui.confirm("Replay all", "Replayed 29 dead letters.");

  const others = [...Array(30).keys()].filter((offset) => offset !== 27);
  await expect.poll(() => cluster.printed("refunded").map(Number)).toEqual(others);
  await expect(ui.card("Oldest first")).toContainText("no pending dead letters");
  await page.getByLabel("Include replayed and discarded").click();
  await expect(ui.rows("Newest first").getByText("Replayed", { exact: true })).toHaveCount(24);
  await expect(ui.rows("Newest first", "refund-27")).toContainText("Discarded");
});

test("follows a finding to a blocked group, and skips the record", async ({ ui, page, cluster }) => {
  await ui.signIn(cluster);
  await ui
    .link("View group", ui.rows("Findings", /shipping.*blocked/))
    .first()
    .click();
  await expect(ui.figure("State")).toHaveText("Blocked");
  await expect(page.getByText("IllegalStateException")).toHaveCount(1);
  await expect(page.getByRole("main")).not.toContainText("raftlog subscriptions");
  await expect(ui.rows("Lag by slice").getByRole("cell")).toHaveText(["0", "n1", "2", "3"]);

  await ui.button("Skip").click();
  await expect(ui.dialog).toContainText('"parcel": 2');
  await ui.confirm("Skip");

  await expect(ui.figure("State")).toHaveText("Active");
  await expect(page.getByRole("img", { name: /The lag went from [1-5] to 0/ })).toBeVisible();

  await page.goto(`${cluster.url}#/trace?log=parcels&offset=2`);
  await expect(ui.rows("Offset 2", "shipping")).toContainText(/Skipped\s*skipped at [\d-]+ [\d:]+\+05:30/);
});

test("pauses and resumes a group with the keyboard alone", async ({ ui, page, cluster }) => {
  await page.goto(`${cluster.url}#/group?log=orders&name=billing`);
  await expect(page.getByLabel("token")).toBeFocused();
  await page.keyboard.type(`${cluster.token}\n`);
  await expect(page.getByRole("heading", { name: "billing" })).toBeFocused();
  await page.keyboard.press("Tab");
  await page.keyboard.press("Tab");

  for (const [label, state] of Object.entries({ Pause: "Paused", Resume: "Active" })) {
    await expect(ui.button(label)).toBeFocused();
    await page.keyboard.press("Enter");
    await expect(ui.button("Cancel", ui.dialog)).toBeFocused();
    if (label === "Pause") await expect(ui.dialog).toContainText("until you resume it");
    await page.keyboard.press("Tab");
    await page.keyboard.press("Enter");
    await expect(ui.figure("State")).toHaveText(state);
  }
});
