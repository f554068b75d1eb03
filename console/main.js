// Connects the panels, and refreshes them while the page is visible.

import { AccessError, fetchSnapshot } from "./api.js";
import { showChanges } from "./changes.js";
import { showConvergence } from "./convergence.js";
import { attributeAt, byId } from "./dom.js";
import { ExplainPanel } from "./explain.js";
import { showHeadline, showOutdated } from "./headline.js";
import { showHotKeys } from "./hot.js";
import { Login } from "./login.js";
import { MembersPanel } from "./members.js";
import { COLOURS, Palette } from "./palette.js";
import { RatesPanel } from "./rates.js";
import { RingPanel } from "./ring.js";
import { showSites } from "./sites.js";

/** @import {Snapshot} from "./documents.js" */

const REFRESH_MS = 2000;
// Figures of this age are greyed even if no request has failed, for example when a hidden tab comes back.
const OUTDATED_MS = 7000;

const login = new Login();
const ring = new RingPanel();
const members = new MembersPanel();
const rates = new RatesPanel();
const explain = new ExplainPanel((explanation) => ring.markKey(explanation));

/** @type {{snapshot: Snapshot, timeMs: number}?} */
let latest = null;
/** @type {string?} why the last refresh failed */
let failure = null;
/** @type {string?} "owner" or "rack", once the user has chosen */
let colouring = null;
let isRefreshing = false;

/** @param {Snapshot} snapshot */
function showPanels(snapshot) {
  const all = snapshot.status.members;
  const areRacksClearer = all.length > COLOURS && all.some((member) => member.rack !== all[0].rack);
  const chosen = colouring ?? (areRacksClearer ? "rack" : "owner");
  for (const button of byId("colouring").querySelectorAll("button"))
    button.setAttribute("aria-pressed", String(button.value === chosen));
  const palette = new Palette(all, chosen === "rack");
  showSites(snapshot.status);
  ring.show(snapshot, palette);
  members.show(snapshot, palette);
  rates.show(snapshot.history);
  explain.show(snapshot, palette);
  showConvergence(snapshot);
  showChanges(snapshot, palette);
  showHotKeys(snapshot);
  byId("panels").hidden = false;
}

function checkAge() {
  const ageMs = latest && Date.now() - latest.timeMs;
  if (failure === null && (ageMs ?? 0) < OUTDATED_MS) return;
  showOutdated(failure ?? `${location.host} has not answered yet`, ageMs === null ? null : ageMs / 1000);
}

async function refresh() {
  if (login.isAsking) return;
  checkAge();
  if (document.hidden || isRefreshing) return;
  isRefreshing = true;
  /** @type {Snapshot | Error} */
  const answer = await fetchSnapshot(latest?.snapshot ?? null).catch((error) => error);
  isRefreshing = false;
  if (answer instanceof AccessError) {
    login.ask(answer.message);
    return;
  }
  if (answer instanceof Error) {
    failure = answer.message;
    checkAge();
    return;
  }
  showHeadline(answer);
  showPanels(answer);
  latest = { snapshot: answer, timeMs: Date.now() };
  failure = null;
}

/** @param {string?} name */
function markMember(name) {
  ring.markMember(name);
  members.markMember(name);
}

for (const type of ["pointerover", "focusin"])
  byId("panels").addEventListener(type, (event) => markMember(attributeAt(event, "data-member")));
for (const type of ["pointerleave", "focusout"]) byId("panels").addEventListener(type, () => markMember(null));

byId("colouring").addEventListener("click", (event) => {
  colouring = attributeAt(event, "value") ?? colouring;
  if (latest !== null) showPanels(latest.snapshot);
});

document.addEventListener("visibilitychange", refresh);
setInterval(refresh, REFRESH_MS);
void refresh();
