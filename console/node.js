// The page of one member: its process, its rates, its disk, its peers as it sees them, and its latest warnings.

import { html, update } from "./dom.js";
import { bytes, compareNames, count, duration, ifKnown, latency, percent, readable } from "./format.js";
import { stateOf } from "./members.js";
import { Poller, showFreshness } from "./poller.js";
import { RatesPanel } from "./rates.js";
import { requestJson } from "./request.js";
import { withSiteRacks } from "./sites.js";
import { cardTable, definitions, nodeLink, note, panel, sign } from "./widgets.js";

/** @import {Member, NodeReport, Peer, Process, Warning} from "./documents.js" */
/** @typedef {{member: Member | undefined, report: NodeReport | Error}} Answer */

/** @param {Member} member */
function summaryOf(member) {
  const [tone, state] = stateOf(member);
  const { rack, host, name, version } = member;
  const facts = [state, `rack ${rack}`, host && host !== name && `on ${host}`, version && `version ${version}`];
  return [sign(tone), facts.filter(Boolean).join(" · ")];
}

/**
 * @param {Process?} process
 * @param {Process?} before at the previous refresh; the CPU figure covers the time since then
 * @param {Member | undefined} member
 */
function processElements(process, before, member) {
  const cores =
    process && before && process.uptime_seconds > before.uptime_seconds && process.cpu_seconds >= before.cpu_seconds
      ? (process.cpu_seconds - before.cpu_seconds) / (process.uptime_seconds - before.uptime_seconds)
      : null;
  const ports = { Client: member?.client, Peer: member?.peer, HTTP: process?.http, Redis: process?.resp };
  return definitions([
    ["CPU, of one core", ifKnown(cores, percent)],
    ["Memory", ifKnown(process?.memory_bytes, bytes)],
    ["Uptime", ifKnown(process?.uptime_seconds, duration)],
    ...Object.entries(ports).flatMap(([port, address]) => (address ? [[`${port} address`, address]] : [])),
  ]);
}

/**
 * @param {NodeReport["disk"]} disk
 * @param {Member | undefined} member
 */
function diskElements(disk, member) {
  const figures = {
    Free: ifKnown(disk?.free_bytes, bytes),
    Reserve: ifKnown(disk?.reserve_bytes, bytes),
    Keys: ifKnown(member?.keys, count),
    Bytes: ifKnown(member?.bytes, bytes),
  };
  return [
    html("dl", "totals", ...definitions(Object.entries(figures))),
    disk?.puts_refused
      ? html("p", {}, sign("bad"), "The node refuses puts, because its disk is nearly full.")
      : note("The node refuses puts when less than its reserve is free."),
  ];
}

/** @param {Peer} peer */
function peerRow({ name, up, cut_off: isCutOff, round_trip_us: roundTrip, hints, lag_seconds: lag }) {
  const state = isCutOff ? [sign("warning"), "cut off"] : up ? [sign("good"), "up"] : [sign("bad"), "down"];
  return [
    nodeLink(name),
    html("span", {}, ...state),
    ifKnown(roundTrip, latency),
    count(hints),
    ifKnown(lag, duration),
  ];
}

/** @param {NodeReport} report */
function peersElement({ peers }) {
  if (peers.length === 0) return note("This node is the only member.");
  /** @param {Peer} peer */
  const isWell = (peer) => Number(peer.up && !peer.cut_off);
  peers.sort((a, b) => isWell(a) - isWell(b) || compareNames(a.name, b.name));
  return cardTable("Peers", ["Peer", "State", "Round trip", "Hints for it", "Lag"], 2, peers.map(peerRow));
}

/** @param {Warning} warning */
function warningElement({ time_ms: time, level, source, message, count: times }) {
  const facts = [level, source, new Date(time).toLocaleString(), times > 1 && `${count(times)} times`];
  return html(
    "li",
    {},
    html("p", "muted", sign(level === "error" ? "bad" : "warning"), facts.filter(Boolean).join(" · ")),
    html("p", "mono", readable(message)),
  );
}

/** @param {NodeReport} report */
function warningsElement({ warnings }) {
  if (warnings.length === 0) return note("The node has logged no warning since it started.");
  return html("ol", "warnings", ...warnings.map(warningElement));
}

export class NodePage {
  #name = "";
  #title = html("h1");
  #summary = html("p", { id: "node-summary", class: "muted" });
  #problem = html("p", { id: "node-problem", class: "problem", role: "alert" });
  #figures = html("div", { id: "node-figures", class: "columns figures" });
  #process = html("dl", { id: "node-process", class: "totals" });
  /** @type {Process?} */
  #lastProcess = null;
  #disk = html("div", { id: "node-disk", class: "stack" });
  #peers = html("div", { id: "node-peers" });
  #warnings = html("div", { id: "node-warnings" });
  #rates;
  /** @type {Poller<Answer>} */
  #poller = new Poller({
    fetch: (signal) => this.#fetch(signal),
    onAnswer: (answer) => this.#draw(answer),
    onFailure: (error) => {
      update(this.#summary);
      this.#showFailure(error);
    },
  });

  /** @param {HTMLElement} root */
  constructor(root) {
    const charts = html("div", "charts");
    const caption = html("span", "muted");
    this.#rates = new RatesPanel(charts, caption, "Requests to this node");
    this.#figures.append(
      panel("Process", this.#process),
      panel("Rates", charts, caption),
      html("div", "halves", panel("Disk", this.#disk), panel("Peers", this.#peers)),
      panel("Latest warnings", this.#warnings),
    );
    root.append(
      html("header", "page-head", this.#title, this.#summary),
      html("div", "notices", this.#problem),
      this.#figures,
    );
  }

  /** @param {URLSearchParams} parameters */
  show(parameters) {
    this.#name = parameters.get("name") ?? "";
    this.#lastProcess = null;
    document.title = `Node ${this.#name} · ringkv`;
    update(this.#title, `Node ${this.#name}`);
    update(this.#summary);
    update(this.#problem);
    this.#figures.setAttribute("hidden", "");
    this.#poller.start();
  }

  hide() {
    this.#poller.stop();
  }

  /**
   * The status still tells the state of a member that does not answer.
   * @param {AbortSignal} signal
   */
  async #fetch(signal) {
    const name = this.#name;
    const { members } = withSiteRacks(await requestJson("GET", "status", { signal }));
    const report = await requestJson("GET", `nodes/${name}`, { signal }).catch((error) => error);
    return { member: members.find((member) => member.name === name), report };
  }

  /** @param {Answer} answer */
  #draw({ member, report }) {
    update(this.#summary, ...(member ? summaryOf(member) : []));
    if (report instanceof Error) {
      this.#showFailure(report);
      return;
    }
    update(this.#problem);
    this.#rates.show({ ...report, members: [], unreachable: [] });
    update(this.#process, ...processElements(report.process, this.#lastProcess, member));
    this.#lastProcess = report.process;
    update(this.#disk, ...diskElements(report.disk, member));
    update(this.#peers, peersElement(report));
    update(this.#warnings, warningsElement(report));
    this.#figures.classList.remove("stale");
    this.#figures.removeAttribute("hidden");
  }

  /** @param {Error} error */
  #showFailure(error) {
    const areFiguresShown = !this.#figures.hasAttribute("hidden");
    update(this.#problem, `${error.message}. `, areFiguresShown && "These figures are old. ", "The page keeps trying.");
    this.#figures.classList.add("stale");
    showFreshness(false);
  }
}
