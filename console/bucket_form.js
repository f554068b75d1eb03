// The dialog that creates a bucket or changes its settings. The node checks the values, and the form words its reason.

import { CONFLICTS, LOCAL, ORDERED } from "./bucket_kinds.js";
import { attributeAt, html } from "./dom.js";
import { exactBytes, exactDuration, readable, unescaped } from "./format.js";
import { checkedTime, FieldError, FormProblem, reworded, setLocked, TIME_NEEDED, VERBATIM } from "./forms.js";
import { isAskingForLogin } from "./login.js";
import { request } from "./request.js";

/** @import {Bucket} from "./documents.js" */
/** @import {Attributes} from "./dom.js" */
/** @import {RequestError} from "./request.js" */
/** @typedef {{r: number, w: number, ttl: string, scope: string, max_size: string}} Settings */

// A change is answered when every member has it. The node gives up first, so that its reason is shown.
const CHANGE_TIMEOUT_S = 15;
const FORCE_RISK = "Until these members learn of the drop, the writes that they acknowledge are lost.";
const SIZE_NEEDED = "Give a size above zero with its unit, such as 500MB or 10GiB.";

/** @type {[RegExp, string, string][]} */
const WORDINGS = [
  [/created yet: (.*) may not know/, "name", "$1 may not know yet that a bucket with this name was dropped."],
  [/field ttl|--ttl/, "ttl", TIME_NEEDED],
  [/field max_size/, "max-size", SIZE_NEEDED],
  [/separator/, "separator", "Give one ASCII character, such as / or :."],
  [/^--r .* keeps (.*)/, "r", "R is too high. The cluster keeps $1."],
  [/^--w .* keeps (.*)/, "w", "W is too high. The cluster keeps $1."],
  [/ of (\d+) copies would let gets miss/, "r", "R and W together must be more than $1, or gets could miss a put."],
];

/**
 * @param {string} name
 * @param {string} label
 * @param {string} hint
 * @param {Attributes} attributes
 */
function field(name, label, hint, attributes) {
  const id = `bucket-${name}`;
  return html(
    "div",
    "labelled",
    html("label", { for: id }, label),
    html("input", { id, name, "aria-describedby": `${id}-hint`, ...VERBATIM, ...attributes }),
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
      "data-needs": "Give a name with only these characters.",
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
  const quorum = (value) => ({
    inputmode: "numeric",
    pattern: String.raw`\s*([1-9]\d?|majority)?\s*`,
    "data-needs": "Give a number of replicas, or leave it empty for a majority.",
    placeholder: "majority",
    value: value || null,
  });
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

/** @param {RequestError} error */
function problemOf(error) {
  if (error instanceof FieldError) return error;
  if (error.status === 401) return new Error("Nothing was changed, because your login had ended.");
  if (error.isOutcomeUnknown)
    return new Error(`${error.message}. The change may still take effect, so check the list.`);
  if (/^bucket .* exists already/.test(error.message)) return new FieldError("name", "A bucket with this name exists.");
  return reworded(new Error(readable(error.message)), WORDINGS);
}

export class BucketForm {
  #bucket;
  #onSent;
  #form;
  #dialog;
  #problem = new FormProblem("bucket-problem");
  /** @type {Set<string>} the names of the controls that the user has typed into */
  #touched = new Set();
  #force = choice("Create it anyway", FORCE_RISK, { type: "checkbox", name: "force" });
  #cancel = html("button", { type: "button", class: "button" }, "Cancel");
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
    this.#submit.append(bucket === null ? "Create" : "Save");
    this.#form = /** @type {HTMLFormElement} */ (
      html(
        "form",
        { class: "stack", novalidate: "novalidate" },
        html("h2", { id: "bucket-form-title" }, title),
        ...(bucket === null ? fixedFields() : []),
        ...settingFields(settingsOf(bucket), hasSites || bucket?.scope === "local"),
        html("p", "muted", "A bucket's name, kind and separator can't be changed."),
        this.#problem.place,
        html("div", "actions", this.#cancel, this.#submit),
      )
    );
    this.#dialog = /** @type {HTMLDialogElement} */ (
      html("dialog", { id: "bucket-form", "aria-labelledby": "bucket-form-title" }, this.#form)
    );
    // A request that has been sent can't be taken back.
    this.#cancel.addEventListener("click", () => this.#isSending || this.#dialog.close());
    this.#dialog.addEventListener("cancel", (event) => this.#isSending && event.preventDefault());
    this.#dialog.addEventListener("close", () => {
      if (!isAskingForLogin()) return this.#dialog.remove();
      document.addEventListener("loggedin", () => this.#dialog.showModal(), { once: true });
    });
    this.#form.addEventListener("input", (event) => this.#touched.add(attributeAt(event, "name") ?? ""));
    this.#form.querySelector("#bucket-name")?.addEventListener("input", () => this.#force.remove());
    this.#form.addEventListener("change", () => this.#followKind());
    this.#form.addEventListener("submit", (event) => {
      event.preventDefault();
      if (!this.#isSending) void this.#send();
    });
    this.#followKind();
    document.body.append(this.#dialog);
    this.#dialog.showModal();
  }

  get #isSending() {
    return this.#submit.ariaDisabled === "true";
  }

  /** @param {boolean} isSending A disabled button would lose the focus. */
  #setSending(isSending) {
    for (const button of [this.#submit, this.#cancel]) button.ariaDisabled = isSending ? "true" : null;
    setLocked(this.#form, isSending);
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

  /** Only these are sent, so that the form does not undo what somebody else has changed in the others. */
  #editedSettings() {
    this.#problem.checkControls();
    /** @type {(name: string, placeholder: string) => string} */
    const given = (name, placeholder) => this.#text(name).trim().replace(new RegExp(`^${placeholder}$`, "i"), "");
    const [ttl, size] = [given("ttl", "never"), given("max-size", "none")];
    if (/\d$/.test(size)) throw new FieldError("max-size", SIZE_NEEDED);
    /** @type {Settings} */
    const settings = {
      r: Number(given("r", "majority")),
      w: Number(given("w", "majority")),
      ttl: ttl ? checkedTime(ttl) : "0s",
      scope: this.#text("scope") || "global",
      max_size: size || "none",
    };
    return Object.fromEntries(Object.entries(settings).filter(([name]) => this.#touched.has(name.replace("_", "-"))));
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
    if (this.#text("force") !== "") Object.assign(json, { force: true });
    await request("POST", "buckets", options);
    return `Created ${name}.`;
  }

  async #send() {
    this.#problem.clear();
    const applied = this.#apply();
    this.#setSending(true);
    /** @type {string | RequestError} */
    const result = await applied.catch((error) => error);
    this.#setSending(false);
    if (typeof result === "string") {
      this.#dialog.close();
      this.#onSent(result);
      return;
    }
    if (result.reason === "DROP_UNCONFIRMED") this.#form.querySelector(".labelled")?.after(this.#force);
    const problem = problemOf(result);
    if (this.#dialog.isConnected) this.#problem.show(problem);
    else this.#onSent(`The request failed: ${problem.message}`);
  }
}
