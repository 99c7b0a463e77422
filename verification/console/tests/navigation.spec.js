/** @file How an operator finds the right cluster, row and record, also on a phone or with a screen reader. */
import { expect } from "@playwright/test";
import axe from "axe-core";
import { MARKUP } from "./cluster.js";
import { test } from "./console-page.js";

test("names the cluster in the header, the tab and a confirmation", async ({ ui, page, cluster }) => {
  await ui.signIn(cluster, "#/group?log=orders&name=billing");
  await expect(page.getByRole("complementary")).toContainText("shop");
  await expect(page).toHaveTitle(/^shop · billing/);
  await ui.button("Pause").click();
  await expect(ui.dialog).toContainText("In the cluster shop");
});

test("searches payloads newest first, stops, continues, and shows markup as text", async ({ ui, page, cluster }) => {
  await ui.signIn(cluster, "#/records?log=orders");
  await ui.submit("Payload contains", '"order":');
  await expect(page.getByRole("status")).toContainText("Found 25 records in offsets 35 to 59. Not searched yet: 35");
  await expect(ui.rows("Matches").first()).toContainText("order-59");

  // Leave one step without a response, so that the search is still running when it is stopped.
  await page.route("**/v1/search?*", () => {}, { times: 1 });
  for (const label of ["Search older records", "Stop", "Search older records"]) await ui.button(label).click();
  await expect(ui.rows("Matches")).toHaveCount(50);
  await ui.button("Search older records").click();
  await expect(page.getByRole("status")).toHaveText("Found 60 records in offsets 0 to 59. That is the whole log.");

  await ui.submit("Payload contains", ".*");
  await expect(page.getByRole("status")).toContainText("Found 0 records in offsets 0 to 59.");
  await page.goto(`${cluster.url}#/search?${new URLSearchParams({ log: "markup", contains: MARKUP })}`);
  await expect(ui.rows("Matches")).toContainText(MARKUP);
  await expect(page.locator("#injected")).toHaveCount(0);
});

test("keeps a list's filter and order in the URL", async ({ ui, page, cluster }) => {
  await ui.signIn(cluster, "#/logs?logs.filter=r");
  await page.getByLabel("Filter logs").fill("ar");
  await ui.button("Records").click();
  await expect(ui.rows("Logs")).toHaveText([/markup/, /parcels/]);
  await ui.button("Records").click();
  await ui.link("parcels").click();
  await page.goBack();
  await page.reload();
  await expect(ui.rows("Logs")).toHaveText([/parcels/, /markup/]);
});

test("shows the newest record, a whole UUID and the retention, and keeps the focus", async ({ ui, page, cluster }) => {
  await page.setViewportSize({ width: 375, height: 667 });
  await ui.signIn(cluster, "#/records?log=orders");
  await expect(ui.rows("Records", "order-59")).toBeInViewport();
  await ui.button("Older").press("Enter");
  await expect(ui.rows("Records").first()).toContainText("order-34");
  await expect(ui.button("Older")).toBeFocused();

  await cluster.send("create sessions");
  await page.goto(`${cluster.url}#/records?log=sessions`);
  await expect(ui.link("123e4567-e89b-12d3-a456-426614174000")).toBeVisible();
  await expect(page.getByRole("main")).toContainText("retention: 36 hours");
});

test("works under a proxy's prefix without its final slash", async ({ ui, page, cluster }) => {
  await page.route("**", async (route) => {
    const url = route
      .request()
      .url()
      .replace(/\/prefix\/?/, "/");
    await route.fulfill(url === route.request().url() ? { status: 404 } : { response: await route.fetch({ url }) });
  });
  await page.goto(`${cluster.url}prefix#/logs`, { waitUntil: "commit" });
  await ui.submit("token", cluster.token);
  await expect(page.locator("h1")).toHaveText("Logs");
  await page.unrouteAll({ behavior: "wait" });
});

test("has no accessibility violations on a desktop or a phone", async ({ ui, page, cluster }, info) => {
  /** @param {string} name */
  async function check(name) {
    for (const width of [1280, 375]) {
      await page.setViewportSize({ width, height: 720 });
      /** @type {axe.Result[]} */
      const violations = await page.evaluate("axe.run({ resultTypes: ['violations'] }).then((all) => all.violations)");
      expect.soft(violations.map(({ id, nodes }) => `${name} at ${width}: ${id} ${nodes[0]?.html}`)).toEqual([]);
      await page.screenshot({ path: info.outputPath(`${width}-${name}.png`) });
    }
  }
  await ui.signIn(cluster);
  await page.evaluate(axe.source);
  for (const [view, card] of Object.entries({
    overview: "Members",
    "logs?logs.sort=-records": "Logs",
    outboxes: "Outboxes",
    "dead-letters": "By consumer group",
    groups: "Groups",
    "records?log=parcels": "Records",
    "search?log=orders&contains=2": "Matches",
    "trace?log=orders&offset=42": "Offset 42",
    "dead-letter-list?log=orders&name=billing&letters=failed&all=true": "Newest first",
    "group?log=parcels&name=shipping": "Consumers",
  })) {
    await page.goto(`${cluster.url}#/${view}`);
    await expect(ui.card(card)).toBeVisible();
    await check(card);
  }
  await ui.button("Pause").click();
  await check("Pause");
  await ui.confirm("Cancel");
  await ui.button("Rewind").click();
  await ui.submit("Rewind to", "start");
  await expect(ui.dialog).toContainText("to offset 0");
  await check("Rewind");
});
