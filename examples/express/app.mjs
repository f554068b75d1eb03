// An Express application whose logins survive the death of a ringkv node. README.md shows how to run it.
import { RedisStore } from "connect-redis";
import express from "express";
import session from "express-session";
import { createSentinel } from "redis";

const urls = process.argv.slice(2);
const secret = process.env.SESSION_SECRET;
if (urls.length === 0 || !secret || !urls.every((url) => /^rediss?:\/\//.test(url) && URL.canParse(url))) {
  console.error("Usage: SESSION_SECRET=TEXT [PORT=3000] node app.mjs redis://HOST:PORT…");
  process.exit(2);
}

const nodes = urls.map((url) => new URL(url));
/** @param {number} socketTimeout A machine that loses power doesn't close its connections. */
const connectionOptions = (socketTimeout) => ({
  password: decodeURIComponent(nodes[0].password),
  pingInterval: 1000,
  socket: { socketTimeout, connectTimeout: 2000, ...(nodes[0].protocol === "rediss:" && { tls: true }) },
});
const client = createSentinel({
  name: "ringkv",
  sentinelRootNodes: nodes.map((node) => ({ host: node.hostname, port: Number(node.port) })),
  nodeClientOptions: connectionOptions(6000),
  sentinelClientOptions: connectionOptions(2000),
});
client.on("error", (error) => console.error(String(error)));
client.connect(); // Commands wait for it. If no node answers, its error ends the program.

const app = express();
app.use(express.urlencoded());
app.use(
  session({
    store: new RedisStore({ client }),
    secret,
    resave: false,
    saveUninitialized: false,
    cookie: { maxAge: 24 * 60 * 60 * 1000, sameSite: "lax" },
  }),
);

// A real application would check a password here.
app.post("/login", (request, response, next) => {
  const user = request.body?.user;
  if (typeof user !== "string" || user === "") {
    response.status(400).json({ error: "the form needs the field 'user'" });
    return;
  }
  request.session.regenerate((error) => {
    if (error) return next(error);
    request.session.user = user;
    // Saving before the answer means that a confirmed login is already on a majority of its replicas.
    request.session.save((error) => (error ? next(error) : response.json({ user })));
  });
});

app.get("/", (request, response) => {
  const { user } = request.session;
  if (user === undefined) {
    response.status(401).json({ error: "not logged in" });
    return;
  }
  request.session.visits = (request.session.visits ?? 0) + 1;
  const node = client.getMasterNode();
  response.json({ user, visits: request.session.visits, node: node && `${node.host}:${node.port}` });
});

app.post("/logout", (request, response, next) => {
  request.session.destroy((error) => (error ? next(error) : response.json({})));
});

const server = app.listen(Number(process.env.PORT ?? 3000), "127.0.0.1", (error) => {
  if (error) throw error;
  const { port } = /** @type {import("node:net").AddressInfo} */ (server.address());
  console.log(`listening on http://127.0.0.1:${port}`);
});
