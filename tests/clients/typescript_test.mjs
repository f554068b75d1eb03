// Tests the parts of the TypeScript package that the drivers' protocol doesn't reach. typescript_test.py runs it.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { getEventListeners, once } from "node:events";
import * as http from "node:http";
import * as https from "node:https";
import { createRequire } from "node:module";
import { test } from "node:test";
import { connect, connectWithCredentials, FailedError, LockLostError, Operation } from "ringkv";

const db = connect(process.env.RINGKV_URL ?? "", { bucket: "typescript", timeout: 60_000 });

await test("require and import give the same classes", () => {
  assert.equal(createRequire(import.meta.url)("ringkv").FailedError, FailedError);
});

await test("bad arguments are named, and write nothing", async () => {
  assert.throws(() => connect("127.0.0.1:7403"), /must look like http/);
  assert.throws(() => connect("https://127.0.0.1:7403", { ca: "ca.pem" }), /PEM/);
  assert.throws(() => connect("http://127.0.0.1:7403", { token: "secret" }), /https/);
  // @ts-expect-error A number is no value.
  await assert.rejects(db.put("bad", 1), /value must be/);
  await assert.rejects(db.put("bad", "", { ifRevision: NaN }), /ifRevision must be/);
  await assert.rejects(db.increment("bad", 2 ** 53), /amount must be/);
  // @ts-expect-error The function must return a change.
  await assert.rejects(db.modify("bad", () => {}), TypeError);
  await assert.rejects(db.put("bad", "", { signal: AbortSignal.abort() }), { code: "CANCELLED", outcome: "failed" });
  await assert.rejects(db.putMany([{ key: "bad", value: "1" }, { key: "bad", value: "2" }]), /twice/);
  assert.equal((await db.get("bad")).found, false);
});

