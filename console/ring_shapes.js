// The geometry of the ring, as SVG path data around the origin.
//
// Thousands of interleaved partitions can't be told apart on one circle. So each member has a circular track,
// and the ring is cut into sectors. A member's arc in a sector is thicker the more partitions it owns there.

const SECTORS_MAX = 128;
const OUTER_RADIUS = 220;
const INNER_RADIUS = 96;
const TRACK_WIDTH_MAX = 36;
// The tracks' names stand in a gap at the top, where the token space begins and ends.
const GAP_ANGLE = 0.3;
const SWEEP_ANGLE = 2 * Math.PI - GAP_ANGLE;

/** @typedef {{radius: number, width: number}} Lane The radius is that of its middle. */

/**
 * @param {number} position on the ring, from 0 to 1, clockwise from the top
 * @param {number} radius
 */
export function pointAt(position, radius) {
  const angle = GAP_ANGLE / 2 + position * SWEEP_ANGLE;
  return { x: (radius * Math.sin(angle)).toFixed(2), y: (-radius * Math.cos(angle)).toFixed(2) };
}

/**
 * The inverse of pointAt. Points in the gap give the nearest end of the ring.
 * @param {number} x
 * @param {number} y
 */
export function positionAt(x, y) {
  const angle = Math.PI - Math.atan2(x, y);
  return Math.min(Math.max((angle - GAP_ANGLE / 2) / SWEEP_ANGLE, 0), 1);
}

/** @type {(position: number, radius: number) => string} */
function at(position, radius) {
  const { x, y } = pointAt(position, radius);
  return `${x} ${y}`;
}

/** @type {(from: number, to: number, radius: number) => string} */
function arcTo(from, to, radius) {
  const isLarge = Math.abs(to - from) * SWEEP_ANGLE > Math.PI;
  return `A${radius.toFixed(2)} ${radius.toFixed(2)} 0 ${Number(isLarge)} ${Number(to > from)} ${at(to, radius)}`;
}

/** @type {(from: number, to: number, inner: number, outer: number) => string} */
function band(from, to, inner, outer) {
  // Straight edges are much faster to draw, and look the same on a short arc.
  if (to - from < 0.01) return `M${at(from, outer)}L${at(to, outer)} ${at(to, inner)} ${at(from, inner)}Z`;
  return `M${at(from, outer)}${arcTo(from, to, outer)}L${at(to, inner)}${arcTo(to, from, inner)}Z`;
}

/** @param {number} radius */
export const circlePath = (radius) => `M${at(0, radius)}${arcTo(0, 1, radius)}`;

/**
 * The lanes of so many tracks, from the outside in.
 * @param {number} tracks
 * @returns {Lane[]}
 */
export function lanesOf(tracks) {
  const pitch = Math.min((OUTER_RADIUS - INNER_RADIUS) / tracks, TRACK_WIDTH_MAX);
  const width = pitch * (pitch < 4 ? 1 : 0.88);
  return Array.from({ length: tracks }, (_, i) => ({ radius: OUTER_RADIUS - (i + 0.5) * pitch, width }));
}

/**
 * How many of these partitions lie in each sector.
 * @param {number[]} some
 * @param {number} partitions of the whole ring
 */
export function countBySector(some, partitions) {
  const counts = new Uint32Array(Math.min(partitions, SECTORS_MAX));
  for (const partition of some) counts[Math.floor((partition * counts.length) / partitions)] += 1;
  return counts;
}

/**
 * Joins one shape for each sector that is not empty.
 * @param {Uint32Array} counts
 * @param {(from: number, to: number, count: number) => string} shape
 */
function sectorsPath(counts, shape) {
  const margin = 0.1 / SECTORS_MAX;
  const size = 1 / counts.length;
  return Array.from(counts, (count, i) =>
    count === 0 ? "" : shape(i * size + margin, (i + 1) * size - margin, count),
  ).join("");
}

/**
 * @param {Uint32Array} counts
 * @param {number} countMax the count that fills the lane
 * @param {Lane} lane
 */
export function arcsPath(counts, countMax, { radius, width }) {
  return sectorsPath(counts, (from, to, count) => {
    const half = Math.max((width * count) / countMax, 0.8) / 2;
    return band(from, to, radius - half, radius + half);
  });
}

/**
 * Arrowheads around the ring, for the sectors with moving partitions.
 * @param {Uint32Array} counts
 */
export function movingPath(counts) {
  return sectorsPath(counts, (from, to) => {
    const middle = (from + to) / 2;
    const half = 0.0019;
    const [base, tip, top] = [11, 14, 17].map((offset) => OUTER_RADIUS + offset);
    return `M${at(middle - half, base)}L${at(middle + half, tip)} ${at(middle - half, top)}Z`;
  });
}

/**
 * Blocks around the ring, for the sectors with unavailable partitions.
 * @param {Uint32Array} counts
 */
export const unavailablePath = (counts) =>
  sectorsPath(counts, (from, to) => band(from, to, OUTER_RADIUS + 2, OUTER_RADIUS + 9));

/** A circle with a tick at each sixteenth of the token space. */
export function dialPath() {
  const ticks = Array.from(
    { length: 17 },
    (_, i) => `M${at(i / 16, OUTER_RADIUS + 5)}L${at(i / 16, OUTER_RADIUS + 10)}`,
  );
  return circlePath(OUTER_RADIUS + 5) + ticks.join("");
}

/**
 * The position of the middle of the sector that contains a partition.
 * @param {number} partition
 * @param {number} partitions
 */
export function sectorMiddle(partition, partitions) {
  const sectors = Math.min(partitions, SECTORS_MAX);
  return (Math.floor((partition * sectors) / partitions) + 0.5) / sectors;
}

/**
 * The outline of the sector that contains a partition, across all lanes.
 * @param {number} partition
 * @param {number} partitions
 * @param {Lane} innermost
 */
export function cursorPath(partition, partitions, innermost) {
  const middle = sectorMiddle(partition, partitions);
  const half = 0.5 / Math.min(partitions, SECTORS_MAX);
  return band(middle - half, middle + half, innermost.radius - innermost.width / 2 - 3, OUTER_RADIUS + 5);
}

export const LABEL_RADIUS = OUTER_RADIUS + 25;
