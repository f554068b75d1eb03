// The panel of the open key. It watches the key, and runs the user's changes.

import { mayWrite } from "./caller.js";
import { confirmed } from "./confirm.js";
import { shortKey } from "./data_bytes.js";
import { Edit, writeProblem } from "./data_edit.js";
import { readKey, repeat, watchKey } from "./data_reads.js";
import { actionButton, expiryText, keepingText, stateView } from "./data_value.js";
import * as writes from "./data_writes.js";
import { attributeAt, html, update } from "./dom.js";
import { FieldError } from "./forms.js";

/** @import {Write} from "./data_edit.js" */
/** @import {Draft, Layout} from "./data_editor.js" */
/** @import {KeyState, Place} from "./data_reads.js" */

const LWW_NOTE = "The last writer wins in this bucket. A write at the very moment of yours can be lost unnoticed.";

export class KeyPanel {
  #title = /** @type {HTMLElement} */ (html("h2", { id: "data-key-title", tabindex: -1 }));
  #close = actionButton("close", "Close");
  #readProblem = html("p", { class: "problem", role: "status" });
  #body = html("div", { id: "data-state", class: "stack" });
  #problem = /** @type {HTMLElement} */ (
    html("p", { id: "data-problem", class: "problem", role: "alert", tabindex: -1 })
  );
  #outcome = html("p", { id: "data-outcome", role: "status" });
  root = html(
    "section",
    { id: "data-key", class: "panel", "aria-labelledby": "data-key-title" },
    html("header", {}, this.#title, this.#close),
    this.#readProblem,
    this.#body,
    this.#problem,
    this.#outcome,
  );

  #listener;
  /** @type {Place?} Its key is empty while a new key is typed. */
  place = null;
  /** The bucket's conflict rule is known to be lww. */
  isLww = false;
  /** @type {KeyState?} */
  #state = null;
  /** @type {string?} */
  #view = null;
  /** @type {Edit?} */
  #edit = null;
  #isWriting = false;
  #watch = new AbortController();
  #isPaused = true;

  /** @param {{onMoved: (closed: Place?) => void, onWritten: () => void}} listener */
  constructor(listener) {
    this.#listener = listener;
    this.root.addEventListener("click", (event) => {
      const view = attributeAt(event, "data-view");
      if (view !== null) {
        this.#view = view;
        this.#draw();
      }
      const action = attributeAt(event, "data-action");
      if (action !== null && !this.#isWriting) void this.#act(action, Number(attributeAt(event, "data-index")));
    });
    this.root.addEventListener("submit", (event) => {
      event.preventDefault();
      if (this.#edit && !this.#isWriting) void this.#save(this.#edit);
    });
    addEventListener("beforeunload", (event) => this.#edit?.editor.isChanged && event.preventDefault());
    this.#draw();
  }

  /** Asks before the user's text is dropped. A running write keeps the panel, so that its outcome is seen. */
  async mayLeave() {
    if (this.#isWriting) return false;
    if (!this.#edit?.editor.isChanged && !this.#edit?.isInDoubt) return true;
    const text = this.#edit.isInDoubt
      ? "Your last Save may still take effect. Check the value afterwards."
      : "What you have typed is not saved.";
    return confirmed({ title: "Discard your changes?", text, action: "Discard", refusal: "Keep editing" });
  }

  /** @param {Place?} place */
  open(place) {
    const closed = place === null ? this.place : null;
    this.place = place;
    this.#state = this.#view = null;
    this.#setEdit(null);
    update(this.#readProblem);
    this.#restartWatch();
    this.#listener.onMoved(closed);
  }

  /** @param {Place} start Its key is the beginning of the new key. */
  create({ bucket, key }) {
    this.open({ bucket, key: "" });
    this.#begin({ title: "New key", key, value: "", expiry: "As the bucket says" }, async (_, draft, askToRepeat) => {
      const place = { bucket, key: draft.key };
      await writes.createKey({ ...place, askToRepeat }, draft);
      this.open(place);
    });
  }

  focus() {
    this.#title.focus();
    // On a phone, the panel lies below the list.
    if (this.root.getBoundingClientRect().top > innerHeight / 2) this.root.scrollIntoView({ block: "nearest" });
  }

  /** @param {boolean} isPaused */
  setPaused(isPaused) {
    this.#isPaused = isPaused;
    this.#restartWatch();
  }

  #restartWatch() {
    this.#watch.abort();
    const { place } = this;
    if (this.#isPaused || !place?.key) return;
    const { signal } = (this.#watch = new AbortController());
    /** @type {string?} */
    let cursor = null;
    // The read comes after the cursor, so no change is missed. It also comes first, in case watches are refused.
    const step = async () => {
      if (this.#state === null) this.#show(await readKey(place, signal));
      cursor = await watchKey(place, cursor, signal);
      this.#show(await readKey(place, signal));
      update(this.#readProblem);
    };
    const onFailure = (/** @type {string} */ message) => {
      cursor = null;
      update(this.#readProblem, `${this.#state ? "This may be outdated" : "The key can't be read"}: ${message}`);
    };
    void repeat(step, onFailure, signal);
    const countdown = setInterval(() => {
      const expiry = this.#body.querySelector("#data-expiry");
      if (expiry && this.#state) update(expiry, expiryText(this.#state));
    }, 1000);
    signal.addEventListener("abort", () => clearInterval(countdown));
  }

  /** @param {KeyState} state */
  #show(state) {
    // "Saved." and "Deleted." describe only the state that the write has left.
    const isSame = this.#state !== null && writes.contentOf(this.#state) === writes.contentOf(state);
    if (!isSame && !this.#isWriting) update(this.#outcome);
    this.#state = state;
    this.#draw();
  }

  #draw() {
    const { place } = this;
    const hadFocus = this.#body.contains(document.activeElement);
    update(this.#title, place?.key ? shortKey(place.key) : "Key");
    this.#title.classList.toggle("mono", Boolean(place?.key));
    this.#close.toggleAttribute("hidden", place === null);
    if (place === null) update(this.#body, html("p", "empty", "Choose a key to see its value."));
    else if (this.#state === null) update(this.#body);
    else {
      const display = {
        view: this.#view,
        mayChange: mayWrite(place.bucket) && this.#edit === null,
        isMerging: (this.#edit?.seen?.values.length ?? 0) > 1 && !this.#state.isCut,
        hasCounters: !this.isLww,
      };
      update(this.#body, ...stateView(this.#state, display));
    }
    if (hadFocus && !this.#body.contains(document.activeElement)) this.focus();
  }

  /** @param {Edit?} edit */
  #setEdit(edit) {
    this.#edit?.editor.form.remove();
    this.#edit = edit;
    update(this.#problem);
    update(this.#outcome);
    this.#draw();
    if (edit === null) return;
    this.#body.after(edit.editor.form);
    edit.editor.focus();
  }

  /** @type {(layout: Layout, write: Write) => void} */
  #begin(layout, write) {
    this.#setEdit(new Edit({ ...layout, note: this.isLww ? LWW_NOTE : layout.note }, this.#state, write));
  }

  /**
   * @param {string} action
   * @param {number} index of the sibling or the entry that the button belongs to
   */
  async #act(action, index) {
    const [place, state] = [this.place, this.#state];
    if (action === "close" || action === "cancel") {
      if (!(await this.mayLeave())) return;
      if (action === "close" || state === null) return this.open(null);
      this.#setEdit(null);
      return this.focus();
    }
    if (place === null || state === null) return;
    if (action === "delete") return this.#remove(place, state, null);
    if (action === "remove") return this.#remove(place, state, index);
    if (action !== "take") return this.#beginChange(action, place, state, index);
    if (this.#edit?.isInDoubt || !(await this.mayLeave())) return;
    this.#edit?.editor.setValue(state.values[index]);
    this.#edit?.editor.focus();
  }

  /** @type {(action: string, place: Place, state: KeyState, index: number) => void} */
  #beginChange(action, place, state, index) {
    /** @type {(layout: Layout, write: (at: writes.Place, seen: KeyState, draft: Draft) => Promise<void>) => void} */
    const begin = (layout, write) =>
      this.#begin(layout, (seen, draft, askToRepeat) => write({ ...place, askToRepeat }, seen, draft));
    const expiry = keepingText(state) ?? "";
    if (action === "edit") {
      const merge = { title: "Merge the siblings", note: "This value replaces all siblings. It starts as the first." };
      const layout = { title: "Edit the value", value: state.values[0], expiry, ...(state.values.length > 1 && merge) };
      begin(layout, writes.saveValue);
    } else if (action === "increment") {
      begin({ title: "Add to the counter", amount: true }, (at, seen, { amount }) =>
        writes.increment(at, seen, amount),
      );
    } else if (action === "expire") {
      begin({ title: "Change the expiry", expiry }, async (at, seen, { ttl }) => {
        if (ttl === null) throw new FieldError("expiry", "Choose another expiry, or Cancel.");
        await writes.changeExpiry(at, seen, ttl);
      });
    } else if (action === "edit-field") {
      const [name, value] = [...state.entries][index];
      begin({ title: `Edit the field ${shortKey(name)}`, value }, (at, seen, draft) =>
        writes.changeField(at, seen, { name, value: draft.value }),
      );
    } else if (state.type === "set") {
      begin({ title: "Add a member", name: "Member" }, (at, seen, { name }) =>
        writes.changeMember(at, seen, { op: "sadd", name }),
      );
    } else {
      begin({ title: "Add a field", name: "Field", value: "" }, (at, seen, draft) => {
        if (seen.entries.has(draft.name)) throw writes.fieldExists();
        return writes.changeField(at, seen, draft);
      });
    }
  }

  /** @param {Edit} edit */
  async #save(edit) {
    const panel = { setWriting: this.#setWriting.bind(this), show: this.#show.bind(this) };
    if (await edit.save(panel)) await this.#finish("Saved.");
  }

  /**
   * @param {Place} place
   * @param {KeyState} seen
   * @param {number?} index of the entry, or null for the whole key
   */
  async #remove(place, seen, index) {
    const name = index === null ? null : [...seen.entries.keys()][index];
    const what = name === null ? "key" : seen.type === "hash" ? "field" : "member";
    const siblings = seen.values.length > 1 ? ` with its ${seen.values.length} siblings` : "";
    const text = `${shortKey(name ?? place.key)} will be deleted${siblings}. This can't be undone.`;
    if (!(await confirmed({ title: `Delete this ${what}?`, text, action: "Delete" }))) return;
    this.#setEdit(null);
    this.#setWriting(true);
    try {
      if (name === null) await writes.deleteKey(place, seen);
      else if (seen.type === "set") await writes.changeMember(place, seen, { op: "srem", name });
      else await writes.changeField(place, seen, { name, value: null });
    } catch (error) {
      this.#setWriting(false);
      update(this.#problem, `${writeProblem(/** @type {Error} */ (error))} Check the value before you delete again.`);
      return this.#problem.focus();
    }
    await this.#finish("Deleted.");
  }

  /** @param {boolean} isWriting */
  #setWriting(isWriting) {
    this.#isWriting = isWriting;
    update(this.#outcome, isWriting && "Writing…");
  }

  /**
   * Ends a write. The panel has the new state before it takes another action.
   * @param {string} outcome
   */
  async #finish(outcome) {
    this.#watch.abort();
    if (this.place) await readKey(this.place).then(this.#show.bind(this), () => (this.#state = null));
    this.#restartWatch();
    this.#setWriting(false);
    this.#setEdit(null);
    const hasSiblings = (this.#state?.values.length ?? 0) > 1;
    update(this.#outcome, hasSiblings ? "Saved, but somebody else wrote the key too. All values are kept." : outcome);
    this.focus();
    this.#listener.onWritten();
  }
}
