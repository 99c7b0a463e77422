/** @file Polls the member's view of the cluster. */
/** @import { Overview } from "./types.js" */
import { get, token, WrongTokenError } from "./api.js";
import { messageOf } from "./format.js";
import { recordLag } from "./lag.js";
import { redraw } from "./screen.js";

const POLL_MILLIS = 2_000;
const STALE_MILLIS = 8_000;

/**
 * The last overview that arrived, and the error of the last poll.
 * @type {{overview?: Overview, receivedAt: number, error: string}}
 */
export const cluster = { receivedAt: 0, error: "" };

const polls = new EventTarget();
let timer = 0;
let latestPoll = 0;

export function clusterName() {
  return cluster.overview?.cluster || "unnamed";
}

export function isStale() {
  return cluster.error !== "" || Date.now() - cluster.receivedAt > STALE_MILLIS;
}

/** Fetches the overview now, and then periodically until the user is signed out. */
export async function poll() {
  clearTimeout(timer);
  if (!token.get()) return;
  const thisPoll = ++latestPoll;
  try {
    const overview = await get("overview", { timeoutMillis: 4_000 });
    if (thisPoll !== latestPoll) return;
    Object.assign(cluster, { overview, receivedAt: Date.now(), error: "" });
    recordLag(overview.groups, cluster.receivedAt);
    polls.dispatchEvent(new Event("overview"));
  } catch (error) {
    if (thisPoll !== latestPoll) return;
    if (error instanceof WrongTokenError) return signOut(error.message);
    cluster.error = messageOf(error);
  }
  timer = window.setTimeout(poll, POLL_MILLIS);
  redraw();
}

/**
 * Calls a function whenever a poll finds a change of what a view's data depends on. While the tab is hidden or the
 * data is loading, the change waits for a later poll.
 * @param {AbortSignal} closed ends the calls
 * @param {{isLoading: boolean}} query
 * @param {(overview: Overview) => unknown} dependencies selects the parts of an overview that matter
 * @param {() => unknown} listener
 */
export function onChange(closed, query, dependencies, listener) {
  const snapshot = () =>
    cluster.overview &&
    JSON.stringify(dependencies(cluster.overview), (_name, value) => (typeof value === "bigint" ? `${value}` : value));
  let known = snapshot();
  const compare = () => {
    const current = snapshot();
    if (current === known || query.isLoading || document.hidden) return;
    known = current;
    listener();
  };
  polls.addEventListener("overview", compare, { signal: closed });
}

/**
 * Selects the committed offsets of all groups of a log.
 * @param {Overview} overview @param {string} log
 */
export function committedOffsets({ groups }, log) {
  return groups.filter((group) => group.log === log).map(({ slices }) => slices.map(({ position }) => position));
}

/** Forgets the token and the overview, and ignores the poll that is in flight. */
export function signOut(reason = "") {
  token.clear();
  latestPoll++;
  Object.assign(cluster, { overview: undefined, error: reason });
  redraw();
}
