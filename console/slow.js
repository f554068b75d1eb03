// The page of slow and failed requests, with the clients and buckets that have the most of them.

import { html, update } from "./dom.js";
import { UNKNOWN, bytes, count, escaped, latency, listed, readable } from "./format.js";
import { Poller } from "./poller.js";
import { requestJson } from "./request.js";
import { cardTable, nodeLink, note, panel, sign } from "./widgets.js";

/** @import {SlowCount, SlowRequest, SlowRequests} from "./documents.js" */

const ROWS_MAX = 100;
// Each refresh moves all members' entries, so a large cluster is asked less often.
const KEPT_MS_PER_ENTRY = 1;
const NAMES = ["Time", "Node", "Client", "Request", "Bucket", "Result", "Last owner"];
const FIGURES = ["Total", "Queue", "Forward", "Read", "Write"];

/**
 * The page's address with one more filter.
 * @type {(filter: string, value: string) => string}
 */
function narrowed(filter, value) {
  const parameters = new URLSearchParams(location.hash.split("?")[1]);
  parameters.set(filter, value);
  return `#/slow?${parameters}`;
}

/** @param {string} name */
const clientLink = (name) => html("a", { href: narrowed("client", name) }, name);

/** @param {string} name A refused request may name any bytes. */
const bucketText = (name) => escaped(String.fromCharCode(...new TextEncoder().encode(name))) || "(default)";

/** @param {string} name */
const bucketLink = (name) => html("a", { href: narrowed("bucket", name) }, bucketText(name));

/** @param {SlowRequest} request */
function requestRow(request) {
  const time = new Date(request.time_ms);
  const stages = [request.queue_us, request.forward_us, request.read_us, request.write_us];
  const longest = Math.max(1, ...stages);
  const key = request.key_hidden
    ? html("span", "muted", "(hidden)")
    : html("span", "mono", escaped(atob(request.key_b64 ?? "")));
  return [
    time.toDateString() === new Date().toDateString() ? time.toLocaleTimeString() : time.toLocaleString(),
    nodeLink(request.node),
    html("span", { title: request.address }, clientLink(request.client), html("span", "muted", ` ${request.port}`)),
    html("span", { class: "request", title: bytes(request.bytes) }, `${request.operation} `, key),
    bucketLink(request.bucket),
    html(
      "span",
      {},
      sign(request.failed ? "bad" : "warning"),
      request.code === "OK" ? "slow" : request.code,
      request.reason && html("span", "reason muted", readable(request.reason)),
    ),
    request.last_owner ? nodeLink(request.last_owner) : UNKNOWN,
    latency(request.total_us),
    ...stages.map((us) => (us === longest ? html("strong", {}, latency(us)) : us ? latency(us) : UNKNOWN)),
  ];
}

/**
 * @param {string} heading
 * @param {SlowCount[]} counts
 * @param {(name: string) => Element | string} nameOf
 */
function countsElement(heading, counts, nameOf) {
  if (counts.length === 0) return note("None had a slow or failed request.");
  const rows = counts.map(({ name, slow, failed }) => [nameOf(name), count(slow), count(failed)]);
  return cardTable(`${heading}s`, [heading, "Slow", "Failed"], 1, rows);
}

export class SlowPage {
  #onlyFailed = false;
  /** @type {string?} */
  #client = null;
  /** @type {string?} */
  #bucket = null;
  /** @type {{answer: SlowRequests, untilMs: number}?} */
  #kept = null;
  #problem = html("p", { id: "slow-problem", class: "problem", role: "alert" });
  #figures = html("div", "columns figures");
  #clients = html("div", { id: "slow-clients" });
  #buckets = html("div", { id: "slow-buckets" });
  #filter = html("span", { id: "slow-filter", class: "muted" });
  #list = html("div", { id: "slow-list", class: "stack" });
  /** @type {Poller<SlowRequests>} */
  #poller = new Poller({
    fetch: (signal) => this.#fetch(signal),
    onAnswer: (answer) => this.#draw(answer),
    onFailure: (error) => {
      update(this.#problem, `${error.message}. The page keeps trying.`);
      this.#figures.classList.add("stale");
    },
  });

  /** @param {HTMLElement} root */
  constructor(root) {
    const span = () => html("span", "muted", "Last 15 minutes");
    this.#figures.append(
      html(
        "div",
        "pair",
        panel("Busiest tokens and addresses", this.#clients, span()),
        panel("Busiest buckets", this.#buckets, span()),
      ),
      panel("Newest requests", this.#list, this.#filter),
    );
    root.append(
      html("header", "page-head", html("h1", {}, "Slow and failed requests")),
      html("div", "notices", this.#problem),
      this.#figures,
    );
  }

  /** @param {URLSearchParams} parameters */
  show(parameters) {
    this.#onlyFailed = parameters.get("failed") === "true";
    this.#client = parameters.get("client");
    this.#bucket = parameters.get("bucket");
    this.#kept = null;
    this.#figures.classList.add("stale");
    this.#poller.start();
  }

  hide() {
    this.#poller.stop();
  }

  /** @param {AbortSignal} signal */
  async #fetch(signal) {
    if (this.#kept && performance.now() < this.#kept.untilMs) return this.#kept.answer;
    const client = this.#client ? `&client=${encodeURIComponent(this.#client)}` : "";
    const bucket = this.#bucket === null ? "" : `&bucket=${encodeURIComponent(this.#bucket)}`;
    /** @type {SlowRequests} */
    const answer = await requestJson("GET", `slow?failed=${this.#onlyFailed}${client}${bucket}`, { signal });
    this.#kept = { answer, untilMs: performance.now() + KEPT_MS_PER_ENTRY * (answer.requests.length + answer.omitted) };
    return answer;
  }

  /** @param {SlowRequests} answer */
  #draw({ requests, omitted, clients, buckets, unreachable }) {
    const client = this.#client;
    const rows = requests.slice(0, ROWS_MAX).map(requestRow);
    const bucketFilter = this.#bucket !== null && `Only bucket ${bucketText(this.#bucket)} · `;
    const isFiltered = this.#onlyFailed || client || bucketFilter;
    update(this.#problem, unreachable.length > 0 && `No report from ${listed(unreachable)}.`);
    update(this.#clients, countsElement("Client", clients, clientLink));
    update(this.#buckets, countsElement("Bucket", buckets, bucketLink));
    update(
      this.#filter,
      html("span", {}, this.#onlyFailed && "Only failed · ", client && `Only ${client} · `, bucketFilter),
      !this.#onlyFailed && html("a", { href: narrowed("failed", "true") }, "Show only failed"),
      !this.#onlyFailed && isFiltered && " · ",
      isFiltered && html("a", { href: "#/slow" }, "Show all"),
    );
    update(
      this.#list,
      rows.length > 0 ? cardTable("Requests", [...NAMES, ...FIGURES], NAMES.length, rows) : note("None to show."),
      requests.length + omitted > rows.length && note("`kvctl slow --limit N` lists older ones."),
    );
    this.#figures.classList.remove("stale");
  }
}
