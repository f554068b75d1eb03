// The list of keys: one page of a scan, or the highest keys of a group while it is followed.

import { shortKey } from "./data_bytes.js";
import { LiveGroup } from "./data_live.js";
import { listKeys, repeat } from "./data_reads.js";
import { actionButton } from "./data_value.js";
import { attributeAt, html, update } from "./dom.js";
import { counted, readable } from "./format.js";

/** @import {Range} from "./data_reads.js" */

const PAGE_KEYS = 50;

export class KeyList {
  #status = html("span", { id: "data-list-status", class: "muted", role: "status" });
  #problem = html("p", { id: "data-list-problem", class: "problem", role: "alert" });
  #notice = html("p", { id: "data-list-notice", role: "status" });
  #list = html("ul", { id: "data-keys", class: "scroll" });
  #previous = actionButton("previous", "Previous");
  #next = actionButton("next", "Next");
  #follow = actionButton("follow", "Follow live");
  #title = /** @type {HTMLElement} */ (html("h2", { id: "data-list-title", tabindex: -1 }, "Keys"));
  root = html(
    "section",
    { id: "data-list", class: "panel", "aria-labelledby": "data-list-title" },
    html("header", {}, this.#title, this.#status),
    html("div", "actions", this.#previous, this.#next, this.#follow),
    this.#problem,
    this.#notice,
    this.#list,
  );

  /** @type {Range?} */
  #range = null;
  /** @type {string[]} the cursors of the pages after the first, up to the one that is shown */
  #cursors = [];
  /** @type {string[]} */
  #fields = [];
  /** @type {string?} */
  #after = null;
  /** @type {LiveGroup?} It is null unless the group is followed. */
  #live = null;
  /** @type {Map<string, HTMLElement>} each key's button */
  #buttons = new Map();
  /** @type {string?} */
  #marked = null;
  #run = new AbortController();
  #isPaused = true;

  /**
   * @param {(key: string) => void} onChoose
   * @param {() => void} onFollow The user has turned following on or off.
   */
  constructor(onChoose, onFollow) {
    this.#list.addEventListener("click", (event) => {
      for (const [key, button] of this.#buttons)
        if (event.composedPath().includes(button.parentElement ?? button)) onChoose(key);
    });
    this.root.addEventListener("click", (event) => {
      const action = attributeAt(event, "data-action");
      if (action === "follow" && this.#range) this.#live = this.#live ? null : new LiveGroup(this.#range);
      else if (action === "next" && this.#after !== null) this.#cursors.push(this.#after);
      else if (action === "previous" && this.#cursors.length > 0) this.#cursors.pop();
      else return;
      this.#list.scrollTop = 0;
      this.reload();
      if (action === "follow") onFollow();
    });
  }

  get isFollowing() {
    return this.#live !== null;
  }

  /**
   * @param {Range} range
   * @param {boolean} follows
   */
  show(range, follows) {
    this.#range = range;
    this.#cursors = [];
    this.#live = follows ? new LiveGroup(range) : null;
    this.#showKeys([]);
    this.reload();
  }

  /** @param {string[]} fields of the index. They take the place of each value's preview. */
  previewFields(fields) {
    if (String(fields) === String(this.#fields)) return;
    this.#fields = fields;
    this.reload();
  }

  /** @param {boolean} isOffered */
  offerFollowing(isOffered) {
    this.#follow.toggleAttribute("hidden", !isOffered);
  }

  /** @param {string?} key the open key */
  mark(key) {
    this.#marked = key;
    for (const [one, button] of this.#buttons) button.setAttribute("aria-current", String(one === key));
  }

  /** @param {string} key If it is not listed, the heading gets the focus. */
  focus(key) {
    (this.#buttons.get(key) ?? this.#title).focus();
  }

  /** @param {boolean} isPaused */
  setPaused(isPaused) {
    this.#isPaused = isPaused;
    this.reload();
  }

  reload() {
    this.#run.abort();
    if (this.#isPaused || this.#range === null) return;
    const { signal } = (this.#run = new AbortController());
    this.#after = null;
    this.#showButtons();
    update(this.#problem);
    update(this.#notice);
    update(this.#status, "Loading…");
    void (this.#live ? this.#followGroup(this.#live, signal) : this.#loadPage(this.#range, signal));
  }

  /** @type {(range: Range, signal: AbortSignal) => Promise<void>} */
  async #loadPage(range, signal) {
    try {
      const page = { limit: PAGE_KEYS, after: this.#cursors.at(-1), fields: this.#fields };
      const { keys, previews, after } = await listKeys(range, page, signal);
      this.#after = after;
      this.#showKeys(keys, previews);
      const more = after !== null && keys.length < PAGE_KEYS ? ". Next searches further." : "";
      update(this.#status, `Page ${this.#cursors.length + 1}, ${counted(keys.length, "key")}${more}`);
      this.#showButtons();
    } catch (error) {
      if (signal.aborted) return;
      this.#showKeys([]);
      this.#showProblem(/** @type {Error} */ (error).message);
    }
  }

  /** @type {(live: LiveGroup, signal: AbortSignal) => Promise<void>} */
  #followGroup(live, signal) {
    let isCurrent = false;
    const step = async () => {
      const { keys, previews, status, notice } = await live.next(isCurrent, signal);
      isCurrent = true;
      this.#showKeys(keys, previews);
      update(this.#problem);
      update(this.#notice, notice);
      update(this.#status, status);
    };
    /** @type {(message: string, isFinal: boolean) => void} */
    const onFailure = (message, isFinal) => {
      isCurrent = false;
      if (isFinal) this.#live = null;
      this.#showButtons();
      this.#showProblem(message);
    };
    return repeat(step, onFailure, signal);
  }

  /** @param {string} message */
  #showProblem(message) {
    update(this.#status);
    update(this.#problem, `The keys can't be listed: ${readable(message)}`);
  }

  // A disabled button would lose the focus.
  #showButtons() {
    this.#previous.setAttribute("aria-disabled", String(this.#cursors.length === 0));
    this.#next.setAttribute("aria-disabled", String(this.#after === null));
    for (const button of [this.#previous, this.#next]) button.toggleAttribute("hidden", this.#live !== null);
    update(this.#follow, this.#live ? "Stop following" : "Follow live");
  }

  /**
   * A key keeps its button while others come and go, so the focus stays on that key.
   * @param {string[]} keys
   * @param {Map<string, string>} [previews]
   */
  #showKeys(keys, previews) {
    const old = this.#buttons;
    const hadFocus = this.#list.contains(document.activeElement);
    this.#buttons = new Map();
    for (const [key, button] of old) if (!keys.includes(key)) button.parentElement?.remove();
    keys.forEach((key, i) => {
      const button = old.get(key) ?? html("button", { type: "button", class: "mono" }, shortKey(key));
      const row = button.parentElement ?? html("li", {}, button, html("p", "mono muted"));
      update(row.children[1], previews?.get(key));
      if (this.#list.children[i] !== row) this.#list.insertBefore(row, this.#list.children[i] ?? null);
      this.#buttons.set(key, /** @type {HTMLElement} */ (button));
    });
    this.mark(this.#marked);
    if (hadFocus && !this.#list.contains(document.activeElement)) this.#title.focus({ preventScroll: true });
  }
}
