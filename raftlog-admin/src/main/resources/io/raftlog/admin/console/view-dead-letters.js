/** @file The groups that have dead letters, and the dead letters of one group. */
/** @import { DeadLetter, DeadLetterPage, DeadLetterSource, Overview, View } from "./types.js" */
import { get, READ } from "./api.js";
import { committedOffsets, onChange } from "./cluster.js";
import { replayAndDiscardButtons } from "./dead-letter-changes.js";
import { count, dateTime, plural } from "./format.js";
import { deadLettersLink, groupLink, href, logLink, navigate, traceLink } from "./links.js";
import { html } from "./lit-html.js";
import { pageButton } from "./paging.js";
import { Query } from "./query.js";
import { ExpandedRecords, excerpt, keyLink } from "./record.js";
import { PagedCard, table } from "./table.js";
import { badge, banner, card, empty, heading } from "./widgets.js";

const PAGE_SIZE = 25;
const MAX_REQUESTS = 10;

const ALL_REDELIVERED =
  "A rewind or seek redelivers the records of all pending dead letters, so they need no replay. " +
  "When the group has caught up, discard them.";

const STATES = {
  PENDING: badge("warn", "Pending"),
  CONSUMED: badge("neutral", "Consumed"),
  REDELIVERED: badge("neutral", "Redelivered"),
  SOURCE_MISSING: badge("bad", "Original is missing"),
  REPLAYED: badge("neutral", "Replayed"),
  DISCARDED: badge("neutral", "Discarded"),
  REPLAYED_OR_DISCARDED: badge("neutral", "Replayed or discarded"),
};

/** @type {View} */
export function deadLettersView() {
  const list = new PagedCard("By consumer group", "No dead letters are pending.");
  return ({ deadLetters }) => [
    heading("Dead letters", "Records that a consumer group failed to handle"),
    list.render(deadLetters, (row) => `${row.name} ${row.log} ${row.deadLetterLog}`, [
      ["Pending", (row) => deadLettersLink(row, plural(row.count, "dead letter")), "plain", (row) => row.count],
      ["Group", groupLink, "plain", (row) => row.name],
      ["Source log", (row) => logLink(row.log), "plain", (row) => row.log],
      ["Dead-letter log", (row) => logLink(row.deadLetterLog), "plain", (row) => row.deadLetterLog],
    ]),
  ];
}

