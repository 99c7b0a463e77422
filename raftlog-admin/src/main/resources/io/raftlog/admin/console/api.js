/** @file Calls the admin endpoint that served the page, and keeps the token for this tab. */
/** @import { Params, Responses } from "./types.js" */
import { parseExactly } from "./json.js";
import { queryString } from "./links.js";

const TOKEN_KEY = "raftlog-token";
const DEFAULT_TIMEOUT_MILLIS = 10_000;
const TRANSFER_MILLIS = 5_000;

/** The parameters of every read of records. Local reads also work while the log has no leader. */
export const READ = { local: true, shorten: 8192 };

export const token = {
  get: () => sessionStorage.getItem(TOKEN_KEY),
  set: (/** @type {string} */ value) => sessionStorage.setItem(TOKEN_KEY, value),
  clear: () => sessionStorage.removeItem(TOKEN_KEY),
};

export class WrongTokenError extends Error {}

/**
 * @template {keyof Responses} Route
 * @param {Route} route @param {Params} params
 */
export function get(route, params) {
  return /** @type {Promise<Responses[Route]>} */ (call("GET", route, params));
}

/** @param {string} route @param {Params} params */
export function post(route, params) {
  return call("POST", route, params);
}

/** @param {"GET" | "POST"} method @param {string} route @param {Params} params */
async function call(method, route, params) {
  const unreachable = () => {
    const outcome = method === "POST" ? " The change may have taken effect." : "";
    throw new Error(`The member did not respond.${outcome}`);
  };
  const response = await fetch(`v1/${route}?${queryString(params)}`, {
    method,
    headers: { Authorization: `Bearer ${token.get()}` },
    cache: "no-store",
    signal: AbortSignal.timeout(Number(params.timeoutMillis ?? DEFAULT_TIMEOUT_MILLIS) + TRANSFER_MILLIS),
  }).catch(unreachable);
  if (response.status === 401) throw new WrongTokenError("The member rejected the token.");
  if (!response.headers.get("Content-Type")?.includes("json")) {
    throw new Error(`The response (HTTP ${response.status}) is not from a raftlog member. Check the proxy.`);
  }
  const body = parseExactly(await response.text().catch(unreachable));
  if (!response.ok) throw new Error(/** @type {{message: string}} */ (body).message);
  return body;
}
