/** @file The outboxes of raftlog-jdbc, with the figures that their instances report. */
/** @import { View } from "./types.js" */
import { count, duration } from "./format.js";
import { groupLink, logLink } from "./links.js";
import { PagedCard } from "./table.js";
import { groupState } from "./view-groups.js";
import { badge, heading } from "./widgets.js";

/** @type {View} */
export function outboxesView() {
  const list = new PagedCard("Outboxes", "No log has an outbox.");
  return (overview) => {
    const rows = overview.groups
      .filter((group) => group.name.startsWith("outbox/"))
      .map((group) => {
        const relay = group.consumers.find((consumer) => consumer.slices.length > 0);
        return { ...group, relay: relay?.node, outbox: group.consumers.find((consumer) => consumer.outbox)?.outbox };
      });
    return [
      heading("Outboxes", "Database rows that are waiting to be appended to a log"),
      list.render(rows, (row) => `${row.name} ${row.log}`, [
        ["Outbox", groupLink],
        ["Log", (row) => logLink(row.log)],
        ["State", (row) => groupState(row, overview)],
        ["Relay", (row) => row.relay ?? badge("warn", "None")],
        ["Backlog", ({ outbox }) => (outbox ? count(outbox.backlog) : "unknown"), "number"],
        ["Oldest age", ({ outbox }) => duration(outbox?.oldestMillis), "number"],
        ["Delayed rows", ({ outbox }) => (outbox ? count(outbox.delayed) : "unknown"), "number"],
      ]),
    ];
  };
}
