// The Buckets page: each bucket's settings, size and request rates, and the buttons that create and change one.

import { getOrNull } from "./api.js";
import { BucketForm } from "./bucket_form.js";
import { CONFLICTS, LOCAL, ORDERED } from "./bucket_kinds.js";
import { mayAdminister, mayRead } from "./caller.js";
import { attributeAt, html, update } from "./dom.js";
import { bytes, compareNames, count, escaped, exactBytes, exactDuration, ifKnown, listed, rate } from "./format.js";
import { indexElements } from "./indexes.js";
import { Poller } from "./poller.js";
import { requestJson } from "./request.js";
import { hasSites } from "./sites.js";
import { cardTable, definitions, noAnswerNote, note, panel } from "./widgets.js";

/** @import {Bucket, Status, Transfers, Usage} from "./documents.js" */
/** @typedef {{buckets: Bucket[], usage: Usage?, status: Status?, transfers: Transfers?}} Listing */

const NAME_HEADINGS = ["Bucket", "Kind", "Settings"];
const FIGURE_HEADINGS = ["Keys", "Bytes", "Reads/s", "Writes/s", "Errors/s"];

/** @param {string} name */
const shownName = (name) => name || "(default)";

/** @param {Bucket} bucket */
function kindOf({ conflict, separator_b64: separator, scope }) {
  const parts = [conflict, separator && `ordered by ${escaped(atob(separator))}`, scope === "local" && "local"];
  return parts.filter(Boolean).join(", ");
}

/**
 * @param {Bucket} bucket
 * @param {Usage?} usage
 */
function settingsText({ name, r, w, ttl_ms: ttl, max_bytes: limit }, usage) {
  const parts = [r && `R = ${r}`, w && `W = ${w}`, ttl && `expires after ${exactDuration(ttl)}`];
  if (limit) {
    const size = usage?.buckets.find((bucket) => bucket.name === name)?.bytes;
    parts.push(`at most ${exactBytes(limit)}${size ? ` (${count(Math.floor((100 * size) / limit))}% used)` : ""}`);
  }
  return parts.filter(Boolean).join(", ") || "defaults";
}

/**
 * @param {string} name
 * @param {Usage?} usage
 */
function figuresOf(name, usage) {
  const own = usage?.buckets.find((bucket) => bucket.name === name);
  const about = usage?.estimated ? "≈ " : "";
  return [
    ifKnown(own?.keys, (keys) => about + count(keys)),
    ifKnown(own?.bytes, (size) => about + bytes(size)),
    ...[own?.reads_per_s, own?.writes_per_s, own?.errors_per_s].map((value) => ifKnown(value, rate)),
  ];
}

/** @param {string} name */
function changeButton(name) {
  // A browser would resolve these two names in the request's path, and "." would then change the default bucket.
  if (name === "." || name === "..") return html("code", {}, "kvctl bucket set");
  const label = `Change ${name || "the default bucket"}`;
  const attributes = { type: "button", class: "button", "data-bucket": shownName(name), "aria-label": label };
  return html("button", attributes, "Change");
}

/**
 * @param {Bucket} bucket
 * @param {Usage?} usage
 */
function rowOf(bucket, usage) {
  const { name } = bucket;
  const label = shownName(name);
  return [
    mayRead(name) ? html("a", { href: `#/data?${new URLSearchParams({ bucket: name })}` }, label) : label,
    kindOf(bucket),
    settingsText(bucket, usage),
    ...figuresOf(name, usage),
    ...(mayAdminister() ? [changeButton(name)] : []),
  ];
}

/** @param {Usage?} usage */
function usageNotes(usage) {
  if (usage === null) return [note("The node did not send the sizes and rates.")];
  const { unreachable, counting } = usage;
  return [
    note("Keys and bytes are those of one copy. The rates are those of the whole cluster in the last 5 seconds."),
    noAnswerNote(unreachable),
    counting.length > 0 && note(`The keys on ${listed(counting)} are still being counted.`),
  ];
}

