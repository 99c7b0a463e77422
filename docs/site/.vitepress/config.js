// Builds the site from the Markdown in docs, which stays free of VitePress syntax.
import { cpSync, existsSync, readFileSync, statSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { defineConfig } from "vitepress";
import { brokenLinks } from "./links.js";

const site = fileURLToPath(new URL("..", import.meta.url));
const docs = path.resolve(site, "..");
const project = path.resolve(docs, "..");
const base = process.env.SITE_BASE || "/";
const sourcesUrl =
  process.env.SOURCES_URL || /<sources\.url>(.*)</.exec(readFileSync(path.join(project, "raftlog-bom/pom.xml"), "utf8"))[1];

/** The folder of each module that has an API. */
const modules = {
  core: "raftlog-core",
  "transport-netty": "raftlog-transport-netty",
  "storage-rocksdb": "raftlog-storage-rocksdb",
  jdbc: "raftlog-jdbc",
  table: "raftlog-table",
  "spring-boot-starter": "raftlog-spring-boot-starter",
  admin: "raftlog-admin",
  micrometer: "raftlog-micrometer",
  junit: "raftlog-junit",
  testkit: "verification/testkit",
};

/** Returns the repository's address for a link that leaves docs, or null for any other link. */
function sourceLink(folder, href) {
  if (/^([a-z]+:|#)/.test(href)) return null;
  const [file, anchor] = href.split("#");
  const target = path.resolve(folder, file);
  if (target.startsWith(docs + path.sep)) return null;
  if (!existsSync(target)) throw new Error(`A page in ${folder} links to ${href}, which does not exist.`);
  const view = statSync(target).isDirectory() ? "tree" : "blob";
  const name = path.relative(project, target).replaceAll(path.sep, "/");
  return `${sourcesUrl}/${view}/main/${name}${anchor ? `#${anchor}` : ""}`;
}

/** Turns each section of the index into a group of the sidebar. */
function sidebar() {
  const [, ...sections] = readFileSync(path.join(docs, "README.md"), "utf8").split(/^## /m);
  return sections.map((section, position) => ({
    text: section.slice(0, section.indexOf("\n")),
    collapsed: position > 1,
    items: [...section.matchAll(/^- \[(.+?)\]\((.+?)\)/gm)].map(([, text, href]) => ({
      text,
      link: sourceLink(docs, href) ?? `/${href}`,
    })),
  }));
}

/** A markdown-it plugin that points links to source files at the repository. */
function linkToSources(md) {
  md.core.ruler.push("link-to-sources", ({ tokens, env }) => {
    for (const link of tokens.flatMap((token) => token.children ?? [])) {
      if (link.type !== "link_open") continue;
      const href = link.attrGet("href");
      link.attrSet("href", sourceLink(path.dirname(env.path), href) ?? href);
    }
  });
}

/** A Vite plugin for the compiled pages, which import Vue but are outside this folder and its node_modules. */
const findVue = {
  name: "find-vue",
  resolveId(id, importer, options) {
    return /^vue(\/|$)/.test(id) ? this.resolve(id, path.join(site, "package.json"), options) : null;
  },
};

export default defineConfig({
  title: "raftlog",
  description: "A replicated, durable log inside your Java service",
  base,
  srcDir: "..",
  srcExclude: ["site/**"],
  rewrites: { "README.md": "index.md" },
  outDir: "target/site",
  cacheDir: "target/cache",
  head: [["link", { rel: "icon", href: "data:," }]],
  markdown: {
    // Braces and angle brackets in the manual are text.
    attrs: { disable: true },
    html: false,
    // The anchors that GitHub gives to headings, so that the same links work in both places.
    anchor: { slugify: (heading) => heading.toLowerCase().replace(/[^\p{L}\p{N} _-]/gu, "").replaceAll(" ", "-") },
    config: linkToSources,
  },
  // The search index is a large chunk, but it loads only on demand.
  vite: { plugins: [findVue], build: { chunkSizeWarningLimit: 2000 } },
  themeConfig: {
    nav: [
      { text: "Tutorial", link: "/tutorial" },
      { text: "Checklist", link: "/operate/checklist" },
      {
        text: "Javadoc",
        // With a target, the browser loads these pages instead of the site's router.
        items: Object.keys(modules).map((name) => ({ text: `raftlog-${name}`, link: `/javadoc/${name}/index.html`, target: "_self" })),
      },
      { text: "Source", link: sourcesUrl },
    ],
    sidebar: sidebar(),
    outline: [2, 3],
    search: { provider: "local" },
  },
  buildEnd({ outDir }) {
    for (const [name, folder] of Object.entries(modules)) {
      cpSync(path.join(project, folder, "target/reports/apidocs"), path.join(outDir, "javadoc", name), { recursive: true });
    }
    const broken = brokenLinks(outDir, base);
    if (broken.length > 0) throw new Error(`These links lead to a missing file or heading:\n${broken.join("\n")}`);
  },
});
