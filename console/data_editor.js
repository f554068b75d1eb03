// The form in which the user types a key, a value, an entry, an amount or an expiry. It sends nothing itself.

import { decoded, notationFor, parsed, written } from "./data_bytes.js";
import { html } from "./dom.js";
import { escaped, unescaped } from "./format.js";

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

/** @typedef {{key: string, type: string, name: string, value: string, amount: string, ttl: string?}} Draft */

export const VERBATIM = { class: "field", autocomplete: "off", autocapitalize: "off", spellcheck: "false" };
const NOTATIONS = { text: "Text", escaped: "Text with \\xNN for bytes", hex: "Hex" };

/** @type {(text: string, control: Element) => Element} */
export const labelled = (text, control) => html("label", {}, html("span", {}, text), control);

/** @type {(name: string, labels: Record<string, string>) => Element} */
const choice = (name, labels) =>
  html("select", { name, class: "field" }, ...Object.entries(labels).map(([value, x]) => html("option", { value }, x)));

/** @type {(name: string, more?: Record<string, string>) => Element} */
const input = (name, more) => html("input", { name, ...VERBATIM, ...more });

/**
 * Returns why the bytes are not JSON, or null if they are.
 * @param {string} raw
 */
function jsonError(raw) {
  const text = decoded(raw);
  if (text === null) return "It is not UTF-8 text";
  try {
    JSON.parse(text);
    return null;
  } catch (error) {
    return /** @type {Error} */ (error).message;
  }
}

export class Editor {
  form;
  #layout;
  /** @type {Notation} */
  #notation = "text";
  #untouched;

  /** @param {Layout} layout */
  constructor(layout) {
    this.#layout = layout;
    const required = "required";
    this.form = /** @type {HTMLFormElement} */ (
      html(
        "form",
        { id: "data-editor", "aria-labelledby": "data-editor-title" },
        html("h3", { id: "data-editor-title" }, layout.title),
        labelled("Key", input("key", { required, value: escaped(layout.key ?? "") })),
        labelled("Type", choice("type", { string: "String or counter", hash: "Hash", set: "Set" })),
        labelled("Field", input("field")),
        labelled("Member", input("member")),
        labelled("Amount to add, which may be negative", input("amount", { required, pattern: "-?\\d+", value: "1" })),
        labelled("Value", html("textarea", { name: "value", rows: 8, ...VERBATIM })),
        html(
          "div",
          "data-row",
          labelled("Written as", choice("notation", NOTATIONS)),
          labelled("Expiry", choice("expiry", { same: layout.expiry ?? "", never: "Never", after: "After a time" })),
          labelled("Time, such as 90s or 1h30m", input("ttl", { required, pattern: ".*\\S.*" })),
        ),
        layout.note && html("p", "muted", layout.note),
        html("p", { id: "data-editor-problem", class: "problem", role: "alert" }),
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
    this.#control("notation").addEventListener("change", () => this.#changeNotation());
  }

  get isChanged() {
    return this.#typed() !== this.#untouched;
  }

  /**
   * Throws an Error for the user if the value doesn't fit its notation.
   * @returns {Draft}
   */
  draft() {
    const text = (/** @type {string} */ name) => (this.#control(name).disabled ? "" : this.#control(name).value);
    return {
      key: unescaped(text("key")),
      type: text("type"),
      name: unescaped(text("field") + text("member")),
      value: parsed(text("value"), this.#notation),
      amount: text("amount"),
      ttl: { never: "0s", after: text("ttl").trim() }[text("expiry")] ?? null,
    };
  }

  /** Returns why the typed value is no longer JSON, or null. A bare number or word is not taken for JSON. */
  brokenJson() {
    const before = this.#layout.value ?? "";
    if (!/^\s*["[{]/.test(before) || jsonError(before) !== null) return null;
    try {
      return jsonError(this.draft().value);
    } catch {
      return null; // Saving reports a value that doesn't fit its notation.
    }
  }

  /** @param {boolean} isLocked Text that is typed during a write would be lost when the form closes. */
  setLocked(isLocked) {
    for (const field of this.form.querySelectorAll("input, textarea")) field.toggleAttribute("readonly", isLocked);
  }

  focus() {
    /** @type {HTMLElement?} */ (this.form.querySelector(".field:enabled"))?.focus();
  }

  /** @param {string} message */
  showProblem(message) {
    this.form.querySelector(".problem")?.replaceChildren(message);
  }

  /**
   * @param {string} raw
   * @param {Notation} notation
   */
  setValue(raw, notation = notationFor(raw)) {
    const text = written(raw, notation);
    if (text === null) throw new Error("This value has bytes that plain text would hide or change.");
    this.#control("value").value = text;
    this.#control("notation").value = this.#notation = notation;
  }

  /** @param {string} name */
  #control(name) {
    return /** @type {HTMLInputElement} */ (this.form.elements.namedItem(name));
  }

  #typed() {
    return JSON.stringify([...new FormData(this.form)]);
  }

  #changeNotation() {
    const control = this.#control("notation");
    try {
      this.setValue(parsed(this.#control("value").value, this.#notation), /** @type {Notation} */ (control.value));
      this.showProblem("");
    } catch (error) {
      control.value = this.#notation;
      this.showProblem(/** @type {Error} */ (error).message);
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