/** @type {View} */
export function deadLetterListView({ log = "", name = "", letters = "", from, before, all }, closed) {
  const newestFirst = from === undefined;
  /** @param {DeadLetterPage} page */
  const hasMore = (page) => (newestFirst ? page.nextOffset > 0n : page.nextOffset < page.endOffset);
  /** @param {DeadLetterPage} page */
  const following = (page) => (newestFirst ? { before: page.nextOffset } : { from: page.nextOffset });
  const source = { log, name, letters };
  const expanded = new ExpandedRecords();
  const query = new Query(async () => {
    const request = { ...READ, ...source, all, newestFirst, limit: PAGE_SIZE };
    let page = await get("dead-letters", { ...request, from, before, causes: true });
    const { causes } = page;
    // A page is empty if the scanned range contains only records of other groups.
    for (let requests = 1; requests < MAX_REQUESTS && page.letters.length === 0 && hasMore(page); requests++) {
      page = await get("dead-letters", { ...request, ...following(page) });
    }
    return { ...page, causes, letters: newestFirst ? page.letters.toReversed() : page.letters };
  });
  /** @param {Overview} overview */
  const pendingIn = ({ deadLetters }) =>
    deadLetters.find((each) => each.log === log && each.name === name && each.deadLetterLog === letters);
  onChange(closed, query, (overview) => [pendingIn(overview), committedOffsets(overview, letters)], query.refresh);

  /** @param {{from?: bigint, before?: bigint, all?: true}} changed */
  const open = (changed) => () => navigate("dead-letter-list", { ...source, all, ...changed });

  /** @param {DeadLetterPage} page */
  function causesCard({ causes }) {
    if (!causes || (causes.counts.length === 0 && causes.uncountedFrom === undefined)) return "";
    const { counts, uncountedFrom } = causes;
    /** @param {bigint} offset */
    const listFrom = (offset) =>
      html`<a href=${href("dead-letter-list", { ...source, all, from: offset })}>from offset ${offset}</a>`;
    return card(
      "Pending by root cause",
      table(counts, [
        ["Count", (row) => count(row.count), "number"],
        [
          "Root cause",
          (row) => html`${excerpt({ text: row.name || "unknown" }, 300)}<p>${listFrom(row.firstOffset)}</p>`,
          "wide",
        ],
      ]),
      uncountedFrom === undefined ? "" : badge("warn", `Not counted from offset ${uncountedFrom}`),
    );
  }

  /** @param {DeadLetterPage} page */
  function listCard(page) {
    const [low, high] = newestFirst ? [page.nextOffset, before ?? page.endOffset] : [from, page.nextOffset];
    const range = from || before || hasMore(page) ? ` between offsets ${low} and ${high}` : "";
    return card(
      newestFirst ? "Newest first" : "Oldest first",
      page.letters.length > 0
        ? html`<div class="stacked">${deadLetterTable(source, page.letters, expanded, query.refresh)}</div>`
        : empty(`The group has no ${all ? "" : "pending "}dead letters${range}.`),
      html`<label class="actions">
          <input type="checkbox" .checked=${Boolean(all)} @change=${open({ all: all ? undefined : true })}>
          Include replayed and discarded
        </label>
        ${pageButton("Oldest", from !== "0", open({ from: 0n }))}
        ${pageButton(newestFirst ? "Older" : "Newer", hasMore(page), open(following(page)))}
        ${pageButton("Newest", Boolean(from || before), open({}))}`,
    );
  }

  return (overview) => {
    const pending = pendingIn(overview);
    const needsReplay = !pending?.redelivered || pending.redelivered < pending.count;
    const subtitle = html`Of the group ${groupLink(source)} on ${logLink(log)}, stored in ${logLink(letters)}`;
    return [
      heading("Dead letters", subtitle, [
        query.refreshButton(),
        replayAndDiscardButtons(source, query.refresh, needsReplay),
      ]),
      banner("neutral", !needsReplay && ALL_REDELIVERED),
      query.render((page) => [html`<div class="brief">${causesCard(page)}</div>`, listCard(page)]),
    ];
  };
}

/**
 * @param {DeadLetterSource} source @param {DeadLetter[]} rows
 * @param {ExpandedRecords} expanded @param {() => unknown} refresh
 */
function deadLetterTable(source, rows, expanded, refresh) {
  /** @param {DeadLetter} row */
  const original = ({ record, sourceOffset }) => html`${keyLink(source.log, record.key, sourceOffset)}
    <p class="muted">offset ${sourceOffset === undefined ? "unknown" : traceLink(source.log, sourceOffset)}</p>`;
  /** @param {DeadLetter} row */
  const cause = ({ record, rootCause, frame, instance }) => html`${excerpt({ text: rootCause }, 300)}
    ${frame && html`<p>at <code>${frame}</code></p>`}
    <p class="muted">${dateTime(record.timestamp)} ${instance && `on ${instance}`}</p>`;
  /** @param {DeadLetter} row */
  const status = ({ state, outcome, committedBy, failedAgainIn }) =>
    state === "CONSUMED" && failedAgainIn.length > 0
      ? [badge("bad", "Failed again"), readers("in", failedAgainIn)]
      : [STATES[outcome ?? state], readers("by", committedBy)];
  /** @param {string} preposition @param {string[]} names */
  const readers = (preposition, names) =>
    names.map((name) => html`<p class="muted">${preposition} ${groupLink({ log: source.letters, name })}</p>`);
  /** @param {DeadLetter} row */
  const actions = ({ record, state, sourceOffset }) =>
    state === "REPLAYED_OR_DISCARDED"
      ? ""
      : replayAndDiscardButtons(source, refresh, state !== "REDELIVERED", {
          offset: record.offset,
          sourceOffset,
          key: record.key,
        });
  return table(
    rows,
    [
      ["Offset", (row) => expanded.toggle(row.record), "nowrap"],
      ["Original record", original, "nowrap"],
      ["Root cause", cause, "wide"],
      ["State", status],
      ["Actions", actions, "nowrap"],
    ],
    (row) => expanded.details(row.record, source.letters),
  );
}
