// The Buckets page's list of indexes, with each member's progress and skipped keys.

import { mayRead } from "./caller.js";
import { html } from "./dom.js";
import { compareNames, count, listed, readable } from "./format.js";
import { meter, noAnswerNote, note, shortTable, sign } from "./widgets.js";

/** @import {Bucket, IndexProgress, Transfers} from "./documents.js" */

/** @param {IndexProgress} [progress] A member reports none until it has the ring with the index. */
function cellsOf(progress) {
  if (!progress) return [html("span", {}, sign("unknown"), "not begun"), "–", "–"];
  const { ready, share_done: share, keys, skipped } = progress;
  const building = `${progress.failure ? "failing" : "building"}, ${Math.floor(100 * share)}%`;
  const state = ready ? [sign("good"), "ready"] : [sign("busy"), building, meter(share)];
  return [html("span", {}, ...state), count(keys), count(skipped)];
}

/** @type {(bucket: string, index: string, fields: string[], transfers: Transfers?) => Element} */
function indexElement(bucket, index, fields, transfers) {
  const members = (transfers?.members ?? []).map(({ name, indexes }) => ({
    name,
    progress: indexes?.find((one) => one.bucket === bucket && one.index === index),
  }));
  // The table has only a few rows, so the members that are not ready come first.
  members.sort((a, b) => Number(!!a.progress?.ready) - Number(!!b.progress?.ready) || compareNames(a.name, b.name));
  const rows = members.map(({ name, progress }) => [name, ...cellsOf(progress)]);
  const example = members.find(({ progress }) => progress?.skipped)?.progress?.skipped_example;
  const href = `#/data?${new URLSearchParams({ bucket, index })}`;
  const title = mayRead(bucket) ? html("a", { href }, index) : index;
  return html(
    "li",
    {},
    html("h3", {}, title, ` of ${bucket || "the default bucket"}`),
    html("p", "muted", `Sorted by ${listed(fields)}`),
    rows.length > 0 && shortTable(["Member", "State", "Keys", "Skipped"], 2, rows),
    example && html("p", "muted", `For example, ${readable(example)}.`),
  );
}

/** @type {(buckets: Bucket[], transfers: Transfers?) => import("./dom.js").Child[]} */
export function indexElements(buckets, transfers) {
  const items = buckets.flatMap(({ name, indexes = {} }) =>
    Object.entries(indexes).map(([index, fields]) => indexElement(name, index, fields, transfers)),
  );
  if (items.length === 0) return [note("No bucket has an index. `kvctl index create` creates one.")];
  const counts = "Each member counts only its own keys.";
  return [
    html("ul", {}, ...items),
    note(transfers ? counts : "The node did not send the members' progress."),
    noAnswerNote(transfers?.unreachable ?? []),
  ];
}
