// A program for the package of release 0.5.0. If it breaks, mend the package, and leave this file as it is.
import assert from "node:assert/strict";
import {
  type BucketChange, connect, type Entry, type Indexes, type IndexValue, type PutItem, RingkvError, type Scan,
  type ScanOptions, type Store,
} from "ringkv";

interface Page {
  keys: string[];
  cursor: string | undefined;
}

async function pageOf(store: Pick<Store, "scan">, options: ScanOptions<IndexValue>): Promise<Page> {
  const scan: Scan = store.scan("", options);
  const keys: string[] = [];
  for await (const entry of scan) keys.push(String(entry.key));
  const { cursor } = scan;
  return { keys, cursor };
}

async function useBatches(db: Store): Promise<void> {
  const items: PutItem[] = [1, 2, 3].map((price) => ({ key: `k${price}`, value: JSON.stringify({ price }) }));
  assert.ok((await db.putMany(items)).every((result) => !(result instanceof RingkvError)));
  const [first]: (Entry | RingkvError)[] = await db.getMany(["k1"]);
  assert.ok(first && !(first instanceof RingkvError) && first.found);
}

async function useCursors(db: Store): Promise<void> {
  const range: ScanOptions<IndexValue> = { index: "by-price", start: 2 };
  const first = await pageOf(db, { ...range, limit: 1 });
  assert.deepEqual(first.keys, ["k2"]);
  assert.deepEqual(await pageOf(db, { ...range, after: first.cursor }), { keys: ["k3"], cursor: undefined });

  async function* rows(): AsyncGenerator<Entry, void> {
    yield await db.get("k1");
  }
  const fake: Pick<Store, "scan"> = { scan: () => Object.assign(rows(), { cursor: first.cursor }) };
  assert.deepEqual(await pageOf(fake, {}), { keys: ["k1"], cursor: first.cursor });
}

async function main(): Promise<void> {
  const db = connect(process.env.RINGKV_URL ?? "", { bucket: "shop", timeout: 60_000 });
  const indexes: Indexes = { "by-price": ["price:number"] };
  await db.createBucket("shop", { indexes, changeExisting: true });
  await useBatches(db);
  await useCursors(db);
  const change: BucketChange = { maxBytes: 0, indexes: { "by-price": null } };
  await db.changeBucket("shop", change);
  await db.dropBucket("shop");
  await db.close();
  console.log("done");
}

void main();
