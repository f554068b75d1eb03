// Draws the state of a key: its facts, its value or siblings, and the buttons that the token allows.

import { decoded, hexDump, indentedJson, isWholeNumber, shortKey, shownText } from "./data_bytes.js";
import { ENTRIES_SHOWN_MAX, VALUE_BYTES_MAX } from "./data_reads.js";
import { html } from "./dom.js";
import { bytes, count, duration } from "./format.js";
import { note, sign } from "./widgets.js";

/** @import {KeyState} from "./data_reads.js" */

/**
 * @typedef {object} Display
 * @property {string?} view "text", "json" or "hex", once the user has chosen
 * @property {boolean} mayChange The token may write, and no form is open.
 * @property {boolean} isMerging
 * @property {boolean} hasCounters The bucket takes increments, as far as the page knows.
 */

const VIEWS = { text: "Text", json: "JSON", hex: "Hex" };
const ENTRY_BYTES_SHOWN_MAX = 2048;

/** @type {(action: string, label: string, more?: Record<string, string | number>) => Element} */
export const actionButton = (action, label, more) =>
  html("button", { type: "button", class: "button", "data-action": action, ...more }, label);

/** @param {string} message */
const warning = (message) => html("p", {}, sign("warning"), message);

/** @param {KeyState} state */
const isCounter = ({ type, values }) => type === "string" && values.length === 1 && isWholeNumber(values[0]);

/** @param {number?} expiresMs */
function momentText(expiresMs) {
  if (expiresMs === null) return "never";
  const time = new Date(expiresMs);
  if (Number.isNaN(time.getTime())) return "in the far future";
  return `${time.toISOString().replace("T", " ").slice(0, -5)} UTC`;
}

/** @param {KeyState} state */
export function expiryText({ expiresMs }) {
  const moment = momentText(expiresMs);
  if (expiresMs === null || !moment.endsWith("UTC")) return moment;
  return `${moment}, in ${duration(Math.max(0, Math.ceil((expiresMs - Date.now()) / 1000)))}`;
}

/**
 * Labels the editor's choice that keeps the expiry. Returns null if the key is gone.
 * @param {KeyState} state
 */
export const keepingText = ({ values, lastExpiresMs }) =>
  values.length === 0 ? null : `Keep: ${momentText(lastExpiresMs)}`;

/** @param {KeyState} state */
function facts(state) {
  const { type, values, sizes, revision } = state;
  /** @type {(name: string, text: string, id?: string) => Element} */
  const fact = (name, text, id) => html("div", {}, html("dt", "muted", name), html("dd", { id }, text));
  return html(
    "dl",
    { id: "data-facts" },
    fact("Type", isCounter(state) ? "string or counter" : type),
    type === "string"
      ? fact("Size", bytes(sizes.reduce((sum, size) => sum + size)))
      : fact(type === "hash" ? "Fields" : "Members", count(state.entryCount)),
    fact(values.length > 1 ? "First expiry" : "Expires", expiryText(state), "data-expiry"),
    revision !== null && fact("Revision", String(revision)),
  );
}

