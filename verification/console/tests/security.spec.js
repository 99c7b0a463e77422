import { once } from "node:events";
import { createServer } from "node:http";
import { expect } from "@playwright/test";
import { MARKUP } from "./cluster.js";
import { test } from "./console-page.js";

test("shows no data for a wrong or malformed token", async ({ ui, page, cluster }) => {
  await ui.signIn(cluster, "", "a-wrong-token-of-valid-length");
  await expect(page.getByRole("alert")).toHaveText("The member rejected the token.");
  await ui.submit("token", `“${cluster.token}”`);
  await expect(page.getByRole("alert")).toContainText("ASCII characters");
  await expect(page.getByRole("navigation")).toHaveCount(0);
});

test("keeps the token out of URLs and cookies, and forgets it on sign-out", async ({ ui, page, context, cluster }) => {
  let urls = "";
  page.on("request", (request) => {
    urls += request.url();
  });
  await ui.signIn(cluster, "", `\uFEFF ${cluster.token} `);
  await expect(ui.card("Members")).toBeVisible();
  await page.reload();
  await expect(ui.card("Members")).toBeVisible();
  expect(urls + page.url()).not.toContain(cluster.token);
  expect(await context.storageState()).toEqual({ cookies: [], origins: [] });

  await page.getByRole("button", { name: "Sign out" }).click();
  await expect(page.getByLabel("token")).toHaveValue("");
  expect(await page.evaluate(() => sessionStorage.length)).toBe(0);
});

test("keeps the token if the member is unreachable at a reload", async ({ ui, page, cluster }) => {
  await ui.signIn(cluster);
  await expect(ui.card("Members")).toBeVisible();
  await page.route("**/v1/**", (route) => route.abort());
  await page.reload();
  await expect(page.getByRole("alert")).toContainText("did not respond");
  await expect(page.getByLabel("token")).toHaveCount(0);

  await page.unrouteAll();
  await expect(ui.card("Members")).toBeVisible();
});

test("lets a read-only token see records, but change nothing", async ({ ui, page, cluster }) => {
  const source = new URLSearchParams({ log: "markup", name: MARKUP, letters: "failed" });
  await ui.signIn(cluster, `#/dead-letter-list?${source}`, cluster.readOnlyToken);
  await expect(page.getByText("Read-only", { exact: true })).toBeVisible();
  for (const label of ["Replay", "Discard", "Replay all", "Discard all"]) await expect(ui.button(label)).toBeDisabled();

  // The member enforces the restriction, not only the page.
  await ui.button("Discard").evaluate((button) => button.removeAttribute("disabled"));
  await ui.button("Discard").click();
  await ui.confirm("Discard", "read-only");
  await page.reload();
  await expect(ui.rows("Newest first", "Pending")).toHaveCount(1);
});

test("shows markup in every user-supplied field as text", async ({ ui, page, cluster }) => {
  /** @param {import("@playwright/test").Locator[]} fields */
  async function expectText(...fields) {
    for (const field of fields) await expect(field).toContainText(MARKUP);
    expect(await page.locator("#injected").count()).toBe(0);
  }
  await ui.signIn(cluster);
  await expectText(ui.card("Findings"));
  await ui.openSection("Outboxes");
  await expectText(ui.card("Outboxes"));
  await ui.openSection("Dead letters");
  await expectText(ui.card("By consumer group"));
  await ui.openSection("Consumer groups");
  await ui.link(MARKUP).click();
  await expectText(page.locator("h1"));

  await ui.figure("Pending dead letters").getByRole("link").click();
  await expectText(ui.card("Newest first").getByRole("cell", { name: "IOException" }));
  await ui.button("Replay").click();
  await expectText(ui.dialog);
  await ui.confirm("Cancel");

  await ui.link("0").click();
  await ui.link("View in log").click();
  const [headerName, headerValue] = [page.locator("dt").last(), page.locator("dd").last()];
  await expectText(page.locator(".payload"), ui.figure("Key"), ui.figure("Producer"), headerName, headerValue);
  await ui.card("Records").getByRole("link").last().click();
  await expectText(page.locator("h1"), page.locator("summary"), page.getByRole("cell", { name: "IOException" }));
  await expect(page.getByLabel("Key")).toHaveValue(MARKUP);

  await page.goto(`${cluster.url}#/records?${new URLSearchParams({ log: MARKUP })}`);
  await expectText(page.locator("h1"), page.getByRole("alert"));
});

test("cannot be framed or called from another origin", async ({ page, cluster }) => {
  const site = createServer((_request, response) =>
    response.end(`<!doctype html><iframe src="${cluster.url}"></iframe>`),
  );
  await once(site.listen(0, "127.0.0.1"), "listening");
  try {
    const { port } = /** @type {import("node:net").AddressInfo} */ (site.address());
    const blocked = page.waitForEvent("requestfailed");
    await page.goto(`http://127.0.0.1:${port}/`);
    expect((await blocked).failure()?.errorText).toContain("ERR_BLOCKED_BY_RESPONSE");

    const request = { url: `${cluster.url}v1/overview`, headers: { Authorization: `Bearer ${cluster.token}` } };
    await expect(page.evaluate(({ url, headers }) => fetch(url, { headers }), request)).rejects.toThrow(
      "Failed to fetch",
    );
  } finally {
    site.close();
  }
});
