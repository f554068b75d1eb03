// The form that explains a key: its place on the ring, each replica's versions, and what a read would answer.

import { fetchExplanation } from "./api.js";
import { mayRead } from "./caller.js";
import { byId, html, setOptions, update } from "./dom.js";
import { bytes, count, escaped, readable, unescaped } from "./format.js";
import { note, sign, swatch } from "./widgets.js";

/** @import {Explanation, Replica, Snapshot, Version} from "./documents.js" */
/** @import {Palette} from "./palette.js" */

const VALUE_BYTES_SHOWN = 1024;
// In a consistent bucket, an empty value with this expiry marks its key as absent.
const MARKER_EXPIRY = "1970-01-01T00:00:00.001Z";

/** @param {Version} version */
function versionElement({ value_b64: encoded, tombstone, source, time, expires_at: expiry, dot }) {
  const value = atob(encoded);
  const isMarker = value === "" && expiry === MARKER_EXPIRY;
  const facts = [
    `by ${source}`,
    time,
    expiry && !isMarker && `expires ${expiry}`,
    value.length > VALUE_BYTES_SHOWN && `the first ${bytes(VALUE_BYTES_SHOWN)} of ${bytes(value.length)}`,
  ];
  return html(
    "div",
    "version",
    value === ""
      ? note(tombstone ? "deleted" : isMarker ? "marked as absent" : "empty value")
      : html("p", "value mono", escaped(value.slice(0, VALUE_BYTES_SHOWN))),
    html("p", "muted", [...facts, dot].filter(Boolean).join(" · ")),
  );
}

/** @param {Replica} replica */
function conditionOf({ alive, versions, hint_for: intended, whole }) {
  if (intended) return `keeps a hint for ${intended}`;
  if (!alive) return "does not answer";
  const holds =
    versions.length > 1 ? `holds ${versions.length} versions` : versions.length ? "holds 1 version" : "holds nothing";
  return whole === false ? `${holds}, and is still catching up` : holds;
}

/**
 * @param {Replica} replica
 * @param {Palette} palette
 */
function replicaElement(replica, palette) {
  return html(
    "li",
    { class: "replica", "data-member": replica.node },
    html(
      "p",
      "spread",
      html(
        "span",
        {},
        swatch(palette.of(replica.node)),
        html("strong", {}, replica.node),
        html("span", "muted", ` rack ${replica.site ? `${replica.site}/` : ""}${replica.rack}`),
      ),
      html("span", "muted", !replica.alive && sign("bad"), conditionOf(replica)),
    ),
    ...replica.versions.map(versionElement),
    ...(replica.blocked_by ?? []).map((why) => note(`The tombstone stays: ${why}`)),
  );
}

/** @param {Explanation["would_answer"]} answers */
function answersElement(answers) {
  return html(
    "ul",
    { class: "answers", "aria-label": "What a read would answer" },
    ...answers.map((answer, i) =>
      html(
        "li",
        {},
        sign(answer === "found" ? "good" : answer === "unavailable" ? "bad" : "unknown"),
        `R = ${i + 1}: ${answer}`,
      ),
    ),
  );
}

/**
 * @param {Explanation} explanation
 * @param {boolean} isConsistent whether the key's bucket is
 * @param {Palette} palette
 */
function explanationElements(explanation, isConsistent, palette) {
  const { key_b64: key, token, partition, epoch, replicas, would_answer: answers } = explanation;
  return [
    html(
      "div",
      {},
      html("p", "key mono", escaped(atob(key))),
      note(`Token ${token}, partition ${count(partition)}, epoch ${epoch}, at ${new Date().toLocaleTimeString()}`),
    ),
    isConsistent
      ? note("This bucket is consistent. Each request needs a majority of these owners, and has no R or W.")
      : answersElement(answers),
    html("ol", "scroll", ...replicas.map((replica) => replicaElement(replica, palette))),
  ];
}

export class ExplainPanel {
  #key = /** @type {HTMLInputElement} */ (byId("explain-key"));
  #bucket = /** @type {HTMLSelectElement} */ (byId("explain-bucket"));
  #onAnswer;
  /** @type {Palette?} */
  #palette = null;
  /** @type {Snapshot["buckets"]} */
  #buckets = null;
  #questions = 0;

  /** @param {(explanation: Explanation?) => void} onAnswer gets null if no answer is shown any more */
  constructor(onAnswer) {
    this.#onAnswer = onAnswer;
    this.#bucket.addEventListener("change", () => {
      this.#questions++;
      update(byId("explanation"));
      onAnswer(null);
    });
    byId("explain-form").addEventListener("submit", (event) => {
      event.preventDefault();
      void this.#ask();
    });
  }

  /**
   * @param {Snapshot} snapshot
   * @param {Palette} palette
   */
  show({ buckets }, palette) {
    if (buckets !== null) {
      const names = buckets.map(({ name }) => name).filter(mayRead);
      setOptions(this.#bucket, names, "default bucket");
      byId("explain-form").hidden = byId("explanation").hidden = names.length === 0;
      byId("explain-refused").hidden = names.length > 0;
      this.#buckets = buckets;
    }
    // An explanation is not fetched again, but its colours must follow those of the ring.
    for (const replica of byId("explanation").querySelectorAll(".replica"))
      replica.querySelector(".swatch")?.replaceWith(swatch(palette.of(replica.getAttribute("data-member") ?? "")));
    this.#palette = palette;
  }

  async #ask() {
    const question = ++this.#questions;
    const bucket = this.#bucket.value;
    /** @type {Explanation | Error} */
    const answer = await fetchExplanation(unescaped(this.#key.value), bucket).catch((error) => error);
    if (question !== this.#questions || this.#palette === null) return;
    if (answer instanceof Error) {
      update(byId("explanation"), html("p", {}, sign("bad"), readable(answer.message)));
      this.#onAnswer(null);
    } else {
      const isConsistent = this.#buckets?.find(({ name }) => name === bucket)?.conflict === "consistent";
      update(byId("explanation"), ...explanationElements(answer, isConsistent, this.#palette));
      this.#onAnswer(answer);
    }
  }
}
