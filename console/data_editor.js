// The form in which the user types a key, a value, an entry, an amount or an expiry. It sends nothing itself.

import { isWholeNumber, notationFor, parsed, written } from "./data_bytes.js";
import { brokenCounter, brokenJson, needlessEscape } from "./data_doubts.js";
import { html, update } from "./dom.js";
import { escaped, unescaped } from "./format.js";
import { checkedTime, FieldError, FormProblem, labelled, VERBATIM } from "./forms.js";

/** @import {Notation} from "./data_bytes.js" */

/**
 * The form has a control for each of these that is given.
 * @typedef {object} Layout
 * @property {string} title
 * @property {string} [key] the start of a new key. The form then also asks for the type.
 * @property {"Field" | "Member"} [name]
 * @property {string} [value]
 * @property {boolean} [amount]
 * @property {string} [expiry] the label of the choice that sends no ttl
 * @property {string} [note]
 */

/**
 * `ttl` is a time, "never", or null for the choice that Layout labels.
 * @typedef {{key: string, type: string, name: string, value: string, amount: string, ttl: string?}} Draft
 */

const NOTATIONS = { text: "Text", crlf: "Text with CRLF line ends", escaped: "Text with \\xNN for bytes", hex: "Hex" };
const NOTATION_NOTES = {
  text: "",
  crlf: "Each line break is saved as CRLF.",
  escaped: "Here \\xNN stands for one byte, and \\x5c for a backslash.",
  hex: "",
};
const CRLF_LOST = "The pasted text had CRLF line ends. They will be saved as LF, like the other lines.";

/** @type {(name: string, labels: Record<string, string>) => Element} */
const choice = (name, labels) =>
  html("select", { name, class: "field" }, ...Object.entries(labels).map(([value, x]) => html("option", { value }, x)));

/** @type {(needs: string) => Record<string, string>} */
const required = (needs) => ({ required: "required", pattern: ".*\\S.*", "data-needs": needs });

/** @type {(name: string, more?: Record<string, string>) => Element} */
const input = (name, more) => html("input", { name, ...VERBATIM, ...more });

export class Editor {
  form;
  problem = new FormProblem("data-editor-problem");
  #layout;
  /** @type {Notation} */
  #notation = "text";
  #notationNote = html("p", { id: "data-notation-note", class: "muted", role: "status" });
  #untouched;

