// The panel of hot keys: the keys that get the most requests, with their owners and a remedy.

import { byId, html, update } from "./dom.js";
import { count, counted, escaped, percent } from "./format.js";
import { noAnswerNote, note, shortTable } from "./widgets.js";

/** @import {HotKey, Snapshot} from "./documents.js" */

const KEY_BYTES_SHOWN = 64;

/** @param {HotKey} key */
function nameOf(key) {
  const raw = atob(key.key_b64);
  return escaped(raw.slice(0, KEY_BYTES_SHOWN)) + (raw.length > KEY_BYTES_SHOWN ? "…" : "");
}

/** @param {Snapshot["hot"]} hot */
function partsOf(hot) {
  if (hot === "forbidden") return [note("Listing keys needs a token that also has the role `read` for their bucket.")];
  if (hot === null) return [note("The node did not send the hot keys.")];
  const requests = `${counted(hot.requests, "request")} in the last ${Math.round(hot.seconds)} s`;
  if (hot.keys.length === 0) return [note(`No key stands out among ${requests}.`), noAnswerNote(hot.unreachable)];
  const remedies = new Map(hot.keys.filter((key) => key.remedy !== "none").map((key) => [key.remedy, key.advice]));
  return [
    shortTable(
      ["Key", "Bucket", "Owners", "Remedy", "Share", "Gets", "Writes"],
      4,
      hot.keys.map((key) => [
        nameOf(key),
        key.bucket || "(default)",
        key.owners.join(", "),
        key.remedy,
        percent(key.share),
        count(key.gets),
        count(key.writes),
      ]),
    ),
    note(`The shares are of ${requests}.`),
    ...[...remedies].map(([remedy, advice]) => html("p", {}, `${remedy}: ${advice}`)),
    noAnswerNote(hot.unreachable),
  ];
}

/** @param {Snapshot} snapshot */
export function showHotKeys({ hot }) {
  update(byId("hot-body"), ...partsOf(hot));
}
