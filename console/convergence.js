// The convergence panel: the lag of each pair of members, the hints that wait, and the partitions being refilled.
// A large cluster shows the lag of each pair of racks, and sums the hints by their recipient.

import { byId, html, update } from "./dom.js";
import { UNKNOWN, bytes, compareNames, count, counted, duration } from "./format.js";
import { combined, grouped, isLarge } from "./racks.js";
import { LAG_WARNING_S } from "./verdict.js";
import { noAnswerNote, note, shortTable, sign } from "./widgets.js";

/** @import {HintPair, Hints, Lag, Member, Snapshot} from "./documents.js" */
/** @import {Tone} from "./widgets.js" */
/** @typedef {{tone: Tone, text: string, meaning: string}} Cell */
/** @typedef {{to: string, from: string, seconds: number}} KnownLag */

// A table of more racks would not fit the panel.
const TABLE_RACKS_MAX = 12;

/** @type {(lag: KnownLag) => Cell} */
const lagCell = ({ to, from, seconds }) => ({
  tone: seconds === 0 ? "good" : seconds < LAG_WARNING_S ? "busy" : "warning",
  text: duration(seconds),
  meaning: `${to} lags ${duration(seconds)} behind ${from}`,
});

/** @type {(meaning: string) => Cell} */
const unknownCell = (meaning) => ({ tone: "unknown", text: "?", meaning });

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
      if (pair?.problem && !seconds) return unknownCell(`${from}: ${pair.problem}`);
      return seconds === null ? unknownCell(`${to} did not report its lag`) : lagCell({ to, from, seconds });
    }),
  );
}

/** @type {(names: string[], cells: (Cell | null)[][], areMembers: boolean) => Element} */
function lagTable(names, cells, areMembers) {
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
          html(
            "tr",
            { "data-member": areMembers && names[i] },
            html("th", { scope: "row" }, names[i]),
            ...row.map(cellElement),
          ),
        ),
      ),
    ),
  );
}

/**
 * The pairs that lag, the worst first. A hint for a member that reports nothing is a write that it is known to lack.
 * @type {(lag: Lag, hints: Hints?) => KnownLag[]}
 */
function knownLags(lag, hints) {
  const silent = new Set(lag.unreachable);
  return [
    ...lag.pairs.map(({ to, from, lag_s: seconds }) => ({ to, from, seconds: seconds ?? 0 })),
    ...(hints?.peers ?? [])
      .filter((peer) => silent.has(peer.for))
      .map((peer) => ({ to: peer.for, from: peer.held_by, seconds: peer.waiting_s ?? 0 })),
  ]
    .filter(({ seconds }) => seconds > 0)
    .sort((a, b) => b.seconds - a.seconds);
}

/**
 * Each cell shows the worst pair of members of its two racks.
 * @type {(members: Member[], lag: Lag, lagging: KnownLag[]) => Element | false}
 */
function rackTable(members, lag, lagging) {
  const rackOf = new Map(members.map((member) => [member.name, member.rack]));
  const racks = [...new Set(rackOf.values())].sort(compareNames);
  if (racks.length < 2 || racks.length > TABLE_RACKS_MAX) return false;
  /** @param {{to: string, from: string}} pair */
  const racksOf = ({ to, from }) => `${rackOf.get(to)} ${rackOf.get(from)}`;
  const worst = grouped(lagging, racksOf);
  const failing = new Set(lag.pairs.filter((pair) => pair.problem || pair.lag_s === null).map(racksOf));
  const silent = new Set(lag.unreachable.map((name) => rackOf.get(name)));
  const cells = racks.map((to) =>
    racks.map((from) => {
      const pair = worst.get(`${to} ${from}`)?.[0];
      if (pair) return lagCell(pair);
      if (silent.has(to)) return unknownCell(`Some members of rack ${to} did not report their lag`);
      if (failing.has(`${to} ${from}`)) return unknownCell(`Some members of racks ${to} and ${from} cannot compare`);
      return lagCell({ to: `Rack ${to}`, from: `rack ${from}`, seconds: 0 });
    }),
  );
  return lagTable(racks, cells, false);
}

/** @type {(members: Member[], lag: Lag, hints: Hints?) => Element} */
function lagSummary(members, lag, hints) {
  const lagging = knownLags(lag, hints);
  const reported = counted(lag.pairs.length + (lag.omitted ?? 0), "pair");
  const failing = lag.pairs.filter((pair) => pair.problem).length;
  return html(
    "div",
    "stack",
    rackTable(members, lag, lagging),
    note(`${reported} of members reported. Lagging: ${count(lagging.length)}. With a problem: ${count(failing)}.`),
    lagging.length > 0 &&
      shortTable(
        ["Member", "Behind", "Lag"],
        2,
        [...grouped(lagging, (pair) => pair.to)].map(([to, pairs]) => [
          to,
          pairs.length === 1 ? pairs[0].from : counted(pairs.length, "member"),
          duration(pairs[0].seconds),
        ]),
      ),
  );
}

/** @type {(members: Member[], lag: Lag?, hints: Hints?) => Element} */
function lagPart(members, lag, hints) {
  if (members.length === 1) return note("There is no other member to compare with.");
  if (lag === null) return note("The node did not send the lag.");
  if (isLarge(members)) return lagSummary(members, lag, hints);
  const names = members.map((member) => member.name).sort(compareNames);
  return lagTable(names, cellsOf(names, lag, hints), true);
}

/** @type {(peers: HintPair[]) => HintPair[]} */
const summedByRecipient = (peers) =>
  [...grouped(peers, (peer) => peer.for)].map(([recipient, own]) => ({
    for: recipient,
    held_by: own.length === 1 ? own[0].held_by : counted(own.length, "member"),
    hints: combined(own, (peer) => peer.hints) ?? 0,
    bytes: combined(own, (peer) => peer.bytes) ?? 0,
    waiting_s: combined(own, (peer) => peer.waiting_s, Math.max),
  }));

/** @type {(members: Member[], hints: Hints?) => Element} */
function hintsPart(members, hints) {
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
    (isLarge(members) ? summedByRecipient(waiting) : waiting)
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
  update(
    byId("convergence-body"),
    lagPart(status.members, lag, hints),
    hintsPart(status.members, hints),
    refillsPart(status.members),
    noAnswerNote(lag?.unreachable ?? []),
  );
}
