// Finds what a Save would do that the user probably does not mean, and words the question about it.

import { decoded, isWholeNumber } from "./data_bytes.js";

/** @typedef {{title: string, text: string}} Doubt */

/**
 * Returns why the bytes are not JSON, or null if they are.
 * @param {string} raw
 */
function jsonError(raw) {
  const text = decoded(raw);
  if (text === null) return "It is not UTF-8 text";
  try {
    JSON.parse(text);
    return null;
  } catch (error) {
    return /** @type {Error} */ (error).message;
  }
}

/**
 * A bare number or word is not taken for JSON.
 * @type {(before: string, after: string) => Doubt?}
 */
export function brokenJson(before, after) {
  const error = /^\s*["[{]/.test(before) && jsonError(before) === null ? jsonError(after) : null;
  if (error === null) return null;
  return { title: "Save invalid JSON?", text: `The value was valid JSON, and your text is not. ${error}.` };
}

/** @type {(before: string, after: string) => Doubt?} */
export function brokenCounter(before, after) {
  if (!isWholeNumber(before) || isWholeNumber(after)) return null;
  const fault = isWholeNumber(after.trim()) ? "has a space or a line break beside the digits" : "is no such number";
  const text = `The value was a whole number, and your text ${fault}. Nothing can be added to it afterwards.`;
  return { title: "Save text in place of a number?", text };
}

/**
 * The escape of a visible character is more likely a part of a path, such as C:\x64. So is any escape beside a
 * backslash that begins none, as in C:\x86\bin.
 * @param {string} typed text in which \xNN stands for a byte
 * @returns {Doubt?}
 */
export function needlessEscape(typed) {
  const hasPlainBackslash = /\\(?!x[\da-fA-F]{2})/.test(typed);
  const match = (hasPlainBackslash ? /\\x([\da-fA-F]{2})/ : /\\x(?!5[cC]|7[fF])([2-7][\da-fA-F])/).exec(typed);
  if (match === null) return null;
  const character = String.fromCharCode(parseInt(match[1], 16));
  const meaning = /[ -~]/.test(character) ? `the character "${character}"` : "one byte";
  const text = `Here ${match[0]} stands for ${meaning}. For a backslash, write \\x5c.`;
  return { title: `Save ${match[0]} as one byte?`, text };
}
