// Turns numbers, names and bytes into text.

const WHOLE = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });
const SHORT = new Intl.NumberFormat("en", { maximumSignificantDigits: 3 });
const COMPACT = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 });
const NAMES_SHOWN_MAX = 4;

export const UNKNOWN = "–";

/**
 * @param {number | null | undefined} value
 * @param {(value: number) => string} text
 */
export const ifKnown = (value, text) => (typeof value === "number" ? text(value) : UNKNOWN);

/** Orders names as people do, with n2 before n10. */
export const compareNames = new Intl.Collator("en", { numeric: true }).compare;

/** @param {number} value */
export const count = (value) => (value < 1e7 ? WHOLE : COMPACT).format(value);

/** @param {number} value */
export const rate = (value) => (value < 100 ? SHORT.format(value) : count(value));

/** @param {number} share from 0 to 1 */
export const percent = (share) => `${(100 * share).toFixed(1)}%`;

/**
 * @param {number} value
 * @param {string} noun in the singular
 */
export const counted = (value, noun) => `${count(value)} ${noun}${value === 1 ? "" : "s"}`;

/** @param {number} value */
export function bytes(value) {
  const units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];
  const power = Math.min(Math.floor(Math.log2(Math.max(value, 1)) / 10), units.length - 1);
  const scaled = value / 1024 ** power;
  return `${scaled.toFixed(power === 0 || scaled >= 100 ? 0 : 1)} ${units[power]}`;
}

/**
 * A size as the node reads it, in the largest unit that divides it.
 * @param {number} value
 */
export function exactBytes(value) {
  const units = { TiB: 2 ** 40, TB: 1e12, GiB: 2 ** 30, GB: 1e9, MiB: 2 ** 20, MB: 1e6, KiB: 1024, KB: 1000 };
  const [unit, size] = Object.entries(units).find((entry) => value % entry[1] === 0) ?? ["B", 1];
  return `${value / size}${unit}`;
}

/** @param {number} seconds */
export function duration(seconds) {
  if (seconds === 0) return "0 s";
  if (seconds < 0.9995) return `${Math.max(1, Math.round(seconds * 1000))} ms`;
  if (seconds < 9.95) return `${Number(seconds.toFixed(1))} s`;
  if (seconds < 119.5) return `${Math.round(seconds)} s`;
  if (seconds < 7170) return `${Math.round(seconds / 60)} min`;
  return seconds < 172800 ? `${Math.round(seconds / 3600)} h` : `${Math.round(seconds / 86400)} days`;
}

/**
 * A duration as the node reads it, in the largest unit that divides it.
 * @param {number} milliseconds
 */
export function exactDuration(milliseconds) {
  if (milliseconds === 0) return "0s";
  const units = Object.entries({ d: 86400000, h: 3600000, m: 60000, s: 1000 });
  const [unit, size] = units.find((entry) => milliseconds % entry[1] === 0) ?? ["ms", 1];
  return `${milliseconds / size}${unit}`;
}

/** @param {number} seconds */
export const skew = (seconds) =>
  Math.abs(seconds) < 0.0005 ? "0 ms" : (seconds < 0 ? "−" : "+") + duration(Math.abs(seconds));

/** @param {number} microseconds */
export function latency(microseconds) {
  if (microseconds < 999.5) return `${Math.round(microseconds)} µs`;
  return microseconds < 999500 ? `${SHORT.format(microseconds / 1e3)} ms` : `${SHORT.format(microseconds / 1e6)} s`;
}

/**
 * For example "n1, n2 and n3". A long list ends in "and 7 more".
 * @param {string[]} names
 */
export function listed(names) {
  const shown = names.slice(0, NAMES_SHOWN_MAX);
  if (names.length > shown.length) shown.push(`${names.length - shown.length} more`);
  return shown.length < 2 ? shown.join("") : `${shown.slice(0, -1).join(", ")} and ${shown.at(-1)}`;
}

// The escapes of one UTF-8 character, or else a single escape.
const CONTINUATION = String.raw`(?:\\x[89ab][0-9a-f])`;
const ESCAPES = new RegExp(
  String.raw`\\x(?:[cd][0-9a-f]${CONTINUATION}|e[0-9a-f]${CONTINUATION}{2}|f[0-4]${CONTINUATION}{3}|[0-9a-f]{2})`,
  "g",
);
// These characters are blank or change how other text is drawn. tools/kvctl/text/terminal_text.cc hides the same.
const HIDDEN = /[\p{ASCII}\p{C}\p{Z}\p{Default_Ignorable_Code_Point}\u2800]/u;

/**
 * Returns null if the bytes are not valid UTF-8.
 * @param {string} escapes
 */
function characterOf(escapes) {
  try {
    return decodeURIComponent(escapes.replaceAll("\\x", "%"));
  } catch {
    return null;
  }
}

/**
 * Turns the \xNN escapes of visible UTF-8 characters back into the characters, as kvctl does on a terminal.
 * @param {string} text for example a node's message that quotes a key
 */
export function readable(text) {
  let lastEnd = -1;
  let wasShown = false;
  return text.replace(ESCAPES, (escapes, start) => {
    // A combining mark would be drawn onto a quote or an escape, so it is shown only after a letter or the like.
    const followsLetter = start === lastEnd ? wasShown : /[a-z]/i.test(text.charAt(start - 1));
    const character = characterOf(escapes) ?? "\0";
    wasShown = !HIDDEN.test(character) && (followsLetter || !/[\p{Mn}\p{Me}]/u.test(character));
    lastEnd = start + escapes.length;
    return wasShown ? character : escapes;
  });
}

/**
 * Shows a key or a value as text. A backslash, and every byte that is not part of a visible character, becomes \xNN.
 * @param {string} raw one character for each byte
 */
export const escaped = (raw) =>
  readable(raw.replace(/[^ -~]|\\/g, (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, "0")}`));

/**
 * The bytes of typed text, one character for each: UTF-8, except that \xNN is that byte.
 * @param {string} text
 */
export function unescaped(text) {
  const utf8 = Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join("");
  return utf8.replace(/\\x([0-9a-fA-F]{2})/g, (_, digits) => String.fromCharCode(parseInt(digits, 16)));
}
