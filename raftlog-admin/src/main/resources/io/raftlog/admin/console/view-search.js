/** @file Searches a log's payloads for a text, newest first, with one bounded request at a time. */
/** @import { Matches, View } from "./types.js" */
import { get, READ } from "./api.js";
import { messageOf, plural } from "./format.js";
import { logLink } from "./links.js";
import { html } from "./lit-html.js";
import { pageButton } from "./paging.js";
import { ExpandedRecords } from "./record.js";
import { redraw } from "./screen.js";
import { searchForms } from "./search.js";
import { recordsTable } from "./view-records.js";
import { banner, card, heading } from "./widgets.js";

/** The search stops after this many new matches, until the user continues it. */
const PAGE_SIZE = 25;

/** @type {View} */
export function searchView(params, closed) {
  const { log = "", contains = "" } = params;
  const expanded = new ExpandedRecords();
  /** @type {Matches | undefined} the sum of all steps so far */
  let found;
  let run = new AbortController();
  let error = "";

  /** @param {AbortSignal} stopped */
  async function search(stopped) {
    try {
      for (let limit = PAGE_SIZE; limit > 0 && found?.more !== false; ) {
        const step = await get("search", { ...READ, log, contains, before: found?.fromOffset, limit });
        if (stopped.aborted || closed.aborted) return;
        found = found ? { ...step, toOffset: found.toOffset, records: [...step.records, ...found.records] } : step;
        limit -= step.records.length;
        redraw();
      }
    } catch (failure) {
      if (stopped.aborted) return;
      error = messageOf(failure);
    }
    stop();
  }

  function stop() {
    run.abort();
    redraw();
  }

  function resume() {
    run = new AbortController();
    error = "";
    void search(run.signal);
    redraw();
  }

  void search(run.signal);
  return ({ node, logs }) => {
    const isRunning = !run.signal.aborted;
    const isUnready = logs.some((each) => each.log === log && !each.ready);
    const button = pageButton(
      isRunning ? "Stop" : "Search older records",
      found?.more !== false,
      isRunning ? stop : resume,
    );
    return [
      heading(contains, html`Search of the payloads in ${logLink(log)}, newest first`, button),
      searchForms(log, params),
      banner("bad", error),
      banner("warn", isUnready && `The log is not ready on member ${node}, so newer records may be missing.`),
      html`<p role="status" aria-busy=${isRunning}>${isRunning ? "Searching… " : ""}${found && coverage(found)}</p>`,
      found?.records.length ? card("Matches", recordsTable(log, found.records.toReversed(), expanded)) : "",
    ];
  };
}

/** @param {Matches} matches */
function coverage({ records, fromOffset, toOffset, startOffset, more }) {
  if (toOffset <= fromOffset) return "There are no records to search.";
  const result = `Found ${plural(records.length, "record")} in offsets ${fromOffset} to ${toOffset - 1n}.`;
  if (more) return `${result} Not searched yet: ${plural(fromOffset - startOffset, "older record")}.`;
  return `${result} ${startOffset > 0n ? "Older records have been trimmed." : "That is the whole log."}`;
}
