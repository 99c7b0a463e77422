/** @file Parses the times and ages that the console and the command line print. */

const TIME = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d{1,9})?)?) ?(Z|[+-]\d\d:\d\d))?$/;
/** Epoch milliseconds, alone as in JSON, or in the name of a restore point. */
const EPOCH_MILLIS = /^(?:([1-9]\d{12})|\d{12}-(\d+)-[^+]+)$/;
const AGE_PART = /([1-9]\d{0,2}(?:,\d{3})+|\d+) *(?:(millisecond|second|minute|hour|day|week)s?|(min|ms|[smhdw])) */gy;
const ISO_AGE = /^PT(?=\d)(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:\.\d+)?)S)?$/;

/** @type {Record<string, number>} */
const UNIT_MILLIS = { ms: 1, millisecond: 1, s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000, w: 604_800_000 };

/**
 * Returns the epoch milliseconds of a time or an age, or NaN if the text is neither. As on the command line, a
 * time needs its UTC offset, and a date means midnight UTC.
 * @param {string} text
 */
export function parseTime(text) {
  const [, alone, ofPoint] = EPOCH_MILLIS.exec(text.trim()) ?? [];
  if (alone ?? ofPoint) return Number(alone ?? ofPoint);
  const [, date, time, offset] = TIME.exec(text.trim()) ?? [];
  if (!date) return Date.now() - parseAge(text.trim().replace(/ ago$/, ""));
  // Date.parse would turn February 30 into a day in March.
  if (new Date(date).getUTCDate() !== Number(date.slice(-2))) return Number.NaN;
  return Date.parse(time ? `${date}T${time}${offset}` : date);
}

/** @param {string} text such as "1h30m", "36 hours" or "PT30S" */
function parseAge(text) {
  const [iso, hours = 0, minutes = 0, seconds = 0] = ISO_AGE.exec(text) ?? [];
  if (iso) return Math.round((Number(hours) * 3_600 + Number(minutes) * 60 + Number(seconds)) * 1_000);
  if (text === "" || text.replace(AGE_PART, "") !== "") return Number.NaN;
  let millis = 0;
  for (const [, count = "", word, symbol = ""] of text.matchAll(AGE_PART)) {
    const unit = word ?? symbol;
    millis += Number(count.replaceAll(",", "")) * Number(UNIT_MILLIS[unit] ?? UNIT_MILLIS[unit.charAt(0)]);
  }
  return millis;
}
