// The top of the page: where the figures come from and how old they are, the verdict, and the totals.

import { byId, html, update } from "./dom.js";
import { UNKNOWN, bytes, count, duration } from "./format.js";
import { showFreshness } from "./poller.js";
import { ownerTables } from "./sites.js";
import { judge } from "./verdict.js";
import { definitions, sign, withCode } from "./widgets.js";

/** @import {Snapshot, Status} from "./documents.js" */
/** @import {Verdict} from "./verdict.js" */

const DETAILS_SHOWN_MAX = 3;

/** @type {string} */
let announcedTone = "";

/** @param {Verdict} verdict */
function showVerdict({ tone, sentence, details }) {
  /** @param {string[]} lines */
  const list = (lines) => html("ul", {}, ...lines.map((line) => html("li", {}, ...withCode(line))));
  const more = details.length > DETAILS_SHOWN_MAX + 1 ? details.slice(DETAILS_SHOWN_MAX) : [];
  const open = byId("headline").querySelector("details")?.open && "open";
  update(
    byId("headline"),
    html("h1", {}, sign(tone), html("span", {}, sentence)),
    list(details.slice(0, details.length - more.length)),
    more.length > 0 && html("details", { open }, html("summary", {}, `${more.length} more`), list(more)),
  );
  document.title = `${sentence} · ringkv`;
  // The sentence may contain a running time, which a screen reader should not read out on every refresh.
  if (tone !== announcedTone) update(byId("announcement"), sentence);
  announcedTone = tone;
}

/** @param {Snapshot} snapshot */
function totalsOf({ status: { members, epoch }, ring }) {
  /** @param {"keys" | "bytes"} field */
  const sum = (field) => members.reduce((total, member) => total + (member[field] ?? 0), 0);
  /** @param {string} site empty if there is only one */
  const holders = (site) => members.filter((member) => member.share > 0 && (!site || member.site === site)).length;
  const copies = ring && ownerTables(ring).reduce((all, site) => all + Math.min(site.replicas, holders(site.name)), 0);
  const areKeysKnown = members.every((member) => member.keys !== null || member.share === 0);
  const running = members.filter((member) => member.cut_off || (member.state !== "down" && !member.stale));
  return [
    ["Nodes up", `${running.length} of ${members.length}`],
    [
      "Keys",
      copies && areKeysKnown ? (copies > 1 && sum("keys") > 0 ? "≈ " : "") + count(sum("keys") / copies) : UNKNOWN,
    ],
    ["All copies", bytes(sum("bytes"))],
    ["Replicas", ring ? `N = ${ring.replicas}` : UNKNOWN],
    ["Epoch", count(epoch)],
  ];
}

/** @param {Status} status */
export function showSource({ cluster_id: cluster, health }) {
  update(byId("source"), cluster && `Cluster ${cluster}`, health && `, as seen by ${health.node}`);
}

/** @param {Snapshot} snapshot */
export function showHeadline(snapshot) {
  document.body.classList.remove("stale");
  showVerdict(judge(snapshot));
  showSource(snapshot.status);
  update(byId("totals"), ...definitions(totalsOf(snapshot)));
}

/**
 * Greys the figures, and replaces the verdict, which may no longer hold.
 * @param {string?} reason why the last refresh has failed, or null if none has
 * @param {number?} ageSeconds of the figures, or null if there have never been any
 */
export function showOutdated(reason, ageSeconds) {
  const age = ageSeconds === null ? null : duration(Math.max(1, Math.round(ageSeconds)));
  document.body.classList.add("stale");
  if (reason === null) return showVerdict({ tone: "unknown", sentence: "Fetching new figures", details: [] });
  showVerdict({
    tone: "unknown",
    sentence: age === null ? "This node has not reported on the cluster yet" : `These figures are ${age} old`,
    details: [`${reason}. The page keeps trying. Open another node's console, or run \`kvctl status\`.`],
  });
  showFreshness(false);
}
