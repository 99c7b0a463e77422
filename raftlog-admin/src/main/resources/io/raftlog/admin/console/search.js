/** @file The forms that find records by key, payload, offset or time. */
import { dateTime } from "./format.js";
import { navigate } from "./links.js";
import { html } from "./lit-html.js";
import { parseTime } from "./parse-time.js";
import { onSubmit } from "./widgets.js";

const OFFSET_PATTERN = String.raw`\s*(\d{1,19}|\d{1,3}([,._ ]\d{3}){1,6})\s*`;
const TIME_HINT =
  "Enter a date such as 2026-01-31 (midnight UTC), a time with its UTC offset such as 2026-01-31 12:00+01:00, " +
  "or an age such as 1h30m.";

/** @param {string} log @param {Partial<Record<string, string>>} current the parameters of the open view */
export function searchForms(log, { key = "", contains = "", from = "", sinceMillis }) {
  const since = sinceMillis ? dateTime(Number(sinceMillis)) : "";
  return html`<search class="card">
    <form class="key" @submit=${onSubmit((value) => navigate("trace", { log, key: value }))}>
      <label>Key <input required value=${key} spellcheck="false" placeholder="Exact, or base64:…"></label>
      <button class="primary">Trace</button>
    </form>
    <form class="contains" @submit=${onSubmit((value) => navigate("search", { log, contains: value }))}>
      <label>Payload contains <input required value=${contains} spellcheck="false" placeholder="Case-sensitive"></label>
      <button>Search</button>
    </form>
    <form class="offset" @submit=${onSubmit((value) => navigate("records", { log, from: parseOffset(value) }))}>
      <label>From offset
        <input required value=${from} inputmode="numeric" pattern=${OFFSET_PATTERN} title="A whole number, 0 or more">
      </label>
      <button aria-label="Go to the offset">Go</button>
    </form>
    <form class="time" @reset=${clearValidity}
      @submit=${onSubmit((value) => navigate("records", { log, sinceMillis: Math.max(0, parseTime(value)) }))}>
      <label>From time with offset, or UTC date
        <input required value=${since} spellcheck="false" placeholder="2026-01-31 12:00Z, or 1h30m" @input=${validateTime}>
      </label>
      <button aria-label="Go to the time">Go</button>
    </form>
  </search>`;
}

/**
 * Returns the digits of an offset, which may have thousands separators, or undefined for other text.
 * @param {string} text
 */
export function parseOffset(text) {
  return new RegExp(`^${OFFSET_PATTERN}$`).test(text) ? text.replace(/\D/g, "") : undefined;
}

/**
 * A reset restores the input's value, but would keep the error of the previous value.
 * @param {{target: HTMLFormElement}} event
 */
function clearValidity({ target }) {
  target.querySelector("input")?.setCustomValidity("");
}

/** @param {{target: HTMLInputElement}} event */
function validateTime({ target }) {
  target.setCustomValidity(Number.isNaN(parseTime(target.value)) ? TIME_HINT : "");
}
