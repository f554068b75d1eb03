// Reads many keys through /v1/batch. It takes only the results that equal those of a single get, and reports no errors.
// The caller reads the other keys with single gets, which retry, fail over and give each key its own error.
import type { Call } from "./call";
import type { Cluster } from "./cluster";
import type { Request } from "./endpoint";
import type { GetOptions } from "./options";
import { Entry, type EntryJson } from "./results";

/** A node runs 16 gets of a request at once, so two requests match the 32 single gets of a batch. */
const PARTS_AT_ONCE = 2;
/** The first parts are small, because they show whether the route pays for these keys. */
const FIRST_PART_KEYS = 16;
const PART_KEYS_MAX = 500;
/** This bounds the body, and keeps out the keys that are too long for a single get. */
const KEY_BYTES_MAX = 4096;
/** Larger values cost the node less in single gets. */
const MEAN_VALUE_BYTES_MAX = 16_384;
const TRANSIENT_STATUSES = [429, 503, 504];

export interface Get {
  readonly key: Buffer;
  entry?: Entry;
}

interface ResultJson extends EntryJson {
  status: number;
}

function partsOf(gets: Get[]): Get[][] {
  const rest = gets.length - PARTS_AT_ONCE * FIRST_PART_KEYS;
  const laterKeys = Math.min(Math.max(Math.ceil(rest / PARTS_AT_ONCE), FIRST_PART_KEYS), PART_KEYS_MAX);
  const parts: Get[][] = [];
  for (let taken = 0; taken < gets.length;) {
    const keys = parts.length < PARTS_AT_ONCE ? FIRST_PART_KEYS : laterKeys;
    parts.push(gets.slice(taken, taken + keys));
    taken += keys;
  }
  return parts;
}

/** The route doesn't say whether an absence is unconfirmed. It never is in a consistent bucket, which has revisions. */
function entryOf(key: Buffer, json: ResultJson): Entry | undefined {
  if (json.status === 200) return new Entry(json);
  if (json.status === 404 && json.revision === 0) return new Entry({ ...json, key_b64: key.toString("base64") });
  return undefined;
}

/** A key costs about an eighth of a single get in the route, so the route must settle that share of the keys. */
function hasPaid(part: Get[]): boolean {
  let entries = 0;
  let bytes = 0;
  for (const { entry } of part) {
    if (!entry) continue;
    entries++;
    for (const value of entry.values) bytes += value.length;
  }
  return 8 * entries >= part.length && bytes <= entries * MEAN_VALUE_BYTES_MAX;
}

/** Returns whether to send further parts. After a failure, the single gets need the remaining time. */
async function getPart(cluster: Cluster, call: Call, part: Get[], { r, scope }: GetOptions): Promise<boolean> {
  const body = JSON.stringify({ ops: part.map(({ key }) => ({ op: "get", key_b64: key.toString("base64") })) });
  const request: Request = { method: "POST", path: "/v1/batch", query: { r, scope }, body };
  const tried = cluster.preferred;
  const results = (await cluster.readOnce<{ results?: ResultJson[] }>(call, request))?.results;
  if (results?.length !== part.length) return false;
  part.forEach((get, index) => (get.entry = entryOf(get.key, results[index]!)));
  const hasFailed = results.some(({ status }) => TRANSIENT_STATUSES.includes(status));
  if (hasFailed) cluster.preferNext(tried);
  return !hasFailed && hasPaid(part);
}

/** Sets the entries that the route can give. */
export async function getInParts(cluster: Cluster, call: Call, gets: Get[], options: GetOptions): Promise<void> {
  if (gets.length < 2 || options.entries !== undefined) return;
  const parts = partsOf(gets.filter(({ key }) => key.length <= KEY_BYTES_MAX)).values();
  let stopped = false;
  await Promise.all(Array.from({ length: PARTS_AT_ONCE }, async () => {
    for (const part of parts) {
      if (!stopped && !(await getPart(cluster, call, part, options))) stopped = true;
    }
  }));
}
