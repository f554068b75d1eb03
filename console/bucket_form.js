// The dialog that creates a bucket or changes its settings. The node checks the values, and the form shows its reason.

import { CONFLICTS, LOCAL, ORDERED } from "./bucket_kinds.js";
import { html, update } from "./dom.js";
import { exactBytes, exactDuration, readable, unescaped } from "./format.js";
import { request } from "./request.js";

/** @import {Bucket} from "./documents.js" */
/** @import {Attributes} from "./dom.js" */
/** @import {RequestError} from "./request.js" */
/** @typedef {{r: number, w: number, ttl: string, scope: string, max_size: string}} Settings */

// A change is answered when every member has it. The node gives up first, so that its reason is shown.
const CHANGE_TIMEOUT_S = 15;

/**
 * @param {string} name
 * @param {string} label
 * @param {string} hint
 * @param {Attributes} attributes
 */
function field(name, label, hint, attributes) {
  const id = `bucket-${name}`;
  const plain = { autocomplete: "off", autocapitalize: "off", spellcheck: "false" };
  return html(
    "div",
    "labelled",
    html("label", { for: id }, label),
    html("input", { id, name, class: "field", "aria-describedby": `${id}-hint`, ...plain, ...attributes }),
    html("p", { id: `${id}-hint`, class: "muted" }, hint),
  );
}

/**
 * @param {string} label
 * @param {string} sentence
 * @param {Attributes} attributes
 */
const choice = (label, sentence, attributes) =>
  html("label", "choice", html("input", attributes), html("strong", {}, label), html("span", "muted", sentence));

/** The fields that can't be changed later. */
function fixedFields() {
  const kinds = Object.entries(CONFLICTS).map(([value, sentence], i) =>
    choice(value, sentence, { type: "radio", name: "conflict", value, checked: i === 0 && "checked" }),
  );
  return [
    field("name", "Name", "1 to 64 letters, digits, dots, hyphens and underscores.", {
      required: "required",
      pattern: String.raw`[A-Za-z0-9._\-]{1,64}`,
    }),
    html("fieldset", {}, html("legend", {}, "Kind"), ...kinds),
    field("separator", "Separator, for an ordered bucket", `${ORDERED} Give one character, such as /, or \\xNN.`, {}),
  ];
}

/**
 * @param {Settings} settings
 * @param {boolean} offersScope
 */
function settingFields({ r, w, ttl, scope, max_size: limit }, offersScope) {
  /** @param {number} value */
  const quorum = (value) => ({ type: "number", min: 1, max: 255, placeholder: "majority", value: value || null });
  return [
    field("ttl", "Expiry", "Values that are written from now on expire after this time, such as 30m or 7d.", {
      placeholder: "never",
      value: ttl !== "0s" && ttl,
    }),
    field("max-size", "Size limit", "A full bucket refuses new data. Give the size of one copy, such as 10GiB.", {
      placeholder: "none",
      value: limit !== "none" && limit,
    }),
    html(
      "fieldset",
      { id: "bucket-quorums", "aria-label": "Quorums" },
      field("r", "R", "Replicas that answer a get.", quorum(r)),
      field("w", "W", "Replicas that store a put.", quorum(w)),
      offersScope &&
        choice("local", LOCAL, {
          type: "checkbox",
          name: "scope",
          value: "local",
          checked: scope === "local" && "checked",
        }),
    ),
  ];
}

/**
 * @param {Bucket?} bucket
 * @returns {Settings}
 */
const settingsOf = (bucket) => ({
  r: bucket?.r ?? 0,
  w: bucket?.w ?? 0,
  ttl: exactDuration(bucket?.ttl_ms ?? 0),
  scope: bucket?.scope ?? "global",
  max_size: bucket?.max_bytes ? exactBytes(bucket.max_bytes) : "none",
});

export class BucketForm {
  #bucket;
  #onSent;
  #form;
  #dialog;
  #problem = html("p", { class: "problem", role: "alert" });
  #submit = html("button", { class: "button primary" });

