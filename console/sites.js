// The table of sites, and what else the page needs to know of them. A cluster with one site shows none of this.

import { byId, html, update } from "./dom.js";
import { UNKNOWN, count, duration } from "./format.js";
import { LAG_WARNING_S } from "./verdict.js";
import { sign } from "./widgets.js";

/** @import {Ring, Site, Status} from "./documents.js" */
/** @import {Tone} from "./widgets.js" */

/** @param {Status} status */
export const hasSites = (status) => (status.sites?.length ?? 0) > 1;

/**
 * Two sites may both have a rack "a". This names them "eu/a" and "us/a", so that no panel takes them for one.
 * @param {Status} status
 * @returns {Status}
 */
export function withSiteRacks(status) {
  if (!hasSites(status)) return status;
  return { ...status, members: status.members.map((member) => ({ ...member, rack: `${member.site}/${member.rack}` })) };
}

/**
 * Each site has its own first owner of each partition. The name is empty if there is only one site.
 * @param {Ring} ring
 */
export const ownerTables = ({ sites = [], owners, replicas }) =>
  sites.length > 1 ? sites.map((site) => ({ ...site, owners: site.owners ?? [] })) : [{ name: "", replicas, owners }];

/**
 * @param {Site} site
 * @returns {Tone}
 */
function toneOf({ state, nodes, nodes_up: up }) {
  if (state === "unreachable" || state === "lost") return "bad";
  if (up < nodes) return "warning";
  return state === "serving" ? "good" : "busy";
}

/** @param {number?} seconds */
const durationOrUnknown = (seconds) => (seconds === null ? UNKNOWN : duration(seconds));

/** @param {Site} site */
const siteRow = (site) =>
  html(
    "tr",
    {},
    html("th", { scope: "row" }, site.name),
    html("td", {}, sign(toneOf(site)), site.state),
    html("td", "number", `${count(site.nodes_up)} of ${count(site.nodes)}`),
    html("td", "number", count(site.replicas)),
    html("td", "number", site.own ? "own site" : durationOrUnknown(site.round_trip_s)),
    html("td", "number", (site.lag_s ?? 0) >= LAG_WARNING_S && sign("warning"), durationOrUnknown(site.lag_s)),
  );

/** @param {Status} status */
export function showSites(status) {
  byId("sites").hidden = !hasSites(status);
  if (!hasSites(status)) return update(byId("sites-table"));
  const headings = ["Site", "State", "Nodes up", "Copies", "Round trip", "Lag"].map((title, i) =>
    html("th", { scope: "col", class: i > 1 && "number" }, title),
  );
  update(
    byId("sites-table"),
    html("thead", {}, html("tr", {}, ...headings)),
    html("tbody", {}, ...(status.sites ?? []).map(siteRow)),
  );
}
