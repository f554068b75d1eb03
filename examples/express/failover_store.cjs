// A session store that uses one ringkv node, and moves to the next when that node fails.
//
// Every node serves every key, but a node-redis client knows only one address. So this store keeps an ordinary
// RedisStore for each node. Repeating a failed call at another node is safe here, because GET, SET, EXPIRE and DEL
// have the same effect when they run twice. It would not be safe for INCR.
const { setTimeout: sleep } = require("node:timers/promises");
const { RedisStore } = require("connect-redis");
const session = require("express-session");
const { createClient } = require("redis");

const ANSWER_WITHIN_MS = 2000; // A machine that loses power doesn't close its connections.
const GIVE_UP_AFTER_MS = 10_000;
const PAUSE_MS = 100;

/**
 * @template T
 * @param {Promise<T>} answer
 * @returns {Promise<T>}
 */
function withTimeout(answer) {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error(`no answer within ${ANSWER_WITHIN_MS} ms`)), ANSWER_WITHIN_MS);
    answer.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

/** @param {string} url */
function connect(url) {
  const host = new URL(url).host; // The whole URL may hold a token, so it is never logged.
  // Without the offline queue, a call fails at once while its node is away. The client reconnects by itself.
  const client = createClient({ url, disableOfflineQueue: true });
  let lastError = "";
  /** @param {Error} error */
  const report = (error) => {
    if (error.message !== lastError) console.error(`${host}: ${error.message}`);
    lastError = error.message;
  };
  client.on("error", report);
  client.connect().catch(report);
  return { host, store: new RedisStore({ client }) };
}

class FailoverStore extends session.Store {
  #nodes;
  #current = 0;

  /** @param {string[]} urls The Redis ports of some nodes of one cluster. */
  constructor(urls) {
    super();
    this.#nodes = urls.map(connect);
  }

  /** The address of the node that gets the next call. */
  get host() {
    return this.#nodes[this.#current].host;
  }

  /** @type {session.Store["get"]} */
  get(id, done) {
    this.#call((store) => store.get(id)).then((data) => done(null, data), done);
  }

  /** @type {session.Store["set"]} */
  set(id, data, done) {
    this.#call((store) => store.set(id, data)).then(() => done?.(), done);
  }

  /** @type {(id: string, data: session.SessionData, done?: (error?: unknown) => void) => void} */
  touch(id, data, done) {
    this.#call((store) => store.touch(id, data)).then(() => done?.(), done);
  }

  /** @type {session.Store["destroy"]} */
  destroy(id, done) {
    this.#call((store) => store.destroy(id)).then(() => done?.(), done);
  }

  /**
   * Tries the nodes in turn until one of them succeeds.
   * @template T
   * @param {(store: RedisStore) => Promise<T>} call
   * @returns {Promise<T>}
   */
  async #call(call) {
    const deadline = performance.now() + GIVE_UP_AFTER_MS;
    for (;;) {
      const tried = this.#current;
      try {
        return await withTimeout(call(this.#nodes[tried].store));
      } catch (error) {
        // Calls that fail together must move on by only one node.
        if (this.#current === tried) this.#current = (tried + 1) % this.#nodes.length;
        if (performance.now() > deadline) throw error;
        await sleep(PAUSE_MS);
      }
    }
  }
}

module.exports = { FailoverStore };