  /**
   * Opens the dialog.
   * @param {Bucket?} bucket null for a new one
   * @param {boolean} hasSites
   * @param {(message: string) => void} onSent gets what to tell the user once the dialog is closed
   */
  constructor(bucket, hasSites, onSent) {
    this.#bucket = bucket;
    this.#onSent = onSent;
    const title = bucket === null ? "Create a bucket" : `Change ${bucket.name || "the default bucket"}`;
    const cancel = html("button", { type: "button", class: "button" }, "Cancel");
    this.#submit.append(bucket === null ? "Create" : "Save");
    this.#form = /** @type {HTMLFormElement} */ (
      html(
        "form",
        "stack",
        html("h2", { id: "bucket-form-title" }, title),
        ...(bucket === null ? fixedFields() : []),
        ...settingFields(settingsOf(bucket), hasSites || bucket?.scope === "local"),
        html("p", "muted", "A bucket's name, kind and separator can't be changed."),
        this.#problem,
        html("div", "actions", cancel, this.#submit),
      )
    );
    this.#dialog = /** @type {HTMLDialogElement} */ (
      html("dialog", { id: "bucket-form", "aria-labelledby": "bucket-form-title" }, this.#form)
    );
    cancel.addEventListener("click", () => this.#dialog.close());
    this.#dialog.addEventListener("close", () => this.#dialog.remove());
    this.#form.addEventListener("change", () => this.#followKind());
    this.#form.addEventListener("submit", (event) => {
      event.preventDefault();
      if (this.#submit.ariaDisabled !== "true") void this.#send();
    });
    this.#followKind();
    document.body.append(this.#dialog);
    this.#dialog.showModal();
  }

  /** @param {string} name of a field. One that is absent or disabled is empty. */
  #text(name) {
    return String(new FormData(this.#form).get(name) ?? "");
  }

  /** A consistent bucket has no R, W or scope. */
  #followKind() {
    const isConsistent = (this.#bucket?.conflict ?? this.#text("conflict")) === "consistent";
    for (const name of ["hidden", "disabled"])
      this.#form.querySelector("#bucket-quorums")?.toggleAttribute(name, isConsistent);
  }

  /** Only these are sent, so that the form does not undo what somebody else has changed meanwhile. */
  #editedSettings() {
    /** @type {Record<string, string | number>} */
    const before = settingsOf(this.#bucket);
    /** @type {Settings} */
    const after = {
      r: Number(this.#text("r")),
      w: Number(this.#text("w")),
      ttl: this.#text("ttl").trim() || "0s",
      scope: this.#text("scope") || "global",
      max_size: this.#text("max-size").trim() || "none",
    };
    return Object.fromEntries(Object.entries(after).filter(([name, value]) => value !== before[name]));
  }

  /** @returns {Promise<string>} what has been done */
  async #apply() {
    const json = this.#editedSettings();
    const options = { query: { timeout: `${CHANGE_TIMEOUT_S}s` }, timeoutMs: 1000 * (CHANGE_TIMEOUT_S + 5), json };
    if (this.#bucket !== null) {
      if (Object.keys(json).length === 0) return "Nothing was changed.";
      await request("PATCH", `buckets/${this.#bucket.name}`, options);
      return `Changed ${this.#bucket.name || "the default bucket"}.`;
    }
    const name = this.#text("name");
    Object.assign(json, { name, conflict: this.#text("conflict") });
    if (this.#text("separator") !== "") json.separator_b64 = btoa(unescaped(this.#text("separator")));
    await request("POST", "buckets", options);
    return `Created ${name}.`;
  }

  async #send() {
    // A disabled button would lose the focus.
    this.#submit.ariaDisabled = "true";
    update(this.#problem);
    /** @type {string | RequestError} */
    const result = await this.#apply().catch((error) => error);
    this.#submit.ariaDisabled = null;
    if (typeof result === "string") {
      this.#dialog.close();
      this.#onSent(result);
      return;
    }
    const doubt = result.isOutcomeUnknown ? ". The change may still take effect, so check the list." : "";
    const message = readable(result.message) + doubt;
    if (this.#dialog.open) update(this.#problem, message);
    else this.#onSent(`The request failed: ${message}`);
  }
}
