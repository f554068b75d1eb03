// The Data page's gets, scans and waits. Keys and values are strings with one character for each byte.

import { decoded, parsed, shownText } from "./data_bytes.js";
import { request, RequestError, requestJson } from "./request.js";

/** @typedef {{bucket: string, key: string}} Place */

/**
 * @typedef {object} KeyState
 * @property {"string" | "hash" | "set"} type
 * @property {string[]} values It is empty if the key is absent. More than one are siblings.
 * @property {number[]} sizes of the whole values
 * @property {boolean} isCut
 * @property {Map<string, string>} entries the loaded fields of a hash, or the members of a set with empty values
 * @property {number} entryCount
 * @property {string} context
 * @property {number?} revision Only a consistent bucket has revisions.
 * @property {number?} expiresMs of the sibling that expires first
 * @property {number?} lastExpiresMs of the one that expires last, which a merge keeps
 */

export const VALUE_BYTES_MAX = 64 * 1024;
export const ENTRIES_SHOWN_MAX = 1000;
// A hash or set is read whole if its entries are so large that fewer of them fit.
const ENTRIES_BYTES_MAX = 16 * 1024 * 1024;
// Proxies refuse a URL of more than 8 KiB, so a longer key goes into the body of a batch.
const URL_KEY_BYTES_MAX = 4096;
// The node answers within its own limit of 5 s, and that answer says more than a broken connection.
export const TIMEOUT_MS = 8000;
const WAIT_S = 15;
// A scan's page can be short or empty, so one list takes several. This many are asked for before the user decides.
const SCANS_PER_LIST_MAX = 20;
const PREVIEW_BYTES = 80;
const INDEX_PREVIEW_BYTES = 4096;
const FOLLOW_PAUSE_MS = 500;
const RETRY_PAUSE_MS = 2000;

/** @param {string} raw */
const urlBase64 = (raw) => btoa(raw).replaceAll("+", "-").replaceAll("/", "_");

/**
 * The key goes into the query, because a browser would normalise a path such as "a/../b".
 * @param {Place} place
 */
export const queryOf = ({ bucket, key }) => ({ bucket: bucket || null, key_b64: urlBase64(key) });

