import { readFileSync, readdirSync } from "node:fs";
import path from "node:path";

/**
 * A markdown-it plugin that links a page's first mention of each public type, and each link to a public type's source, to its Javadoc.
 *
 * @param {import("vitepress").MarkdownRenderer} md
 * @param {string} folder the built Javadoc
 * @param {string} url the Javadoc's address on the site
 */
export function linkToJavadoc(md, folder, url) {
  const addresses = readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".html"))
    .map((file) => url + file.replaceAll(path.sep, "/"));
  const pages = new Map(addresses.map((address) => [path.basename(address, ".html"), address]));
  const isAnnotation = (name) =>
    pages.has(name) && readFileSync(path.join(folder, pages.get(name).slice(url.length)), "utf8").includes('<h1 title="Annotation');
  md.core.ruler.push("link-to-javadoc", ({ tokens, env }) => {
    // The pages about the code name internal classes, some of which share a name with a public type.
    if (/^(design|repository\/(?!CHANGELOG))/.test(env.relativePath)) return;
    for (const { children } of tokens) redirectSourceLinks(children ?? [], addresses);
    const unlinked = new Map(pages);
    for (const [position, parent] of tokens.entries()) {
      if (tokens[position - 1]?.type === "heading_open") continue;
      let isInLink = false;
      for (const token of parent.children ?? []) {
        if (token.tag === "a") isInLink = token.nesting > 0;
        const [, at, name = ""] = /^(@?)([A-Z]\w+)/.exec(token.content) ?? [];
        // Another library's annotation, such as Spring's @Header, may share its name with a class.
        if (at && !isAnnotation(name)) continue;
        if (token.type === "code_inline" && !isInLink && unlinked.delete(name)) {
          token.type = "html_inline";
          token.content = `<a href="${pages.get(name)}" target="_self"><code v-pre>${md.utils.escapeHtml(token.content)}</code></a>`;
        }
      }
    }
  });
}

/**
 * Points the links to Java files at their Javadoc, if there is any.
 *
 * @param {ReturnType<import("vitepress").MarkdownRenderer["parse"]>} tokens the inline tokens of one block
 * @param {string[]} pages the addresses of the Javadoc's pages
 */
function redirectSourceLinks(tokens, pages) {
  for (const [position, token] of tokens.entries()) {
    const type = /\/src\/main\/java(\/.*)\.java$/.exec(token.attrGet("href") ?? "")?.[1];
    const page = type && pages.find((each) => each.endsWith(`${type.replace(/package-info$/, "package-summary")}.html`));
    if (!page) continue;
    // As plain HTML, the link bypasses the site's router, which knows only the manual's pages.
    const close = tokens.slice(position).find((each) => each.type === "link_close");
    Object.assign(token, { type: "html_inline", content: `<a href="${page}" target="_self">` });
    Object.assign(close ?? {}, { type: "html_inline", content: "</a>" });
  }
}