  /** @param {Layout} layout */
  constructor(layout) {
    this.#layout = layout;
    const expiries = { same: layout.expiry ?? "", never: "Never", after: "After a time" };
    this.form = /** @type {HTMLFormElement} */ (
      html(
        "form",
        { id: "data-editor", novalidate: "novalidate", "aria-labelledby": "data-editor-title" },
        html("h3", { id: "data-editor-title" }, layout.title),
        labelled("Key", input("key", { ...required("Give the key a name."), value: escaped(layout.key ?? "") })),
        labelled("Type", choice("type", { string: "String or counter", hash: "Hash", set: "Set" })),
        labelled("Field", input("field", required("Give the field a name."))),
        labelled("Member", input("member", required("Type the member to add."))),
        labelled("Amount to add, which may be negative", input("amount")),
        labelled("Value", html("textarea", { name: "value", rows: 8, ...VERBATIM })),
        this.#notationNote,
        html(
          "div",
          "data-row",
          labelled("Written as", choice("notation", NOTATIONS)),
          labelled("Expiry", choice("expiry", expiries)),
          labelled("Time, such as 90s or 1h30m", input("ttl")),
        ),
        layout.note && html("p", "muted", layout.note),
        this.problem.place,
        html(
          "div",
          "actions",
          html("button", { class: "button primary", type: "submit" }, "Save"),
          html("button", { class: "button", type: "button", "data-action": "cancel" }, "Cancel"),
        ),
      )
    );
    this.setValue(layout.value ?? "");
    this.#showControls();
    this.#untouched = this.#typed();
    this.form.addEventListener("change", () => this.#showControls());
    this.form.addEventListener("keydown", (event) => this.#passEnterOn(event));
    this.#control("value").addEventListener("paste", (event) => this.#followLineEnds(event));
    this.#control("notation").addEventListener("change", () => this.#changeNotation());
  }

  get isChanged() {
    return this.#typed() !== this.#untouched;
  }

  /** The form has all that it takes to create the key. */
  get isOfWholeKey() {
    return this.#layout.value !== undefined && this.#layout.expiry !== undefined;
  }

  /**
   * Throws a FieldError if a field is wrong.
   * @returns {Draft}
   */
  draft() {
    this.problem.checkControls();
    const amount = this.#text("amount").trim().replace(/^\+/, "");
    if (this.#layout.amount && !isWholeNumber(amount))
      throw new FieldError("amount", "Give a whole number, such as 1000 or -5.");
    const expiry = this.#text("expiry");
    if (this.#layout.expiry !== undefined && expiry === "") throw new FieldError("expiry", "Choose an expiry.");
    return {
      key: unescaped(this.#text("key")),
      type: this.#text("type"),
      name: unescaped(this.#text("field") + this.#text("member")),
      value: parsed(this.#text("value"), this.#notation),
      amount,
      ttl: expiry === "after" ? checkedTime(this.#text("ttl")) : expiry === "never" ? "never" : null,
    };
  }

  /**
   * The questions to ask before this draft is saved.
   * @param {Draft} draft
   */
  doubts({ value }) {
    const before = this.#layout.value ?? "";
    const withEscapes = ["key", "field", "member", ...(this.#notation === "escaped" ? ["value"] : [])];
    const typed = withEscapes.map((name) => this.#text(name)).join("\n");
    const doubts = [brokenJson(before, value), brokenCounter(before, value), needlessEscape(typed)];
    return doubts.filter((doubt) => doubt !== null);
  }

  /** @param {string?} label of the choice that keeps the key's expiry. With null, the user must choose another. */
  offerKeeping(label) {
    const select = /** @type {HTMLSelectElement} */ (this.form.elements.namedItem("expiry"));
    Object.assign(select.options[0], { text: label ?? "Choose…", value: label === null ? "" : "same" });
  }

  focus() {
    const first = /** @type {HTMLElement?} */ (this.form.querySelector(".field:enabled"));
    first?.focus();
    if (first instanceof HTMLInputElement) first.setSelectionRange(first.value.length, first.value.length);
  }

  /**
   * @param {string} raw
   * @param {Notation} notation
   */
  setValue(raw, notation = notationFor(raw)) {
    const text = written(raw, notation);
    if (text === null) throw new FieldError("notation", "This value has bytes that plain text would hide or change.");
    this.#control("value").value = text;
    this.#setNotation(notation);
  }

  /** @param {Notation} notation */
  #setNotation(notation) {
    this.#control("notation").value = this.#notation = notation;
    update(this.#notationNote, NOTATION_NOTES[notation]);
  }

  /** @param {string} name */
  #control(name) {
    return /** @type {HTMLInputElement} */ (this.form.elements.namedItem(name));
  }

  /** @param {string} name of a control. One that is not shown is empty. */
  #text(name) {
    return this.#control(name).disabled ? "" : this.#control(name).value;
  }

  #typed() {
    return JSON.stringify([...new FormData(this.form)]);
  }

  /**
   * Enter in a name moves on to the next field that is still empty, and does not save it empty.
   * @param {KeyboardEvent} event
   */
  #passEnterOn(event) {
    const { target } = event;
    if (event.key !== "Enter" || event.isComposing || !(target instanceof HTMLInputElement)) return;
    if (!target.validity.valid) return;
    const controls = ["key", "field", "member", "value"].map((name) => this.#control(name));
    const later = controls.includes(target) ? controls.slice(controls.indexOf(target) + 1) : [];
    const next = later.find((control) => !control.disabled && control.value === "");
    if (next === undefined) return;
    event.preventDefault();
    next.focus();
  }

  /**
   * A text area turns CRLF into LF, so the notation must bring it back.
   * @param {ClipboardEvent} event
   */
  #followLineEnds(event) {
    const pasted = event.clipboardData?.getData("text/plain") ?? "";
    if (!pasted.includes("\r\n") || this.#notation === "crlf" || this.#notation === "hex") return;
    const { value, selectionStart, selectionEnd } = this.#control("value");
    const result = value.slice(0, selectionStart ?? 0) + pasted + value.slice(selectionEnd ?? 0);
    if (this.#notation === "text" && !/(?<!\r)\n/.test(result)) this.#setNotation("crlf");
    else update(this.#notationNote, CRLF_LOST);
  }

  #changeNotation() {
    const control = this.#control("notation");
    const wanted = /** @type {Notation} */ (control.value);
    // A change between the two kinds of text changes the line ends. Any other one keeps the bytes.
    const isText = [wanted, this.#notation].every((notation) => notation === "text" || notation === "crlf");
    this.problem.clear();
    try {
      if (isText) this.#setNotation(wanted);
      else this.setValue(parsed(this.#control("value").value, this.#notation), wanted);
    } catch (error) {
      control.value = this.#notation;
      this.problem.show(/** @type {Error} */ (error));
    }
  }

  #showControls() {
    const { key, name, value, amount, expiry } = this.#layout;
    const type = this.#control("type").value;
    const hasValue = value !== undefined && type !== "set";
    const shown = {
      key: key !== undefined,
      type: key !== undefined,
      field: name === "Field" || type === "hash",
      member: name === "Member" || type === "set",
      amount,
      value: hasValue,
      notation: hasValue,
      expiry,
      ttl: this.#control("expiry").value === "after",
    };
    for (const [controlName, isShown] of Object.entries(shown)) {
      const control = this.#control(controlName);
      control.disabled = !isShown;
      control.parentElement?.toggleAttribute("hidden", !isShown);
    }
  }
}
