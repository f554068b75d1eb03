// The ring panel. It draws one path for each member, and computes the paths only when the ring changes.

import { attributeAt, byId, svg, update } from "./dom.js";
import { compareNames, count, percent } from "./format.js";
import { STRIP_PARTITIONS, describePartition, ringDetail } from "./ring_detail.js";
import * as shapes from "./ring_shapes.js";
import { ownerTables } from "./sites.js";
import { note } from "./widgets.js";

/** @import {Explanation, Member, Ring, Snapshot} from "./documents.js" */
/** @import {Palette} from "./palette.js" */
/** @import {RingScene} from "./ring_detail.js" */
/** @typedef {{name: string, owned: number, lane: shapes.Lane, element: Element}} Track */

// A thinner track has no room for outlines, so it needs another style to stand out.
const THIN_WIDTH = 4;
const LABELLED_WIDTH_MIN = 9;
const LABEL_LENGTH_MAX = 5;
const CENTRE_LENGTH_MAX = 9;

/**
 * Names in a cluster usually differ at their ends, so this keeps the end.
 * @type {(name: string, length: number) => string}
 */
const shortened = (name, length) => (name.length <= length ? name : `…${name.slice(1 - length)}`);

/** @type {(name: string, lane: shapes.Lane) => Element} */
const label = (name, { radius, width }) =>
  svg("text", { class: "label", y: -radius, "font-size": Math.min(width, 12) }, shortened(name, LABEL_LENGTH_MAX));

/**
 * Names the racks where the tracks are too thin for the members' names.
 * @param {Member[]} members in the order of the tracks
 */
function rackLabels(members) {
  const lanes = shapes.lanesOf(members.length);
  if (lanes[0].width >= LABELLED_WIDTH_MIN) return [];
  return [...new Set(members.map((member) => member.rack))].flatMap((rack) => {
    const own = lanes.filter((_, i) => members[i].rack === rack);
    const lane = { radius: (own[0].radius + own[own.length - 1].radius) / 2, width: own.length * own[0].width };
    return lane.width >= LABELLED_WIDTH_MIN ? [label(rack, lane)] : [];
  });
}

/**
 * @param {Ring} ring
 * @param {string[]} names from the outside in
 * @returns {Track[]}
 */
function tracksOf(ring, names) {
  /** @type {Map<string, number[]>} */
  const owned = new Map(names.map((name) => [name, []]));
  for (const { owners } of ownerTables(ring)) owners.forEach((owner, partition) => owned.get(owner)?.push(partition));
  const counts = [...owned.values()].map((partitions) => shapes.countBySector(partitions, ring.partitions));
  const countMax = Math.max(...counts.map((ofMember) => Math.max(...ofMember)));
  return shapes.lanesOf(names.length).map((lane, i) => ({
    name: names[i],
    owned: owned.get(names[i])?.length ?? 0,
    lane,
    element: svg(
      "g",
      { "data-member": names[i] },
      svg("path", { class: "lane", d: shapes.circlePath(lane.radius), "stroke-width": lane.width }),
      svg("path", { class: "arcs", d: shapes.arcsPath(counts[i], countMax, lane) }),
      lane.width >= LABELLED_WIDTH_MIN && label(names[i], lane),
    ),
  }));
}

/** @param {[string, string][]} lines the class and the text of each line; the first is the large one */
const centreText = (lines) =>
  lines.map(([classes, text], i) =>
    svg("text", { class: classes, y: (i === 0 ? 0 : 9 + 20 * i) - 8 * (lines.length - 1) }, text),
  );

export class RingPanel {
  #picture = byId("ring-picture");
  /** @type {Ring?} */
  #ring = null;
  /** @type {Track[]} */
  #tracks = [];
  /** @type {Member[]} */
  #members = [];
  /** @type {RingScene?} */
  #scene = null;
  /** @type {Element[]} */
  #rim = [];
  /** @type {string?} */
  #marked = null;
  /** @type {Explanation?} */
  #key = null;
  #cursor = 0;

  constructor() {
    this.#picture.addEventListener("pointermove", (event) => this.#onPointer(event));
    this.#picture.addEventListener("pointerdown", (event) => this.#onPointer(event));
    this.#picture.addEventListener("keydown", (event) => this.#onKey(event));
    byId("ring-detail").addEventListener("pointerover", (event) => {
      const partition = attributeAt(event, "data-partition");
      if (partition !== null) this.#moveCursor(Number(partition));
    });
  }

