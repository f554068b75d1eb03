// Uses one npm library that sends scripts, through several Redis ports at once: script_clients.cjs LIBRARY URL...
// A failed assertion ends it with code 1.
const assert = require("node:assert/strict");
const { once } = require("node:events");

const [name, ...urls] = process.argv.slice(2);
const HOUR_MS = 3600000;
const closers = [];

const upTo = (count) => Array.from({ length: count }, (_, i) => i + 1);
const sorted = (numbers) => numbers.toSorted((a, b) => a - b);

function ioredis(url) {
  const client = new (require("ioredis"))(url, { maxRetriesPerRequest: 0 });
  client.on("error", assert.ifError);
  closers.push(() => client.quit());
  return client;
}

async function nodeRedis(url) {
  const client = await require("redis").createClient({ url }).connect();
  closers.push(() => client.close());
  return client;
}

// Calls `action` `count` times in a row for each of `users`, for all users at once. Returns all results.
async function repeatAtOnce(users, count, action) {
  const results = [];
  await Promise.all(users.map(async (user) => {
    for (let i = 0; i < count; i++) results.push(await action(user));
  }));
  return results;
}

async function redlock(resources = "job") {
  const Redlock = require("redlock");
  const open = (url, options) => {
    const client = ioredis(url);
    return { client, locks: new Redlock([client], options).on("clientError", assert.ifError) };
  };
  const [first, second] = urls.map((url) => open(url, { retryCount: 0 }));
  const held = await first.locks.lock(resources, HOUR_MS);
  await assert.rejects(second.locks.lock(resources, HOUR_MS), Redlock.LockError);
  await held.extend(3 * HOUR_MS);
  assert.ok((await second.client.pttl("job")) > 2 * HOUR_MS);
  await held.unlock();
  const next = await second.locks.lock(resources, HOUR_MS);
  await assert.rejects(held.unlock(), Redlock.LockError);
  await next.unlock();

  const users = [...urls, ...urls].map((url) => open(url, { retryCount: -1, retryDelay: 20, retryJitter: 10 }));
  const counts = await repeatAtOnce(users, 10, async ({ client, locks }) => {
    const lock = await locks.lock(resources, HOUR_MS);
    const count = Number(await client.get("count")) + 1;
    await client.set("count", count);
    await lock.unlock();
    return count;
  });
  assert.deepEqual(counts, upTo(40));
}

const redlockOfTwo = () => redlock(["printer", "job"]);

async function rateLimiterFlexible() {
  const { RateLimiterRedis, RateLimiterRes } = require("rate-limiter-flexible");
  const settings = { points: 60, duration: HOUR_MS / 1000 };
  const limiters = [];
  for (const url of urls) {
    limiters.push(new RateLimiterRedis({ ...settings, storeClient: ioredis(url) }),
      new RateLimiterRedis({ ...settings, storeClient: await nodeRedis(url), useRedisPackage: true }));
  }
  const allowed = [];
  const consumed = await repeatAtOnce(limiters, 25, async (limiter) => {
    const result = await limiter.consume("ada").catch((refusal) => ({ refusal }));
    const state = result.refusal ?? result;
    if (!(state instanceof RateLimiterRes)) throw state;
    assert.ok(state.msBeforeNext > 0 && state.msBeforeNext <= HOUR_MS, `${state.msBeforeNext} ms are left`);
    if (!result.refusal) allowed.push(state.consumedPoints);
    return state.consumedPoints;
  });
  assert.deepEqual(sorted(consumed), upTo(100));
  assert.deepEqual(sorted(allowed), upTo(60));

  const [first, last] = [limiters[0], limiters.at(-1)];
  assert.equal((await first.reward("ada", 50)).remainingPoints, 10);
  assert.equal((await last.penalty("ada", 3)).remainingPoints, 7);
  await first.block("ada", settings.duration);
  assert.equal((await last.get("ada")).remainingPoints, 0);
  assert.equal(await last.delete("ada"), true);
  assert.equal(await first.get("ada"), null);
}

async function rateLimitRedis() {
  const { rateLimit } = require("express-rate-limit");
  const { RedisStore } = require("rate-limit-redis");
  const apps = await Promise.all(urls.map(async (url) => {
    const client = await nodeRedis(url);
    const store = new RedisStore({ sendCommand: (...words) => client.sendCommand(words) });
    const limiter = rateLimit({ windowMs: HOUR_MS, limit: 60, store, keyGenerator: () => "ada" });
    const server = require("express")().use(limiter).get("/", (_, response) => response.end()).listen(0, "127.0.0.1");
    await once(server, "listening");
    closers.push(() => server.close().closeAllConnections());
    return { client, limiter, address: `http://127.0.0.1:${server.address().port}/` };
  }));
  const request = async ({ address }) => {
    const response = await fetch(address);
    await response.text();
    return { status: response.status, remaining: Number(response.headers.get("x-ratelimit-remaining")) };
  };
  const responses = await repeatAtOnce([...apps, ...apps], 25, request);
  const remaining = (status) => responses.filter((one) => one.status === status).map((one) => one.remaining);
  assert.deepEqual(sorted(remaining(200)), upTo(60).map((count) => count - 1));
  assert.deepEqual(remaining(429), Array(40).fill(0));

  // A node that has restarted knows no scripts either. The store must then load its own again.
  await apps[0].client.scriptFlush();
  assert.equal((await apps[0].limiter.getKey("ada")).totalHits, 100);
  await apps[1].limiter.resetKey("ada");
  assert.deepEqual(await request(apps[0]), { status: 200, remaining: 59 });
}

({ redlock, redlockOfTwo, rateLimiterFlexible, rateLimitRedis })[name]()
  .then(() => Promise.all(closers.map((close) => close())))
  .then(() => console.log("done"));
