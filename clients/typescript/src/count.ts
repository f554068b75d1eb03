// Adds up the pages of a count. Each page has the call's whole timeout.
import type { Call } from "./call";
import type { Cluster } from "./cluster";
import { base64url, type Bytes } from "./encoding";
import type { Request } from "./endpoint";
import type { CountOptions } from "./options";

interface CountJson {
  count: number;
  after?: string | null;
}

export async function count(cluster: Cluster, call: Call, prefix: Bytes, { scope }: CountOptions): Promise<number> {
  const prefix_b64 = base64url("prefix", prefix);
  let keys = 0;
  let after: string | undefined;
  do {
    const request: Request = { method: "GET", path: "/v1/count", query: { prefix_b64, scope, after, paged: true } };
    const { json: page } = await cluster.read<CountJson>(call.next(), request);
    keys += page.count;
    after = page.after ?? undefined;
  } while (after !== undefined);
  return keys;
}
