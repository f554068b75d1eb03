// The changes panel: the plan and its stage, and the transfers between members.

import { byId, html, update } from "./dom.js";
import { bytes, count, counted, duration, listed } from "./format.js";
import { combined, isLarge } from "./racks.js";
import { meter, noAnswerNote, note, shortTable, sign, withCode } from "./widgets.js";

/** @import {Plan, Receiver, Snapshot, Status, Transfer} from "./documents.js" */
/** @import {Palette} from "./palette.js" */

// An estimate from less progress than this can be wrong by hours.
const PROGRESS_ESTIMATED_MIN = 0.02;
const RECEIVERS_SHOWN_MAX = 8;
const WARNINGS_SHOWN_MAX = 8;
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
    ...warnings.slice(0, WARNINGS_SHOWN_MAX).map((warning) => html("p", {}, sign("warning"), ...withCode(warning))),
    warnings.length > WARNINGS_SHOWN_MAX && note(`\`kvctl plan show --all\` lists all ${warnings.length} warnings.`),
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
 * The rate is an average since the transfer began. The time left is that of all transfers to its member.
 * @param {Transfer} transfer
 */
function transferFacts({ partitions, partitions_done: done, bytes: moved, seconds, seconds_left: left }) {
  const facts = `${count(done)} of ${count(partitions)}`;
  if (done <= partitions * PROGRESS_ESTIMATED_MIN || seconds < 1) return `${facts} · starting`;
  const rate = `${facts} · ${bytes(moved / seconds)}/s`;
  return typeof left === "number" ? `${rate} · ${duration(Math.ceil(left))} left` : rate;
}

/** For each member, the most partitions that its transfers have had in this epoch, and the share that it has copied. */
const takeovers = { epoch: -1, /** @type {Map<string, {most: number, share: number}>} */ byName: new Map() };

/**
 * A member compares each partition with all of its owners, so it has several transfers for one move of the plan. A
 * partition counts as taken over only when all of them have ended.
 * @type {(receiver: Receiver, palette: Palette) => Element}
 */
function takeoverItem({ name, to_take_over: all, taken_over: done, taken_in: speed, transfers }, palette) {
  const earlier = takeovers.byName.get(name) ?? { most: 0, share: 0 };
  const most = Math.max(earlier.most, combined(transfers, (one) => one.partitions) ?? 0);
  const left = combined(transfers, (one) => one.partitions - one.partitions_done) ?? 0;
  // A transfer also ends when it fails, so only the member's own count says that all is copied.
  const estimate = transfers.length === 0 || most === 0 ? earlier.share : Math.min(1 - left / most, 0.99);
  const share = Math.max(done / all, estimate);
  takeovers.byName.set(name, { most, share });
  const seconds = transfers[0]?.seconds_left;
  const facts = [
    `${Math.floor(100 * share)}% copied`,
    `${bytes(speed)}/s`,
    typeof seconds === "number" && `${duration(Math.ceil(seconds))} left`,
  ];
  const title = `${name} takes over ${counted(all, "partition")}`;
  return progress(title, facts.filter(Boolean).join(" · "), share, palette.of(name));
}

/**
 * @param {Receiver} receiver
 * @param {Palette} palette
 */
function receiverItems(receiver, palette) {
  const { name, paused, transfers } = receiver;
  /** @param {Transfer} transfer */
  const transferItem = (transfer) =>
    progress(
      `${transfer.from} → ${transfer.to}`,
      transferFacts(transfer),
      transfer.partitions_done / (transfer.partitions || 1),
      palette.of(transfer.from),
    );
  const items = receiver.to_take_over > 0 ? [takeoverItem(receiver, palette)] : transfers.map(transferItem);
  if (paused) items.push(html("li", {}, sign("warning"), `Transfers to ${name} are paused: ${paused}`));
  return items;
}

/**
 * Makes one transfer of all that a member receives.
 * @type {(receiver: Receiver) => Receiver}
 */
function withOneTransfer(receiver) {
  const { name, transfers } = receiver;
  if (transfers.length < 2) return receiver;
  const sum = {
    from: counted(transfers.length, "member"),
    to: name,
    partitions: combined(transfers, (transfer) => transfer.partitions) ?? 0,
    partitions_done: combined(transfers, (transfer) => transfer.partitions_done) ?? 0,
    bytes: combined(transfers, (transfer) => transfer.bytes) ?? 0,
    seconds: combined(transfers, (transfer) => transfer.seconds, Math.max) ?? 0,
    seconds_left: transfers[0]?.seconds_left ?? null,
  };
  return { ...receiver, transfers: [sum] };
}

/**
 * The receivers of a large cluster that are paused or have the most left.
 * @param {Receiver[]} receivers
 * @param {Palette} palette
 */
function busiestItems(receivers, palette) {
  /** @param {Receiver} receiver */
  const leftOf = ({ transfers }) => combined(transfers, (one) => one.partitions - one.partitions_done) ?? 0;
  const busy = receivers
    .filter((receiver) => receiver.paused || receiver.to_take_over > 0 || receiver.transfers.length > 0)
    .sort((a, b) => Number(Boolean(b.paused)) - Number(Boolean(a.paused)) || leftOf(b) - leftOf(a));
  const items = busy.slice(0, RECEIVERS_SHOWN_MAX).flatMap((one) => receiverItems(withOneTransfer(one), palette));
  const others = busy.length - RECEIVERS_SHOWN_MAX;
  if (others > 0) items.push(html("li", {}, note(`and ${count(others)} more; \`kvctl transfers --all\` lists all`)));
  return items;
}

/**
 * @param {Snapshot} snapshot
 * @param {Palette} palette
 */
export function showChanges({ status, plan, transfers }, palette) {
  const isChanging = status.stage === "begun" || status.stage === "switched";
  if (status.epoch !== takeovers.epoch) takeovers.byName.clear();
  takeovers.epoch = status.epoch;
  // Members also repair small differences all the time. During a change, that would look like a part of it.
  const members = transfers?.members ?? [];
  const repairing = members.filter(
    (member) => isChanging && member.transfers.length > 0 && member.to_take_over === 0 && !member.to_refill,
  );
  const receivers = members.map((one) => (repairing.includes(one) ? { ...one, transfers: [] } : one));
  const items = isLarge(status.members)
    ? busiestItems(receivers, palette)
    : receivers.flatMap((receiver) => receiverItems(receiver, palette));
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
    repairing.length > 0 &&
      note(`Apart from the plan, copies are being repaired on ${listed(repairing.map(({ name }) => name))}.`),
    status.waiting.length > 0 &&
      note(`Waiting to join: ${listed(status.waiting)}.${hasPlan ? "" : " `kvctl plan join NAME` adds a node."}`),
    transfers ? noAnswerNote(transfers.unreachable) : note("The node did not send the transfers."),
  );
}
