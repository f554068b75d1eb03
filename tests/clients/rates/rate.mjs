// Prints the calls a second of the client or of node:http. bench.py describes the arguments.
import http from "node:http";
import { connect } from "ringkv";

const [way, method, callers, seconds] = process.argv.slice(2);
const url = process.env.RINGKV_URL;
const value = Buffer.alloc(100, "v");
const db = connect(url);
const agent = new http.Agent({ keepAlive: true });

function plain(key) {
  return new Promise((resolve, reject) => {
    http.request(`${url}/v1/kv/${key}`, { method, agent }, (answer) => {
      if (answer.statusCode !== 200) reject(new Error(`the node answered ${answer.statusCode}`));
      answer.on("end", resolve).resume();
    }).on("error", reject).end(method === "PUT" ? value : undefined);
  });
}

const client = (key) => (method === "PUT" ? db.put(key, value) : db.get(key));
const call = way === "plain" ? plain : client;

async function rate() {
  const start = performance.now();
  let calls = 0;
  await Promise.all(Array.from({ length: Number(callers) }, async (_, caller) => {
    do {
      await call(`key-${caller}`);
      calls++;
    } while (performance.now() - start < 1000 * seconds);
  }));
  return (1000 * calls) / (performance.now() - start);
}

await rate();
console.log(await rate());
await db.close();
