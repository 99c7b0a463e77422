/** @file The records of one key, or one record, and what each consumer group has done with them. */
/** @import { Delivery, Overview, Trace, TracedRecord, View } from "./types.js" */
import { get, READ } from "./api.js";
import { committedOffsets, onChange } from "./cluster.js";
import { replayAndDiscardButtons } from "./dead-letter-changes.js";
import { dateTime, inLocalTime, plural, sentence } from "./format.js";
import { deadLettersLink, groupLink, href, logLink, offsetLink, traceLink } from "./links.js";
import { html } from "./lit-html.js";
import { Query } from "./query.js";
import { excerpt, keyLink, readable, recordDetails } from "./record.js";
import { redraw } from "./screen.js";
import { searchForms } from "./search.js";
import { table } from "./table.js";
import { badge, banner, bounded, card, empty, heading } from "./widgets.js";

const MAX_REQUESTS = 10;
const MAX_MATCHES = 25;
const REFRESH_MILLIS = 2_000;

/** A longer scan is too expensive to repeat unless the user asks for it. */
const MAX_REFRESHED_RECORDS = 10_000n;

const STATES = {
  COMMITTED: badge("neutral", "Committed"),
  WAITING: badge("warn", "Waiting"),
  DEAD_LETTERED: badge("bad", "Dead-lettered"),
  REPLAYED: badge("neutral", "Replayed"),
  REDELIVERED: badge("neutral", "Redelivered"),
  DISCARDED: badge("neutral", "Discarded"),
  REPLAYED_OR_DISCARDED: badge("neutral", "Replayed or discarded"),
};

const OUTDATED = "The dead letters of this log have changed. This trace covers too many records to refresh itself.";

const CAVEATS = html`<p class="muted">A committed record was handled, was passed by a seek, precedes the group's start,
  or has a dead letter that was trimmed or deleted. A waiting record may have been handled since the last commit, or
  before the group changed its slice count.</p>`;

/** @type {View} */
export function traceView(params, closed) {
  const { log = "", key = "", before, offset } = params;
  let progress = offset === undefined ? "Scanning from the newest record…" : "Loading…";

  let isOutdated = false;

  const query = new Query(async () => {
    isOutdated = false;
    if (offset !== undefined) return get("trace/offset", { ...READ, log, offset });
    let trace = await get("trace", { ...READ, log, key, before, limit: MAX_MATCHES });
    for (let requests = 1; requests < MAX_REQUESTS && trace.more && trace.records.length < MAX_MATCHES; requests++) {
      closed.throwIfAborted();
      progress = `Scanned ${plural(trace.toOffset - trace.fromOffset, "record")}, and found ${trace.records.length}…`;
      redraw();
      const limit = MAX_MATCHES - trace.records.length;
      trace = merge(await get("trace", { ...READ, log, key, before: trace.fromOffset, limit }), trace);
    }
    return trace;
  });

  const timer = setInterval(() => {
    if (!document.hidden && !query.isLoading && query.value && shouldRefresh(query.value)) void query.refresh();
  }, REFRESH_MILLIS);
  closed.addEventListener("abort", () => clearInterval(timer));
  const isCheap = () => query.value !== undefined && isShort(query.value);
  /** @param {Overview} overview */
  const deadLetters = (overview) => overview.deadLetters.filter((each) => each.log === log);
  /** @param {Overview} overview */
  const endOffset = ({ logs }) => logs.find((each) => each.log === log)?.endOffset;
  onChange(
    closed,
    query,
    (overview) => [deadLetters(overview), endOffset(overview), committedOffsets(overview, log)],
    () => isCheap() && query.refresh(),
  );
  onChange(closed, query, deadLetters, () => {
    isOutdated = !isCheap();
  });

  /** @param {Trace} trace */
  const results = (trace) => [
    offset === undefined ? coverage(log, key, trace) : "",
    trace.records.length > 0 ? CAVEATS : "",
    banner("warn", isOutdated && OUTDATED),
    trace.notes.map((note) => banner("warn", sentence(note))),
    trace.records.map((traced) => recordCard(log, traced, query.refresh)),
  ];
  return () => [
    offset === undefined
      ? heading(key && excerpt({ text: key }, 100), html`Trace of a key in ${logLink(log)}`, query.refreshButton())
      : heading(`Record ${offset}`, html`Trace of a record in ${logLink(log)}`, query.refreshButton()),
    searchForms(log, params),
    banner("warn", key !== key.trim() && "This key begins or ends with white space, which must match too."),
    query.render(results, progress),
  ];
}

