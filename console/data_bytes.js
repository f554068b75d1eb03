// Converts between bytes and the notations in which the Data page shows and edits them.
// Bytes are held in strings with one character for each byte, as `atob` returns them.

import { escaped, unescaped } from "./format.js";
import { FieldError } from "./forms.js";

/** @typedef {"text" | "crlf" | "escaped" | "hex"} Notation */

const HEX_LINE_BYTES = 16;
const KEY_BYTES_SHOWN_MAX = 300;
// Without a limit, deeply nested JSON would grow with the square of its size.
const JSON_INDENTS_MAX = 16;
// Control characters other than line feed and tab, the byte order mark, and those that reorder the text around them.
const NOT_PLAIN = /[^\P{Cc}\n\t]|[\ufeff\u202a-\u202e\u2066-\u2069]/u;

/** @param {string} raw */
export const toArray = (raw) => Uint8Array.from(raw, (byte) => byte.charCodeAt(0));

/** @param {string} text */
const utf8Of = (text) => Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join("");

/**
 * Returns null if the bytes are not UTF-8. A byte order mark is kept.
 * @param {string} raw
 * @param {boolean} isCut The bytes may end inside a character.
 */
export function decoded(raw, isCut = false) {
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(toArray(raw), { stream: isCut });
  } catch {
    return null;
  }
}

/** @param {string} raw */
export const shortKey = (raw) =>
  escaped(raw.slice(0, KEY_BYTES_SHOWN_MAX)) + (raw.length > KEY_BYTES_SHOWN_MAX ? "…" : "");

/**
 * Like `escaped`, but line feeds and tabs stay as they are.
 * @param {string} raw
 */
export const escapedLines = (raw) => raw.replace(/[^\n\t]+/g, escaped);

/**
 * Returns null unless the bytes are ordinary text, which a text area keeps as it is.
 * @param {string} raw
 * @param {boolean} [isCut]
 */
function plainText(raw, isCut) {
  const text = decoded(raw, isCut);
  return text === null || NOT_PLAIN.test(text) ? null : text;
}

/**
 * Ordinary text is shown as it is, also its backslashes. Any other value is shown with escapes.
 * @param {string} raw
 * @param {boolean} [isCut]
 */
export const shownText = (raw, isCut) => plainText(raw.replaceAll("\r\n", "\n"), isCut) ?? escapedLines(raw);

/** @param {string} raw */
const hexOf = (raw) => Array.from(raw, (byte) => byte.charCodeAt(0).toString(16).padStart(2, "0")).join(" ");

/** @param {string} raw */
export function hexDump(raw) {
  const lines = [];
  for (let start = 0; start < raw.length; start += HEX_LINE_BYTES) {
    const line = raw.slice(start, start + HEX_LINE_BYTES);
    const offset = start.toString(16).padStart(4, "0");
    lines.push(`${offset}  ${hexOf(line).padEnd(3 * HEX_LINE_BYTES)} ${line.replace(/[^ -~]/g, ".")}`);
  }
  return lines.join("\n");
}

/**
 * Returns null unless the bytes are JSON. The tokens are copied, because a parser would round long numbers and drop
 * repeated names.
 * @param {string} raw
 */
export function indentedJson(raw) {
  try {
    JSON.parse(decoded(raw) ?? "");
  } catch {
    return null;
  }
  let depth = 0;
  const newLine = () => `\n${"  ".repeat(Math.min(depth, JSON_INDENTS_MAX))}`;
  const indented = raw.replace(/"(?:[^"\\]|\\.)*"|\[\s*\]|\{\s*\}|[[\]{},:]|\s+/g, (token) => {
    if (token[0] === '"') return token;
    if (token === "[" || token === "{") depth++;
    if (token === "]" || token === "}") depth--;
    if (/^[[{,]$/.test(token)) return token + newLine();
    if (/^[\]}]$/.test(token)) return newLine() + token;
    return token === ":" ? ": " : token.replace(/\s/g, "");
  });
  return plainText(indented) ?? escapedLines(indented).replaceAll("\\x5c", "\\");
}

/**
 * The text for a text area. Returns null for plain text if that would hide or change a byte: a text area drops
 * carriage returns, for example.
 * @param {string} raw
 * @param {Notation} notation
 */
export function written(raw, notation) {
  if (notation === "hex") return hexOf(raw);
  if (notation === "escaped") return escapedLines(raw);
  if (notation === "text") return plainText(raw);
  return /(?<!\r)\n/.test(raw) ? null : plainText(raw.replaceAll("\r\n", "\n"));
}

/**
 * The reverse of `written`. Throws a FieldError if the text doesn't fit the notation.
 * @param {string} text
 * @param {Notation} notation
 */
export function parsed(text, notation) {
  if (notation === "text") return utf8Of(text);
  if (notation === "crlf") return utf8Of(text.replaceAll("\n", "\r\n"));
  if (notation === "escaped") return unescaped(text);
  const digits = text.replace(/\s/g, "");
  if (digits.length % 2 === 1 || /[^0-9a-f]/i.test(digits))
    throw new FieldError("value", "Hex needs two digits from 0 to f for each byte.");
  return digits.replace(/../g, (pair) => String.fromCharCode(parseInt(pair, 16)));
}

/**
 * The most readable notation that keeps every byte.
 * @param {string} raw
 * @returns {Notation}
 */
export function notationFor(raw) {
  if (written(raw, "text") !== null) return "text";
  if (written(raw, "crlf") !== null) return "crlf";
  return decoded(raw) === null ? "hex" : "escaped";
}

/**
 * Whether the node can add to this value.
 * @param {string} raw
 */
export const isWholeNumber = (raw) =>
  /^(0|-?[1-9]\d{0,18})$/.test(raw) && BigInt.asIntN(64, BigInt(raw)) === BigInt(raw);
