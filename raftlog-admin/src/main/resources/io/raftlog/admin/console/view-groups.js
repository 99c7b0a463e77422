/** @file The list of consumer groups. */
/** @import { Group, Overview, View } from "./types.js" */
/** @import { Column } from "./table.js" */
import { hasFinding } from "./findings.js";
import { count, duration } from "./format.js";
import { lagBar, lagOf, lagText, maxLag, millisBehind } from "./lag.js";
import { deadLettersLink, groupLink, href, logLink } from "./links.js";
import { html } from "./lit-html.js";
import { PagedCard, table } from "./table.js";
import { badge, card, empty, heading } from "./widgets.js";

const MOST_LAG_ROWS = 5;

/** The groups with the lowest rank are listed first. */
const STATES = {
  lost: { rank: 0, badge: badge("bad", "Lost records") },
  blocked: { rank: 1, badge: badge("bad", "Blocked") },
  behind: { rank: 2, badge: badge("warn", "Behind") },
  paused: { rank: 2, badge: badge("warn", "Paused") },
  abandoned: { rank: 2, badge: badge("warn", "No active consumer") },
  unmeasured: { rank: 3, badge: badge("neutral", "Active") },
  active: { rank: 4, badge: badge("good", "Active") },
  idle: { rank: 4, badge: badge("neutral", "No active consumer") },
};

/** @type {View} */
export function groupsView({ log }) {
  const list = new PagedCard("Groups", "There are no consumer groups.");
  return (overview) => {
    const groups = overview.groups.filter((group) => !log || group.log === log);
    const subtitle = log
      ? html`The groups of the log ${logLink(log)}`
      : "A group's lag is the distance from its slowest slice to the end of the log";
    return [
      heading("Consumer groups", subtitle),
      list.render(worstFirst(groups, overview), (group) => `${group.name} ${group.log}`, [
        ...lagColumns(groups, overview),
        ["Waiting keys", (group) => group.waitingKeys?.count ?? 0n, "number"],
        ["Consumers", (group) => group.consumers.length, "number"],
        [
          "Dead letters",
          (group) => pendingDeadLetters(group, overview),
          "number",
          (row) => deadLettersOf(row, overview).reduce((sum, each) => sum + each.count, 0n),
        ],
      ]),
    ];
  };
}

/**
 * Shows the groups that are furthest behind, even if they are not far enough behind for a warning.
 * @param {Overview} overview
 */
export function mostLagCard(overview) {
  const groups = overview.groups
    .filter((group) => lagOf(group) > 0n)
    .sort((a, b) => Number((millisBehind(b) ?? 0n) - (millisBehind(a) ?? 0n)) || Number(lagOf(b) - lagOf(a)))
    .slice(0, MOST_LAG_ROWS);
  return card(
    "Groups with the most lag",
    groups.length > 0 ? table(groups, lagColumns(groups, overview)) : empty("No consumer group is behind."),
    html`<a href=${href("groups")}>All groups</a>`,
  );
}

/** @param {Group[]} groups @param {Overview} overview @returns {Column<Group>[]} */
function lagColumns(groups, overview) {
  const longest = maxLag(groups.map(lagOf));
  return [
    ["Group", groupLink, "plain", (row) => row.name],
    ["State", (group) => groupState(group, overview), "plain", (row) => stateOf(row, overview).rank],
    ["Lag", (group) => lagBar(lagOf(group), longest, lagText(group)), "plain", lagOf],
    ["Time behind", (group) => duration(millisBehind(group)), "number", millisBehind],
    ["Log", (group) => logLink(group.log), "plain", (row) => row.log],
  ];
}

/** @param {Group} group @param {Overview} overview */
export function stateOf(group, overview) {
  if (hasFinding(group, overview, "TRIMMED")) return STATES.lost;
  if (group.paused) return STATES.paused;
  if (group.consumers.some((consumer) => consumer.state === "BLOCKED")) return STATES.blocked;
  if (hasFinding(group, overview, "BEHIND")) return STATES.behind;
  if (group.consumers.some((consumer) => consumer.state === "ACTIVE")) {
    return millisBehind(group) === undefined && lagOf(group) > 0n ? STATES.unmeasured : STATES.active;
  }
  return lagOf(group) > 0n || group.waitingKeys ? STATES.abandoned : STATES.idle;
}

/** @param {Group} group @param {Overview} overview */
export function groupState(group, overview) {
  return stateOf(group, overview).badge;
}

/**
 * Sorts by state, and then by the time behind. Whole minutes keep the rows of current groups from moving at each poll.
 * @param {Group[]} groups @param {Overview} overview
 */
function worstFirst(groups, overview) {
  return groups
    .map((group) => ({
      group,
      rank: stateOf(group, overview).rank,
      minutes: Number((millisBehind(group) ?? 0n) / 60_000n),
    }))
    .sort((a, b) => a.rank - b.rank || b.minutes - a.minutes)
    .map(({ group }) => group);
}

/** @param {Group} group @param {Overview} overview */
function deadLettersOf({ log, name }, { deadLetters }) {
  return deadLetters.filter((source) => source.log === log && source.name === name);
}

/**
 * Shows one linked count for each dead-letter log that the group has used.
 * @param {Group} group @param {Overview} overview
 */
export function pendingDeadLetters(group, overview) {
  const sources = deadLettersOf(group, overview);
  if (sources.length === 0) return 0;
  return sources.map((source, index) => [index > 0 ? " + " : "", deadLettersLink(source, count(source.count))]);
}
