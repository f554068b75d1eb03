// The fields of all forms, and the one way in which they report a problem: beside its field, which gets the focus.

import { html } from "./dom.js";

export const VERBATIM = { class: "field", autocomplete: "off", autocapitalize: "off", spellcheck: "false" };
export const TIME_NEEDED = "Give a time above zero with its unit, such as 90s, 30m, 12h or 7d.";

/** @type {(text: string, control: Element) => Element} */
export const labelled = (text, control) => html("label", {}, html("span", {}, text), control);

/** A problem with one field. Its message uses the form's words. */
export class FieldError extends Error {
  /**
   * @param {string} field the name of the control
   * @param {string} message
   */
  constructor(field, message) {
    super(message);
    this.field = field;
  }
}

/**
 * The node checks a time. It takes zero for "never", which nobody means who types a time.
 * @param {string} text of the field "ttl"
 */
export function checkedTime(text) {
  if (!/[1-9]/.test(text)) throw new FieldError("ttl", TIME_NEEDED);
  return text.trim();
}

/**
 * Returns a FieldError if one of the patterns matches the message of a node's refusal, and otherwise the refusal.
 * @param {Error} refusal
 * @param {[RegExp, string, string][]} wordings A pattern, a field and a message, in which $1 is the pattern's group.
 */
export function reworded(refusal, wordings) {
  for (const [pattern, field, message] of wordings) {
    const match = pattern.exec(refusal.message);
    if (match) return new FieldError(field, message.replace("$1", match[1]));
  }
  return refusal;
}

/** Shows a form's problem. A control with `required` or `pattern` says in `data-needs` what it needs. */
export class FormProblem {
  /** @type {HTMLElement} */
  #text;
  /** The problem of the whole form stands here. */
  place = html("div", "problem-place");

  /** @param {string} id */
  constructor(id) {
    this.#text = /** @type {HTMLElement} */ (html("p", { id, class: "problem", role: "alert", tabindex: -1 }));
    this.place.append(this.#text);
  }

  get #form() {
    return /** @type {HTMLFormElement} */ (this.place.closest("form"));
  }

  /** Throws a FieldError for the first control that breaks its own rules. The form must have `novalidate`. */
  checkControls() {
    const wrong = /** @type {HTMLInputElement?} */ (this.#form.querySelector(".field:invalid"));
    if (wrong) throw new FieldError(wrong.name, wrong.dataset.needs ?? wrong.validationMessage);
  }

  clear() {
    this.#text.replaceChildren();
    const marked = this.#form.querySelector("[aria-invalid]");
    for (const name of ["aria-invalid", "aria-errormessage"]) marked?.removeAttribute(name);
  }

  /** @param {Error} problem */
  show(problem) {
    this.clear();
    this.#text.append(problem.message);
    const name = problem instanceof FieldError ? problem.field : "";
    const control = /** @type {HTMLElement?} */ (this.#form.querySelector(`.field[name="${name}"]:enabled`));
    if (control === null) this.place.append(this.#text);
    else control.after(this.#text);
    control?.setAttribute("aria-invalid", "true");
    control?.setAttribute("aria-errormessage", this.#text.id);
    (control ?? this.#text).focus();
    this.#text.scrollIntoView({ block: "nearest" });
  }
}

/**
 * While a form's request runs, its controls take nothing that the request would leave out. They keep the focus.
 * @param {HTMLFormElement} form
 * @param {boolean} isLocked
 */
export function setLocked(form, isLocked) {
  for (const field of form.querySelectorAll("input, textarea")) field.toggleAttribute("readonly", isLocked);
  for (const choice of form.querySelectorAll("select, .choice")) choice.toggleAttribute("inert", isLocked);
}
