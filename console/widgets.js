// Small pieces that several panels use.

import { html, svg } from "./dom.js";
import { count, listed } from "./format.js";

/** @import {Child} from "./dom.js" */
/** @typedef {"good" | "busy" | "warning" | "bad" | "unknown"} Tone */

const DISC = "M8 .5a7.5 7.5 0 1 0 0 15a7.5 7.5 0 0 0 0-15";
const SIGNS = {
  good: [DISC, "M4.8 8.3l2.2 2.2l4.2-4.8"],
  busy: [DISC, "M4.5 8h7M8.7 5l3 3l-3 3"],
  warning: ["M6.7 1.5q1.3-1.8 2.6 0l6.4 11.5q.8 2-1.3 2h-12.8q-2.1 0-1.3-2z", "M8 5.5v3.7M8 12.2v.1"],
  bad: ["M5 .5h6l4.5 4.5v6l-4.5 4.5h-6l-4.5-4.5v-6z", "M5.4 5.4l5.2 5.2m0-5.2l-5.2 5.2"],
  unknown: [DISC, "M5 8h6"],
};
const ROWS_SHOWN_MAX = 8;

/**
 * Each tone has a shape of its own, so that it can be told without colour.
 * @param {Tone} tone
 */
export function sign(tone) {
  const [shape, glyph] = SIGNS[tone];
  return svg(
    "svg",
    { class: `sign ${tone}`, viewBox: "0 0 16 16", "aria-hidden": "true" },
    svg("path", { class: "shape", d: shape }),
    svg("path", { class: "glyph", d: glyph }),
  );
}

/** @param {string} colour a class from the palette */
export const swatch = (colour) => html("span", `swatch ${colour}`);

/**
 * A bar that illustrates a figure, which must be written next to it.
 * @param {number} share from 0 to 1
 * @param {string} colour
 */
export const meter = (share, colour = "") =>
  svg(
    "svg",
    { class: `meter ${colour}`, "aria-hidden": "true" },
    svg("rect", { width: `${(100 * share).toFixed(1)}%`, height: "100%" }),
  );

/**
 * Sets the `commands` in a message as code.
 * @param {string} message
 */
export const withCode = (message) => message.split("`").map((part, i) => (i % 2 ? html("code", {}, part) : part));

/** @param {string} message */
export const note = (message) => html("p", "muted", ...withCode(message));

/** @param {string[]} names */
export const noAnswerNote = (names) => names.length > 0 && note(`No answer from ${listed(names)}.`);

/**
 * A table of the first few rows, whose leading columns are names and whose others are figures.
 * @param {string[]} headings
 * @param {number} nameColumns
 * @param {Child[][]} rows
 */
export function shortTable(headings, nameColumns, rows) {
  /** @type {(tag: string, cells: Child[]) => Element} */
  const row = (tag, cells) =>
    html("tr", {}, ...cells.map((cell, i) => html(tag, i < nameColumns ? "" : "number", cell)));
  const hidden = rows.length - ROWS_SHOWN_MAX;
  return html(
    "div",
    "scroll list",
    html(
      "table",
      {},
      html("thead", {}, row("th", headings)),
      html(
        "tbody",
        {},
        ...rows.slice(0, ROWS_SHOWN_MAX).map((cells) => row("td", cells)),
        hidden > 0 &&
          html("tr", {}, html("td", { class: "muted", colspan: headings.length }, `and ${count(hidden)} more`)),
      ),
    ),
  );
}

/** @param {string} name of a member */
export const nodeLink = (name) => html("a", { href: `#/node/${name}` }, name);

/** @param {string[][]} pairs of a term and its text, for a <dl> */
export const definitions = (pairs) =>
  pairs.map(([term, text]) => html("div", {}, html("dt", {}, term), html("dd", {}, text)));

/**
 * @param {string} title
 * @param {Child} content
 * @param {Child} remark stands beside the title
 */
export const panel = (title, content, remark = null) =>
  html("section", { class: "panel", "aria-label": title }, html("header", {}, html("h2", {}, title), remark), content);

/**
 * A table whose rows become cards on a phone. A row's first cell names it, and the cells after the names are figures.
 * @param {string} label
 * @param {string[]} headings A column of buttons has an empty one.
 * @param {number} nameColumns
 * @param {Child[][]} rows
 */
export function cardTable(label, headings, nameColumns, rows) {
  /** @param {number} column */
  const alignment = (column) => column >= nameColumns && "number";
  /** @type {(content: Child, column: number) => Element} */
  const cell = (content, column) =>
    column === 0
      ? html("th", { scope: "row" }, content)
      : html("td", { class: alignment(column), "data-heading": headings[column] }, content);
  const head = headings.map((heading, i) => html(heading ? "th" : "td", { class: alignment(i) }, heading));
  return html(
    "div",
    "scroll cards",
    html(
      "table",
      { "aria-label": label },
      html("thead", {}, html("tr", {}, ...head)),
      html("tbody", {}, ...rows.map((cells) => html("tr", {}, ...cells.map(cell)))),
    ),
  );
}