await test("a scan of an index checks its arguments, and its cursor is exact within a page", async () => {
  const bucket = "typescript-indexed", index = "by-n";
  await db.createBucket(bucket, { indexes: { [index]: ["n:number"] } });
  for (const n of [1, 2, 3]) await db.put(String(n), JSON.stringify({ n }), { bucket });
  const scan = db.scan("", { bucket, index });
  await scan.next();
  assert.equal(String((await db.scan("", { bucket, index, after: scan.cursor }).next()).value?.key), "2");

  /** @type {[any, RegExp][]} */
  const cases = [
    [{ equal: [1] }, /needs an index/], [{ index, equal: "1" }, /must be an array/], [{ start: 0 }, /start must be/],
    [{ index, equal: new Array(1) }, /a value of equal/], [{ index, until: NaN }, /until must be finite/],
    [{ index, follow: true }, /can't follow/],
  ];
  for (const [options, cause] of cases) await assert.rejects(db.scan("", { bucket, ...options }).next(), cause);
  // @ts-expect-error JSON would lose the entries of a Map.
  await assert.rejects(db.createBucket("mapped", { indexes: new Map([[index, ["n"]]]) }), /plain object/);
});

await test("every call refuses an option that it doesn't take", async () => {
  const key = "misspelled";
  /** @type {any} */
  const wrong = { if_revision: 7 };
  const mirror = await db.mirror("misspelled/");
  const calls = [
    () => connect("http://127.0.0.1:7403", wrong), () => db.createBucket(key, wrong), () => db.get(key, wrong),
    () => db.put(key, "v", wrong), () => db.delete(key, wrong), () => db.increment(key, 1, wrong),
    () => db.update(key, [Operation.set("v")], wrong), () => db.modify(key, () => "v", wrong),
    () => db.getMany([key], wrong), () => db.putMany([], wrong), () => db.putMany([{ key, value: "v", ...wrong }]),
    () => db.changeBucket(key, wrong), () => db.dropBucket(key, wrong), () => connectWithCredentials(key, wrong),
    () => db.scan(key, wrong), () => db.watch(key, wrong), () => db.lock(key, wrong),
    () => db.mirror("misspelled/", wrong), () => mirror.changes({ wait: 0, ...wrong }),
    () => db.atomic([{ op: "get", key }], wrong), () => db.atomic([{ op: "put", key, value: "v", ...wrong }]),
    () => db.transact(() => {}, wrong), () => db.transact((tx) => tx.get(key, wrong)),
    () => db.transact((tx) => tx.put(key, "v", wrong)), () => db.transact((tx) => tx.delete(key, wrong)),
    () => db.transact((tx) => tx.update(key, [Operation.set("v")], wrong)),
    () => Operation.set("v", wrong), () => Operation.delete(wrong), () => Operation.expire(1, wrong),
    () => Operation.hashSet("f", "v", wrong),
  ];
  for (const call of calls) {
    await assert.rejects(async () => call(), /TypeError: unknown option 'if_revision'/, String(call));
  }
  mirror.close();
  // @ts-expect-error An increment sets no expiry.
  await assert.rejects(db.increment(key, 1, { ttl: 1000 }), /unknown option 'ttl'/);
  // @ts-expect-error The third argument is not the expiry.
  await assert.rejects(db.put(key, "v", 1000), /options must be an object/);
  assert.equal((await db.get(key)).found, false);
});

await test("text refuses to choose among siblings", async () => {
  const bucket = "typescript-siblings";
  const { context } = await db.get("cart", { bucket, r: 3, scope: "global" });
  for (const item of ["milk", "eggs"]) {
    await db.put("cart", item, { bucket, context, w: 2, durability: "buffered", primary: true });
  }
  const cart = await db.get("cart", { bucket });
  assert.throws(() => cart.text, { code: "SIBLINGS" });
});

await test("an update returns what it has read and skipped", async () => {
  const expiry = new Date("2100-01-01T00:00:00.123Z");
  const operations = [Operation.hashSet("a", "1"), Operation.hashSet("a", "2", { ifAbsent: true }),
    Operation.setAdd("b"), Operation.expire(expiry), Operation.read()];
  const { numbers, faults, entries } = await db.update("hash", operations, { keepGoing: true });
  assert.deepEqual(numbers, [1n, 0n, 0n, 1n, 1n]);
  assert.equal(faults.findIndex(Boolean), 2);
  assert.deepEqual([entries[4]?.field("a")?.toString(), entries[4]?.expiresAt], ["1", expiry]);
  assert.equal((await db.scan("hash", { keysOnly: true }).next()).value?.found, true);
});

await test("a transaction merges a key's changes, and keeps their bounds", async () => {
  const ended = await db.transact(async (tx) => {
    tx.put("stock", "5");
    assert.equal((await tx.get("stock")).text, "5");
    tx.update("stock", [Operation.increment(2)]);
    await assert.rejects(tx.get("stock"), { code: "INVALID_ARGUMENT" });
    return tx;
  });
  assert.throws(() => ended.delete("stock"), /has ended/);
  await assert.rejects(db.transact((tx) => {
    tx.update("stock", [Operation.atMost(6)]);
    tx.delete("stock");
  }), { reason: "OUT_OF_BOUNDS" });
  assert.equal((await db.get("stock")).text, "7");
});

await test("a transaction that throws after a stale read runs again", async () => {
  const seen = await db.transact(async (tx) => {
    const { text } = await tx.get("stale");
    if (text) return text;
    await db.put("stale", "fresh");
    throw new Error("the key is absent");
  });
  assert.equal(seen, "fresh");
});

await test("more calls than connections share one signal", async () => {
  const { signal } = new AbortController();
  const gets = Array.from({ length: 500 }, (_, index) => db.get(`many${index}`, { signal }));
  assert.equal(getEventListeners(signal, "abort").length, 1);
  await Promise.all(gets);
});

await test("one store's modifications of a key take turns", async () => {
  const add = () => db.modify("turns", async ({ text = "" }) => `${text}x`, { attempts: 1 });
  await Promise.all(Array.from({ length: 20 }, add));
  assert.equal((await db.get("turns")).text, "x".repeat(20));
});

await test("a blocked event loop loses its lock", async () => {
  const lock = await db.lock("blocked", { lease: 2000 });
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1600);
  assert.throws(() => lock.check(), LockLostError);
  assert.ok(lock.signal.aborted);
});

await test("disposal releases a lock, and closes a mirror", async () => {
  {
    await using lock = await db.lock("disposed");
    assert.ok(lock.held);
  }
  assert.equal((await db.get("disposed")).found, false);
  const mirror = await db.mirror("quiet/");
  {
    using open = mirror;
    assert.deepEqual(await open.changes({ wait: 1 }), []);
  }
  await assert.rejects(mirror.changes(), { code: "CLOSED" });
});

await test("an expiry after the year 9999 becomes the end of that year", async () => {
  await db.update("far", [Operation.set("v"), Operation.expire(new Date(1e15))]);
  assert.equal((await db.get("far")).expiresAt?.toISOString(), "9999-12-31T23:59:59.999Z");
});

/** @param {import("node:net").Server} server */
async function addressOf(server) {
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  return `127.0.0.1:${/** @type {import("node:net").AddressInfo} */ (server.address()).port}`;
}

/**
 * Returns the URL of a mock node, which refuses its first requests and acknowledges all others.
 * @param {[status: number, code: string][]} refusals
 */
