// The panel of the open key. It watches the key, and runs the user's changes.

import { mayWrite } from "./caller.js";
import { confirmed } from "./confirm.js";
import { shortKey } from "./data_bytes.js";
import { Editor } from "./data_editor.js";
import { readKey, repeat, watchKey } from "./data_reads.js";
import { actionButton, stateView } from "./data_value.js";
import * as writes from "./data_writes.js";
import { attributeAt, html, update } from "./dom.js";
import { RequestError } from "./request.js";

/** @import {Draft, Layout} from "./data_editor.js" */
/** @import {KeyState, Place} from "./data_reads.js" */

/**
 * @typedef {object} Edit
 * @property {Editor} editor
 * @property {(seen: KeyState, draft: Draft) => Promise<unknown>} save
 * @property {KeyState?} seen what the edit is based on. A watch never replaces it. A new key has none.
 * @property {boolean} hasConflict
 */

const LWW_NOTE = "The last writer wins in this bucket. A write at the very moment of yours can be lost unnoticed.";
const AFTER_CONFLICT = "Your text is kept. Save now writes it over what is shown above. Cancel leaves that as it is.";

/** @param {unknown} error */
function writeProblem(error) {
  const { message } = /** @type {Error} */ (error);
  if (error instanceof writes.Conflict) return `Conflict: ${message}`;
  if (!(error instanceof RequestError)) return message;
  if (!error.isOutcomeUnknown) return `Nothing was written: ${message}`;
  return `The outcome is unknown: ${message}. The change may still take effect. Check the value before you repeat it.`;
}

export class KeyPanel {
  #title = /** @type {HTMLElement} */ (html("h2", { id: "data-key-title", tabindex: -1 }));
  #close = actionButton("close", "Close");
  #readProblem = html("p", { class: "problem", role: "status" });
  #body = html("div", { id: "data-state", class: "stack" });
  #problem = html("p", { id: "data-problem", class: "problem", role: "alert" });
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
    if (!this.#edit?.editor.isChanged) return true;
    const text = "What you have typed is not saved.";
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
    this.#begin({ title: "New key", key, value: "", expiry: "As the bucket says" }, async (_, draft) => {
      const place = { bucket, key: draft.key };
      await writes.createKey(place, draft);
      this.open(place);
    });
  }

  focus() {
    this.#title.focus();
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

  /** @type {(layout: Layout, save: Edit["save"]) => void} */
  #begin(layout, save) {
    const editor = new Editor({ ...layout, note: this.isLww ? LWW_NOTE : layout.note });
    this.#setEdit({ editor, save, seen: this.#state, hasConflict: false });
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
    if (!(await this.mayLeave())) return;
    this.#edit?.editor.setValue(state.values[index]);
    this.#edit?.editor.focus();
  }

  /** @type {(action: string, place: Place, state: KeyState, index: number) => void} */
  #beginChange(action, place, state, index) {
    const expiry = "Keep as it is";
    if (action === "edit") {
      const merge = { title: "Merge the siblings", note: "This value replaces all siblings. It starts as the first." };
      const layout = { title: "Edit the value", value: state.values[0], expiry, ...(state.values.length > 1 && merge) };
      this.#begin(layout, (seen, draft) => writes.saveValue(place, seen, draft));
    } else if (action === "increment") {
      this.#begin({ title: "Add to the counter", amount: true }, (_, { amount }) => writes.increment(place, amount));
    } else if (action === "expire") {
      this.#begin({ title: "Change the expiry", expiry }, async (seen, { ttl }) => {
        if (ttl !== null) await writes.changeExpiry(place, seen, ttl);
      });
    } else if (action === "edit-field") {
      const [name, value] = [...state.entries][index];
      this.#begin({ title: `Edit the field ${shortKey(name)}`, value }, (seen, draft) =>
        writes.changeField(place, seen, { name, value: draft.value }),
      );
    } else if (state.type === "set") {
      this.#begin({ title: "Add a member", name: "Member" }, (_, { name }) => writes.changeMember(place, "sadd", name));
    } else {
      this.#begin({ title: "Add a field", name: "Field", value: "" }, (seen, draft) => {
        if (state.entries.has(draft.name)) throw new Error("The hash already has this field.");
        return writes.changeField(place, seen, draft);
      });
    }
  }

  /** @param {Edit} edit */
  async #save(edit) {
    const broken = edit.editor.brokenJson();
    if (broken !== null) {
      const text = `The value was valid JSON, and your text is not. ${broken}.`;
      if (!(await confirmed({ title: "Save invalid JSON?", text, action: "Save", refusal: "Keep editing" }))) return;
    }
    const text = "Your text will replace what somebody else has written, which the page shows above the form.";
    if (edit.hasConflict && !(await confirmed({ title: "Save over the other change?", text, action: "Save" }))) return;
    edit.editor.showProblem("");
    edit.editor.setLocked(true);
    const error = await this.#write(() => edit.save(/** @type {KeyState} */ (edit.seen), edit.editor.draft()));
    edit.editor.setLocked(false);
    if (error === null) return this.#finish("Saved.");
    const problem = writeProblem(error);
    if (!(error instanceof writes.Conflict)) return edit.editor.showProblem(problem);
    if (edit.seen === null) return edit.editor.showProblem(`${problem} Your text is kept. Save it under another key.`);
    Object.assign(edit, { seen: error.present, hasConflict: true });
    this.#show(error.present);
    edit.editor.showProblem(`${problem} ${AFTER_CONFLICT}`);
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
    const error = await this.#write(() => {
      if (name === null) return writes.deleteKey(place, seen);
      if (seen.type === "set") return writes.changeMember(place, "srem", name);
      return writes.changeField(place, seen, { name, value: null });
    });
    if (error === null) this.#finish("Deleted.");
    else {
      const next = error instanceof writes.Conflict ? " Check the value above before you delete again." : "";
      update(this.#problem, writeProblem(error) + next);
    }
  }

  /**
   * Returns the error, or null. After a success, the panel has the new state before it takes another action.
   * @param {() => Promise<unknown>} write
   */
  async #write(write) {
    this.#isWriting = true;
    update(this.#outcome, "Writing…");
    try {
      await write();
      this.#watch.abort();
      if (this.place) await readKey(this.place).then(this.#show.bind(this), () => (this.#state = null));
      this.#restartWatch();
      return null;
    } catch (error) {
      return error;
    } finally {
      this.#isWriting = false;
      update(this.#outcome);
    }
  }

  /** @param {string} outcome */
  #finish(outcome) {
    this.#setEdit(null);
    const hasSiblings = (this.#state?.values.length ?? 0) > 1;
    update(this.#outcome, hasSiblings ? "Saved, but somebody else wrote the key too. All values are kept." : outcome);
    this.focus();
    this.#listener.onWritten();
  }
}
