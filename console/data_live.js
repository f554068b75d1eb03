// A copy of a group's keys and previews, which a watch of the group keeps current.

import { listKeys, previewOf, waitForKey, watchGroup } from "./data_reads.js";
import { counted } from "./format.js";
import { RequestError } from "./request.js";

/** @import {Range} from "./data_reads.js" */

/** @typedef {{keys: string[], previews: Map<string, string>, status: string, notice?: string}} LiveRows */

const SHOWN_KEYS = 100;
const TOO_LARGE =
  "This group is too large to watch. A new highest key appears at once, but other changes take up to 15 seconds. " +
  "A longer prefix watches a part of the group.";

export class LiveGroup {
  #range;
  /** @type {Map<string, {slice: number, preview: string}>} The node's limit for a watch bounds its size. */
  #entries = new Map();
  /** @type {string | undefined} */
  #after;
  #isTooLarge = false;
  /** @type {string | undefined} */
  #highest;

  /** @param {Range} range */
  constructor(range) {
    this.#range = range;
  }

  /**
   * Returns the highest keys. After a failure or an abort, the next call goes on from the same cursor.
   * @param {boolean} waits for a change first
   * @param {AbortSignal} signal
   * @returns {Promise<LiveRows>}
   */
  async next(waits, signal) {
    if (this.#isTooLarge) return this.#scan(waits, signal);
    try {
      return await this.#watch(waits, signal);
    } catch (error) {
      if (!(error instanceof RequestError) || error.code !== "TOO_LARGE") throw error;
      this.#isTooLarge = true;
      this.#entries.clear();
      return this.#scan(false, signal);
    }
  }

  /** @type {(waits: boolean, signal: AbortSignal) => Promise<LiveRows>} */
  async #watch(waits, signal) {
    const { changes, replaced, after, more } = await watchGroup(this.#range, { after: this.#after, waits }, signal);
    for (const [key, { slice }] of this.#entries) if (replaced.includes(slice)) this.#entries.delete(key);
    for (const change of changes) {
      if (change.deleted) this.#entries.delete(atob(change.key_b64));
      else this.#entries.set(atob(change.key_b64), { slice: change.slice, preview: previewOf(change) });
    }
    this.#after = after;
    if (more) return this.#watch(false, signal);
    const keys = [...this.#entries.keys()].sort().slice(-SHOWN_KEYS).reverse();
    const previews = new Map(keys.map((key) => [key, this.#entries.get(key)?.preview ?? ""]));
    const part = keys.length < this.#entries.size ? `${keys.length} of ` : "";
    return { keys, previews, status: `Live: ${part}${counted(this.#entries.size, "key")}, highest first` };
  }

  /** @type {(waits: boolean, signal: AbortSignal) => Promise<LiveRows>} */
  async #scan(waits, signal) {
    if (waits) await waitForKey(this.#range, this.#highest, signal);
    const { keys, previews } = await listKeys(this.#range, { limit: SHOWN_KEYS, reverse: true }, signal);
    this.#highest = keys[0];
    return { keys, previews, status: `Live: up to ${SHOWN_KEYS} keys, highest first`, notice: TOO_LARGE };
  }
}
