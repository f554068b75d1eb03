// A program for the package of release 0.8.0. If it breaks, mend the package, and leave this file as it is.
import assert from "node:assert/strict";
import { connectWithCredentials, type CredentialsOptions, type Entry, type Store } from "ringkv";

async function keysOf(store: Pick<Store, "scan">): Promise<string[]> {
  const keys: string[] = [];
  for await (const entry of store.scan("")) keys.push(String(entry.key));
  return keys;
}

async function useFakeScan(db: Store): Promise<void> {
  async function* rows(): AsyncGenerator<Entry, void> {
    yield await db.get("k1");
  }
  assert.deepEqual(await keysOf({ scan: rows }), ["k1"]);
}

async function useOtherUrls(file: string | undefined): Promise<void> {
  const options: CredentialsOptions = { urls: [process.env.RINGKV_URL ?? ""], bucket: "shop", timeout: 60_000 };
  const db = connectWithCredentials(file, options);
  assert.deepEqual(await keysOf(db), ["k1"]);
  await db.close();
}

async function countAndReadEntries(db: Store): Promise<void> {
  assert.equal(await db.count("k"), 1);
  await assert.rejects(db.get("k1", { entries: ["status"] }), { code: "WRONG_TYPE" });
}

async function main(): Promise<void> {
  assert.throws(() => connectWithCredentials(undefined), TypeError);
  const file = process.env.RINGKV_CREDENTIALS;
  const db: Store = connectWithCredentials(file, { bucket: "shop", timeout: 60_000 });
  await db.createBucket("shop", { existOk: true });
  await db.put("k1", "value");
  await useFakeScan(db);
  await useOtherUrls(file);
  await countAndReadEntries(db);
  await db.close();
  console.log("done");
}

void main();
