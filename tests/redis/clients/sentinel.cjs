// Usage: sentinel.cjs ioredis|node-redis PORT… This is a driver of failover_test.py.
const { readFileSync } = require("node:fs");
const { createInterface } = require("node:readline");

const [library, ...ports] = process.argv.slice(2);
const sentinels = ports.map((port) => ({ host: "127.0.0.1", port: Number(port) }));
const password = process.env.TOKEN;
const tls = password && { ca: readFileSync(process.env.CA_FILE) };
const ignore = () => {}; // The test looks only at the errors of commands.

function ioredis() {
  const Redis = require("ioredis");
  return new Redis({
    name: "ringkv",
    sentinels,
    connectionName: "bucket=names",
    socketTimeout: 6000,
    connectTimeout: 2000,
    commandTimeout: 15000, // Otherwise commands wait for as long as the sentinels refuse the token.
    sentinelCommandTimeout: 2000,
    ...(tls && { password, sentinelPassword: password, tls, sentinelTLS: tls, enableTLSForSentinelMode: true }),
  }).on("error", ignore);
}

function nodeRedis() {
  const { createSentinel } = require("redis");
  const options = (socketTimeout) => ({
    password,
    pingInterval: 1000,
    socket: { socketTimeout, connectTimeout: 2000, ...(tls && { tls: true, ...tls }) },
  });
  return createSentinel({
    name: "ringkv",
    sentinelRootNodes: sentinels,
    nodeClientOptions: { ...options(6000), name: "bucket=names" },
    sentinelClientOptions: options(2000),
  })
    .on("error", ignore)
    .connect();
}

async function main() {
  const client = await (library === "ioredis" ? ioredis() : nodeRedis());
  // A server's commands overlap. Each one restarts the socket timeout of node-redis.
  setInterval(() => client.ping().catch(ignore), 500);
  for await (const key of createInterface({ input: process.stdin })) {
    console.log(await client.incr(key).then(String, (error) => JSON.stringify(String(error))));
  }
  process.exit();
}

main();
