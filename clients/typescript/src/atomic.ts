import type { Call } from "./call";
import type { Cluster } from "./cluster";
import { base64, type Bytes, condition, duration, optional } from "./encoding";
import type { Request } from "./endpoint";
import type { Operation } from "./operations";
import { checkOptions } from "./option-names";
import { Entry, type EntryJson, type OperationResults, operationResultsOf, type UpdateJson } from "./results";

export interface EntryOptions {
  /** The default is the call's bucket. */
  bucket?: string;
  /** The whole write fails unless the key has this revision. An absent key has 0. */
  ifRevision?: number;
}

/** What an atomic write does with one key. A check only tests `ifRevision`. */
export type AtomicEntry = EntryOptions & { key: Bytes } & (
  | { op: "put"; value: Bytes; ttl?: number }
  | { op: "update"; operations: readonly Operation[]; keepGoing?: boolean }
  | { op: "delete" }
  | { op: "get" }
  | { op: "check"; ifRevision: number }
);

/** Only the result of an update has the fields of its operations. */
export interface EntryResult extends Partial<OperationResults> {
  /** The key's revision afterwards. */
  revision: number;
  /** The result of a get. */
  entry?: Entry;
}

interface AtomicJson {
  results: (EntryJson | UpdateJson)[];
}

function jsonOf(entry: AtomicEntry) {
  checkOptions(entry, {
    op: true, key: true, bucket: true, ifRevision: true,
    ...(entry.op === "put" && { value: true, ttl: true }),
    ...(entry.op === "update" && { operations: true, keepGoing: true }),
  });
  return {
    op: entry.op,
    bucket: entry.bucket,
    key_b64: base64("key", entry.key),
    if_revision: condition(entry.ifRevision),
    ...(entry.op === "put" && { value_b64: base64("value", entry.value), ttl: optional(duration, "ttl", entry.ttl) }),
    ...(entry.op === "update" && { ops: entry.operations, keep_going: entry.keepGoing }),
  };
}

export async function atomic(
  cluster: Cluster, call: Call, entries: readonly AtomicEntry[], operationId?: string,
): Promise<EntryResult[]> {
  const ops = entries.map(jsonOf);
  const request: Request = { method: "POST", path: "/v1/atomic", body: JSON.stringify({ ops }) };
  const { results } = ops.every(({ op }) => op === "get" || op === "check")
    ? (await cluster.read<AtomicJson>(call, request)).json
    : await cluster.write<AtomicJson>(call, request, operationId);
  return results.map((json, index) => {
    const revision = json.revision ?? 0;
    if ("key_b64" in json) return { revision, entry: new Entry(json) };
    return { revision, ...(json.results && operationResultsOf(ops[index]!.key_b64, json)) };
  });
}
