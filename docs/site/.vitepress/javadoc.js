import { readdirSync } from "node:fs";
import path from "node:path";

/**
 * A markdown-it plugin that links a page's first mention of each public type to its Javadoc.
 *
 * @param {import("vitepress").MarkdownRenderer} md
 * @param {string} folder the built Javadoc
 * @param {string} url the Javadoc's address on the site
 */
export function linkToJavadoc(md, folder, url) {
  const pages = new Map(
    readdirSync(folder, { recursive: true, encoding: "utf8" })
      .filter((file) => file.endsWith(".html"))
      .map((file) => [path.basename(file, ".html"), url + file.replaceAll(path.sep, "/")]),
  );
  md.core.ruler.push("link-to-javadoc", ({ tokens, env }) => {
    // The design pages name internal classes, some of which share a name with a public type.
    if (env.relativePath?.startsWith("design/")) return;
    const unlinked = new Map(pages);
    for (const [position, parent] of tokens.entries()) {
      if (tokens[position - 1]?.type === "heading_open") continue;
      let isInLink = false;
      for (const token of parent.children ?? []) {
        if (token.type.startsWith("link_")) isInLink = token.type === "link_open";
        const name = /^@?([A-Z]\w+)/.exec(token.content)?.[1] ?? "";
        if (token.type === "code_inline" && !isInLink && unlinked.delete(name)) {
          token.type = "html_inline";
          token.content = `<a href="${pages.get(name)}" target="_self"><code v-pre>${md.utils.escapeHtml(token.content)}</code></a>`;
        }
      }
    }
  });
}
