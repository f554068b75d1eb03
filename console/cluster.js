// The Cluster page, which connects the headline and the panels.

import { fetchSnapshot } from "./api.js";
import { showChanges } from "./changes.js";
import { showConvergence } from "./convergence.js";
import { attributeAt, byId } from "./dom.js";
import { ExplainPanel } from "./explain.js";
import { showHeadline, showOutdated } from "./headline.js";
import { showHotKeys } from "./hot.js";
import { MembersPanel } from "./members.js";
import { COLOURS, Palette } from "./palette.js";
import { Poller } from "./poller.js";
import { RatesPanel } from "./rates.js";
import { RingPanel } from "./ring.js";
import { showSites } from "./sites.js";
import { showTasks } from "./tasks.js";

/** @import {Snapshot} from "./documents.js" */

// Figures of this age are greyed even if no request has failed, for example when a hidden tab comes back.
const OUTDATED_MS = 7000;

export class ClusterPage {
  #ring = new RingPanel();
  #members = new MembersPanel();
  #rates = new RatesPanel(byId("charts"), byId("rates-note"), "Whole cluster");
  #explain = new ExplainPanel((explanation) => this.#ring.markKey(explanation));
  /** @type {{snapshot: Snapshot, timeMs: number}?} */
  #latest = null;
  /** @type {string?} why the last refresh failed */
  #failure = null;
  /** @type {string?} "owner" or "rack", once the user has chosen */
  #colouring = null;
  /** @type {Poller<Snapshot>} */
  #poller = new Poller({
    fetch: (signal) => fetchSnapshot(this.#latest?.snapshot ?? null, signal),
    onAnswer: (snapshot) => {
      showHeadline(snapshot);
      this.#showPanels(snapshot);
      this.#latest = { snapshot, timeMs: Date.now() };
      this.#failure = null;
    },
    onFailure: (error) => {
      this.#failure = error.message;
      this.#checkAge();
    },
    onTick: () => this.#checkAge(),
  });

  constructor() {
    const panels = byId("panels");
    for (const type of ["pointerover", "focusin"])
      panels.addEventListener(type, (event) => this.#markMember(attributeAt(event, "data-member")));
    for (const type of ["pointerleave", "focusout"]) panels.addEventListener(type, () => this.#markMember(null));
    byId("colouring").addEventListener("click", (event) => {
      this.#colouring = attributeAt(event, "value") ?? this.#colouring;
      if (this.#latest !== null) this.#showPanels(this.#latest.snapshot);
    });
  }

  show() {
    this.#poller.start();
  }

  hide() {
    this.#poller.stop();
    document.body.classList.remove("stale");
  }

  /** @param {Snapshot} snapshot */
  #showPanels(snapshot) {
    const all = snapshot.status.members;
    const areRacksClearer = all.length > COLOURS && all.some((member) => member.rack !== all[0].rack);
    const chosen = this.#colouring ?? (areRacksClearer ? "rack" : "owner");
    for (const button of byId("colouring").querySelectorAll("button"))
      button.setAttribute("aria-pressed", String(button.value === chosen));
    const palette = new Palette(all, chosen === "rack");
    showSites(snapshot.status);
    this.#ring.show(snapshot, palette);
    this.#members.show(snapshot, palette);
    this.#rates.show(snapshot.history);
    this.#explain.show(snapshot, palette);
    showConvergence(snapshot);
    showChanges(snapshot, palette);
    showTasks(snapshot);
    showHotKeys(snapshot);
    byId("panels").hidden = false;
  }

  #checkAge() {
    const ageMs = this.#latest && Date.now() - this.#latest.timeMs;
    if (this.#failure === null && (ageMs ?? 0) < OUTDATED_MS) return;
    showOutdated(this.#failure, ageMs === null ? null : ageMs / 1000);
  }

  /** @param {string?} name */
  #markMember(name) {
    this.#ring.markMember(name);
    this.#members.markMember(name);
  }
}
