/** @file The buttons that replay and discard dead letters. */
/** @import { Bytes, DeadLetterSource, Outcome, Preview, StepResult } from "./types.js" */
/** @import { Plan, Result } from "./dialog.js" */
import { get, post, RefusedError } from "./api.js";
import { changeButton } from "./dialog.js";
import { plural, sentence } from "./format.js";
import { html } from "./lit-html.js";
import { excerpt } from "./record.js";
import { banner } from "./widgets.js";

/**
 * @typedef {"replay" | "discard"} Action
 * @typedef {Outcome | "REPLAYED_OR_DISCARDED"} Settled what has happened to a dead letter that is no longer pending
 */

const CONTESTED_DISCARD = "Another replay or discard had already begun. Copies that it appends are still delivered.";

/** @type {Record<Settled, string>} */
const OUTCOMES = {
  REPLAYED: "replayed",
  DISCARDED: "discarded",
  REDELIVERED: "cleared as redelivered",
  REPLAYED_OR_DISCARDED: "replayed or discarded",
};

/** How long a request that has raced with another waits for the other's result. */
const RACE_MILLIS = 3_000;
const RACE_POLL_MILLIS = 250;

/**
 * @param {DeadLetterSource} source
 * @param {() => unknown} after
 * @param {boolean} needsReplay false if a seek redelivers all the records
 * @param {{offset: bigint, sourceOffset: bigint | undefined, key: Bytes | undefined}} [letter] absent for all pending
 *     dead letters of the group
 */
export function replayAndDiscardButtons(source, after, needsReplay, letter) {
  const subject =
    letter &&
    html`<p>The original record is at offset <b>${letter.sourceOffset ?? "unknown"}</b> of <b>${source.log}</b>, and has
      ${letter.key ? html`the key <b>${excerpt(letter.key, 100)}</b>` : "no key"}.</p>`;
  /** @param {Action} action @param {string} verb */
  const button = (action, verb) =>
    changeButton({
      label: letter ? verb : `${verb} all`,
      title: letter ? `${verb} dead letter ${letter.offset} of ${source.letters}` : `${verb} all pending dead letters`,
      isDestructive: action === "discard",
      after,
      plan: async () => {
        const { preview, run } = await (letter ? planOne(source, action, letter.offset) : planAll(source, action));
        return { preview: html`${subject}${preview}`, run };
      },
    });
  const replay = needsReplay ? button("replay", "Replay") : "";
  return html`<span class="actions">${replay}${button("discard", "Discard")}</span>`;
}

/** @param {DeadLetterSource} source @param {Action} action @returns {Promise<Plan>} */
async function planAll(source, action) {
  const preview = await get("dead-letters/preview", { ...source, action, timeoutMillis: 60_000 });
  /** @type {Plan["run"]} */
  const run = async (report) => resultOf(action, preview, await runSteps(source, preview.steps, report));
  return { preview: previewText(preview), run: preview.steps.length > 0 ? run : undefined };
}

/** @param {DeadLetterSource} source @param {Action} action @param {bigint} offset @returns {Promise<Plan>} */
async function planOne(source, action, offset) {
  try {
    const preview = await get("dead-letters/preview", { ...source, action, offset, timeoutMillis: 60_000 });
    return { preview: previewText(preview), run: (report) => runOne(source, action, offset, preview, report) };
  } catch (error) {
    const settled = error instanceof RefusedError && (await findSettled(source, offset));
    if (!settled) throw error;
    return { preview: banner("warn", alreadySettled(settled)) };
  }
}

/**
 * Replays or discards one dead letter. If another request interferes, the dead letter's state tells what happened.
 * @param {DeadLetterSource} source @param {Action} action @param {bigint} offset @param {Preview} preview
 * @param {(progress: string) => void} report @returns {Promise<Result>}
 */
async function runOne(source, action, offset, preview, report) {
  /** @type {StepResult[]} */
  let results;
  try {
    results = await runSteps(source, preview.steps, report);
  } catch (error) {
    const isRace = error instanceof RefusedError;
    const settled = await (isRace ? awaitSettled(source, offset, Boolean) : findSettled(source, offset));
    // After any other error, the replay's copy may still arrive, so only a copy proves an outcome.
    if (!settled || (!isRace && settled !== "REPLAYED")) throw error;
    const isAsPreviewed = settled === (action === "replay" ? "REPLAYED" : "DISCARDED");
    const cause = isAsPreviewed ? "" : " by another request";
    return { text: `The dead letter was ${OUTCOMES[settled]}${cause}.`, isAsPreviewed };
  }
  if (results.every((each) => each.letters === 0n)) {
    const settled = await findSettled(source, offset);
    if (settled) return { text: alreadySettled(settled), isAsPreviewed: false };
  } else {
    const isContested = results.some((each) => each.duplicates > 0n);
    // A discard cannot stop a replay, and may not notice one that finishes at the same moment.
    const mayBeOvertaken = isContested || action === "discard";
    const settled =
      mayBeOvertaken && (await awaitSettled(source, offset, (each) => !isContested || each === "REPLAYED"));
    if (settled === "REPLAYED") {
      return { text: "The dead letter was replayed by another request.", isAsPreviewed: action === "replay" };
    }
  }
  return resultOf(action, preview, results);
}

