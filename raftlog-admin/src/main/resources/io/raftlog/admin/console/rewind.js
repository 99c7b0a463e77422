/** @file The button that rewinds a consumer group. */
/** @import { Done, Group } from "./types.js" */
import { get, post } from "./api.js";
import { changeButton } from "./dialog.js";
import { dateTime, sentence } from "./format.js";
import { html } from "./lit-html.js";
import { parseTime } from "./parse-time.js";
import { parseOffset } from "./search.js";
import { banner } from "./widgets.js";

const FORMATS =
  '"start", an offset, an age such as 1h30m, a date such as 2026-01-31 (midnight UTC), ' +
  "or a time with its UTC offset such as 2026-01-31 12:00+01:00";

/** @param {Group} group */
export function rewindButton({ log, name, paused }) {
  return changeButton({
    label: "Rewind",
    title: "Rewind the consumer group",
    field: { label: "Rewind to", hint: `Enter ${FORMATS}.` },
    isDestructive: true,
    plan: async (place) => {
      const target = parsePlace(place.trim());
      const request = { log, name, action: "rewind" };
      const { text, offset } = await get("subscriptions/preview", { ...request, ...target });
      const time = target.sinceMillis;
      return {
        preview: html`${time === undefined ? "" : html`<p>${describeTime(place.trim(), time)}</p>`}
          <p class="text">${sentence(text)}</p>
          ${banner("warn", paused && "The group is paused, and receives the records only when you resume it.")}`,
        run: async () => {
          const params = { ...request, offset, earliest: target.earliest };
          const done = /** @type {Done} */ (await post("subscriptions", params));
          return { text: `The group receives all records from offset ${done.offset} on.`, isAsPreviewed: true };
        },
      };
    },
  });
}

/** @param {string} text @returns {{earliest?: true, offset?: string, sinceMillis?: number}} */
function parsePlace(text) {
  if (text === "start") return { earliest: true };
  const offset = parseOffset(text);
  if (offset !== undefined) return { offset };
  const millis = parseTime(text);
  if (Number.isNaN(millis)) throw new Error(`"${text}" is not a place in the log.`);
  return { sinceMillis: Math.max(0, millis) };
}

/** @param {string} text @param {number} millis */
function describeTime(text, millis) {
  return `"${text}" means ${dateTime(millis)}${millis > Date.now() ? ", which is in the future" : ""}.`;
}
