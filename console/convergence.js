// The convergence panel: the lag of each pair of members, the hints that wait, and the partitions being refilled.

import { byId, html, svg, update } from "./dom.js";
import { UNKNOWN, bytes, compareNames, count, counted, duration } from "./format.js";
import { LAG_WARNING_S } from "./verdict.js";
import { noAnswerNote, note, shortTable, sign } from "./widgets.js";

/** @import {Hints, Lag, Member, Snapshot} from "./documents.js" */
/** @import {Tone} from "./widgets.js" */
/** @typedef {{tone: Tone, text: string, meaning: string, seconds: number}} Cell */

// With more members, the cells are too small for text.
const TABLE_MEMBERS_MAX = 10;

/**
 * One row for each member, which says how far it lags behind each other member. A cell is null where the two
 * share no partition.
 * @param {string[]} names
 * @param {Lag} lag
 * @param {Hints?} hints
 * @returns {(Cell | null)[][]}
 */
function cellsOf(names, lag, hints) {
  const pairs = new Map(lag.pairs.map((pair) => [`${pair.to} ${pair.from}`, pair]));
  const waits = new Map(hints?.peers.map((peer) => [`${peer.for} ${peer.held_by}`, peer.waiting_s]));
  return names.map((to) =>
    names.map((from) => {
      const pair = pairs.get(`${to} ${from}`);
      // A member that is down reports nothing, but a hint for it is a write that it is known to lack.
      const seconds = pair?.lag_s ?? waits.get(`${to} ${from}`) ?? null;
      if (to === from || (!pair && seconds === null && !lag.unreachable.includes(to))) return null;
      if (pair?.problem && !seconds)
        return { tone: "unknown", text: "?", meaning: `${from}: ${pair.problem}`, seconds: 0 };
      if (seconds === null) return { tone: "unknown", text: "?", meaning: `${to} did not report its lag`, seconds: 0 };
      const tone = seconds === 0 ? "good" : seconds < LAG_WARNING_S ? "busy" : "warning";
      return { tone, text: duration(seconds), meaning: `${to} lags ${duration(seconds)} behind ${from}`, seconds };
    }),
  );
}

/** @type {(names: string[], cells: (Cell | null)[][]) => Element} */
function lagTable(names, cells) {
  /** @param {Cell?} cell */
  const cellElement = (cell) =>
    cell
      ? html("td", { class: `toned ${cell.tone}`, title: cell.meaning }, cell.text)
      : html("td", { class: "muted", title: "Nothing to compare" }, "·");
  return html(
    "div",
    "scroll",
    html(
      "table",
      { class: "lag-grid", "aria-label": "Lag of each row behind each column" },
      html("thead", {}, html("tr", {}, html("td"), ...names.map((name) => html("th", { scope: "col" }, name)))),
      html(
        "tbody",
        {},
        ...cells.map((row, i) =>
          html("tr", { "data-member": names[i] }, html("th", { scope: "row" }, names[i]), ...row.map(cellElement)),
        ),
      ),
    ),
  );
}

/**
 * One path for each tone, and the worst pairs in words.
 * @type {(names: string[], cells: (Cell | null)[][]) => Element}
 */
function lagMap(names, cells) {
  const placed = cells.flatMap((row, y) => row.flatMap((cell, x) => (cell ? [{ cell, x, y }] : [])));
  const lagging = placed.filter(({ cell }) => cell.seconds > 0).sort((a, b) => b.cell.seconds - a.cell.seconds);
  const unknown = placed.filter(({ cell }) => cell.tone === "unknown").length;
  return html(
    "div",
    "stack",
    svg(
      "svg",
      { class: "lag-map", viewBox: `0 0 ${names.length} ${names.length}`, "aria-hidden": "true" },
      ...["good", "unknown", "busy", "warning"].map((tone) =>
        svg("path", {
          class: tone,
          d: placed
            .filter(({ cell }) => cell.tone === tone)
            .map(({ x, y }) => `M${x} ${y}h.85v.85h-.85z`)
            .join(""),
        }),
      ),
    ),
    note(`Of ${counted(placed.length, "pair")}: ${count(lagging.length)} lagging, ${count(unknown)} unknown.`),
    lagging.length > 0 &&
      shortTable(
        ["Member", "Behind", "Lag"],
        2,
        lagging.map(({ cell, x, y }) => [names[y], names[x], cell.text]),
      ),
  );
}

/** @type {(names: string[], lag: Lag?, hints: Hints?) => Element} */
function lagPart(names, lag, hints) {
  if (names.length === 1) return note("There is no other member to compare with.");
  if (lag === null) return note("The node did not send the lag.");
  return (names.length <= TABLE_MEMBERS_MAX ? lagTable : lagMap)(names, cellsOf(names, lag, hints));
}

/** @param {Hints?} hints */
function hintsPart(hints) {
  if (hints === null) return note("The node did not send the hints.");
  const waiting = hints.peers.filter((peer) => peer.hints > 0);
  if (waiting.length === 0)
    return html(
      "p",
      {},
      sign("good"),
      hints.unreachable.length > 0 ? "No hints on the members that answered" : "No hints are waiting",
    );
  return shortTable(
    ["Held by", "For", "Hints", "Bytes", "Waiting"],
    2,
    waiting
      .sort((a, b) => b.hints - a.hints)
      .map((peer) => [
        peer.held_by,
        peer.for,
        count(peer.hints),
        bytes(peer.bytes),
        peer.waiting_s === null ? UNKNOWN : duration(peer.waiting_s),
      ]),
  );
}

/** @param {Member[]} members */
function refillsPart(members) {
  const refilling = members.filter((member) => member.incomplete_partitions && !member.stale);
  const scope = members.some((member) => member.stale) ? " on the members that answered" : "";
  if (refilling.length === 0) return html("p", {}, sign("good"), `No partitions are being refilled${scope}`);
  return shortTable(
    ["Member", "Partitions to refill"],
    1,
    refilling.map((member) => [member.name, count(member.incomplete_partitions ?? 0)]),
  );
}

/** @param {Snapshot} snapshot */
export function showConvergence({ status, lag, hints }) {
  const names = status.members.map((member) => member.name).sort(compareNames);
  update(
    byId("convergence-body"),
    lagPart(names, lag, hints),
    hintsPart(hints),
    refillsPart(status.members),
    noAnswerNote(lag?.unreachable ?? []),
  );
}