/** @param {Preview} preview */
function previewText({ text }) {
  return html`<p class="text">${sentence(text)}</p>`;
}

/** @param {Settled} settled */
function alreadySettled(settled) {
  return `Nothing was changed: the dead letter had already been ${OUTCOMES[settled]}.`;
}

/**
 * Returns undefined if the dead letter is pending, or if the member cannot tell.
 * @param {DeadLetterSource} source @param {bigint} offset @returns {Promise<Settled | undefined>}
 */
async function findSettled(source, offset) {
  const page = await get("dead-letters", { ...source, all: true, from: offset, limit: 1, shorten: 0 }).catch(() => {});
  const letter = page?.letters[0];
  if (letter?.record.offset !== offset || letter.state !== "REPLAYED_OR_DISCARDED") return;
  return letter.outcome ?? letter.state;
}

/**
 * Gives another request some time to finish with a dead letter, and returns the last state that was seen.
 * @param {DeadLetterSource} source @param {bigint} offset @param {(settled: Settled | undefined) => boolean} isFinal
 */
async function awaitSettled(source, offset, isFinal) {
  const deadline = performance.now() + RACE_MILLIS;
  let settled = await findSettled(source, offset);
  while (!isFinal(settled) && performance.now() < deadline) {
    await new Promise((resolve) => setTimeout(resolve, RACE_POLL_MILLIS));
    settled = await findSettled(source, offset);
  }
  return settled;
}

/** @param {Action} action @param {Preview} preview @param {StepResult[]} results */
function resultOf(action, preview, results) {
  return action === "replay" ? replayResult(preview, results) : discardResult(preview, results);
}

/** @param {Preview} preview @param {StepResult[]} results @returns {Result} */
function replayResult(preview, results) {
  const copied = results.reduce((sum, each) => sum + each.letters - each.duplicates, 0n);
  const result = countedResult("Replayed", copied, preview);
  if (preview.redelivered === 0n) return result;
  const cleared = `Cleared ${plural(preview.redelivered, "redelivered dead letter")} without a replay.`;
  return { ...result, text: preview.letters === 0n && copied === 0n ? cleared : `${result.text} ${cleared}` };
}

/** @param {Preview} preview @param {StepResult[]} results @returns {Result} */
function discardResult(preview, results) {
  // The discard of one dead letter counts it in `letters`, and the discard of a range in `discarded`.
  const count = results.reduce((sum, each) => sum + (each.discarded ?? each.letters), 0n);
  const isUncounted = count === 0n && results.some((each) => each.discarded === undefined);
  const result = isUncounted
    ? { text: "Discarded the pending dead letters, but could not count them.", isAsPreviewed: true }
    : countedResult("Discarded", count, preview);
  const isContested = results.some((each) => each.duplicates > 0n);
  return isContested ? { text: `${result.text} ${CONTESTED_DISCARD}`, isAsPreviewed: false } : result;
}

/** @param {string} verb @param {bigint} count @param {Preview} preview @returns {Result} */
function countedResult(verb, count, { letters, upperBound }) {
  const text = `${verb} ${plural(count, "dead letter")}.`;
  if (count >= letters || (upperBound && count > 0n)) return { text, isAsPreviewed: true };
  const others = upperBound ? "them" : plural(letters - count, "dead letter");
  return {
    text: `${text} Another request had already replayed or discarded ${others}. Select "Include replayed and discarded" to see which.`,
    isAsPreviewed: false,
  };
}

/**
 * Runs the steps that the member has planned, and returns the results of their requests.
 * @param {DeadLetterSource} source @param {Preview["steps"]} steps @param {(progress: string) => void} report
 */
async function runSteps(source, steps, report) {
  /** @type {StepResult[]} */
  const results = [];
  for (const { route, until } of steps) {
    let reached = -1n;
    while (reached < until) {
      const result = /** @type {StepResult} */ (await post(route, { ...source, until }));
      if (result.nextOffset <= reached) throw new Error(`No progress was made at offset ${reached}. Try again.`);
      results.push(result);
      reached = result.nextOffset;
      report(`Reached offset ${reached} of ${source.letters}.`);
    }
  }
  return results;
}
