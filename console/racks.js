// A large cluster is shown rack by rack. This file says which clusters are large, and groups their members.

// kvctl has the same limit, in tools/kvctl/text/summary_text.h.
const SHOWN_IN_FULL_MAX = 12;

/** @param {unknown[]} members */
export const isLarge = (members) => members.length > SHOWN_IN_FULL_MAX;

/**
 * The groups are in the order of their first items.
 * @template Item
 * @param {Item[]} items
 * @param {(item: Item) => string} keyOf
 */
export function grouped(items, keyOf) {
  /** @type {Map<string, Item[]>} */
  const groups = new Map();
  for (const item of items) {
    const group = groups.get(keyOf(item));
    if (group) group.push(item);
    else groups.set(keyOf(item), [item]);
  }
  return groups;
}

/**
 * Leaves out unknown values, and returns null if there are no others.
 * @template Item
 * @param {Item[]} items
 * @param {(item: Item) => number?} valueOf
 * @param {(a: number, b: number) => number} combine The default is the sum.
 */
export function combined(items, valueOf, combine = (a, b) => a + b) {
  const known = items.map(valueOf).filter((value) => value !== null);
  return known.length === 0 ? null : known.reduce((a, b) => combine(a, b));
}
