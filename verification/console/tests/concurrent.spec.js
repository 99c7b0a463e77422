/** @file Changes that another operator, or the group itself, overtakes. */
/** @import { Page } from "@playwright/test" */
import { expect } from "@playwright/test";
import { Cluster, FIXTURE } from "./cluster.js";
import { ConsolePage, test } from "./console-page.js";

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

    // The member refuses a request that another has fenced, possibly before the other has finished.
    const fenced = await offsetOf(26);
    await ui.button("Replay", row(26)).click();
    await page.route("**/v1/replay/group/one?*", async (route) => {
      await other("discard", "--offset", fenced);
      await route.fulfill({
        status: 409,
        headers: { "Raftlog-Admin-Version": "1" },
        json: { error: "REFUSED", message: "a concurrent replay of these dead letters has taken over" },
      });
    });
    await ui.confirm("Replay", "The dead letter was discarded by another request.");
    await page.unroute("**/v1/replay/group/one?*");

    await ui.button("Replay", row(25)).click();
    await page.route("**/v1/replay/group/one?*", async (route) => {
      await route.fetch();
      await route.abort();
    });
    await ui.confirm("Replay", "The dead letter was replayed.");

    await ui.button("Discard all").click();
    await expect(ui.dialog).toContainText("discards 25 dead letters");
    await other("replay");
    await ui.confirm("Discard all", "Discarded 0 dead letters. Another request had already replayed or discarded 25");
  }));

test("tells both tabs what happened when a replay and a discard race", async ({ ui, context }) => {
  const second = new ConsolePage(await context.newPage());
  await Cluster.run(FIXTURE, async (cluster) => {
    const list = "#/dead-letter-list?log=refunds&name=payouts&letters=failed&all=true";
    await Promise.all([ui.signIn(cluster, list), second.signIn(cluster, list)]);
    const tabs = Object.entries({ Replay: ui, Discard: second });
    for (const number of [29, 28, 27]) {
      for (const [label, tab] of tabs) {
        await tab.button(label, tab.rows("Newest first", `refund-${number}`)).click();
        await expect(tab.button(label, tab.dialog)).toBeVisible();
      }
      await Promise.all(tabs.map(([label, tab]) => tab.button(label, tab.dialog).dispatchEvent("click")));
      const results = await Promise.all(tabs.map(([, tab]) => tab.dialog.locator(".banner").innerText()));
      for (const [, tab] of tabs) await tab.confirm("Close");

      const trace = await cluster.commandLine("trace", "refunds", "--offset", `${number}`);
      const outcome = /payouts +0 +(replayed|discarded) /.exec(trace)?.[1];
      for (const result of results) expect(result).toMatch(new RegExp(`^${outcome} 1|(was|been) ${outcome}`, "i"));
    }
  });
});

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