/** @param {KeyState} state */
function bestView({ type, values, entries, isCut }) {
  if (type !== "string") return [...entries.values()].some((raw) => decoded(raw) === null) ? "hex" : "text";
  if (values.some((raw) => decoded(raw, isCut) === null)) return "hex";
  return values.every((raw) => /^\s*[[{]/.test(raw) && indentedJson(raw) !== null) ? "json" : "text";
}

/**
 * A value that is not JSON is shown as text in that view.
 * @param {string} raw
 * @param {string} view
 * @param {boolean} isCut
 */
const shown = (raw, view, isCut) =>
  view === "hex" ? hexDump(raw) : (view === "json" && indentedJson(raw)) || shownText(raw, isCut);

/** @type {(raw: string, view: string) => string} */
function shownEntry(raw, view) {
  const isCut = raw.length > ENTRY_BYTES_SHOWN_MAX;
  return shown(raw.slice(0, ENTRY_BYTES_SHOWN_MAX), view, isCut) + (isCut ? `… (${bytes(raw.length)})` : "");
}

/**
 * @param {KeyState} state
 * @param {string} view
 * @param {Display} display
 */
function strings({ values, sizes, isCut }, view, { isMerging }) {
  const boxes = values.map((raw, i) => {
    const title = values.length > 1 ? `Sibling ${i + 1}` : "Value";
    return html(
      "div",
      "stack",
      values.length > 1 && html("h3", {}, `${title}, ${bytes(sizes[i])}`),
      html("pre", { class: `mono ${view}`, tabindex: 0, role: "region", "aria-label": title }, shown(raw, view, isCut)),
      raw === "" && note("The value is empty."),
      raw !== "" && view === "json" && indentedJson(raw) === null && note("This is not JSON, so it is shown as text."),
      isMerging && actionButton("take", `Start from sibling ${i + 1}`, { "data-index": i }),
    );
  });
  return html("div", "data-values", ...boxes);
}

/**
 * @param {KeyState} state
 * @param {string} view
 * @param {Display} display
 */
function entryTable({ type, entries, entryCount }, view, { mayChange }) {
  const isHash = type === "hash";
  const rows = [...entries].slice(0, ENTRIES_SHOWN_MAX).map(([name, value], i) => {
    /** @type {(action: string, label: string) => Element} */
    const button = (action, label) =>
      actionButton(action, label, { "data-index": i, "aria-label": `${label} ${shortKey(name)}` });
    return html(
      "tr",
      {},
      html("th", { scope: "row", class: "mono" }, shownEntry(name, isHash ? "text" : view)),
      isHash && html("td", "mono", shownEntry(value, view)),
      mayChange && html("td", "data-buttons", isHash && button("edit-field", "Edit"), button("remove", "Remove")),
    );
  });
  const headings = (isHash ? ["Field", "Value"] : ["Member"]).map((text) => html("th", {}, text));
  if (mayChange) headings.push(html("th", {}, html("span", "unseen", "Actions")));
  return html(
    "div",
    "stack",
    html(
      "div",
      { class: "scroll list", tabindex: 0, role: "region", "aria-label": "Entries" },
      html("table", {}, html("thead", {}, html("tr", {}, ...headings)), html("tbody", {}, ...rows)),
    ),
    rows.length < entryCount && warning(`Only the first ${count(rows.length)} of ${count(entryCount)} are shown.`),
  );
}

/**
 * @param {KeyState} state
 * @param {Display} display
 */
function buttons(state, { hasCounters }) {
  const { type, values, isCut } = state;
  const isEditable = type === "string" && !isCut;
  return html(
    "div",
    "actions",
    hasCounters && isCounter(state) && actionButton("increment", "Add to it"),
    isEditable && actionButton("edit", values.length > 1 ? "Merge" : "Edit"),
    type !== "string" && actionButton("add", type === "hash" ? "Add a field" : "Add a member"),
    values.length === 1 && actionButton("expire", "Change expiry"),
    actionButton("delete", "Delete"),
  );
}

/**
 * Each part keeps its position, so that a refresh leaves the focus on the same control.
 * @param {KeyState} state
 * @param {Display} display
 */
export function stateView(state, display) {
  const { type, values, isCut } = state;
  if (values.length === 0) return [html("p", "empty", "This key does not exist.")];
  const view = display.view ?? bestView(state);
  const views = Object.entries(VIEWS).map(([name, label]) =>
    html("button", { type: "button", "data-view": name, "aria-pressed": String(name === view) }, label),
  );
  const viewSwitch = html("div", { class: "switch", role: "group", "aria-label": "View" }, ...views);
  const cut = `Only the first ${bytes(VALUE_BYTES_MAX)} of a value are loaded, so this key can't be edited here.`;
  return [
    html("div", "spread", facts(state), viewSwitch),
    html(
      "div",
      "stack",
      values.length > 1 && warning(`This key has ${values.length} siblings, from writes that did not see each other.`),
      isCut && type === "string" && warning(cut),
    ),
    (type === "string" ? strings : entryTable)(state, view, display),
    display.mayChange && buttons(state, display),
  ];
}
