// The groups of an ordered bucket, as folders above its keys.

import { shortKey } from "./data_bytes.js";
import { listGroups } from "./data_reads.js";
import { attributeAt, html, svg, update } from "./dom.js";
import { counted } from "./format.js";

const GROUPS_MAX = 100;

const folderIcon = () =>
  svg("svg", { viewBox: "0 0 16 16", "aria-hidden": "true" }, svg("path", { d: "M1 2h5l2 2h7v10H1z" }));

export class GroupList {
  #status = html("span", { id: "data-groups-status", class: "muted", role: "status" });
  #list = html("ul", "actions scroll");
  root = html(
    "section",
    { id: "data-groups", class: "panel", "aria-label": "Groups", hidden: "hidden" },
    html("header", {}, html("h2", {}, "Groups"), this.#status),
    this.#list,
  );

  /** @type {string?} */
  #bucket = null;
  #prefix = "";
  /** @type {string[]} */
  #groups = [];
  #run = new AbortController();
  #isPaused = true;

  /** @param {(prefix: string) => void} onChoose A click on the open group closes it, and passes "". */
  constructor(onChoose) {
    this.#list.addEventListener("click", (event) => {
      const group = attributeAt(event, "data-group");
      if (group !== null) onChoose(atob(group) === this.#prefix ? "" : atob(group));
    });
  }

  /**
   * @param {string?} bucket It is null if the bucket has no groups.
   * @param {string} prefix
   */
  show(bucket, prefix) {
    this.#prefix = prefix;
    if (bucket !== this.#bucket) {
      this.#bucket = bucket;
      this.#groups = [];
      this.root.toggleAttribute("hidden", true);
      void this.reload();
    }
    this.#showGroups();
  }

  /** @param {boolean} isPaused */
  setPaused(isPaused) {
    this.#isPaused = isPaused;
    void this.reload();
  }

  async reload() {
    this.#run.abort();
    if (this.#isPaused || this.#bucket === null) return;
    const { signal } = (this.#run = new AbortController());
    try {
      const { prefixes, complete } = await listGroups(this.#bucket, GROUPS_MAX, signal);
      this.#groups = prefixes;
      const count = counted(prefixes.length, "group");
      update(this.#status, complete ? count : `A sample of ${count}. Type a prefix to open any other.`);
    } catch (error) {
      if (signal.aborted) return;
      update(this.#status, `The groups can't be listed: ${/** @type {Error} */ (error).message}`);
    }
    this.root.toggleAttribute("hidden", false);
    this.#showGroups();
  }

  #showGroups() {
    const rows = this.#groups.map((group) => {
      const state = { "data-group": btoa(group), "aria-pressed": String(group === this.#prefix) };
      return html("li", {}, html("button", { class: "button mono", ...state }, folderIcon(), shortKey(group)));
    });
    update(this.#list, ...rows);
  }
}
