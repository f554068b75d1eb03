// Uses one npm client against a Redis port: node_clients.cjs CLIENT URL. A failed assertion ends it with code 1.
const assert = require("node:assert/strict");

const [name, url] = process.argv.slice(2);

async function nodeRedis() {
  const { createClient, ErrorReply } = require("redis");
  for (const options of [{}, { RESP: 2, database: 3, name: "shop" }]) {
    const client = await createClient({ url, ...options }).connect();
    assert.equal(await client.set("greeting", "grüß", { NX: true, EX: 5000 }), "OK");
    assert.equal(await client.set("greeting", "other", { NX: true }), null);
    assert.deepEqual(await client.mGet(["greeting", "nothing"]), ["grüß", null]);
    assert.equal(await client.hSet("cart", { milk: 1, eggs: 6 }), 2);
    assert.equal(await client.hIncrBy("cart", "milk", 2), 3);
    assert.deepEqual({ ...(await client.hGetAll("cart")) }, { milk: "3", eggs: "6" });
    assert.equal(await client.sAdd("tags", ["a", "b", "a"]), 2);
    assert.deepEqual((await client.sMembers("tags")).sort(), ["a", "b"]);
    assert.deepEqual(await client.multi().incr("rate").expire("rate", 5000, "NX").exec(), [1, 1]);
    const counts = Array.from({ length: 200 }, (_, i) => i + 1);
    assert.deepEqual(await Promise.all(counts.map(() => client.incr("hits"))), counts);
    const keys = (await Array.fromAsync(client.scanIterator({ COUNT: 2 }))).flat();
    assert.deepEqual(keys.sort(), ["cart", "greeting", "hits", "rate", "tags"]);
    await assert.rejects(client.incr("cart"), ErrorReply);
    await client.close();
  }
}

async function ioredis() {
  const Redis = require("ioredis");
  for (const options of [{}, { protocol: 2, db: 3, connectionName: "shop" }]) {
    const client = new Redis(url, { ...options, maxRetriesPerRequest: 0 });
    client.on("error", assert.ifError);
    const bytes = Buffer.from([0, 255, 13, 10]);
    assert.equal(await client.set("bytes", bytes, "PX", 5000000), "OK");
    assert.equal(client.status, "ready");
    assert.deepEqual(await client.getBuffer("bytes"), bytes);
    assert.deepEqual(await client.pipeline().hset("cart", { milk: 1 }).hgetall("cart").get("nothing").exec(),
      [[null, 1], [null, { milk: "1" }], [null, null]]);
    assert.deepEqual(await client.multi().sadd("tags", "a").smembers("tags").exec(), [[null, 1], [null, ["a"]]]);
    assert.deepEqual((await client.scanStream({ count: 1 }).toArray()).flat().sort(), ["bytes", "cart", "tags"]);
    await assert.rejects(client.get("cart"), /WRONGTYPE/);
    assert.equal(await client.quit(), "OK");
  }
}

async function connectRedis() {
  // The package exports its name only to `import`, which ignores NODE_PATH.
  const { RedisStore } = require(`${process.env.NODE_PATH}/connect-redis`);
  const client = await require("redis").createClient({ url }).connect();
  const store = new RedisStore({ client, ttl: 5000, scanCount: 2 });
  const ids = ["ada", "alan", "grace"];
  for (const id of ids) await store.set(id, { user: id });
  await client.hSet("sess:other", "not", "a session");
  assert.deepEqual(await store.get("ada"), { user: "ada" });
  await store.touch("ada", { cookie: { expires: new Date(Date.now() + 90000000) } });
  assert.ok((await client.ttl("sess:ada")) > 5000);
  await client.del("sess:other");
  assert.deepEqual((await store.all()).map((session) => session.user).sort(), ids);
  await store.destroy("ada");
  assert.equal(await store.get("ada"), null);
  assert.equal(await store.length(), 2);
  await store.clear();
  assert.deepEqual(await store.ids(), []);
  await client.close();
}

function openKeyv() {
  const { Keyv } = require("keyv");
  const KeyvRedis = require("@keyv/redis").default;
  // A failed call throws only as long as nothing listens for "error".
  return new Keyv(new KeyvRedis(url, { throwOnErrors: true }), { namespace: "cache" });
}

async function keyv() {
  const cache = openKeyv();
  await cache.set("a", { n: 1 }, 5000000);
  await cache.set("b", "two");
  assert.deepEqual(await cache.get("a"), { n: 1 });
  assert.deepEqual(await cache.getMany(["b", "c"]), ["two", undefined]);
  assert.equal(await cache.delete("a"), true);
  assert.equal(await cache.has("a"), false);
  assert.deepEqual(await Array.fromAsync(cache.iterator()), [["b", "two"]]);
  await cache.clear();
  assert.equal(await cache.get("b"), undefined);
  await cache.disconnect();
}

async function keyvMany() {
  const cache = openKeyv();
  await cache.setMany([{ key: "a", value: 1, ttl: 5000000 }, { key: "b", value: 2 }]);
  assert.deepEqual(await cache.hasMany(["a", "b", "c"]), [true, true, false]);
  assert.deepEqual(await cache.deleteMany(["a", "b"]), [true, true]);
  assert.deepEqual(await cache.getMany(["a", "b"]), [undefined, undefined]);
  await cache.disconnect();
}

({ nodeRedis, ioredis, connectRedis, keyv, keyvMany })[name]().then(() => console.log("done"));
