// The Data page. It connects the choice of a bucket and a prefix or an index, the list of keys and the open key, and
// keeps all three in the address. Each move of the user is an entry of the browser's history.

import { mayMonitor, mayRead, mayWrite, namedBuckets } from "./caller.js";
import { GroupList } from "./data_groups.js";
import { addToAddress, IndexControls, indexInAddress } from "./data_index.js";
import { KeyPanel } from "./data_key.js";
import { KeyList } from "./data_list.js";
import { html, setOptions, update } from "./dom.js";
import { escaped, unescaped } from "./format.js";
import { labelled, VERBATIM } from "./forms.js";
import { requestJson } from "./request.js";

/** @import {Range} from "./data_reads.js" */
/** @import {Bucket} from "./documents.js" */

// Only the role admin and a role for "*" allow a bucket of this name, because no bucket can have it.
const ANY_BUCKET = "*";
const INDEX_HINT =
  'Give values for the leading fields, and bounds for the next one. "Until" is excluded. Write "" for the empty text.';

export class DataPage {
  #select = /** @type {HTMLSelectElement} */ (html("select", { id: "data-bucket", class: "field" }));
  #name = /** @type {HTMLInputElement} */ (html("input", { id: "data-name", placeholder: "(default)", ...VERBATIM }));
  #prefix = /** @type {HTMLInputElement} */ (html("input", { id: "data-prefix", ...VERBATIM }));
  #create = html("button", { id: "data-create", type: "button", class: "button" }, "New key");
  #findGroups = html("button", { id: "data-find-groups", type: "button", class: "button" }, "Groups");
  #hint = html("p", { id: "data-hint", class: "muted" });
  #list = new KeyList(
    (key) => void this.#choose(key),
    () => this.#writeAddress("replaceState"),
  );
  #index = new IndexControls((index) => void this.#go({ bucket: this.#name.value, prefix: "", index }));
  #groups = new GroupList((prefix) => void (this.#range && this.#go({ ...this.#range, prefix })));
  #panel = new KeyPanel({
    onMoved: (closed) => this.#onMoved(closed?.key),
    onWritten: () => [this.#groups, this.#list].forEach((part) => part.reload()),
  });

  /** @type {Range?} */
  #range = null;
  /** @type {Bucket[]?} It is null unless the node has listed the buckets. */
  #buckets = null;
  /** @type {string?} Without its settings, a bucket's groups are listed only if the user has asked for them. */
  #groupsAskedFor = null;
  #isShown = false;
  /** The page is changing several of its parts, and writes the address afterwards. */
  #isMoving = false;

  /** @param {HTMLElement} root */
  constructor(root) {
    const form = html(
      "form",
      { id: "data-form", class: "data-row" },
      labelled("Bucket", this.#select),
      labelled("Bucket", this.#name),
      ...this.#index.elements,
      labelled("Prefix", this.#prefix),
      html("button", { class: "button primary" }, "List"),
      this.#findGroups,
      this.#create,
    );
    const columns = html("div", "data-columns", this.#list.root, this.#panel.root);
    root.append(html("header", "page-head", html("h1", {}, "Data")), form, this.#hint, this.#groups.root, columns);
    form.addEventListener("submit", (event) => {
      event.preventDefault();
      void this.#groups.reload();
      void this.#loadBuckets();
      const prefix = unescaped(this.#prefix.value);
      void this.#go({ bucket: this.#name.value.trim(), prefix, index: this.#index.query });
    });
    this.#select.addEventListener("change", () => this.#go({ bucket: this.#select.value, prefix: "" }));
    this.#select.addEventListener("focus", () => this.#loadBuckets());
    this.#findGroups.addEventListener("click", () => {
      this.#groupsAskedFor = this.#name.value.trim();
      void this.#groups.reload();
      void this.#go({ bucket: this.#groupsAskedFor, prefix: "" });
    });
    this.#create.addEventListener("click", async () => {
      const range = this.#range;
      if (range && (await this.#panel.mayLeave())) this.#panel.create({ bucket: range.bucket, key: range.prefix });
    });
    document.addEventListener("visibilitychange", () => this.#pauseIfHidden());
  }

  /** @param {URLSearchParams} parameters Without any, the page stays as the user has left it. */
  show(parameters) {
    this.#isShown = true;
    if (this.#range === null || parameters.size > 0) {
      const bucket = parameters.get("bucket") ?? (mayRead("") ? "" : (namedBuckets()[0] ?? ""));
      const [prefix, key] = ["prefix", "key"].map((name) => unescaped(parameters.get(name) ?? ""));
      void this.#go({ bucket, prefix, index: indexInAddress(parameters) }, { key, follows: parameters.has("live") });
    } else this.#writeAddress("replaceState");
    this.#pauseIfHidden();
    void this.#loadBuckets();
  }

  hide() {
    this.#isShown = false;
    this.#pauseIfHidden();
  }

  #pauseIfHidden() {
    for (const part of [this.#groups, this.#list, this.#panel]) part.setPaused(!this.#isShown || document.hidden);
  }

  async #loadBuckets() {
    if (!mayMonitor()) return;
    this.#buckets = await requestJson("GET", "buckets").catch(() => this.#buckets);
    this.#showBucket();
  }

  /**
   * @param {Range} range
   * @param {{key: string, follows: boolean}} [address] the rest of the address, if that is what has changed. An empty
   *   key opens none. Without it, the open key stays if the bucket does.
   */
  async #go(range, address) {
    const { place } = this.#panel;
    const stays = place?.bucket === range.bucket && (address?.key ?? place.key) === place.key;
    const moves = place === null || stays || (await this.#panel.mayLeave());
    if (moves) {
      const wanted = range.index ? { ...range, prefix: "" } : range;
      // Back to another key leaves the list on its page.
      const keepsList =
        JSON.stringify(wanted) === JSON.stringify(this.#range) && address?.follows === this.#list.isFollowing;
      this.#range = wanted;
      this.#isMoving = true;
      if (!keepsList) this.#list.show(wanted, address?.follows ?? false);
      if (!stays) this.#panel.open(address?.key ? { bucket: range.bucket, key: address.key } : null);
      this.#isMoving = false;
    }
    this.#name.value = this.#range?.bucket ?? "";
    this.#prefix.value = escaped(this.#range?.prefix ?? "");
    this.#index.fill(this.#range?.index);
    this.#showBucket();
    // If Back is refused, the entry that it has reached must stay in the history.
    this.#writeAddress(address && moves ? "replaceState" : "pushState");
  }

  /** @param {string} key */
  async #choose(key) {
    if (this.#range === null || !(await this.#panel.mayLeave())) return;
    this.#panel.open({ bucket: this.#range.bucket, key });
    this.#panel.focus();
  }

  /** @param {string | undefined} closedKey */
  #onMoved(closedKey) {
    this.#list.mark(this.#panel.place?.key ?? null);
    if (closedKey !== undefined && document.activeElement?.closest("#data-form") === null) this.#list.focus(closedKey);
    this.#writeAddress("pushState");
  }

  /** @param {"pushState" | "replaceState"} method */
  #writeAddress(method) {
    if (!this.#isShown || this.#isMoving || this.#range === null) return;
    const parameters = new URLSearchParams({ bucket: this.#range.bucket });
    if (this.#range.prefix) parameters.set("prefix", escaped(this.#range.prefix));
    if (this.#range.index) addToAddress(this.#range.index, parameters);
    if (this.#panel.place?.key) parameters.set("key", escaped(this.#panel.place.key));
    if (this.#list.isFollowing) parameters.set("live", "true");
    const address = `#/data?${parameters}`;
    if (address !== location.hash) history[method](null, "", address);
  }

  // A token that may read every bucket, but may not list them, gets a field for the name in place of the choice.
  #showBucket() {
    if (this.#range === null) return;
    const { bucket, prefix, index } = this.#range;
    const isTyped = this.#buckets === null && mayRead(ANY_BUCKET);
    this.#name.parentElement?.toggleAttribute("hidden", !isTyped);
    this.#select.parentElement?.toggleAttribute("hidden", isTyped);
    const names = new Set([...(this.#buckets?.map(({ name }) => name) ?? namedBuckets()).filter(mayRead), bucket]);
    setOptions(this.#select, [...names].sort(), "(default)");
    this.#select.value = bucket;
    this.#create.toggleAttribute("hidden", !mayWrite(bucket));

    // Without the bucket's settings, the node decides whether a prefix names a group.
    const settings = this.#buckets?.find(({ name }) => name === bucket);
    const separator = atob(settings?.separator_b64 ?? "");
    const isGroup = separator !== "" && prefix.includes(separator);
    this.#list.offerFollowing(settings ? isGroup : bucket !== "" && prefix !== "");
    this.#findGroups.toggleAttribute("hidden", mayMonitor());
    const hasGroups = (separator || bucket === this.#groupsAskedFor) && mayRead(bucket);
    this.#groups.show(hasGroups && !index ? bucket : null, prefix);
    this.#index.offer(settings?.indexes ?? {});
    this.#list.previewFields(this.#index.fields);
    this.#prefix.parentElement?.toggleAttribute("hidden", index !== undefined);
    this.#panel.isLww = settings?.conflict === "lww";
    const order = separator
      ? `A prefix that contains ${escaped(separator)} lists one group in order, and can be followed live.`
      : `Keys come in the order of their hashes${settings ? "" : ", unless the prefix names a group"}.`;
    update(this.#hint, index ? INDEX_HINT : `${order} Write any byte of a key as \\xNN.`);
  }
}
