// The panel of background work: each member's scrubs, index builds and erasures.

import { byId, html, update } from "./dom.js";
import { bytes, duration, ifKnown, percent } from "./format.js";
import { noAnswerNote, note, shortTable, sign, withCode } from "./widgets.js";

/** @import {Snapshot, Tasks} from "./documents.js" */

/** @param {Tasks} tasks */
function pausePart({ members }) {
  const seconds = Math.max(0, ...members.map((member) => member.paused_seconds));
  const text = `Work that can wait is paused for ${duration(seconds)} more. \`kvctl tasks resume\` ends the pause.`;
  return seconds > 0 && html("p", {}, sign("warning"), ...withCode(text));
}

/** @param {Tasks} tasks */
function listPart({ members }) {
  const rows = members.flatMap(({ name, tasks }) =>
    tasks.map((task) => [
      name,
      task.subject ? `${task.kind} (${task.subject})` : task.kind,
      percent(task.share_done),
      task.state === "running" ? `${bytes(task.bytes_per_second)}/s` : task.state,
      ifKnown(task.seconds_left, duration),
    ]),
  );
  if (rows.length === 0) return note("No scrub, index build or erasure is under way.");
  return shortTable(["Member", "Task", "Done", "Reading", "Left"], 2, rows);
}

/** @param {Snapshot} snapshot */
export function showTasks({ tasks }) {
  const body = byId("tasks-body");
  if (tasks === null) update(body, note("The node did not send the tasks."));
  else update(body, pausePart(tasks), listPart(tasks), noAnswerNote(tasks.unreachable));
}