export class BucketsPage {
  #problem = html("p", { class: "problem", role: "alert" });
  #outcome = html("p", { id: "buckets-outcome", role: "status" });
  #list = html("div", { id: "buckets-list", class: "panel figures stack", hidden: "hidden" });
  #indexes = html("div", { id: "indexes", class: "figures stack" });
  #kinds = html("dl", { id: "bucket-kinds", class: "facts" });
  /** @type {Listing?} */
  #listing = null;
  #head = html("header", "page-head", html("h1", {}, "Buckets"));
  #create = html("button", { id: "create-bucket", type: "button", class: "button primary" }, "Create a bucket");
  /** @type {Poller<Listing>} */
  #poller = new Poller({
    fetch: (signal) => this.#fetch(signal),
    onAnswer: (listing) => this.#draw(listing),
    onFailure: (error) => {
      update(this.#problem, `${error.message}. The page keeps trying.`);
      for (const part of [this.#list, this.#indexes]) part.classList.add("stale");
    },
  });

  /** @param {HTMLElement} root */
  constructor(root) {
    this.#create.addEventListener("click", () => this.#openForm(null));
    this.#list.addEventListener("click", (event) => {
      const clicked = attributeAt(event, "data-bucket");
      const bucket = this.#listing?.buckets.find(({ name }) => shownName(name) === clicked);
      if (bucket !== undefined) this.#openForm(bucket);
    });
    root.append(
      this.#head,
      html("div", "notices", this.#problem, this.#outcome),
      html("div", "columns", this.#list, panel("Indexes", this.#indexes), panel("Kinds of bucket", this.#kinds)),
    );
  }

  // A new login can add the role without loading the page again.
  #offerCreation() {
    if (mayAdminister() && this.#create.parentNode === null) this.#head.append(this.#create);
  }

  show() {
    this.#offerCreation();
    for (const part of [this.#list, this.#indexes]) part.classList.add("stale");
    this.#poller.start();
  }

  hide() {
    this.#poller.stop();
    update(this.#outcome);
    if (this.#listing !== null) this.#listing.status = null;
  }

  get #hasSites() {
    return this.#listing?.status ? hasSites(this.#listing.status) : false;
  }

  /**
   * The status only tells whether there are sites, so it is fetched once for each visit.
   * @param {AbortSignal} signal
   */
  async #fetch(signal) {
    /** @type {Bucket[]} */
    const buckets = await requestJson("GET", "buckets", { signal });
    const [usage, status, transfers] = await Promise.all([
      getOrNull("usage", signal),
      this.#listing?.status ?? getOrNull("status", signal),
      buckets.some(({ indexes = {} }) => Object.keys(indexes).length > 0) ? getOrNull("transfers", signal) : null,
    ]);
    return { buckets, usage, status, transfers };
  }

  /** @param {Listing} listing */
  #draw(listing) {
    this.#listing = listing;
    const { buckets, usage } = listing;
    const headings = [...NAME_HEADINGS, ...FIGURE_HEADINGS, ...(mayAdminister() ? [""] : [])];
    const rows = buckets.sort((a, b) => compareNames(a.name, b.name)).map((bucket) => rowOf(bucket, usage));
    update(this.#problem);
    update(this.#list, cardTable("Buckets", headings, NAME_HEADINGS.length, rows), ...usageNotes(usage));
    update(this.#indexes, ...indexElements(buckets, listing.transfers));
    for (const part of [this.#list, this.#indexes]) part.classList.remove("stale");
    this.#offerCreation();
    this.#list.removeAttribute("hidden");
    const kinds = Object.entries({ ...CONFLICTS, ordered: ORDERED, ...(this.#hasSites && { local: LOCAL }) });
    update(this.#kinds, ...definitions(kinds));
  }

  /** @param {Bucket?} bucket */
  #openForm(bucket) {
    update(this.#outcome);
    new BucketForm(bucket, this.#hasSites, (message) => {
      update(this.#outcome, message);
      if (this.#poller.isRunning) this.#poller.start();
    });
  }
}