/** @param {{fields_b64?: Record<string, string>, members_b64?: string[]}} value */
export function entriesOf({ fields_b64 = {}, members_b64 = [] }) {
  const pairs = [...Object.entries(fields_b64), ...members_b64.map((member) => [member, ""])];
  const entries = pairs.map(([name, value]) => /** @type {[string, string]} */ ([atob(name), atob(value)]));
  return new Map(entries.sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** @param {Place} place */
export const fitsUrl = ({ key }) => key.length <= URL_KEY_BYTES_MAX;

/**
 * Runs one operation on a key that does not fit into a URL, and returns its result.
 * @param {Place} place
 * @param {{op: string} & Record<string, unknown>} operation
 * @param {AbortSignal} [signal]
 */
export async function runInBatch({ bucket, key }, operation, signal) {
  const options = { query: { bucket: bucket || null }, json: { ops: [{ ...operation, key_b64: btoa(key) }] } };
  const [result] = (await requestJson("POST", "batch", { ...options, timeoutMs: TIMEOUT_MS, signal })).results;
  if (result.error && result.error.code !== "NOT_FOUND") throw new RequestError(result.status, result.error);
  return result;
}

/**
 * Returns a get's document, with what its headers add.
 * @type {(place: Place, valueBytes: number, signal?: AbortSignal) => Promise<any>}
 */
async function fetchKey(place, valueBytes, signal) {
  if (!fitsUrl(place)) return runInBatch(place, { op: "get" }, signal);
  const query = { ...queryOf(place), format: "json", value_bytes: valueBytes };
  const response = await request("GET", "kv", { query, accept: [404], timeoutMs: TIMEOUT_MS, signal });
  const body = await response.json();
  if (!response.ok && body.error?.code !== "NOT_FOUND") throw new Error(`${location.host} answered 404`);
  const lacksEntries = body.type && body.truncated && entriesOf(body).size < ENTRIES_SHOWN_MAX;
  if (lacksEntries && valueBytes < ENTRIES_BYTES_MAX) return fetchKey(place, ENTRIES_BYTES_MAX, signal);
  const { headers } = response;
  const lastExpiresMs = Number(headers.get("Ringkv-Last-Expires-At")) || null;
  return { context: headers.get("Ringkv-Context"), revision: headers.has("ETag") ? 0 : null, lastExpiresMs, ...body };
}

/**
 * @param {Place} place
 * @param {AbortSignal} [signal]
 * @returns {Promise<KeyState>}
 */
export async function readKey(place, signal) {
  const body = await fetchKey(place, VALUE_BYTES_MAX, signal);
  /** @type {string[]} */
  const values = (body.values ?? []).map(atob);
  const entries = entriesOf(body);
  const expiresMs = body.expires_at ? Date.parse(body.expires_at) : null;
  return {
    type: body.type ?? "string",
    values: values.map((value) => value.slice(0, VALUE_BYTES_MAX)),
    sizes: body.sizes ?? values.map((value) => value.length),
    isCut: body.truncated ?? (!body.type && values.some((value) => value.length > VALUE_BYTES_MAX)),
    entries,
    entryCount: body.entry_count ?? entries.size,
    context: body.context || "none",
    revision: body.revision ?? null,
    expiresMs,
    // A batch does not tell it, so a merge there keeps no expiry.
    lastExpiresMs: values.length > 1 ? (body.lastExpiresMs ?? null) : expiresMs,
  };
}

/**
 * Returns the cursor of the key's state once it differs from `after`, or `after` when the wait is over. A key that
 * does not fit into a URL can't be watched, so for that it only pauses.
 * @param {Place} place
 * @param {string?} after
 * @param {AbortSignal} signal
 * @returns {Promise<string>}
 */
export async function watchKey(place, after, signal) {
  if (!fitsUrl(place)) return new Promise((resolve) => setTimeout(resolve, RETRY_PAUSE_MS, ""));
  const query = { ...queryOf(place), after, wait: `${WAIT_S}s`, value_bytes: 0 };
  const answer = await requestJson("GET", "watch", { query, timeoutMs: WAIT_S * 1000 + TIMEOUT_MS, signal });
  return answer.changed || after === null ? answer.after : after;
}

/** @typedef {{name: string, equal: string[], from: string, until: string, reverse: boolean}} IndexQuery as typed */
/** @typedef {{bucket: string, prefix: string, index?: IndexQuery}} Range */

/** @param {Range} range */
const rangeQuery = ({ bucket, prefix }) => ({ bucket: bucket || null, prefix_b64: prefix ? urlBase64(prefix) : null });

/**
 * An empty control means any value, so two quotes stand for the empty text.
 * @param {IndexQuery} query
 */
function indexQuery({ name, equal, from, until, reverse }) {
  const values = JSON.stringify(equal.map((value) => (value === '""' ? "" : value)));
  const bounds = { from: from || null, until: until || null };
  return { index: name, equal: values, ...bounds, reverse, value_bytes: INDEX_PREVIEW_BYTES };
}

/** @typedef {{key_b64: string, type?: string, values?: string[], truncated?: boolean}} ScanEntry */

/** @param {ScanEntry} entry */
export function previewOf({ type = "string", values = [], truncated }) {
  if (type !== "string") return `(${type})`;
  if (values.length > 1) return `(${values.length} siblings)`;
  return shownText(atob(values[0] ?? "").replace(/[ \t\r\n]+/g, " "), truncated) + (truncated ? "…" : "");
}

/**
 * Shows the indexed fields of a row. Returns null unless the row has one complete JSON value.
 * @param {ScanEntry} entry
 * @param {string[]} fields
 */
function previewOfFields({ values = [] }, fields) {
  // A number is shown as it is spelled, because a long one would be rounded.
  /** @type {(name: string, value: unknown, context?: {source?: string}) => unknown} */
  const spelling = (_, value, context) => (typeof value === "number" ? (context?.source ?? value) : value);
  if (values.length !== 1 || fields.length === 0) return null;
  try {
    const object = JSON.parse(decoded(atob(values[0])) ?? "", spelling);
    return shownText(parsed(fields.map((field) => `${field}: ${object[field]}`).join(" · "), "text"));
  } catch {
    return null;
  }
}

/**
 * Lists keys, each with a line of text that previews its value. The list is complete if the returned `after` is null.
 * @param {Range} range
 * @param {{limit: number, after?: string?, reverse?: boolean, fields?: string[]}} page `fields` are those of the index.
 * @param {AbortSignal} signal
 */
export async function listKeys(range, { limit, after = null, reverse, fields = [] }, signal) {
  /** @type {Map<string, string>} */
  const previews = new Map();
  const ofIndex = range.index && indexQuery(range.index);
  const always = { ...rangeQuery(range), reverse, values: true, value_bytes: PREVIEW_BYTES, ...ofIndex };
  for (let scans = 0; scans < SCANS_PER_LIST_MAX && previews.size < limit; scans++) {
    const query = { ...always, limit: limit - previews.size, after };
    /** @type {{entries: ScanEntry[], after: string?}} */
    const page = await requestJson("GET", "keys", { query, timeoutMs: TIMEOUT_MS, signal });
    for (const entry of page.entries)
      previews.set(atob(entry.key_b64), previewOfFields(entry, fields) ?? previewOf(entry));
    after = page.after;
    if (after === null) break;
  }
  return { keys: [...previews.keys()], previews, after };
}

/** @type {(bucket: string, limit: number, signal: AbortSignal) => Promise<{prefixes: string[], complete: boolean}>} */
export async function listGroups(bucket, limit, signal) {
  /** @type {{groups: {prefix_b64: string}[], complete: boolean}} */
  const answer = await requestJson("GET", "groups", { query: { bucket, limit }, timeoutMs: TIMEOUT_MS, signal });
  return { prefixes: answer.groups.map((group) => atob(group.prefix_b64)).sort(), complete: answer.complete };
}

/** @typedef {ScanEntry & {slice: number, deleted?: boolean}} GroupChange */

/**
 * @param {Range} range
 * @param {{after?: string, waits: boolean}} options
 * @param {AbortSignal} signal
 * @returns {Promise<{changes: GroupChange[], replaced: number[], after: string, more: boolean}>}
 */
export function watchGroup({ bucket, prefix }, { after, waits }, signal) {
  const query = { bucket, wait: waits ? `${WAIT_S}s` : "1ms", value_bytes: PREVIEW_BYTES };
  const json = { prefix_b64: btoa(prefix), after };
  return requestJson("POST", "watch-group", { query, json, timeoutMs: WAIT_S * 1000 + TIMEOUT_MS, signal });
}

/**
 * Returns when the group has a key above `highest`, or when the wait is over.
 * @param {Range} range
 * @param {string | undefined} highest
 * @param {AbortSignal} signal
 */
export async function waitForKey(range, highest, signal) {
  const query = { ...rangeQuery(range), from_b64: highest && urlBase64(`${highest}\0`), limit: 1, wait: `${WAIT_S}s` };
  await requestJson("GET", "keys", { query, timeoutMs: WAIT_S * 1000 + TIMEOUT_MS, signal });
}

/**
 * Repeats `step` until the signal aborts, or until the node refuses it for a reason that will not pass.
 * @param {() => Promise<void>} step
 * @param {(message: string, isFinal: boolean) => void} onFailure
 * @param {AbortSignal} signal
 */
export async function repeat(step, onFailure, signal) {
  while (!signal.aborted) {
    let pauseMs = FOLLOW_PAUSE_MS;
    try {
      await step();
    } catch (error) {
      if (signal.aborted) return;
      const isFinal = error instanceof RequestError && [400, 401, 403, 413, 431].includes(error.status);
      onFailure(/** @type {Error} */ (error).message, isFinal);
      if (isFinal) return;
      pauseMs = RETRY_PAUSE_MS;
    }
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
  }
}
