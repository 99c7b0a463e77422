/** @file Waiting keys, and the time of a record's next attempt. */
import { expect } from "@playwright/test";
import { Cluster, FIXTURE } from "./cluster.js";
import { test } from "./console-page.js";

const LOCAL_TIME = /until [\d-]+ [\d:]+\+05:30/;

test("shows a waiting key without calling its group behind", ({ ui, page }) =>
  Cluster.run(FIXTURE, async (cluster) => {
    await cluster.send("let a key wait");
    await ui.signIn(cluster, "#/group?log=hooks&name=webhooks");
    await expect(ui.rows("Waiting keys")).toHaveText([/1.*1.*\d+ s.*\d\d:\d\d:\d\d/s]);
    await expect(ui.figure("Lag")).toHaveText("0");
    await expect(ui.figure("State")).toHaveText("Active");

    await ui.openSection("Consumer groups");
    await expect(ui.rows("Groups", "webhooks")).toContainText("Active");
    await ui.link("audit").click();
    await expect(ui.rows("Reported by the consumers")).toContainText([/\d\d:\d\d:\d\d/]);
    await expect(ui.rows("Reported by the consumers")).toContainText(LOCAL_TIME);
    await ui.openSection("Overview");
    await expect(ui.rows("Findings", "audit")).toContainText(LOCAL_TIME);

    await page.goto(`${cluster.url}#/trace?log=hooks&offset=1`);
    for (const group of ["webhooks", "audit"]) {
      await expect(ui.rows("Offset 1", group)).toContainText(LOCAL_TIME);
    }
  }));
