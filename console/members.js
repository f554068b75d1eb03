// The table of members, grouped by rack. Sorting orders the members of each rack, and the racks by their first.

import { attributeAt, byId, html, update } from "./dom.js";
import * as format from "./format.js";
import { LAG_WARNING_S, SKEW_WARNING_S } from "./verdict.js";
import { meter, sign, swatch } from "./widgets.js";

/** @import {Member, Snapshot} from "./documents.js" */
/** @import {Palette} from "./palette.js" */
/** @import {Child} from "./dom.js" */
/** @typedef {Member & {free: number?, reserve: number, colour: string, shareOfLargest: number}} Row */

/**
 * @typedef {object} Column
 * @property {string} title
 * @property {(row: Row) => string | number | null} value what it is sorted by
 * @property {(row: Row) => Child[]} content
 * @property {boolean} [isNumber]
 * @property {boolean} [isReported] The figure comes from the member, so it is old when that does not answer.
 */

/**
 * @param {string} title
 * @param {(row: Row) => number?} value
 * @param {(value: number) => string} text
 * @param {(value: number, row: Row) => boolean} isWorrying
 * @returns {Column}
 */
function figure(title, value, text, isWorrying = () => false) {
  /** @param {Row} row */
  const content = (row) => {
    const known = value(row);
    return known === null ? [format.UNKNOWN] : [isWorrying(known, row) && sign("warning"), text(known)];
  };
  return { title, value, content, isNumber: true };
}

/** @param {Row} row */
function stateOf({ state, stale, cut_off: isCutOff, incomplete_partitions: incomplete }) {
  if (isCutOff) return /** @type {const} */ (["warning", "cut off"]);
  if (state === "down") return /** @type {const} */ (["bad", "down"]);
  if (stale) return /** @type {const} */ (["warning", "no answer"]);
  if (state !== "up") return /** @type {const} */ (["busy", state]);
  return incomplete ? /** @type {const} */ (["busy", "refilling"]) : /** @type {const} */ (["good", "up"]);
}

/** @type {Column[]} */
const COLUMNS = [
  { title: "Member", value: (row) => row.name, content: (row) => [swatch(row.colour), row.name] },
  { title: "State", value: (row) => stateOf(row)[1], content: (row) => [sign(stateOf(row)[0]), stateOf(row)[1]] },
  {
    ...figure("Share", (row) => row.share, format.percent),
    content: (row) => [format.percent(row.share), meter(row.shareOfLargest, row.colour)],
  },
  { ...figure("Keys", (row) => row.keys, format.count), isReported: true },
  { ...figure("Bytes", (row) => row.bytes, format.bytes), isReported: true },
  figure(
    "Free disk",
    (row) => row.free,
    format.bytes,
    (free, row) => free < 2 * row.reserve,
  ),
  { ...figure("Hints", (row) => row.hints, format.count), isReported: true },
  figure(
    "Lag",
    (row) => row.lag_s,
    format.duration,
    (seconds) => seconds >= LAG_WARNING_S,
  ),
  figure(
    "Skew",
    (row) => row.skew_s,
    format.skew,
    (seconds) => Math.abs(seconds) > SKEW_WARNING_S,
  ),
  {
    title: "Version",
    value: (row) => row.version || null,
    content: (row) => [
      html("span", { class: "muted", title: row.version }, row.version?.replace(/(\+.{7}).*/, "$1") || format.UNKNOWN),
    ],
  },
];

/**
 * @param {Snapshot} snapshot
 * @param {Palette} palette
 * @returns {Row[]}
 */
function rowsOf({ status, history }, palette) {
  const disks = new Map(history?.members.map((member) => [member.name, member]));
  const largest = Math.max(...status.members.map((member) => member.share)) || 1;
  return status.members.map((member) => ({
    ...member,
    free: disks.get(member.name)?.disk_free_bytes ?? null,
    reserve: disks.get(member.name)?.disk_reserve_bytes ?? 0,
    colour: palette.of(member.name),
    shareOfLargest: member.share / largest,
  }));
}

export class MembersPanel {
  #table = byId("members-table");
  /** @type {Row[]} */
  #rows = [];
  /** @type {Column?} */
  #sortedBy = null;
  #direction = 1;
  /** @type {string?} */
  #marked = null;

  constructor() {
    this.#table.addEventListener("click", (event) => {
      const column = COLUMNS.find(({ title }) => title === attributeAt(event, "data-column"));
      if (column === undefined) return;
      // The largest figures are the interesting ones, so they come first.
      this.#direction = column === this.#sortedBy ? -this.#direction : column.isNumber ? -1 : 1;
      this.#sortedBy = column;
      this.#draw();
    });
  }

  /**
   * @param {Snapshot} snapshot
   * @param {Palette} palette
   */
  show(snapshot, palette) {
    this.#rows = rowsOf(snapshot, palette);
    const racks = new Set(this.#rows.map((row) => row.rack)).size;
    update(
      byId("members-note"),
      this.#rows.some((row) => row.stale) && "* last reported figure · ",
      `${format.counted(this.#rows.length, "member")} in ${format.counted(racks, "rack")}`,
    );
    this.#draw();
  }

  /** @param {string?} name */
  markMember(name) {
    this.#marked = name;
    for (const row of this.#table.querySelectorAll("[data-member]"))
      row.classList.toggle("marked", row.getAttribute("data-member") === name);
  }

  /**
   * Unknown values come last in both directions.
   * @type {(a: Row, b: Row) => number}
   */
  #compare = (a, b) => {
    const [x, y] = [a, b].map((row) => this.#sortedBy?.value(row) ?? null);
    const order =
      x === null || y === null
        ? Number(x === null) - Number(y === null)
        : this.#direction * (typeof x === "number" ? x - Number(y) : format.compareNames(x, String(y)));
    return order || format.compareNames(a.rack, b.rack) || format.compareNames(a.name, b.name);
  };

  #draw() {
    const rows = [...this.#rows].sort(this.#compare);
    const racks = [...new Set(rows.map((row) => row.rack))].map((rack) => rows.filter((row) => row.rack === rack));
    update(
      this.#table,
      html(
        "thead",
        {},
        html("tr", {}, html("th", { scope: "col" }, "Rack"), ...COLUMNS.map((column) => this.#heading(column))),
      ),
      ...racks.map((rack) => html("tbody", {}, ...rack.map((row) => this.#row(row, rack)))),
    );
  }

  /** @param {Column} column */
  #heading(column) {
    const order = column === this.#sortedBy && (this.#direction > 0 ? "ascending" : "descending");
    return html(
      "th",
      { scope: "col", class: column.isNumber && "number", "aria-sort": order },
      html("button", { type: "button", "data-column": column.title }, column.title),
    );
  }

  /**
   * @param {Row} row
   * @param {Row[]} rack
   */
  #row(row, rack) {
    const [name, ...others] = COLUMNS;
    return html(
      "tr",
      { "data-member": row.name, tabindex: 0, class: row.name === this.#marked && "marked" },
      row === rack[0] && html("th", { scope: "rowgroup", rowspan: rack.length }, row.rack),
      html("th", { scope: "row" }, ...name.content(row)),
      ...others.map((column) => {
        const isOld = row.stale && column.isReported && column.value(row) !== null;
        return html(
          "td",
          `${column.isNumber ? "number" : ""} ${isOld ? "old" : ""}`,
          ...column.content(row),
          isOld && "*",
        );
      }),
    );
  }
}
