// The strip below the ring, which magnifies the partitions around the cursor, and the ring's legend.

import { html, svg } from "./dom.js";
import { count } from "./format.js";

/** @import {Palette} from "./palette.js" */

/**
 * What the ring and the strip both show.
 * @typedef {object} RingScene
 * @property {number} partitions
 * @property {{name: string, owners: string[]}[]} tables one for each site
 * @property {Set<number>} moving
 * @property {string} movingWord A plan that is only drafted moves nothing yet.
 * @property {Set<number>} unavailable
 * @property {Set<string>} down
 * @property {Palette} palette
 */

export const STRIP_PARTITIONS = 32;

/**
 * @param {RingScene} scene
 * @param {number} partition
 */
export function describePartition({ tables, moving, movingWord, unavailable, down }, partition) {
  const owners = tables.map(({ name, owners: { [partition]: owner } }) =>
    [owner, name && `in ${name}`, down.has(owner) && "(down)"].filter(Boolean).join(" "),
  );
  return [
    `Partition ${count(partition)}`,
    `first owner ${owners.join(" and ")}`,
    moving.has(partition) && movingWord,
    unavailable.has(partition) && "unavailable",
  ]
    .filter(Boolean)
    .join(", ");
}

/**
 * @param {RingScene} scene
 * @param {number} partition
 * @param {number} x
 * @param {string?} marked
 */
function cell(scene, partition, x, marked) {
  const height = 16 / scene.tables.length;
  const boxes = scene.tables.map(({ owners: { [partition]: owner } }, i) => {
    const states = [scene.down.has(owner) && "down", marked && marked !== owner && "dimmed"];
    const classes = ["cell", scene.palette.of(owner), ...states].filter(Boolean).join(" ");
    return svg("rect", { class: classes, x: x + 1, y: 8 + i * height, width: 12, height, rx: 2 });
  });
  return svg(
    "g",
    { "data-partition": partition },
    svg("title", {}, describePartition(scene, partition)),
    ...boxes,
    scene.unavailable.has(partition) && svg("rect", { class: "unavailable", x: x + 1, y: 1, width: 12, height: 4 }),
    scene.moving.has(partition) && svg("path", { class: "moving", d: `M${x + 5} 0l5 3l-5 3z` }),
  );
}

/**
 * @param {RingScene} scene
 * @param {number} cursor a partition
 * @param {string?} marked a member
 */
export function ringDetail(scene, cursor, marked) {
  const shown = Math.min(STRIP_PARTITIONS, scene.partitions);
  const first = cursor - (cursor % shown);
  return [
    html(
      "p",
      "spread",
      html("span", {}, describePartition(scene, cursor)),
      html("span", "muted", `Close-up of ${count(first)}–${count(first + shown - 1)}`),
    ),
    svg(
      "svg",
      {
        class: "partitions",
        viewBox: `0 0 ${14 * STRIP_PARTITIONS} 26`,
        preserveAspectRatio: "none",
        "aria-hidden": "true",
      },
      ...Array.from({ length: shown }, (_, i) => cell(scene, first + i, 14 * i, marked)),
      svg("rect", { class: "cursor", x: 14 * (cursor - first), y: 6.7, width: 14, height: 18.6, rx: 3 }),
    ),
    html(
      "p",
      "muted",
      `Each track shows where one member is the first owner${scene.tables.length > 1 ? " in its site" : ""}.`,
      scene.down.size > 0 && " A hollow or red track is down or cut off.",
      scene.moving.size > 0 && " Arrowheads mark the partitions of the plan.",
      scene.unavailable.size > 0 && " Red blocks on the rim mark unavailable partitions.",
    ),
  ];
}
