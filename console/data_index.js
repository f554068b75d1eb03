// The Data page's controls for the scan of an index, and that scan's form in the address.

import { mayMonitor } from "./caller.js";
import { html, setOptions, update } from "./dom.js";
import { labelled, VERBATIM } from "./forms.js";

/** @import {IndexQuery} from "./data_reads.js" */

/** @type {(id: string, placeholder?: string) => HTMLInputElement} */
const input = (id, placeholder = "any") =>
  /** @type {HTMLInputElement} */ (html("input", { id: `data-${id}`, placeholder, maxlength: 1024, ...VERBATIM }));

/** @type {(parameters: URLSearchParams) => IndexQuery | undefined} */
export function indexInAddress(parameters) {
  const [name, from, until] = ["index", "from", "until"].map((one) => parameters.get(one) ?? "");
  const reverse = parameters.get("reverse") === "true";
  return name ? { name, equal: parameters.getAll("equal"), from, until, reverse } : undefined;
}

/** @type {(query: IndexQuery, parameters: URLSearchParams) => void} */
export function addToAddress({ name, equal, ...others }, parameters) {
  parameters.set("index", name);
  for (const value of equal) parameters.append("equal", value);
  for (const [option, value] of Object.entries(others)) if (value) parameters.set(option, String(value));
}

export class IndexControls {
  #select = /** @type {HTMLSelectElement} */ (html("select", { id: "data-index", class: "field" }));
  #name = input("index-name", "(none)");
  #equal = [1, 2, 3].map((number) => input(`equal-${number}`));
  #from = input("from");
  #until = input("until");
  #order = /** @type {HTMLSelectElement} */ (
    html("select", { id: "data-order", class: "field" }, new Option("Ascending"), new Option("Descending"))
  );
  #options = html(
    "div",
    { id: "data-index-options" },
    ...[...this.#equal, this.#from, this.#until].map((control) => labelled("", control)),
    labelled("Order", this.#order),
  );
  // Only the role monitor may list the indexes, so other tokens type a name.
  #choice = labelled("Index", mayMonitor() ? this.#select : this.#name);
  elements = [this.#choice, this.#options];

  /** @type {string[]} the names of the chosen index's fields. It is empty if they are unknown. */
  fields = [];

  /** @param {(query: IndexQuery | undefined) => void} onChoose */
  constructor(onChoose) {
    this.#select.addEventListener("change", () =>
      onChoose(indexInAddress(new URLSearchParams({ index: this.#select.value }))),
    );
    this.#order.addEventListener("change", () => this.#order.form?.requestSubmit());
    for (const element of this.elements) element.addEventListener("input", () => this.#label());
  }

  /** @returns {IndexQuery | undefined} what the user has entered */
  get query() {
    const name = this.#name.value.trim();
    if (name === "") return undefined;
    const equal = this.#equal.map(({ value }) => value).filter(Boolean);
    return { name, equal, from: this.#from.value, until: this.#until.value, reverse: this.#order.selectedIndex === 1 };
  }

  /** @param {IndexQuery} [query] */
  fill(query) {
    this.#name.value = query?.name ?? "";
    this.#equal.forEach((control, i) => (control.value = query?.equal[i] ?? ""));
    this.#from.value = query?.from ?? "";
    this.#until.value = query?.until ?? "";
    this.#order.selectedIndex = query?.reverse ? 1 : 0;
  }

  /** @param {Record<string, string[]>} indexes of the bucket */
  offer(indexes) {
    const chosen = this.#name.value;
    const names = new Set(["", ...Object.keys(indexes), chosen]);
    setOptions(this.#select, [...names], "(none)");
    this.#select.value = chosen;
    this.#choice.toggleAttribute("hidden", mayMonitor() && names.size === 1);
    this.fields = Object.hasOwn(indexes, chosen) ? indexes[chosen].map((field) => field.split(":")[0]) : [];
    this.#label();
  }

  #label() {
    const isChosen = this.#name.value.trim() !== "";
    this.#options.toggleAttribute("hidden", !isChosen);
    const names = this.fields.length > 0 ? this.fields : ["Field 1", "Field 2", "Field 3"];
    /** @type {(control: Element, text: string) => void} */
    const label = (control, text) => update(/** @type {Element} */ (control.previousElementSibling), text);
    const open = this.#equal.findIndex(({ value }) => value === "");
    this.#equal.forEach((control, i) => {
      control.parentElement?.toggleAttribute("hidden", i >= names.length && control.value === "");
      label(control, `${names[i] ?? `Field ${i + 1}`} equals`);
      const followsGap = isChosen && open >= 0 && i > open && control.value !== "";
      control.setCustomValidity(followsGap ? `Give a value for ${names[open]} too. The index sorts by it first.` : "");
    });
    label(this.#from, names[open] ? `${names[open]} from` : "From");
    label(this.#until, names[open] ? `${names[open]} until` : "Until");
  }
}
