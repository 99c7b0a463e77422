/** @file Builds the addresses of views. They are URL fragments, so they can be bookmarked and shared. */
/** @import { Params } from "./types.js" */
import { html } from "./lit-html.js";

/** @param {Params} params undefined values are omitted */
export function queryString(params) {
  const present = Object.entries(params).filter(([, value]) => value !== undefined);
  return new URLSearchParams(present.map(([name, value]) => [name, String(value)])).toString();
}

/** @param {string} view @param {Params} [params] */
export function href(view, params) {
  return params ? `#/${view}?${queryString(params)}` : `#/${view}`;
}

/**
 * Opens a view, or reloads it if it is already open.
 * @param {string} view @param {Params} params
 */
export function navigate(view, params) {
  const target = href(view, params);
  if (location.hash === target) dispatchEvent(new HashChangeEvent("hashchange"));
  else location.hash = target;
}

/** Returns the view and the parameters that the URL names. */
export function address() {
  const [, view = "", query] = /^#\/([^?]*)(.*)/.exec(location.hash) ?? [];
  return { view, params: Object.fromEntries(new URLSearchParams(query)) };
}

/**
 * Changes parameters in the URL, without reloading the view or adding to the browser's history.
 * @param {Params} changed
 */
export function replaceParams(changed) {
  const { view, params } = address();
  history.replaceState(null, "", href(view, { ...params, ...changed }));
}

/** @param {string} log */
export function logLink(log) {
  return html`<a href=${href("records", { log })}>${log}</a>`;
}

/** @param {{log: string, name: string}} group */
export function groupLink({ log, name }) {
  return html`<a href=${href("group", { log, name })}>${name}</a>`;
}

/** @param {string} log @param {bigint} offset @param {unknown} label */
export function offsetLink(log, offset, label = offset) {
  return html`<a href=${href("records", { log, from: offset, expand: offset })}>${label}</a>`;
}

/** @param {string} log @param {bigint} offset @param {unknown} label */
export function traceLink(log, offset, label = offset) {
  return html`<a href=${href("trace", { log, offset })}>${label}</a>`;
}

/** @param {{log: string, name: string, deadLetterLog: string}} source @param {unknown} label */
export function deadLettersLink({ log, name, deadLetterLog }, label) {
  return html`<a href=${href("dead-letter-list", { log, name, letters: deadLetterLog })}>${label}</a>`;
}
