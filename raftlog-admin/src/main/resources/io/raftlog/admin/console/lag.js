/** @file Keeps the recent lag of every consumer group, and draws it. */
/** @import { Group } from "./types.js" */
import { count, dateTimeInSeconds, plural } from "./format.js";
import { html } from "./lit-html.js";

const WINDOW_MILLIS = 10 * 60_000;

/** The line is interrupted between samples that are further apart, because the lag in between is unknown. */
const GAP_MILLIS = 15_000;

/** @type {Map<string, {time: number, lag: number}[]>} */
let history = new Map();

/** @param {Group} group */
const idOf = (group) => `${group.log}/${group.name}`;

/**
 * Returns an outbox's waiting rows, if one of its instances reports them.
 * @param {Group} group
 */
export function outboxOf(group) {
  return group.consumers.find((consumer) => consumer.outbox)?.outbox;
}

/**
 * Returns the lag of the slowest slice. Slices share the log's offsets, so their lags do not add up. An outbox lags by
 * its due rows instead, which are not in the log yet. Waiting keys do not count.
 * @param {Group} group
 */
export function lagOf(group) {
  return outboxOf(group)?.backlog ?? group.waitingKeys?.aheadLag ?? maxLag(group.slices.map((slice) => slice.lag));
}

/** @param {Group} group */
export function lagText(group) {
  if (outboxOf(group)) return plural(lagOf(group), "row");
  return group.isOutbox ? "unknown" : count(lagOf(group));
}

/**
 * Returns the age of the oldest record or row that waits for the group, if it is known.
 * @param {Group} group
 */
export function millisBehind(group) {
  if (group.waitingKeys) return group.waitingKeys.aheadLagMillis;
  return group.isOutbox ? outboxOf(group)?.oldestMillis : group.lagMillis;
}

/** @param {bigint[]} lags */
export function maxLag(lags) {
  // biome-ignore lint/complexity/useMathMinMax: Math.max does not accept a bigint.
  return lags.reduce((max, lag) => (lag > max ? lag : max), 0n);
}

/** @param {Group[]} groups @param {number} time */
export function recordLag(groups, time) {
  history = new Map(
    groups.map((group) => {
      const recent = history.get(idOf(group))?.filter((sample) => time - sample.time < WINDOW_MILLIS) ?? [];
      return [idOf(group), [...recent, { time, lag: Number(lagOf(group)) }]];
    }),
  );
}

/** @param {bigint} lag @param {bigint} longest the lag of a full bar */
export function lagBar(lag, longest, label = count(lag)) {
  const percent = (100 * Number(lag)) / Math.max(10, Number(longest));
  return html`<span class="bar">
    <span>${label}</span><svg aria-hidden="true"><rect width="${percent}%" height="100%" rx="4" /></svg>
  </span>`;
}

/** @param {Group} group */
export function lagPlot(group) {
  const samples = history.get(idOf(group)) ?? [];
  const [first, last] = [samples[0], samples.at(-1)];
  if (!first || !last || first === last) return html`<p class="empty">Collecting samples…</p>`;
  const peak = Math.max(10, ...samples.map((sample) => sample.lag));
  const magnitude = 10 ** Math.floor(Math.log10(peak));
  const top = Math.ceil(peak / magnitude) * magnitude;
  const segments = samples.map(({ time, lag }, index) => {
    const command = time - (samples[index - 1]?.time ?? 0) > GAP_MILLIS ? "M" : "L";
    // The segment of length 0 draws an isolated sample as a dot.
    return `${command}${(100 * (time - first.time)) / (last.time - first.time)} ${100 - (100 * lag) / top}h0`;
  });
  return html`<div class="plot" role="img" aria-label="The lag went from ${first.lag} to ${last.lag}">
    <div class="y-axis">${[top, top / 2, 0].map((value) => html`<span>${count(value)}</span>`)}</div>
    <svg viewBox="0 0 100 100" preserveAspectRatio="none">
      <path class="grid" d="M0 0H100M0 50H100M0 100H100" /><path class="line" d=${segments.join("")} />
    </svg>
    <div class="x-axis"><span>${dateTimeInSeconds(first.time)}</span><span>${dateTimeInSeconds(last.time)}</span></div>
  </div>`;
}
