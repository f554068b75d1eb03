// The Data page's writes. Each is based on the state that the user has seen, and throws a Conflict if that is outdated.
//
// A consistent bucket checks the condition itself. In other buckets the key is read again just before the write. The
// write still carries the context that the user has seen, so a put in between becomes a sibling. After an update in
// between, the node refuses the write.

import { shortKey, toArray } from "./data_bytes.js";
import { sendOnce } from "./data_operations.js";
import { entriesOf, fitsUrl, queryOf, readKey, runInBatch, TIMEOUT_MS, VALUE_BYTES_MAX } from "./data_reads.js";
import { FieldError } from "./forms.js";
import { RequestError } from "./request.js";

/** @import {AskToRepeat} from "./data_operations.js" */
/** @import {KeyState} from "./data_reads.js" */
/** @typedef {import("./data_reads.js").Place & {askToRepeat?: AskToRepeat}} Place */

// An edit may move the expiry this far before a second write corrects it.
const DRIFT_MS_MAX = 1000;
// If the browser's clock is ahead, the value must still live until its expiry is corrected.
const KEPT_TTL_MS_MIN = 60000;

export class Conflict extends Error {
  /**
   * @param {string} message
   * @param {KeyState} present
   */
  constructor(message, present) {
    super(message);
    this.present = present;
  }
}

/**
 * @param {KeyState} seen
 * @param {KeyState} present
 */
function changed(seen, present) {
  const hasExpired = seen.lastExpiresMs !== null && seen.lastExpiresMs <= Date.now();
  const gone = hasExpired ? "This key has expired" : "This key has been deleted or has expired";
  const what = present.values.length === 0 ? gone : "Somebody else has changed this key";
  return new Conflict(`${what} since you read it, so nothing was written.`, present);
}

/**
 * A context can change while the key doesn't, so it counts only if a part of the value is unknown.
 * @param {KeyState} state
 */
export const contentOf = ({ type, values, entries, expiresMs, isCut, context }) =>
  JSON.stringify([type, values, [...entries], expiresMs, isCut && context]);

/** @type {(seen: KeyState, present: KeyState) => boolean} */
const hasOnlyLostSiblings = (seen, present) =>
  seen.expiresMs !== null &&
  seen.expiresMs <= Date.now() &&
  present.values.length > 0 &&
  present.values.length < seen.values.length &&
  present.lastExpiresMs === seen.lastExpiresMs &&
  present.values.every((value) => seen.values.includes(value));

/**
 * @param {Place} place
 * @param {KeyState} seen
 */
async function checkUnchanged(place, seen) {
  if (seen.revision !== null) return;
  const present = await readKey(place);
  if (contentOf(present) !== contentOf(seen) && !hasOnlyLostSiblings(seen, present)) throw changed(seen, present);
}

/**
 * The user may repeat a write much later. With the returned place, it is repeated only while the key allows that.
 * @param {Place} place
 * @param {(present: KeyState) => boolean} allowsRepetition
 * @returns {Place}
 */
function checkingRepetitions(place, allowsRepetition) {
  const ask = place.askToRepeat;
  if (ask === undefined) return place;
  /** @type {AskToRepeat} */
  const askToRepeat = async (error) => {
    await ask(error);
    const present = await readKey(place).catch(() => null);
    if (present === null) return askToRepeat(error);
    const what = present.values.length === 0 ? "has been deleted or has expired" : "has changed";
    if (!allowsRepetition(present))
      throw new Conflict(`This key ${what} since your first Save, so that was not repeated.`, present);
  };
  return { ...place, askToRepeat };
}

/** @param {Place} place */
const whileKeyExists = (place) => checkingRepetitions(place, ({ values }) => values.length === 1);

/**
 * @param {Place} place
 * @param {KeyState} seen
 * @param {Promise<any>} write
 */
const conditional = (place, seen, write) =>
  write.catch(async (error) => {
    const isFalse = error instanceof RequestError && error.code === "CONDITION_FAILED";
    throw isFalse ? changed(seen, await readKey(place)) : error;
  });

/**
 * @param {Place} place
 * @param {object[]} ops
 * @param {KeyState} [seen] Its revision is the condition, if it has one.
 */
