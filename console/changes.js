// The changes panel: the plan and its stage, and the transfers between members.

import { byId, html, update } from "./dom.js";
import { bytes, count, counted, duration, listed } from "./format.js";
import { meter, noAnswerNote, note, shortTable, sign, withCode } from "./widgets.js";

/** @import {Plan, Receiver, Snapshot, Status, Transfer} from "./documents.js" */
/** @import {Palette} from "./palette.js" */

// An estimate from less progress than this can be wrong by hours.
const PROGRESS_ESTIMATED_MIN = 0.02;
const STAGES = [
  ["planned", "Planned"],
  ["begun", "Copying"],
  ["switched", "Switched"],
];

/** @param {Plan} plan */
function draftPart({ moves, seconds }) {
  return [
    moves.length > 0 &&
      shortTable(
        ["From", "To", "Partitions", "Bytes"],
        2,
        moves.map((move) => [move.from, move.to, count(move.partitions), bytes(move.bytes)]),
      ),
    note(
      `${seconds >= 1 ? `The moves take about ${duration(seconds)}. ` : ""}` +
        "`kvctl plan commit` begins the change, and `kvctl plan cancel` drops it.",
    ),
  ];
}

/**
 * @param {Status} status
 * @param {Plan?} plan
 */
function planPart({ stage, steps }, plan) {
  const reached = STAGES.findIndex(([name]) => name === stage);
  const warnings = plan ? [...plan.rack_violations, ...plan.warnings] : [];
  return [
    html("p", {}, html("strong", {}, steps.join(", "))),
    html(
      "ol",
      "stages",
      ...STAGES.map(([, title], i) =>
        html("li", { class: i <= reached && "reached", "aria-current": i === reached && "step" }, title),
      ),
    ),
    ...(plan && stage === "planned" ? draftPart(plan) : []),
    plan && plan.not_ready.length > 0 && note(`The next stage waits for ${listed(plan.not_ready)}.`),
    ...warnings.map((warning) => html("p", {}, sign("warning"), ...withCode(warning))),
  ];
}

/** @type {(title: string, facts: string, share: number, colour: string) => Element} */
const progress = (title, facts, share, colour) =>
  html(
    "li",
    "progress",
    html("div", "spread", html("span", {}, title), html("span", "muted", facts)),
    meter(share, colour),
  );

/**
 * The rate and the time left are averages since the transfer began, as in `kvctl transfers`.
 * @param {Transfer} transfer
 */
function transferFacts({ partitions, partitions_done: done, bytes: moved, seconds }) {
  const facts = `${count(done)} of ${count(partitions)}`;
  if (done <= partitions * PROGRESS_ESTIMATED_MIN || seconds < 1) return `${facts} · starting`;
  return `${facts} · ${bytes(moved / seconds)}/s · ${duration(Math.ceil((seconds * (partitions - done)) / done))} left`;
}

/**
 * @param {Receiver} receiver
 * @param {Palette} palette
 */
function receiverItems({ name, to_take_over: all, taken_over: done, taken_in: speed, paused, transfers }, palette) {
  const items = transfers.map((transfer) =>
    progress(
      `${transfer.from} → ${transfer.to}`,
      transferFacts(transfer),
      transfer.partitions_done / (transfer.partitions || 1),
      palette.of(transfer.from),
    ),
  );
  if (all > 0) {
    items.unshift(
      progress(
        `${name} takes over ${counted(all, "partition")}`,
        `${count(done)} done · ${bytes(speed)}/s`,
        done / all,
        palette.of(name),
      ),
    );
  }
  if (paused) items.push(html("li", {}, sign("warning"), `Transfers to ${name} are paused: ${paused}`));
  return items;
}

/**
 * @param {Snapshot} snapshot
 * @param {Palette} palette
 */
export function showChanges({ status, plan, transfers }, palette) {
  const items = transfers?.members.flatMap((receiver) => receiverItems(receiver, palette)) ?? [];
  const hasPlan = status.stage !== "none";
  update(
    byId("changes-body"),
    ...(hasPlan ? planPart(status, plan) : []),
    !hasPlan &&
      items.length === 0 &&
      html(
        "p",
        "empty",
        html("strong", {}, "No change is planned"),
        ...withCode("`kvctl plan` adds, removes and replaces nodes. The plan and its transfers appear here."),
      ),
    items.length > 0 && html("ul", "stack scroll", ...items),
    status.waiting.length > 0 &&
      note(`Waiting to join: ${listed(status.waiting)}.${hasPlan ? "" : " `kvctl plan join NAME` adds a node."}`),
    transfers ? noAnswerNote(transfers.unreachable) : note("The node did not send the transfers."),
  );
}
