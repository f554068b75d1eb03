// A program for the package of release 0.4.0. If it breaks, mend the package, and leave this file as it is.
import assert from "node:assert/strict";
import {
  type AtomicEntry, type BucketOptions, type Bytes, type Code, ConditionFailedError, connect, type ConnectOptions,
  DELETE, type Entry, KEEP, type Lock, type Mirror, Operation, type Receipt, type ScanOptions, type Store,
  type Transaction, type UpdateResult, type WatchedEntry,
} from "ringkv";

async function keysOf(store: Pick<Store, "scan">, options: ScanOptions = {}): Promise<string[]> {
  const scan: AsyncGenerator<Entry, void> = store.scan("a/", options);
  const keys: string[] = [];
  for await (const entry of scan) keys.push(String(entry.key));
  return keys;
}

async function useKeys(db: Store): Promise<void> {
  const receipt: Receipt = await db.put("a/1", "one", { ifRevision: 0, ttl: 3_600_000 });
  assert.equal((await db.get("a/1")).revision, receipt.revision);
  const refusal: unknown = await db.put("a/1", "again", { ifRevision: 0 }).catch((error: unknown) => error);
  assert.ok(refusal instanceof ConditionFailedError);
  assert.equal(refusal.code satisfies Code, "CONDITION_FAILED");
  await db.modify("a/1", (entry: Entry) => entry.found ? KEEP : DELETE);
  const result: UpdateResult = await db.update("a/2", [Operation.increment(2), Operation.atLeast(0)]);
  assert.deepEqual(result.numbers, [2n, 2n]);
  await db.transact(async (tx: Transaction) => tx.put("b/1", (await tx.get("a/1")).text ?? ""));
  await db.delete("b/1");
}

async function useFakes(db: Store): Promise<void> {
  const fake: Pick<Store, "scan"> = {
    async *scan(prefix: Bytes = "", options: ScanOptions = {}): AsyncGenerator<Entry, void> {
      yield await db.get(options.start ?? prefix);
    },
  };
  assert.deepEqual(await keysOf(fake, { start: "a/2" }), ["a/2"]);
  const untyped: Store["scan"] = async function* () {
    yield await db.get("a/1");
  };
  assert.deepEqual(await keysOf({ scan: untyped }), ["a/1"]);
}

async function useFeedsAndLocks(db: Store): Promise<void> {
  assert.deepEqual(await keysOf(db, { reverse: true, pageSize: 1 }), ["a/2", "a/1"]);
  const watch: AsyncGenerator<WatchedEntry, void> = db.watch("a/1");
  assert.equal((await watch.next()).value?.text, "one");
  await watch.return();
  const mirror: Mirror = await db.mirror("a/");
  mirror.close();
  const lock: Lock = await db.lock("locks/1", { lease: 60_000 });
  await lock.release();
}

async function useLongKeys(db: Store): Promise<void> {
  const key = "k".repeat(65_535), bucket = "long";
  await db.createBucket(bucket, { conflict: "consistent" });
  const entries: AtomicEntry[] = [{ op: "put", key, value: "1" }];
  await db.atomic(entries, { bucket });
  assert.equal(await db.increment(key, 1, { bucket }), 2n);
}

async function main(): Promise<void> {
  const options: ConnectOptions = { bucket: "shop", timeout: 60_000 };
  const db = connect(process.env.RINGKV_URL ?? "", options);
  const bucket: BucketOptions = { conflict: "consistent", separator: "/", existOk: true };
  await db.createBucket("shop", bucket);
  for (const use of [useKeys, useFakes, useFeedsAndLocks, useLongKeys]) await use(db);
  await db.close();
  console.log("done");
}

void main();
