import { expect } from "@playwright/test";
import { test } from "./console-page.js";

test.use({ timezoneId: "America/St_Johns" });

test("accepts the console's times, keys and payloads in both tools", async ({ ui, page, cluster }) => {
  await cluster.send("create customers");
  await ui.signIn(cluster, "#/records?log=customers&from=0");
  await ui.button("Details of offset 5").click();
  const time = await ui.figure("Time").innerText();
  const key = await ui.figure("Key").locator("pre").last().innerText();
  const payload = await page.locator(".payload pre").innerText();
  const texts = [payload, '"orderId": 4711', "O'Brien", "Müller"];
  expect(time).toMatch(/-0[23]:30$/);
  await expect(page.getByText("Read at")).toHaveText(/\d{4}-.*-0[23]:30$/);

  const filters = ["--since", time, "--key", key, ...texts.flatMap((text) => ["--contains", text])];
  const [offset, printedTime = ""] = (await cluster.commandLine("read", "customers", ...filters)).split("  ");
  expect(offset).toBe("5");

  /** @param {string} label @param {string} text */
  const paste = async (label, text) => {
    await page.goto(`${cluster.url}#/records?log=customers&from=0`);
    await expect(ui.link("earlier-0")).toBeVisible();
    await ui.submit(label, text);
  };
  const offsets = ui.card("Records").getByRole("button", { name: "Details of offset" });
  for (const text of [time, printedTime]) {
    await paste("From time", text);
    await expect(offsets).toHaveText(["5", "6", "7"]);
    await expect(page.getByLabel("From time")).toHaveValue(time);
  }
  for (const text of texts) {
    await paste("Payload contains", text);
    await expect(page.getByRole("status")).toContainText("Found 1 record ");
  }
  await paste("Key", key);
  await expect(ui.card("Offset 5")).toBeVisible();

  await cluster.commandLine("trim", "customers", "--before", time, "--yes");
  await page.goto(`${cluster.url}#/records?log=customers&sinceMillis=0`);
  await expect(offsets).toHaveText(["5", "6", "7"]);
});

test("accepts printed durations as ages, and rejects other text", async ({ ui, page, cluster }) => {
  const now = Date.UTC(2030, 0, 1);
  await page.clock.setFixedTime(now);
  await ui.signIn(cluster, "#/records?log=orders");
  const field = page.getByLabel("From time");
  for (const text of ["2026-02-30 12:00Z", "2026-01-31 00:00", "12:00", "1 month", "1,5h", "7"]) {
    await field.fill(text);
    await expect(field).toHaveJSProperty("validity.valid", false);
  }
  const ages = { "604800000ms": 604_800, "1h30m": 5_400, "5 min": 300, "1,001 seconds": 1_001, PT1M30S: 90 };
  for (const [text, seconds] of Object.entries(ages)) {
    await ui.submit("From time", text);
    await expect(field).toHaveValue(/^2029-/);
    expect(page.url()).toContain(`sinceMillis=${now - seconds * 1_000}`);
  }
});

test("forgets the error of an invalid time after Back", async ({ ui, page, cluster }) => {
  await ui.signIn(cluster, "#/records?log=orders&sinceMillis=0");
  await ui.submit("From offset", "5");
  await expect(page.getByLabel("From time")).toHaveValue("");
  await page.getByLabel("From time").fill("yesterday");
  await page.goBack();
  await expect(page.getByLabel("From time")).toHaveValue(/^1969-12-31/);
  await expect(page.getByLabel("From time")).toHaveJSProperty("validity.valid", true);
});

test("shows each placeholder in full at a width of 1280 pixels", async ({ ui, page, cluster }) => {
  await page.setViewportSize({ width: 1280, height: 720 });
  await ui.signIn(cluster, "#/records?log=orders");
  await expect(page.getByLabel("Key")).toBeVisible();
  const cutOff = await page.locator("input[placeholder]").evaluateAll((/** @type {HTMLInputElement[]} */ inputs) =>
    inputs.flatMap((input) => {
      input.value = input.placeholder;
      return input.scrollWidth > input.clientWidth ? input.placeholder : [];
    }),
  );
  expect(cutOff).toEqual([]);
});
