import { readFileSync } from "node:fs";
import { expect } from "@playwright/test";
import { Cluster, FIXTURE } from "./cluster.js";
import { test } from "./console-page.js";

test("finds records by offset and by time", async ({ ui, page, cluster }) => {
  await ui.signIn(cluster, "#/records?log=orders");
  const firstKey = ui.rows("Records").first().getByRole("link").last();
  await ui.submit("From offset", " 7 ");
  await expect(firstKey).toHaveText("order-7");
  await ui.button("Newer").click();
  await expect(firstKey).toHaveText("order-32");
  await page.goBack();
  await expect(page.getByLabel("From offset")).toHaveValue("7");

  await ui.submit("From time", "2001-01-01T05:30+05:30");
  await expect(firstKey).toHaveText("order-0");
  expect(page.url()).toContain(`sinceMillis=${Date.UTC(2001, 0, 1)}`);
  await ui.submit("From time", "2999-01-01");
  await expect(ui.card("Records")).toContainText("There are no records here");

  await page.goto(`${cluster.url}#/records?log=missing`);
  await expect(page.getByRole("alert")).toContainText('has no log "missing"');
});

test("keeps the payload and the actions in view beside a long key", ({ ui, page }) =>
  Cluster.run(FIXTURE, async (cluster) => {
    await page.setViewportSize({ width: 1280, height: 800 });
    await cluster.send("fail on a long key");
    await ui.signIn(cluster, "#/records?log=uploads");
    await expect(ui.rows("Records").getByRole("cell").last()).toBeInViewport({ ratio: 1 });

    await ui.openSection("Dead letters");
    await ui.link("1 dead letter", ui.rows("By consumer group", "uploads")).click();
    await expect(ui.button("Discard")).toBeInViewport({ ratio: 1 });

    await ui.rows("Newest first").getByRole("link").first().click();
    await expect(ui.button("Discard", ui.card("Offset 0"))).toBeInViewport({ ratio: 1 });
  }));

test("formats JSON without changing it, and shortens large and binary payloads", async ({ ui, page, cluster }) => {
  await ui.signIn(cluster, "#/records?log=formats&from=0");
  for (const offset of [0, 1, 2]) await ui.button(`Details of offset ${offset}`).click();

  expect(await page.locator("pre").first().textContent()).toBe(
    '{\n  "id": 9007199254740993,\n  "2": [\n    1.10,\n    {}\n  ],\n  "1": "a\\",{"\n}',
  );
  await expect(ui.card("Records")).toContainText("Shortened from 900,000 bytes");
  await expect(ui.card("Records")).toContainText("Binary, 900,000 bytes, of which the first 256 are shown");
  expect((await page.content()).length).toBeLessThan(50_000);
});

test("traces a record without a key, escapes its bad byte, and saves its payload", async ({ ui, page, cluster }) => {
  await ui.signIn(cluster, "#/records?log=formats");
  await ui.link("Trace", ui.rows("Records", "caf")).click();
  await ui.card("Offset 3").locator("summary").click();
  expect(await page.locator("pre").textContent()).toBe('{\n  "name": "caf\\xe9"\n}');

  const download = page.waitForEvent("download");
  await ui.button("Save payload").click();
  expect(readFileSync(await (await download).path(), "latin1")).toBe('{"name":"café"}');
});

test("blames a proxy, and not the token, for the proxy's own 401", async ({ ui, page, cluster }) => {
  await page.route("**/v1/records?*", (route) => route.fulfill({ status: 401, body: "Authorization required" }));
  await ui.signIn(cluster, "#/records?log=formats");
  await expect(page.getByRole("alert")).toContainText("A proxy demands its own authentication");
});

test("traces keys that cannot be typed as text", async ({ ui, page, cluster }) => {
  await ui.signIn(cluster, "#/records?log=formats");
  for (const [offset, key] of ["base64:json", "two lines é", "base64:+/8A"].entries()) {
    await ui.link(key).click();
    await expect(ui.card(`Offset ${offset}`)).toBeVisible();
    await page.goBack();
  }
});

test("traces and searches a long log in several requests, and continues with older records", async ({
  ui,
  page,
  cluster,
}) => {
  await cluster.send("append 150000 clicks");
  await ui.signIn(cluster, "#/trace?log=clicks&key=click-7");
  await expect(page.getByRole("main")).toContainText(/Found 25 records in offsets \d+ to 149999/);
  await ui.link("Scan older records").click();
  await expect(page.getByRole("main")).toContainText("Found 5 records in offsets 0 to");
  await expect(page.locator("h2")).toHaveText([7, 5007, 10007, 15007, 20007].map((offset) => `Offset ${offset}`));

  await ui.submit("Payload contains", "absent");
  await expect(page.getByRole("status")).toContainText("Found 0 records in offsets 0 to 149999.");
});

test("shows and sends offsets beyond 2^53 exactly", async ({ ui, page, cluster }) => {
  // No test can append that many records, so this test edits the member's response.
  const huge = "9007199254740993";
  await page.route("**/v1/overview?*", async (route) => {
    const response = await route.fetch();
    const body = (await response.text()).replaceAll(/("blockedOffset"|"offset"):0/g, `$1:${huge}`);
    await route.fulfill({ response, body });
  });
  await ui.signIn(cluster, "#/groups?log=markup");
  await ui.rows("Groups", "Blocked").getByRole("link").first().click();
  await expect(ui.link(huge)).toBeVisible();

  await ui.button("Skip").click();
  await ui.button("Skip", ui.dialog).click();
  await expect(ui.dialog.getByRole("alert")).toContainText(huge);
  await page.unrouteAll({ behavior: "wait" });
});