function sendUpdate(place, ops, seen) {
  const json = { key_b64: btoa(place.key), ops, if_revision: seen?.revision ?? undefined };
  const options = { query: { bucket: place.bucket || null }, json, timeoutMs: TIMEOUT_MS };
  const update = sendOnce("POST", "update", options, place.askToRepeat);
  return seen ? conditional(place, seen, update) : update;
}

/**
 * Sends a put, or without a value a delete.
 * @param {Place} place
 * @param {KeyState} seen
 * @param {{value?: string, ttl?: string?}} content
 */
function sendWrite(place, seen, { value, ttl }) {
  const method = value === undefined ? "DELETE" : "PUT";
  if (!fitsUrl(place)) {
    const put = value === undefined ? {} : { value_b64: btoa(value), ttl: ttl ?? undefined };
    return conditional(place, seen, runInBatch(place, { op: method.toLowerCase(), context: seen.context, ...put }));
  }
  const options = {
    query: { ...queryOf(place), ttl },
    headers: { "Ringkv-Context": seen.context },
    body: value === undefined ? undefined : toArray(value),
    timeoutMs: TIMEOUT_MS,
  };
  return conditional(place, seen, sendOnce(method, "kv", options, place.askToRepeat));
}

/**
 * Returns the key's state after a write in a bucket without conditions. A failure of this read is not the write's.
 * @param {Place} place
 * @param {KeyState} seen
 */
const readBack = async (place, seen) => (seen.revision === null ? readKey(place).catch(() => null) : null);

/** @param {string?} ttl */
const expiryOperations = (ttl) => (ttl === null ? [] : [ttl === "never" ? { op: "persist" } : { op: "expire", ttl }]);

/**
 * A put takes only a ttl, which depends on the browser's clock and can't say "never". This corrects the result.
 * @param {Place} place
 * @param {KeyState?} present
 * @param {number?} expiresMs null for never
 */
async function correctExpiry(place, present, expiresMs) {
  const written = "Your value was written, but its expiry may be wrong";
  if (present === null) throw new Error(`${written}, because the key could not be read again.`);
  if (present.values.length === 0 || Math.abs((present.expiresMs ?? 0) - (expiresMs ?? 0)) <= DRIFT_MS_MAX) return;
  // An update would replace the siblings.
  if (present.values.length > 1) throw new Conflict(`${written}. Somebody else wrote the key too.`, present);
  const operation = expiresMs === null ? { op: "persist" } : { op: "expire", expires_at_ms: expiresMs };
  await sendUpdate(whileKeyExists(place), [operation]).catch((error) => {
    throw new Error(`${written}: ${error.message}`);
  });
}

/**
 * @param {Place} place
 * @param {KeyState} seen
 * @param {{value: string, ttl: string?}} draft A ttl of null keeps the expiry.
 */
export async function saveValue(place, seen, { value, ttl }) {
  if (seen.isCut || seen.type !== "string")
    throw new Error(`The key now holds a ${seen.isCut ? "large value" : seen.type}, which this form can't replace.`);
  if (seen.revision !== null) {
    const set = { op: "set", value_b64: btoa(value), keep_ttl: seen.values.length > 0 };
    await sendUpdate(place, [set, ...expiryOperations(ttl)], seen);
    return;
  }
  await checkUnchanged(place, seen);
  const keepsExpiry = ttl === null && seen.values.length > 0;
  const keptMs = keepsExpiry ? seen.lastExpiresMs : null;
  const remaining = keptMs === null ? null : `${Math.max(keptMs - Date.now(), KEPT_TTL_MS_MIN)}ms`;
  /** @param {KeyState} state */
  const hasValue = (state) => state.values.includes(value.slice(0, VALUE_BYTES_MAX));
  const checked = checkingRepetitions(place, (state) => contentOf(state) === contentOf(seen) || hasValue(state));
  await sendWrite(checked, seen, { value, ttl: ttl === "never" ? null : (ttl ?? remaining) });
  const present = await readBack(place, seen);
  if (present?.values.length && !hasValue(present))
    throw new Conflict("Your value was written, but another write has replaced it.", present);
  if (keepsExpiry || ttl === "never") await correctExpiry(place, present, keptMs);
}

/**
 * @param {Place} place
 * @param {KeyState} seen
 */
