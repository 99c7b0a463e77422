import { once } from "node:events";
import { createServer, request } from "node:http";
import { expect } from "@playwright/test";
import { ConsolePage, test } from "./console-page.js";

// Does not use the ui fixture, which would fail the test when the page's policy blocks a redirect.
test("reports an expired sign-on at a proxy, and does not blame the member", async ({ page, cluster }) => {
  /** @type {{status: number, location?: string} | undefined} */
  let rejection;
  const proxy = createServer((incoming, response) => {
    if (incoming.url === "/sign-on") return response.end("Sign on");
    if (rejection) return response.writeHead(rejection.status, { location: rejection.location ?? "" }).end();
    const forwarded = request(new URL(incoming.url ?? "", cluster.url), { headers: incoming.headers }, (reply) =>
      reply.pipe(response.writeHead(reply.statusCode ?? 502, reply.headers)),
    );
    return incoming.pipe(forwarded.on("error", () => response.destroy()));
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  try {
    const { port } = /** @type {import("node:net").AddressInfo} */ (proxy.address());
    await page.goto(`http://127.0.0.1:${port}/`);
    await new ConsolePage(page).submit("token", cluster.token);
    await expect(page.getByRole("navigation")).toBeVisible();

    const expired = page.getByText(/sign-on .*expired/).first();
    for (const next of [
      { status: 302, location: `http://localhost:${port}/sign-on` },
      { status: 302, location: "/sign-on" },
      { status: 403 },
    ]) {
      rejection = next;
      await expect(expired).toBeVisible();
      rejection = undefined;
      await expect(expired).toBeHidden();
    }
  } finally {
    proxy.close();
    proxy.closeAllConnections();
  }
});
