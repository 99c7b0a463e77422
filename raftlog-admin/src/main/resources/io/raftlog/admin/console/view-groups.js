/** @file The list of consumer groups. */
/** @import { Group, Overview, View } from "./types.js" */
import { count, duration } from "./format.js";
import { lagBar, lagOf, maxLag } from "./lag.js";
import { deadLettersLink, groupLink, logLink } from "./links.js";
import { html } from "./lit-html.js";
import { PagedCard } from "./table.js";
import { badge, heading } from "./widgets.js";

/** @type {View} */
export function groupsView({ log }) {
  const list = new PagedCard("Groups", "There are no consumer groups.");
  return (overview) => {
    const groups = overview.groups.filter((group) => !log || group.log === log);
    const longest = maxLag(groups.map(lagOf));
    const subtitle = log
      ? html`The groups of the log ${logLink(log)}`
      : "A group's lag is the distance from its slowest slice to the end of the log";
    return [
      heading("Consumer groups", subtitle),
      list.render(groups, (group) => `${group.name} ${group.log}`, [
        ["Group", groupLink],
        ["Log", (group) => logLink(group.log)],
        ["State", groupState],
        ["Lag", (group) => lagBar(lagOf(group), longest)],
        ["Time behind", (group) => duration(group.lagMillis), "number"],
        ["Consumers", (group) => group.consumers.length, "number"],
        ["Dead letters", (group) => pendingDeadLetters(group, overview), "number"],
      ]),
    ];
  };
}

/** @param {Group} group */
export function groupState({ paused, consumers }) {
  if (paused) return badge("warn", "Paused");
  if (consumers.some((consumer) => consumer.state === "BLOCKED")) return badge("bad", "Blocked");
  if (consumers.some((consumer) => consumer.state === "ACTIVE")) return badge("good", "Active");
  return badge("neutral", "No active consumer");
}

/**
 * Shows one linked count for each dead-letter log that the group has used.
 * @param {Group} group @param {Overview} overview
 */
export function pendingDeadLetters({ log, name }, { deadLetters }) {
  const sources = deadLetters.filter((source) => source.log === log && source.name === name);
  if (sources.length === 0) return 0;
  return sources.map((source, index) => [index > 0 ? " + " : "", deadLettersLink(source, count(source.count))]);
}
