/** @file The tests that need a cluster of their own. */
import { expect } from "@playwright/test";
import { Cluster, DEMO, FIXTURE } from "./cluster.js";
import { test } from "./console-page.js";

test("reports a stopped peer, a lost majority, and stale data", ({ ui, page }) =>
  Cluster.run(FIXTURE, async (cluster) => {
    await ui.signIn(cluster);
    await expect(ui.figure("Members reachable")).toHaveText("3 of 3");

    await cluster.send("stop n3");
    await expect(ui.rows("Members", /^\s*n3/)).toContainText("Unreachable");
    await expect(page.getByRole("status")).toContainText("Member n1 cannot reach n3");
    await expect(ui.card("Findings")).toContainText("n3");

    await cluster.send("stop n2");
    await expect(ui.figure("Members reachable")).toHaveText("1 of 3");
    await ui.link("orders", ui.card("Logs")).click();
    await expect(ui.rows("Records")).toHaveCount(25);

    await cluster.send("stop n1");
    await ui.openSection("Overview");
    await expect(page.getByRole("alert")).toContainText("This data is stale");
    await expect(ui.figure("Health")).toHaveText("Unknown");
  }));

test("pages and filters 1,000 logs, and keeps the filter while it polls", ({ ui, page }) =>
  Cluster.run(FIXTURE, async (cluster) => {
    await cluster.send("create 1000 logs");
    await ui.signIn(cluster, "#/logs");
    await ui.button("Next page").click();
    await expect(ui.card("Logs")).toContainText("26–50 of 1,006");

    await page.getByLabel("Filter logs").fill(" Tenant-1999");
    await page.waitForResponse("**/v1/overview?*");
    await expect(ui.rows("Logs")).toHaveText([/tenant-1999/]);
    await expect(page.getByLabel("Filter logs")).toBeFocused();
  }));

test("the demo has dead letters, a lagging group and outboxes", ({ ui }) =>
  Cluster.run(DEMO, async (cluster) => {
    await ui.signIn(cluster, "#/group?log=orders&name=shipping");
    await expect(ui.figure("Lag")).toHaveText(/\d{3}/);
    await ui.openSection("Overview");
    await expect(ui.rows("Groups with the most lag").first()).toContainText(/shipping.*\d{3}.*\d+ s.*orders/s);

    await cluster.commandLine("subscriptions", "pause", "orders", "outbox/checkout");
    await ui.link("outbox/checkout", ui.card("Groups with the most lag")).click();
    await expect(ui.figure("Lag")).toHaveText(/^[1-9]\d+ rows$/);
    await expect(ui.figure("Time behind")).toHaveText(/^[1-9]\d* s$/);

    await ui.openSection("Outboxes");
    await expect(ui.rows("Outboxes", "outbox/reviews").getByRole("cell")).toContainText([
      "n1",
      /^\d+$/,
      /^\d+ s$/,
      /\d{3}/,
    ]);

    await ui.openSection("Dead letters");
    await ui.link("3 dead letters").click();
    await expect(ui.link("order-1042")).toBeVisible();
    await ui.button("Discard all").click();
    await ui.confirm("Discard all", "Discarded 3 dead letters.");
    await expect(ui.card("Newest first")).toContainText("no pending dead letters");
  }));
