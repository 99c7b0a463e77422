/** @file Shows a record's key, headers and payload. */
/** @import { Bytes, LogRecord } from "./types.js" */
import { dateTime, plural } from "./format.js";
import { indentJson } from "./json.js";
import { href } from "./links.js";
import { html } from "./lit-html.js";
import { redraw } from "./screen.js";

const MAX_BINARY_BYTES = 256;

/** @param {Bytes} bytes @param {number} maxLength */
export function excerpt({ text, base64 = "" }, maxLength) {
  const shown = text ?? `binary: ${hex(base64)}`;
  return shown.length > maxLength ? `${shown.slice(0, maxLength)}…` : shown || "(empty)";
}

/** @param {string} base64 */
function hex(base64) {
  const bytes = atob(base64).slice(0, MAX_BINARY_BYTES);
  return Array.from(bytes, (byte) => byte.charCodeAt(0).toString(16).padStart(2, "0")).join(" ");
}

/**
 * Shows a key as a link to its trace.
 * @param {string} log @param {Bytes | undefined} key
 */
export function keyLink(log, key) {
  if (!key) return html`<span class="muted">none</span>`;
  const label = excerpt(key, 32);
  const isShortened = key.size !== undefined;
  return isShortened ? label : html`<a href=${href("trace", { log, key: keyParameter(key) })}>${label}</a>`;
}

/**
 * Uses Base64 for a key that is binary, empty, or could be mistaken for Base64, or that an input cannot hold.
 * @param {Bytes} key
 */
function keyParameter({ text, base64 }) {
  if (text && !/^base64:|[\r\n]/.test(text)) return text;
  return `base64:${base64 ?? btoa(String.fromCharCode(...new TextEncoder().encode(text)))}`;
}

/** @param {Bytes} bytes */
function content({ text, base64 = "", size }, format = (/** @type {string} */ plain) => plain) {
  if (text !== undefined) {
    const note = size === undefined ? "" : html`<p class="muted">Shortened from ${plural(size, "byte")}.</p>`;
    return html`<pre>${format(text) || "(empty)"}</pre>${note}`;
  }
  const length = size ?? atob(base64).length;
  const part = length > MAX_BINARY_BYTES ? `, of which the first ${MAX_BINARY_BYTES} are shown` : "";
  return html`<pre>${hex(base64)}</pre><p class="muted">Binary, ${plural(length, "byte")}${part}.</p>`;
}

/** @param {LogRecord} record */
export function recordDetails({ timestamp, producer, sequence, key, headers, payload }) {
  return html`<div class="record">
    <div class="payload">${content(payload, indentJson)}</div>
    <dl>
      <dt>Time</dt><dd>${dateTime(timestamp)}</dd>
      <dt>Key</dt><dd>${key ? content(key) : "none"}</dd>
      <dt>Producer</dt><dd><bdi>${producer || "none"}</bdi>${sequence < 0n ? "" : `, sequence ${sequence}`}</dd>
      ${headers.map(({ name, value }) => html`<dt><code>${name}</code></dt><dd>${content(value)}</dd>`)}
    </dl>
  </div>`;
}

/** Remembers which records of a table the user has expanded. */
export class ExpandedRecords {
  #offsets;

  /** @param {string[]} offsets the records that are expanded at first */
  constructor(offsets = []) {
    this.#offsets = new Set(offsets);
  }

  /** @param {LogRecord} record */
  toggle(record) {
    const offset = String(record.offset);
    const flip = () => {
      if (!this.#offsets.delete(offset)) this.#offsets.add(offset);
      redraw();
    };
    return html`<button class="toggle" aria-label="Details of offset ${offset}"
      aria-expanded=${this.#offsets.has(offset)} @click=${flip}>${offset}</button>`;
  }

  /** @param {LogRecord} record */
  details(record) {
    return this.#offsets.has(String(record.offset)) && recordDetails(record);
  }
}