  /**
   * @param {Snapshot} snapshot
   * @param {Palette} palette
   */
  show({ ring, status }, palette) {
    this.#members = [...status.members].sort((a, b) => compareNames(a.rack, b.rack) || compareNames(a.name, b.name));
    const names = this.#members.map((member) => member.name);
    if (ring !== this.#ring || names.join() !== this.#tracks.map((track) => track.name).join()) {
      this.#ring = ring;
      this.#tracks = ring ? tracksOf(ring, names) : [];
      byId("ring-tracks").replaceChildren(...this.#tracks.map((track) => track.element));
    }
    if (ring === null) {
      this.#scene = null;
      update(byId("ring-overlay"));
      update(byId("ring-detail"), note("The node did not send the ring."));
      return;
    }
    const moving = ring.moving_partitions ?? [];
    const unavailable = status.health?.unavailable_partitions ?? [];
    const down = new Set(this.#members.filter((member) => member.state === "down").map((member) => member.name));
    this.#scene = {
      partitions: ring.partitions,
      tables: ownerTables(ring),
      moving: new Set(moving),
      movingWord: status.stage === "planned" ? "to be moved" : "moving",
      unavailable: new Set(unavailable),
      down,
      palette,
    };
    this.#rim = [
      ...rackLabels(this.#members),
      svg("path", { class: "dial", d: shapes.dialPath() }),
      svg("path", { class: "moving", d: shapes.movingPath(shapes.countBySector(moving, ring.partitions)) }),
      svg("path", {
        class: "unavailable",
        d: shapes.unavailablePath(shapes.countBySector(unavailable, ring.partitions)),
      }),
    ];
    this.#moveCursor(this.#cursor);
  }

  /** @param {string?} name the member whose arcs stand out */
  markMember(name) {
    this.#marked = name;
    this.#draw();
  }

  /** @param {Explanation?} key */
  markKey(key) {
    this.#key = key;
    this.#moveCursor(key?.partition ?? this.#cursor);
  }

  /** @param {PointerEvent} event */
  #onPointer(event) {
    const box = this.#picture.getBoundingClientRect();
    const position = shapes.positionAt(event.clientX - box.x - box.width / 2, event.clientY - box.y - box.height / 2);
    if (attributeAt(event, "data-member") !== null)
      this.#moveCursor(Math.floor(position * (this.#ring?.partitions ?? 0)));
  }

  /** @param {KeyboardEvent} event */
  #onKey(event) {
    /** @type {Record<string, number | undefined>} */
    const steps = {
      ArrowRight: 1,
      ArrowUp: 1,
      ArrowLeft: -1,
      ArrowDown: -1,
      PageUp: STRIP_PARTITIONS,
      PageDown: -STRIP_PARTITIONS,
      Home: -Infinity,
      End: Infinity,
    };
    const step = steps[event.key];
    if (step === undefined || event.altKey || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    this.#moveCursor(this.#cursor + step);
  }

  /** @param {number} partition */
  #moveCursor(partition) {
    this.#cursor = Math.max(0, Math.min(partition, (this.#ring?.partitions ?? 1) - 1));
    this.#draw();
  }

  #draw() {
    const scene = this.#scene;
    if (scene === null) return;
    const marked = this.#tracks.find((track) => track.name === this.#marked);
    for (const { name, lane, element } of this.#tracks) {
      const classes = [
        "track",
        scene.palette.of(name),
        scene.down.has(name) && "down",
        lane.width < THIN_WIDTH && "thin",
        marked && (marked.name === name ? "marked" : "dimmed"),
      ]
        .filter(Boolean)
        .join(" ");
      if (element.getAttribute("class") !== classes) element.setAttribute("class", classes);
    }
    const { partitions } = scene;
    update(
      byId("ring-overlay"),
      ...this.#rim.map((element) => element.cloneNode(true)),
      svg("path", {
        class: "cursor",
        d: shapes.cursorPath(this.#cursor, partitions, this.#tracks[this.#tracks.length - 1].lane),
      }),
      ...this.#keyMarks(partitions),
      ...centreText(marked ? this.#linesOfMember(marked) : this.#linesOfRing(scene)),
    );
    update(byId("ring-detail"), ...ringDetail(scene, this.#cursor, marked?.name ?? null));
    this.#picture.setAttribute("aria-valuemax", String(partitions - 1));
    this.#picture.setAttribute("aria-valuenow", String(this.#cursor));
    this.#picture.setAttribute("aria-valuetext", describePartition(scene, this.#cursor));
  }

  /**
   * A label on the rim, and a dot on the track of each owner. The owners may differ in another epoch.
   * @param {number} partitions
   */
  #keyMarks(partitions) {
    if (this.#key === null) return [];
    const position = shapes.sectorMiddle(this.#key.partition, partitions);
    const replicas = this.#key.epoch === this.#ring?.epoch ? this.#key.replicas : [];
    const dots = this.#tracks
      .filter(({ name }) => replicas.some((replica) => replica.node === name && !replica.hint_for))
      .map(({ lane }) => shapes.pointAt(position, lane.radius))
      .map(({ x, y }) => svg("circle", { class: "holder", cx: x, cy: y, r: 5 }));
    return [svg("text", { class: "toned busy", ...shapes.pointAt(position, shapes.LABEL_RADIUS) }, "key"), ...dots];
  }

  /**
   * @param {Track} track
   * @returns {[string, string][]}
   */
  #linesOfMember({ name, owned }) {
    const share = this.#members.find((member) => member.name === name)?.share ?? 0;
    return [
      ["large", shortened(name, CENTRE_LENGTH_MAX)],
      ["medium", `first owner of ${count(owned)}`],
      ["medium", `${percent(share)} of all copies`],
    ];
  }

  /**
   * @param {RingScene} scene
   * @returns {[string, string][]}
   */
  #linesOfRing({ partitions, moving, movingWord, unavailable }) {
    /** @type {[string, string][]} */
    const lines = [
      ["large", count(partitions)],
      ["medium", partitions === 1 ? "partition" : "partitions"],
    ];
    if (unavailable.size > 0) lines.push(["medium toned bad", `${count(unavailable.size)} unavailable`]);
    if (moving.size > 0) lines.push(["medium toned busy", `${count(moving.size)} ${movingWord}`]);
    return lines;
  }
}
