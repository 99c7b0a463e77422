/** @file The start page: findings, lagging groups, members and logs. */
/** @import { Overview, View } from "./types.js" */
import { isStale } from "./cluster.js";
import { findingsCard } from "./findings.js";
import { byteSize, count, duration, plural } from "./format.js";
import { href, logLink } from "./links.js";
import { html } from "./lit-html.js";
import { PagedCard, sortableTable } from "./table.js";
import { mostLagCard } from "./view-groups.js";
import { logsCard } from "./view-logs.js";
import { badge, card, figures, heading } from "./widgets.js";

/** @type {View} */
export function overviewView() {
  const findingList = new PagedCard("Findings", "This member reports no problems or warnings.", 5);
  const machineList = new PagedCard("State machines", "", 10);
  const logList = new PagedCard("Logs", "This member has no logs.", 10);
  return (overview) => {
    const { node, members, groups, deadLetters, findings, machineLines } = overview;
    const pending = deadLetters.reduce((sum, each) => sum + each.count, 0n);
    const others = members.flatMap((member) => (member.node === node ? [] : member.node)).join(", ");
    return [
      heading("Overview", `The cluster as member ${node} sees it.${others && ` Not queried: ${others}.`}`),
      figures({
        Health: health(findings),
        "Members reachable": `${members.filter((member) => member.connected).length} of ${members.length}`,
        "Consumer groups": html`<a href=${href("groups")}>${count(groups.length)}</a>`,
        "Pending dead letters": html`<a href=${href("dead-letters")}>${count(pending)}</a>`,
        "Newest restore point": newestPoint(overview),
      }),
      findingsCard(findingList, overview),
      groups.length === 0 ? "" : mostLagCard(overview),
      card("Members", membersTable(overview)),
      logsCard(logList, overview),
      machineLines.length === 0
        ? ""
        : machineList.render(machineLines, (line) => `${line.log} ${line.text}`, [
            ["Log", (line) => logLink(line.log), "plain", (row) => row.log],
            ["State", (line) => line.text, "wide"],
          ]),
    ];
  };
}

/** @param {Overview["findings"]} findings */
function health({ problems, warnings }) {
  if (isStale()) return badge("neutral", "Unknown");
  if (problems.length > 0) return badge("bad", plural(problems.length, "problem"));
  return warnings.length > 0 ? badge("warn", plural(warnings.length, "warning")) : badge("good", "Healthy");
}

/** @param {Overview} overview */
function newestPoint({ backup }) {
  if (isStale()) return badge("neutral", "Unknown");
  if (!backup) return badge("neutral", "No backup folder");
  const age = backup.newestPointMillis === undefined ? "None" : `${duration(backup.ageMillis)} ago`;
  return backup.healthy ? age : badge("bad", age);
}

/** @param {Overview["members"][number]} member */
function freeDisk({ disk }) {
  const free = byteSize(disk?.freeBytes);
  return disk && disk.level !== "OK" ? badge("bad", free) : free;
}

/** @param {Overview} overview */
function membersTable({ node, members }) {
  /** @param {Overview["members"][number]} member */
  const connection = (member) => {
    if (member.node === node) return badge("neutral", "This member");
    return member.connected ? badge(member.problem ? "bad" : "good", "Connected") : badge("bad", "Unreachable");
  };
  return sortableTable("members", members, [
    ["Member", (member) => member.node, "nowrap"],
    ["Connection", (member) => html`${connection(member)} ${member.problem}`, "wide", (row) => row.connected],
    ["Free disk", freeDisk, "number", (row) => row.disk?.freeBytes],
    ["Leader of", (member) => plural(member.leads, "log"), "number", (row) => row.leads],
  ]);
}
