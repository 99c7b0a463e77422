/** @file Parses and formats JSON without rounding integers beyond 2^53. */

const TOKEN = /"(?:[^"\\]|\\.)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s{}[\],:]+/g;
const MAX_INDENT = 20;

/**
 * Parses JSON, and returns every integer as a bigint.
 * @param {string} text
 * @returns {unknown}
 */
export function parseExactly(text) {
  return JSON.parse(text, reviveInteger);
}

/** @param {string} _key @param {unknown} value @param {{source: string}} [context] */
function reviveInteger(_key, value, context) {
  if (typeof value !== "number" || !Number.isInteger(value)) return value;
  if (Number.isSafeInteger(value)) return BigInt(value);
  if (context) return BigInt(context.source);
  throw new Error("This browser cannot read numbers beyond 2^53 exactly. Use a newer browser.");
}

/**
 * Indents JSON, and returns other text unchanged. Only white space changes, whereas JSON.stringify would round
 * numbers, reorder numeric keys and drop duplicate keys.
 * @param {string} text may contain \xNN escapes of invalid bytes
 */
export function indentJson(text) {
  try {
    JSON.parse(text.replaceAll(/\\\\|\\x[0-9a-f]{2}/g, "?"));
  } catch {
    return text;
  }
  let depth = 0;
  const newLine = (change = 0) => {
    depth += change;
    return `\n${"  ".repeat(Math.min(depth, MAX_INDENT))}`;
  };
  return Array.from(text.matchAll(TOKEN), ([token]) => {
    if (token === "{" || token === "[") return token + newLine(1);
    if (token === "}" || token === "]") return newLine(-1) + token;
    if (token === ",") return token + newLine();
    return token === ":" ? ": " : token;
  }).join("");
}
