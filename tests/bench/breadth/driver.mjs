// Sends the loads of `tools/demo breadth` through the TypeScript package. README.md has the protocol.
import { createInterface } from "node:readline";
import { connect, Operation, RingkvError } from "ringkv";

const STRIDE = 1_000_003;
const db = connect(`http://${process.argv[2]}`);

// A call gets the number of a key. It resolves to something true if its answer was right.
function callsOf({ bucket, keys, batch, value }) {
  const options = { bucket };
  const key = (n) => `${bucket}/${String(n % keys).padStart(10, "0")}`;
  const batchKeys = (first, length) => Array.from({ length }, (_, place) => key(first + place * STRIDE));
  const hasValue = (entry) => entry.value?.equals(value);
  const put = (n) => db.put(key(n), value, options);
  const getEntry = (n) => db.get(bucket, { bucket, entries: [key(n)] });

  async function readRows(prefix, scanOptions) {
    let rows = 0;
    for await (const entry of db.scan(prefix, { bucket, ...scanOptions })) {
      if (!hasValue(entry)) return false;
      if (++rows === batch) return true;
    }
    return false;
  }

  async function putMany(n) {
    const results = await db.putMany(batchKeys(n, batch).map((each) => ({ key: each, value })), options);
    return results.filter((result) => !(result instanceof RingkvError)).length === batch;
  }

  function rewrite(entry) {
    if (!hasValue(entry)) throw new Error("modify has read a wrong value");
    return value;
  }

  return {
    get: async (n) => hasValue(await db.get(key(n), options)),
    put,
    put_delete: async (n) => await put(n) && db.delete(key(n), options),
    get_many: async (n) => (await db.getMany(batchKeys(n, batch), options)).filter(hasValue).length === batch,
    put_many: putMany,
    scan: () => readRows("", {}),
    first_rows: () => readRows("", {}),
    range: (n) => readRows(`${bucket}/`, { start: key(n % (keys - batch)), limit: batch }),
    index: () => readRows("", { index: "by-kind", limit: batch }),
    count: async () => await db.count("", options) === keys,
    modify: (n) => db.modify(key(n), rewrite, options),
    atomic: (n) => db.atomic(batchKeys(n, 2).map((each) => ({ op: "put", key: each, value })), options),
    increment: async (n) => await db.increment(key(n), 1, options) > 0,
    hash_set: (n) => db.update(bucket, [Operation.hashSet(key(n), String(n))], options),
    hash_get: async (n) => (await getEntry(n)).fields.length === 1,
    hash_read: async () => (await db.get(bucket, options)).fields.length === keys,
    set_add: (n) => db.update(bucket, [Operation.setAdd(key(n))], options),
    set_has: async (n) => (await getEntry(n)).members.length === 1,
  };
}

for await (const line of createInterface({ input: process.stdin })) {
  const [verb, bucket, keys, batch, callers, seconds, value] = line.split(" ");
  const call = callsOf({ bucket, keys: Number(keys), batch: Number(batch), value: Buffer.from(value) })[verb];
  const start = performance.now();
  let calls = 0;
  await Promise.all(Array.from({ length: Number(callers) }, async () => {
    do {
      if (!await call(Math.floor(Math.random() * 2 ** 31))) throw new Error(`a wrong answer to ${verb}`);
      calls++;
    } while (performance.now() - start < 1000 * Number(seconds));
  }));
  console.log(calls, (performance.now() - start) / 1000);
}
await db.close();