async function nodeWith(...refusals) {
  return `http://${await addressOf(http.createServer((request, response) => {
    const [status, code] = refusals.shift() ?? (request.method === "GET" ? [404, "NOT_FOUND"] : [200]);
    response.writeHead(status, { "Connection": "close", "ETag": '"0"', "Ringkv-Operation-Id": "1.1@1" });
    response.end(JSON.stringify(code ? { error: { code, outcome: "failed" } } : { revision: 1 }));
  }))}`;
}

const PATIENT = { timeout: 60_000 };
const PATIENT_LOCK = { ...PATIENT, lease: 3_600_000 };

await test("a success that comes from no node leaves a write unknown", async () => {
  let requests = 0;
  const server = http.createServer((_, response) => void (++requests > 1 ? other.close() : response.end("{}")));
  const url = `http://${await addressOf(server)}`;
  const other = connect(url);
  await assert.rejects(other.put("k", "v", PATIENT), { outcome: "unknown" });
});

await test("a change of a bucket avoids a connection that the node is closing", async () => {
  const used = new WeakSet();
  const server = http.createServer(({ socket }, response) => {
    if (used.has(socket)) return void socket.destroy();
    used.add(socket);
    response.end('{"key_b64": ""}');
  });
  const other = connect(`http://${await addressOf(server)}`, PATIENT);
  await other.get("k");
  await other.createBucket("b");
  await other.changeBucket("b", { r: 1 });
  await other.dropBucket("b");
  await other.close();
});

await test("a lock outlasts a node's full or damaged disk", async () => {
  const url = await nodeWith([500, "CORRUPTION"], [404, "NOT_FOUND"], [507, "OUT_OF_SPACE"]);
  await (await connect(url).lock("k", PATIENT_LOCK)).release();
});

await test("bad certificates end a call only if no node has a good one", async () => {
  const command = "req -x509 -newkey ed25519 -nodes -subj /CN=stranger -keyout -";
  const pem = execFileSync("openssl", command.split(" "), { stdio: "pipe" });
  const untrusted = `https://${await addressOf(https.createServer({ key: pem, cert: pem }))}`;
  await connect([await nodeWith([429, "OVERLOADED"], [429, "OVERLOADED"]), untrusted]).put("k", "v", PATIENT);
  const signal = AbortSignal.timeout(PATIENT.timeout);
  await assert.rejects(connect(untrusted).lock("k", { ...PATIENT_LOCK, signal }), /certificate/);
});

await test("a scan resumes within its first page", async () => {
  await db.putMany([{ key: "page/a", value: "" }, { key: "page/b", value: "" }]);
  const scan = db.scan("page/");
  await scan.next();
  const resumed = db.scan("page/", { after: scan.cursor });
  assert.deepEqual((await resumed.next()).value?.key, (await scan.next()).value?.key);
});

await test("the bounds in ScanOptions have the type of a key", async () => {
  /** @type {(options: import("ringkv").ScanOptions) => Promise<unknown>} */
  const putAtStart = (options) => db.put(options.start ?? "bounds/", "");
  const range = { start: "bounds/a" };
  await putAtStart(range);
  assert.equal(String((await db.scan("bounds/", range).next()).value?.key), range.start);
});

await test("an idle hour counts towards a deadline, but not towards a node's silence", async (t) => {
  let now = 0, caller = new AbortController();
  t.mock.method(performance, "now", () => now);
  const server = http.createServer((request, response) => {
    if (request.method === "GET") return caller.abort();
    now += 3_600_000;
    const error = { code: "CONDITION_FAILED", outcome: "failed", reason: "BUCKET_EXISTS", message: "" };
    response.writeHead(409).end(JSON.stringify({ error }));
  });
  const other = connect([`http://${await addressOf(server)}`, process.env.RINGKV_URL ?? ""], PATIENT);
  for (let i = 0; i < 3; i++, now += 3_600_000, caller = new AbortController()) {
    await assert.rejects(other.get("k", { signal: caller.signal }), { code: "CANCELLED" });
  }
  await assert.rejects(other.createBucket("b", { r: 1, changeExisting: true }), { code: "UNAVAILABLE" });
  await other.close();
});

await test("a count adds up its pages", async () => {
  /** @type {Record<string, object | undefined>} */
  const pages = {
    "/v1/count null": { count: 100, after: "one" },
    "/v1/count one": { count: 1, after: "two" },
    "/v1/count two": { count: 10, after: null },
  };
  const server = http.createServer((request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? "", "http://node");
    const page = pages[`${pathname} ${searchParams.get("after")}`];
    response.writeHead(page ? 200 : 404);
    response.end(JSON.stringify(page ?? { error: { code: "NO_SUCH_ROUTE", outcome: "failed" } }));
  });
  const paged = connect(`http://${await addressOf(server)}`, PATIENT);
  assert.equal(await paged.count(), 111);
  await paged.close();
});

await db.close();
