// Usage: ioredis_restart.cjs PORT. Ten ioredis clients connect to database 3. Once all are ready it prints a line,
// and the test restarts the node. Each client writes one key as soon as it is ready again.
const { once } = require("node:events");
const Redis = require("ioredis");

async function main() {
  const options = { host: "127.0.0.1", port: Number(process.argv[2]), db: 3, maxLoadingRetryTime: 20 };
  const clients = Array.from({ length: 10 }, () => new Redis({ ...options, retryStrategy: () => 5 }));
  await Promise.all(clients.map((client) => once(client, "ready")));
  const writes = clients.map(async (client, number) => {
    client.on("error", () => {}); // Its attempts to connect fail while the node is away.
    await new Promise((resolve) => client.once("ready", resolve));
    await client.set(`key${number}`, "v");
    await client.quit();
  });
  console.log("connected");
  await Promise.all(writes);
}

main();
