// Decides what the headline says. It claims only what the documents show, and says so when one is missing.

import { counted, duration, listed } from "./format.js";
import { isLarge } from "./racks.js";

/** @import {Health, Member, Snapshot, Status} from "./documents.js" */
/** @import {Tone} from "./widgets.js" */
/** @typedef {{tone: Tone, sentence: string, details: string[]}} Verdict Details may contain `commands`. */

// A shorter lag is normal while clients write.
export const LAG_WARNING_S = 10;
export const SKEW_WARNING_S = 2;

/**
 * The node's own messages begin in lower case. Those that begin with a member's name must stay so.
 * @param {string} message
 */
const asSentence = (message) =>
  `${message.replace(/^(the|each|only|sites?) /, (word) => word[0].toUpperCase() + word.slice(1))}.`;

/**
 * Names the site if that is exactly what is down. In a large cluster, it does the same for a rack.
 * @type {(down: Member[], members: Member[]) => string}
 */
function namesOfDown(down, members) {
  const { rack, site } = down[0];
  const isSite = members.every((member) => (member.site === site) === down.includes(member));
  if (site && isSite && down.length > 1) return `${down.length} nodes, all of site ${site},`;
  const isRack = members.every((member) => (member.rack === rack) === down.includes(member));
  if (isLarge(members) && isRack && down.length > 1) return `${down.length} nodes, all of rack ${rack},`;
  return listed(down.map((member) => member.name));
}

/** @type {(down: Member[], members: Member[]) => string} */
function downClause(down, members) {
  const names = namesOfDown(down, members);
  const seconds = Math.round(Math.min(...down.map((member) => member.down_seconds ?? 0)));
  if (seconds === 0) return `${names} ${down.length === 1 ? "is" : "are"} down`;
  return `${names} ${down.length === 1 ? "has been down for" : "have been down for at least"} ${duration(seconds)}`;
}

/**
 * Returns an empty text if no link is cut.
 * @param {Health} health
 */
function cutClause({ cut_links: links = [] }) {
  if (links.length > 1) return "Several pairs of nodes can't reach each other";
  return links.map(({ one, other }) => `${one} and ${other} can't reach each other`).join("");
}

/**
 * @param {Health} health
 * @param {Member[]} down
 * @param {Member[]} members
 */
function outageSentence(health, down, members) {
  const outage = health.summary.replace(/ because .*/s, "");
  const cause = down.length > 0 ? downClause(down, members) : cutClause(health).replace(/^Several /, "several ");
  const local = health.summary.match(/\. (?:Site \S+ still serves|It also cannot serve) .*(?=\.$)/s)?.[0] ?? "";
  return (cause ? `${outage}: ${cause}` : outage) + local;
}

/** @param {Status} status */
function statusDetails(status) {
  const skewed = status.members.filter((member) => Math.abs(member.skew_s ?? 0) > SKEW_WARNING_S);
  const names = listed(skewed.map((member) => member.name));
  return skewed.length === 0 ? [] : [`The clock is off on ${names}; \`kvctl status -v\` shows by how much.`];
}

/**
 * What is known about the copies when all nodes are up.
 * @param {Snapshot} snapshot
 * @returns {[Tone, string, string?]} the tone, the end of the sentence, and advice
 */
function judgeCopies({ status, lag, hints, transfers }) {
  if (
    lag === null ||
    hints === null ||
    lag.unreachable.length > 0 ||
    hints.unreachable.length > 0 ||
    lag.pairs.some((pair) => pair.lag_s === null)
  )
    return ["unknown", "but not all have reported on their copies", "Run `kvctl lag` to see which have not."];
  const failing = lag.pairs.find((pair) => pair.problem);
  if (failing) {
    return [
      "warning",
      `but ${failing.to} cannot compare its copies with ${failing.from}`,
      `${failing.from}: ${failing.problem}. Run \`kvctl lag\` for the other pairs.`,
    ];
  }
  if (hints.hints > 0)
    return ["busy", `${counted(hints.hints, "hint")} still to be delivered`, "Follow them with `kvctl hints`."];
  const seconds = [...lag.pairs, ...status.members].reduce((most, one) => Math.max(most, one.lag_s ?? 0), 0);
  if (seconds >= LAG_WARNING_S)
    return [
      "warning",
      `but copies lag by ${duration(seconds)}`,
      "Run `kvctl lag`, or `kvctl repair` to compare all copies now.",
    ];
  if (seconds > 0) return ["good", `copies lag by up to ${duration(seconds)}`];
  const isQuiet = transfers !== null && transfers.members.every((member) => member.transfers.length === 0);
  const isConfirmed =
    isQuiet &&
    lag.pairs.length + (lag.omitted ?? 0) > 0 &&
    !lag.omitted_unconfirmed &&
    lag.pairs.every((pair) => pair.behind === 0 && pair.compared_s !== null);
  return ["good", isConfirmed ? "copies agree" : "no copy is known to lag"];
}

/**
 * @param {Snapshot} snapshot
 * @returns {Verdict}
 */
export function judge(snapshot) {
  const { status } = snapshot;
  const { health, members } = status;
  if (!health)
    return { tone: "unknown", sentence: "The cluster's health is not known", details: ["Run `kvctl health`."] };
  const details = [...[...health.reasons, ...health.warnings].map(asSentence), ...statusDetails(status)];
  const down = members.filter((member) => member.state === "down" && !member.cut_off);
  if (!health.healthy) return { tone: "bad", sentence: outageSentence(health, down, members), details };

  const stillServing = "but all keys can be read and written";
  if (down.length > 0) return { tone: "warning", sentence: `${downClause(down, members)}, ${stillServing}`, details };
  const cut = cutClause(health);
  if (cut) return { tone: "warning", sentence: `${cut}, ${stillServing}`, details };
  const silent = members.filter((member) => member.stale).map((member) => member.name);
  if (silent.length > 0)
    return { tone: "warning", sentence: `No answer from ${listed(silent)}, ${stillServing}`, details };

  const allUp = members.length === 1 ? "The only node is up" : `All ${members.length} nodes are up`;
  if (status.stage === "begun" || status.stage === "switched")
    return { tone: "busy", sentence: `${allUp}, the ring is changing: ${listed(status.steps)}`, details };
  const refilling = members.filter((member) => member.incomplete_partitions).map((member) => member.name);
  if (refilling.length > 0) {
    const verb = refilling.length === 1 ? "is" : "are";
    return { tone: "busy", sentence: `${allUp}, ${listed(refilling)} ${verb} catching up`, details };
  }
  const [tone, copies, advice] = members.length === 1 ? /** @type {const} */ (["good", ""]) : judgeCopies(snapshot);
  return {
    tone: tone === "good" && details.length > 0 ? "warning" : tone,
    sentence: copies ? `${allUp}, ${copies}` : allUp,
    details: [...(details.length > 0 ? details : ["All keys can be read and written."]), ...(advice ? [advice] : [])],
  };
}