/** @param {Trace} older @param {Trace} newer @returns {Trace} */
function merge(older, newer) {
  const notes = [...new Set([...newer.notes, ...older.notes])];
  return { ...older, toOffset: newer.toOffset, notes, records: [...older.records, ...newer.records] };
}

/** @param {Trace} trace */
function shouldRefresh(trace) {
  return isShort(trace) && trace.records.some(({ groups }) => groups.some((group) => group.state === "WAITING"));
}

/** @param {Trace} trace */
function isShort({ fromOffset, toOffset }) {
  return toOffset - fromOffset <= MAX_REFRESHED_RECORDS;
}

/** @param {string} log @param {string} key @param {Trace} trace */
function coverage(log, key, { fromOffset, toOffset, startOffset, more, records }) {
  if (toOffset <= fromOffset) return empty("There are no records to scan.");
  const older = html`<a href=${href("trace", { log, key, before: fromOffset })}>Scan older records</a>.`;
  const trimmed = startOffset > 0n ? "Older records have been trimmed." : "";
  return html`<p>Found ${plural(records.length, "record")} in offsets ${fromOffset} to ${toOffset - 1n}.
    ${more ? older : trimmed}</p>`;
}

/** @param {string} log @param {TracedRecord} traced @param {() => unknown} refresh */
function recordCard(log, { record, replayOf, groups }, refresh) {
  /** @param {Delivery} delivery */
  const detail = ({ name, detail, deadLetter }) =>
    html`<p>${inLocalTime(detail)}</p>${deadLetter && deadLettersLink({ log, name, deadLetterLog: deadLetter.log }, "View dead letters")}`;
  /** @param {Delivery} delivery */
  const actions = ({ name, state, outcome, deadLetter }) =>
    state === "DEAD_LETTERED" && deadLetter
      ? replayAndDiscardButtons({ log, name, letters: deadLetter.log }, refresh, outcome !== "REDELIVERED", {
          offset: deadLetter.offset,
          sourceOffset: record.offset,
          key: record.key,
        })
      : "";
  const deliveries = table(groups, [
    ["Group", ({ name }) => bounded(groupLink({ log, name })), "nowrap"],
    ["Slice", ({ slice }) => html`<span class="stacked-label">slice</span> ${slice}`, "number"],
    [
      "State",
      ({ state, outcome, skipped }) =>
        skipped && state === "COMMITTED" ? badge("warn", "Skipped") : STATES[outcome ?? state],
    ],
    ["Detail", detail, "wide"],
    ["Actions", actions, "nowrap"],
  ]);
  const origin = replayOf === undefined ? "" : html`Replayed copy of offset ${traceLink(log, replayOf)} · `;
  return card(
    `Offset ${record.offset}`,
    html`<details><summary><code>${excerpt(readable(record.payload), 200)}</code></summary>${recordDetails(record, log)}</details>
      ${groups.length > 0 ? html`<div class="stacked">${deliveries}</div>` : empty("No consumer group receives this record.")}`,
    html`<span class="muted">${origin}Key ${keyLink(log, record.key, record.offset)} · ${dateTime(record.timestamp)} ·
      ${offsetLink(log, record.offset, "View in log")}</span>`,
  );
}