export async function deleteKey(place, seen) {
  await checkUnchanged(place, seen);
  await sendWrite(place, seen, {});
  const present = await readBack(place, seen);
  if (present?.values.length) throw new Conflict("Somebody else wrote this key meanwhile. That value stays.", present);
}

/**
 * An update would create a key that is gone, without its expiry. It would also replace siblings that the user has not
 * seen.
 * @param {Place} place
 * @param {KeyState} seen
 */
async function readForUpdate(place, seen) {
  const present = await readKey(place);
  if (present.values.length === 0) throw changed(seen, present);
  if (present.values.length > 1) throw new Error("The key has siblings now. Merge them first.");
  return present;
}

/**
 * @param {Place} place
 * @param {KeyState} seen
 * @param {string} amount a decimal number, which may have more digits than a JavaScript number
 */
export async function increment(place, seen, amount) {
  await readForUpdate(place, seen);
  await sendUpdate(whileKeyExists(place), [{ op: "incr", by: amount }]);
}

/**
 * @param {Place} place
 * @param {KeyState} seen
 * @param {string} ttl
 */
export async function changeExpiry(place, seen, ttl) {
  const present = await readForUpdate(place, seen);
  if (present.expiresMs !== seen.expiresMs) throw changed(seen, present);
  await sendUpdate(whileKeyExists(place), expiryOperations(ttl), present);
}

/**
 * Adds a member to a set, or removes one. These operations merge with concurrent ones, so they have no condition.
 * @param {Place} place
 * @param {KeyState} seen
 * @param {{op: "sadd" | "srem", name: string}} change
 */
export async function changeMember(place, seen, { op, name }) {
  if (op === "sadd") await readForUpdate(place, seen);
  await sendUpdate(whileKeyExists(place), [{ op, member_b64: btoa(name) }]);
}

export const fieldExists = () => new FieldError("field", "The hash already has this field.");

/**
 * Sets or removes one field of a hash. Changes of other fields are no conflict.
 * @param {Place} place
 * @param {KeyState} seen
 * @param {{name: string, value: string?}} field A value of null removes it.
 */
export async function changeField(place, seen, { name, value }) {
  const before = seen.entries.get(name);
  const present = await readKey(place);
  if (before === undefined && present.entries.has(name)) throw fieldExists();
  if (present.values.length === 0 || present.entries.get(name) !== before) throw changed(seen, present);
  const field_b64 = btoa(name);
  const change =
    value === null
      ? { op: "hdel", field_b64 }
      : { op: "hset", field_b64, value_b64: btoa(value), if_absent: before === undefined };
  // Without a condition, only a read in the same update shows what it has replaced. That read can't be cut off.
  const readsFirst = before !== undefined && present.revision === null && !present.isCut;
  const checked = checkingRepetitions(
    place,
    ({ values, entries }) => values.length > 0 && [before, value].includes(entries.get(name)),
  );
  const answer = await sendUpdate(checked, readsFirst ? [{ op: "read" }, change] : [change], present);
  if (before === undefined && answer.results[0] === "0") throw fieldExists();
  const replaced = readsFirst ? entriesOf(answer.values?.[0] ?? {}).get(name) : before;
  if (replaced === undefined || replaced === before) return;
  const message = `Your change has replaced a value that somebody else had just written: ${shortKey(replaced)}`;
  throw new Conflict(message, await readKey(place).catch(() => present));
}

/**
 * Refuses a key that exists.
 * @param {Place} place
 * @param {{type: string, name: string, value: string, ttl: string?}} draft `name` is the first field or member.
 */
export async function createKey(place, { type, name, value, ttl }) {
  const seen = await readKey(place);
  if (seen.values.length > 0) throw new FieldError("key", "This key exists already, so nothing was written.");
  if (type === "string") return saveValue(place, seen, { value, ttl });
  const first =
    type === "set"
      ? { op: "sadd", member_b64: btoa(name) }
      : { op: "hset", field_b64: btoa(name), value_b64: btoa(value), if_absent: true };
  const answer = await sendUpdate(place, [first, ...expiryOperations(ttl)], seen);
  if (answer.results[0] === "0") throw new Error("Somebody else has just created this key with the same entry.");
}
