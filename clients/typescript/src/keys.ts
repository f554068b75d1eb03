// The requests for single keys and watches.
import type { Call } from "./call";
import { type Cluster, POLL_MS } from "./cluster";
import {
  base64, base64url, type Bytes, bytesOf, condition, duration, headerText, optional, writable,
} from "./encoding";
import type { Request } from "./endpoint";
import { isTransient } from "./errors";
import type { Operation } from "./operations";
import type { GetOptions, PutOptions, UpdateOptions } from "./options";
import { Entry, type EntryJson, operationResultsOf, receiptOf } from "./results";
import type { UpdateJson, UpdateResult, WatchedEntry } from "./results";

export const WATCH_RETRY_MS = 250;

interface WatchJson extends EntryJson {
  changed: boolean;
  after: string;
}

/** No names would ask for the whole value, which a caller with no names to look for doesn't want. */
function entryNames(option: string, names: readonly Bytes[]): string[] {
  if (!Array.isArray(names) || names.length === 0) throw new TypeError(`${option} must be an array with a name`);
  return Array.from(names, (name: Bytes) => base64url(`a name in ${option}`, name));
}

export async function get(cluster: Cluster, call: Call, key: Bytes, options: GetOptions = {}): Promise<Entry> {
  const query = { r: options.r, scope: options.scope, entry_b64: optional(entryNames, "entries", options.entries) };
  return new Entry(await getJson(cluster, call, key, { query }));
}

/** The result has a revision only if the bucket is consistent. */
export async function getJson(cluster: Cluster, call: Call, key: Bytes, extras: Partial<Request>): Promise<EntryJson> {
  return (await getWithExpiry(cluster, call, key, extras)).json;
}

/** `lastExpiry` is absent if one of the values never expires. */
export async function getWithExpiry(
  cluster: Cluster, call: Call, key: Bytes, extras: Partial<Request>,
): Promise<{ json: EntryJson; lastExpiry?: string }> {
  const key_b64 = base64url("key", key);
  const query = { key_b64, format: "json", ...extras.query };
  const request: Request = { method: "GET", path: "/v1/kv", query, unqueued: extras.unqueued };
  const { status, headers, json } = await cluster.read<EntryJson>(call, request);
  if (status !== 404) return { json, lastExpiry: headers["ringkv-last-expires-at"]?.toString() };
  const context = headers["ringkv-context"]?.toString();
  const unconfirmed = "ringkv-unconfirmed" in headers;
  return { json: { key_b64, context, revision: headers.etag ? 0 : undefined, unconfirmed } };
}

export function deleteRequest(key: Bytes, options: PutOptions): Request {
  const { w, durability, primary, scope } = options;
  const revision = condition(options.ifRevision);
  return {
    method: "DELETE",
    path: "/v1/kv",
    query: { key_b64: base64url("key", key), w, durability, primary, scope },
    headers: {
      "If-Match": revision === undefined ? undefined : `"${revision}"`,
      "Ringkv-Context": optional(headerText, "context", options.context),
    },
  };
}

/** The value expires at `defaultExpiry` if neither the options nor the bucket have a ttl. */
export function putRequest(key: Bytes, value: Bytes, options: PutOptions, defaultExpiry?: string): Request {
  const { path, query, headers: conditions } = deleteRequest(writable(key), options);
  const headers = { "Ringkv-Default-Expires-At": defaultExpiry, ...conditions };
  const ttl = optional(duration, "ttl", options.ttl);
  return { method: "PUT", path, query: { ttl, ...query }, headers, body: bytesOf("value", value) };
}

export async function update(
  cluster: Cluster, call: Call, key: Bytes, ops: readonly Operation[], options: UpdateOptions,
): Promise<UpdateResult> {
  const { w, durability, primary, scope, ifRevision, keepGoing } = options;
  const key_b64 = base64("key", key);
  const body = JSON.stringify({ key_b64, ops, if_revision: condition(ifRevision), keep_going: keepGoing });
  const request: Request = { method: "POST", path: "/v1/update", query: { w, durability, primary, scope }, body };
  const json = await cluster.write<UpdateJson>(call, request, options.operationId);
  return { ...receiptOf(json), ...operationResultsOf(key_b64, json) };
}

export async function poll(cluster: Cluster, call: Call, key: Bytes, wait: number, after?: string): Promise<WatchJson> {
  const query = { key_b64: base64url("key", key), after };
  const request: Request = { method: "GET", path: "/v1/watch", query, unqueued: true };
  return (await cluster.read<WatchJson>(call, request, after ? Math.min(wait, POLL_MS) : 0)).json;
}

export async function* watch(
  cluster: Cluster, call: Call, key: Bytes, after?: string,
): AsyncGenerator<WatchedEntry, void> {
  let state: WatchJson | undefined;
  for (;;) {
    try {
      state = await poll(cluster, call.next(), key, state ? POLL_MS : 0, after);
    } catch (error) {
      if (!state || !isTransient(error)) throw error;
      await call.sleep(WATCH_RETRY_MS);
      continue;
    }
    after = state.after;
    if (state.changed) yield Object.assign(new Entry(state), { cursor: after });
  }
}
