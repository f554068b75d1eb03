// A batch of puts is a set of concurrent requests. The route /v1/batch takes no operation ids, so its writes could not
// be repeated after a lost answer. A batch of gets tries that route first.
import { type Get, getInParts } from "./batch-route";
import type { Call } from "./call";
import type { Cluster } from "./cluster";
import { type Bytes, bytesOf } from "./encoding";
import { RingkvError } from "./errors";
import { get, putRequest } from "./keys";
import { checkOptions, PUT_ITEM } from "./option-names";
import type { GetOptions, PutItem, PutManyOptions } from "./options";
import { type Entry, type Receipt, receiptOf } from "./results";

const REQUESTS_MAX = 32;

async function runBatch<I, T>(items: I[], send: (item: I) => Promise<T>): Promise<(T | RingkvError)[]> {
  const results = new Array<T | RingkvError>(items.length);
  const queue = items.entries();
  await Promise.all(items.slice(0, REQUESTS_MAX).map(async () => {
    for (const [index, item] of queue) {
      results[index] = await send(item).catch((error: unknown) => {
        if (error instanceof RingkvError) return error;
        throw error;
      });
    }
  }));
  return results;
}

export async function getMany(
  cluster: Cluster, call: Call, keys: readonly Bytes[], options: GetOptions,
): Promise<(Entry | RingkvError)[]> {
  const gets: Get[] = keys.map((key) => ({ key: bytesOf("key", key) }));
  await getInParts(cluster, call, gets, options);
  return runBatch(gets, async ({ key, entry }) => entry ?? get(cluster, call, key, options));
}

/** Checks all items first, so that nothing was written if it throws. */
export function putMany(
  cluster: Cluster, call: Call, items: readonly PutItem[], options: PutManyOptions,
): Promise<(Receipt | RingkvError)[]> {
  const { w, durability, primary, scope } = options;
  const seen = new Set<unknown>();
  const requests = items.map((item) => {
    const { key, value, context, ifRevision, ttl = options.ttl } = checkOptions(item, PUT_ITEM);
    const request = putRequest(key, value, { w, durability, primary, scope, context, ifRevision, ttl });
    const name = request.query?.key_b64;
    if (seen.has(name)) throw new TypeError(`the batch has the key '${bytesOf("key", key).toString()}' twice`);
    seen.add(name);
    return request;
  });
  return runBatch(requests, async (request) => receiptOf(await cluster.write(call, request)));
}
