// VitePress checks that linked pages exist, but checks neither headings nor the navigation.
import { existsSync, readFileSync, readdirSync } from "node:fs";
import path from "node:path";

/** Whether an address is in the reserved domain .invalid, like the BOM's default for sources.url. */
export function isPlaceholder(url) {
  return url.hostname.endsWith(".invalid");
}

/** Lists the links of the built manual, apart from the Javadoc's, that lead to a placeholder, or to a missing file or heading. */
export function brokenLinks(outDir, base) {
  const origin = "https://site.invalid";
  const pages = new Map(
    readdirSync(outDir, { recursive: true })
      .filter((file) => file.endsWith(".html") && !file.startsWith("javadoc"))
      .map((file) => [file.replaceAll(path.sep, "/"), readFileSync(path.join(outDir, file), "utf8")]),
  );
  const broken = [];
  for (const [page, html] of pages) {
    for (const [, href] of html.matchAll(/<(?:a|img)\b[^>]*? (?:href|src)="([^"]+)"/g)) {
      const url = new URL(href, origin + base + page);
      if (url.origin !== origin) {
        if (isPlaceholder(url)) broken.push(`${page}: ${href}`);
        continue;
      }
      const file = decodeURI(url.pathname).replace(/\/$/, "/index.html").slice(base.length);
      const anchor = decodeURIComponent(url.hash.slice(1));
      const exists = anchor ? pages.get(file)?.includes(` id="${anchor}"`) : existsSync(path.join(outDir, file));
      if (!url.pathname.startsWith(base) || !exists) broken.push(`${page}: ${href}`);
    }
  }
  return broken;
}
