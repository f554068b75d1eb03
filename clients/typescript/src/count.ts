// Adds up the pages of a count. Each page has the call's whole timeout.
import type { Call } from "./call";
import type { Cluster } from "./cluster";
import { base64url, type Bytes } from "./encoding";
import type { Request } from "./endpoint";
import { hasCode } from "./errors";
import type { CountOptions } from "./options";

const LISTED_KEYS_MAX = 10_000;

interface CountJson {
  count: number;
  after?: string | null;
}

async function countPage(cluster: Cluster, call: Call, query: Request["query"]): Promise<CountJson> {
  try {
    const request: Request = { method: "GET", path: "/v1/count", query: { ...query, paged: true } };
    return (await cluster.read<CountJson>(call.next(), request)).json;
  } catch (error) {
    if (!hasCode(error, "NO_SUCH_ROUTE")) throw error;
  }
  // A node of release 0.7.0 can only list the keys. Both routes take the same cursors.
  const request: Request = { method: "GET", path: "/v1/keys", query: { ...query, limit: LISTED_KEYS_MAX } };
  const { json } = await cluster.read<{ entries: unknown[]; after?: string | null }>(call.next(), request);
  return { count: json.entries.length, after: json.after };
}

export async function count(cluster: Cluster, call: Call, prefix: Bytes, { scope }: CountOptions): Promise<number> {
  const prefix_b64 = base64url("prefix", prefix);
  let keys = 0;
  let after: string | undefined;
  do {
    const page = await countPage(cluster, call, { prefix_b64, scope, after });
    keys += page.count;
    after = page.after ?? undefined;
  } while (after !== undefined);
  return keys;
}
