/** @file One consumer group: its lag, slices and consumers. */
/** @import { Consumer, Group, View } from "./types.js" */
import { pauseOrResumeButton, skipButton, skipTrimmedButton } from "./changes.js";
import { groupFindings, hasFinding } from "./findings.js";
import { count, dateTimeInSeconds, duration, inLocalTime } from "./format.js";
import { lagBar, lagOf, lagPlot, lagText, maxLag, millisBehind } from "./lag.js";
import { logLink, offsetLink, traceLink } from "./links.js";
import { html } from "./lit-html.js";
import { rewindButton } from "./rewind.js";
import { sortableTable, table } from "./table.js";
import { groupState, pendingDeadLetters } from "./view-groups.js";
import { badge, banner, card, empty, figures, heading } from "./widgets.js";

const STATES = {
  ACTIVE: badge("good", "Active"),
  STANDBY: badge("neutral", "Standby"),
  BLOCKED: badge("bad", "Blocked"),
  STOPPED: badge("warn", "Stopped"),
};

/** @type {View} */
export function groupView({ log = "", name = "" }) {
  return (overview) => {
    const group = overview.groups.find((each) => each.log === log && each.name === name);
    const hasLost = group !== undefined && hasFinding(group, overview, "TRIMMED");
    const logStart = overview.logs.find((each) => each.log === log)?.startOffset ?? 0n;
    const buttons = group && [
      hasLost ? skipTrimmedButton(group) : "",
      pauseOrResumeButton(group, hasLost),
      group.isOutbox ? "" : rewindButton(group),
    ];
    const title = heading(name, html`${group?.isOutbox ? "Outbox" : "Consumer group"} of ${logLink(log)}`, buttons);
    if (!group) return [title, banner("bad", `Member ${overview.node} does not know this consumer group.`)];
    return [
      title,
      figures({
        State: groupState(group, overview),
        Lag: lagText(group),
        "Time behind": duration(millisBehind(group)),
        "Pending dead letters": pendingDeadLetters(group, overview),
      }),
      groupFindings(group, overview),
      waitingKeysCard(group),
      problemsCard(group, hasLost ? logStart : 0n),
      otherFailuresCard(group, logStart),
      html`<div class="columns">
        ${group.isOutbox ? "" : card("Lag by slice", slicesTable(group))}
        ${card("Lag over time", lagPlot(group), html`<span class="muted">While this page is open</span>`)}
      </div>`,
      card("Consumers", consumersTable(group.consumers)),
    ];
  };
}

/** @param {Group} group */
function waitingKeysCard({ log, waitingKeys }) {
  if (!waitingKeys) return "";
  return card(
    "Waiting keys",
    table(
      [waitingKeys],
      [
        ["Keys", (keys) => count(keys.count), "number"],
        ["Oldest record", (keys) => traceLink(log, keys.oldestOffset), "nowrap"],
        ["Age", (keys) => duration(keys.oldestMillis), "nowrap"],
        ["Next attempt", (keys) => nextAttempt(keys) || "within seconds", "wide"],
      ],
    ),
    html`<span class="muted">The lag on this page is that of the other keys</span>`,
  );
}

/** @param {{nextAttemptMillis?: bigint}} wait */
function nextAttempt({ nextAttemptMillis }) {
  return nextAttemptMillis === undefined ? "" : dateTimeInSeconds(Number(nextAttemptMillis));
}

/**
 * Lists each reported problem once, with all instances that report it.
 * @param {Group} group @param {bigint} firstOffset a blockage before this offset is already shown as lost records
 */
function problemsCard(group, firstOffset) {
  /** @type {Map<string, Consumer>} */
  const byCause = new Map();
  for (const consumer of group.consumers.toSorted((a, b) => a.node.localeCompare(b.node))) {
    if (!consumer.problem || (consumer.blockedOffset ?? firstOffset) < firstOffset) continue;
    const cause = `${consumer.blockedOffset} ${consumer.problem}`;
    const equal = byCause.get(cause);
    byCause.set(cause, equal ? { ...equal, node: `${equal.node}, ${consumer.node}` } : consumer);
  }
  const affected = [...byCause.values()];
  if (affected.length === 0) return "";
  /** @param {Consumer} consumer */
  const blockingRecord = ({ blockedOffset: offset }) =>
    offset === undefined
      ? ""
      : html`<span class="actions">${traceLink(group.log, offset)} ${skipButton(group, offset)}</span>`;
  return card(
    "Reported by the consumers",
    table(affected, [
      ["Instance", (consumer) => consumer.node],
      ["Problem", (consumer) => inLocalTime(consumer.problem ?? ""), "wide"],
      ["Next attempt", nextAttempt, "nowrap"],
      ["Offset", blockingRecord, "nowrap"],
    ]),
  );
}

/**
 * Lists the failing records that the consumers' problems do not name. A consumer names only its most urgent one.
 * @param {Group} group @param {bigint} logStart trimmed records have their own finding
 */
function otherFailuresCard(group, logStart) {
  const others = group.consumers.flatMap(({ failing = [], blockedOffset }) =>
    failing.filter(({ offset }) => offset !== blockedOffset && offset >= logStart),
  );
  if (others.length === 0) return "";
  return card(
    "Failing in other slices",
    table(others, [
      [
        "Offset",
        ({ offset }) => html`<span class="actions">${traceLink(group.log, offset)} ${skipButton(group, offset)}</span>`,
        "nowrap",
      ],
      [
        "Root cause",
        ({ rootCause, slice }) => html`${rootCause || "unknown"}<p class="muted">slice ${slice}</p>`,
        "wide",
      ],
    ]),
  );
}

/** @param {Group} group */
function slicesTable(group) {
  const longest = lagOf(group);
  /** @param {{slice: bigint}} row */
  const owner = ({ slice }) => group.consumers.find((consumer) => consumer.slices.includes(slice))?.node;
  const slices = group.slices.map((row) => {
    const ahead = group.waitingKeys?.aheadOffsets[Number(row.slice)] ?? row.position;
    return { ...row, lag: maxLag([row.lag - (ahead - row.position)]) };
  });
  return sortableTable("slices", slices, [
    ["Slice", (row) => row.slice, "number"],
    ["Owner", (row) => owner(row) ?? badge("neutral", "None"), "nowrap", (row) => owner(row)],
    ["Committed offset", (row) => offsetLink(group.log, row.position), "number", (row) => row.position],
    ["Lag", (row) => lagBar(row.lag, longest), "wide", (row) => row.lag],
  ]);
}

/** @param {Consumer[]} consumers */
function consumersTable(consumers) {
  if (consumers.length === 0) return empty("This member hears from no consumer of the group.");
  return sortableTable(
    "consumers",
    consumers.toSorted((a, b) => a.node.localeCompare(b.node)),
    [
      ["Instance", (consumer) => consumer.node],
      ["State", (consumer) => STATES[consumer.state], "plain", (row) => row.state],
      ["Slices", (consumer) => consumer.slices.join(", ") || "none"],
      ["Handled", (consumer) => count(consumer.handled), "number", (row) => row.handled],
      ["Failed attempts", (consumer) => count(consumer.failures), "number", (row) => row.failures],
      ["Dead-lettered", (consumer) => count(consumer.deadLetters), "number", (row) => row.deadLetters],
    ],
  );
}
