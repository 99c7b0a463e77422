/** @file The test fixtures: a shared cluster, and a page that is operated by roles and labels, as a user would. */
/** @import { Fixtures, Page, PlaywrightTestArgs } from "@playwright/test" */
import { test as base, expect } from "@playwright/test";
import { Cluster, FIXTURE } from "./cluster.js";

export class ConsolePage {
  /** @param {Page} page */
  constructor(page) {
    this.page = page;
    this.dialog = page.getByRole("dialog");
  }

  /** @param {Cluster} cluster */
  async signIn(cluster, fragment = "", token = cluster.token) {
    await this.page.goto(cluster.url + fragment);
    await this.submit("token", token);
  }

  /** @param {string} label @param {string} value */
  async submit(label, value) {
    await this.page.getByLabel(label).fill(value);
    await this.page.getByLabel(label).press("Enter");
  }

  /** @param {string} name */
  async openSection(name) {
    await this.page.getByRole("navigation").getByRole("link", { name }).click();
    await expect(this.page.getByRole("heading", { level: 1 })).toHaveText(name);
  }

  /** @param {string} name */
  card(name) {
    return this.page.getByRole("region", { name, exact: true });
  }

  /** @param {string} card @param {string | RegExp} [hasText] */
  rows(card, hasText) {
    return this.card(card).locator("tbody > tr", { hasText });
  }

  /** @param {string} label */
  figure(label) {
    return this.page.locator(`dt:text-is("${label}") + dd`);
  }

  /** @param {string} name */
  button(name, within = this.page.getByRole("main")) {
    return within.getByRole("button", { name, exact: true });
  }

  /** @param {string} name */
  link(name, within = this.page.getByRole("main")) {
    return within.getByRole("link", { name, exact: true });
  }

  /** @param {string} label @param {string} [result] the message that the dialog must then show */
  async confirm(label, result) {
    await this.button(label, this.dialog).click();
    if (result) {
      await expect(this.dialog).toContainText(result);
      await this.button("Close", this.dialog).click();
    }
    await expect(this.dialog).toHaveCount(0);
  }
}

/** @type {Fixtures<{ui: ConsolePage}, {cluster: Cluster}, PlaywrightTestArgs>} */
const fixtures = {
  cluster: [
    // biome-ignore lint/correctness/noEmptyPattern: Playwright reads a fixture's dependencies from this pattern.
    ({}, use) =>
      Cluster.run(FIXTURE, async (cluster) => {
        await expect.poll(() => pendingDeadLetters(cluster)).toEqual([1, 1, 30]);
        await use(cluster);
      }),
    { scope: "worker" },
  ],

  // Any script error, policy violation or request to another host fails the test.
  ui: async ({ page }, use) => {
    /** @type {string[]} */
    const faults = [];
    page.on("pageerror", (error) => faults.push(String(error.stack)));
    page.on(
      "console",
      (message) => /Content.Security.Policy|Trusted/i.test(message.text()) && faults.push(message.text()),
    );
    page.on(
      "request",
      (request) => /^(http:\/\/127\.0\.0\.1:|data:)/.test(request.url()) || faults.push(request.url()),
    );
    await use(new ConsolePage(page));
    expect(faults).toEqual([]);
  },
};

export const test = base.extend(fixtures);

/** @param {Cluster} cluster */
async function pendingDeadLetters({ url, token }) {
  const response = await fetch(`${url}v1/groups`, { headers: { Authorization: `Bearer ${token}` } });
  /** @type {{deadLetters: {count: number}[]}} */
  const { deadLetters } = await response.json();
  return deadLetters.map(({ count }) => count);
}
