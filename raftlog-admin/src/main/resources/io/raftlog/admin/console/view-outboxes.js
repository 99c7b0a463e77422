/** @file The outboxes of raftlog-jdbc, with the figures that their instances report. */
/** @import { View } from "./types.js" */
import { count, duration } from "./format.js";
import { outboxOf } from "./lag.js";
import { groupLink, logLink } from "./links.js";
import { PagedCard } from "./table.js";
import { groupState, stateOf } from "./view-groups.js";
import { badge, heading } from "./widgets.js";

/** @type {View} */
export function outboxesView() {
  const list = new PagedCard("Outboxes", "No log has an outbox.");
  return (overview) => {
    const rows = overview.groups
      .filter((group) => group.isOutbox)
      .map((group) => {
        const relay = group.consumers.find((consumer) => consumer.slices.length > 0);
        return { ...group, relay: relay?.node, outbox: outboxOf(group) };
      });
    return [
      heading("Outboxes", "Database rows that are waiting to be appended to a log"),
      list.render(rows, (row) => `${row.name} ${row.log}`, [
        ["Outbox", groupLink, "plain", (row) => row.name],
        ["Log", (row) => logLink(row.log), "plain", (row) => row.log],
        ["State", (row) => groupState(row, overview), "plain", (row) => stateOf(row, overview).rank],
        ["Relay", (row) => row.relay ?? badge("warn", "None"), "plain", (row) => row.relay],
        [
          "Backlog",
          ({ outbox }) => (outbox ? count(outbox.backlog) : "unknown"),
          "number",
          (row) => row.outbox?.backlog,
        ],
        ["Oldest age", ({ outbox }) => duration(outbox?.oldestMillis), "number", (row) => row.outbox?.oldestMillis],
        [
          "Delayed rows",
          ({ outbox }) => (outbox ? count(outbox.delayed) : "unknown"),
          "number",
          (row) => row.outbox?.delayed,
        ],
      ]),
    ];
  };
}
