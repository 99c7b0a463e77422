/** @file Shows the member's findings, which are the lines of `raftlog status`. */
/** @import { Finding, Group, Overview } from "./types.js" */
/** @import { PagedCard } from "./table.js" */
import { inLocalTime } from "./format.js";
import { deadLettersLink, href } from "./links.js";
import { html } from "./lit-html.js";
import { badge } from "./widgets.js";

const SEVERITIES = /** @type {const} */ ([
  { list: "problems", tone: "bad", label: "Problem" },
  { list: "warnings", tone: "warn", label: "Warning" },
  { list: "waiting", tone: "neutral", label: "Waiting" },
]);

/** @param {PagedCard} list @param {Overview} overview */
export function findingsCard(list, overview) {
  return list.render(bySeverity(overview), (row) => row.consoleText ?? row.text, [
    [
      "Severity",
      (row) => badge(row.tone, row.label),
      "plain",
      (row) => SEVERITIES.findIndex(({ tone }) => tone === row.tone),
    ],
    ["Finding", describe, "wide", (row) => row.consoleText ?? row.text],
    ["Details", subjectLink, "nowrap", (row) => row.group],
  ]);
}

/**
 * Shows the problems and warnings of one group, with their remedies. Omits the consumers' own reports, which the
 * group's page lists with their buttons.
 * @param {Group} group @param {Overview} overview
 */
export function groupFindings({ log, name }, overview) {
  const own = bySeverity(overview).filter(
    (each) => each.log === log && each.group === name && each.kind !== "CONSUMER",
  );
  // These texts contain changing figures, so a live region would make screen readers repeat them at every poll.
  return own.map((finding) => html`<p class="banner ${finding.tone}">${describe(finding)}</p>`);
}

/** @param {Group} group @param {Overview} overview @param {Finding["kind"]} kind */
export function hasFinding({ log, name }, { findings }, kind) {
  /** @param {Finding} each */
  const matches = (each) => each.kind === kind && each.group === name && each.log === log;
  return findings.problems.some(matches) || findings.warnings.some(matches);
}

/** @param {Overview} overview */
function bySeverity({ findings }) {
  return SEVERITIES.flatMap(({ list, tone, label }) => findings[list].map((finding) => ({ ...finding, tone, label })));
}

/**
 * Shows the commands in a log's or group's finding as code, unless a backtick in the group's name makes them ambiguous.
 * @param {Finding} finding
 */
function describe({ text: fullText, consoleText, log, group }) {
  const text = inLocalTime(consoleText ?? fullText);
  const parts = log && !group?.includes("`") ? text.split(/`(raftlog [^`]+)`/) : [text];
  return html`<span class="text">${parts.map((part, index) => (index % 2 ? html`<code>${part}</code>` : part))}</span>`;
}

/** @param {Finding} finding */
function subjectLink({ log, group: name, deadLetterLog }) {
  if (!log || !name) return "";
  if (deadLetterLog) return deadLettersLink({ log, name, deadLetterLog }, "View dead letters");
  return html`<a href=${href("group", { log, name })}>View group</a>`;
}
