// Drives the TypeScript package for the harness. ../README.md has the protocol.
import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { connect, connectWithCredentials, DELETE, KEEP, Operation, RingkvError } from "ringkv";

let db;
let runs = 0;
const handles = new Map();
const running = new Map();

const optional = (convert) => (value) => value === undefined ? undefined : convert(value);
const bytes = optional((text) => Buffer.from(text, "hex"));
const integer = optional(BigInt);
const number = optional(Number);
const indexValueOf = (value) => value?.integer ? BigInt(value.integer) : value;
const indexesOf = optional((list) => Object.fromEntries(list.map(({ name, fields }) => [name, fields ?? null])));
const hex = (buffer) => buffer.toString("hex");
const receiptOf = (receipt) => ({ revision: String(receipt.revision), operation_id: receipt.operationId });
const appended = (entry, request) => Buffer.concat([...entry.values, bytes(request.value ?? "")]);

const entryOf = optional((entry) => ({
  key: hex(entry.key),
  values: entry.values.map(hex),
  revision: String(entry.revision),
  context: entry.context,
  type: entry.type,
  fields: Object.fromEntries(entry.fields.map((pair) => pair.map(hex))),
  members: entry.members.map(hex),
  expires_at_ms: entry.expiresAt?.getTime(),
  cursor: entry.cursor,
  unconfirmed: entry.unconfirmed,
}));

function operationOf(json) {
  const [field, value, member] = [json.field, json.value, json.member].map(bytes);
  const amount = integer(json.amount);
  return {
    set: () => Operation.set(value, { ttl: json.ttl_ms }),
    append: () => Operation.append(value),
    delete: () => Operation.delete(),
    increment: () => Operation.increment(amount),
    hash_set: () => Operation.hashSet(field, value),
    hash_delete: () => Operation.hashDelete(field),
    hash_increment: () => Operation.hashIncrement(field, amount),
    set_add: () => Operation.setAdd(member),
    set_remove: () => Operation.setRemove(member),
    expire: () => Operation.expire(json.ttl_ms),
    persist: () => Operation.persist(),
    at_least: () => Operation.atLeast(amount, field),
    at_most: () => Operation.atMost(amount, field),
  }[json.op]();
}

function optionsOf(json) {
  return {
    bucket: json.bucket, timeout: json.timeout_ms, context: json.context, ifRevision: number(json.if_revision),
    ttl: json.ttl_ms, operationId: json.operation_id, attempts: json.attempts, after: json.after,
    conflict: json.conflict, separator: json.ordered_by, lease: json.lease_ms, wait: json.wait_ms, owner: json.owner,
    start: bytes(json.start), until: bytes(json.until), reverse: json.reverse, keysOnly: json.keys_only,
    pageSize: json.page_size, limit: json.limit, maxBytes: json.max_bytes, changeExisting: json.change_existing,
    existOk: json.exist_ok, index: json.index, equal: json.equal?.map(indexValueOf), indexes: indexesOf(json.indexes),
    entries: json.names?.map(bytes), r: json.r, scope: json.scope, force: json.force,
    ...(json.index && { start: indexValueOf(json.start_value), until: indexValueOf(json.until_value) }),
  };
}

function errorOf(error) {
  const { code, outcome, message, index, reason, revision, operationId } = error;
  if (error instanceof RingkvError) {
    return { code, outcome, message, index, reason, revision: revision?.toString(), operation_id: operationId };
  }
  const isArgument = error instanceof TypeError || error instanceof RangeError;
  return { code: isArgument ? "INVALID_ARGUMENT" : "FOREIGN", outcome: "failed", message };
}

const batchOf = (convert) => (results) => results.map((each) => (
  each instanceof Error ? { error: errorOf(each) } : convert(each)));

const calls = {
  connect({ addresses, token, ca_file, credentials_file }, { timeout }) {
    const urls = addresses.length ? addresses : undefined;
    if (credentials_file !== undefined) db = connectWithCredentials(credentials_file, { urls, timeout });
    else db = connect(addresses, { token, timeout, ca: ca_file ? readFileSync(ca_file) : undefined });
  },
  close: () => db.close(),
  create_bucket: ({ name }, options) => db.createBucket(name, { ...options, bucket: undefined }),
  update_bucket: ({ name }, options) => db.changeBucket(name, options),
  drop_bucket: ({ name }, options) => db.dropBucket(name, options),
  get_many: ({ keys }, options) => db.getMany(keys.map(bytes), options).then(batchOf(entryOf)),
  put_many(request, options) {
    const items = request.items.map(({ key, value }) => ({ key: bytes(key), value: bytes(value) }));
    return db.putMany(items, options).then(batchOf(receiptOf));
  },
  get: ({ key }, options) => db.get(bytes(key), options).then(entryOf),
  put: ({ key, value }, options) => db.put(bytes(key), bytes(value), options).then(receiptOf),
  delete: ({ key }, options) => db.delete(bytes(key), options).then(receiptOf),
  increment: ({ key, amount }, options) => db.increment(bytes(key), integer(amount), options).then(String),
  async update({ key, operations }, options) {
    return (await db.update(bytes(key), operations.map(operationOf), options)).numbers.map(String);
  },
  modify: (request, options) => db.modify(bytes(request.key), (entry) => {
    runs++;
    if (request.action === "throw") throw new Error("the function's own error");
    return { delete: DELETE, keep: KEEP }[request.action] ?? appended(entry, request);
  }, options).then(receiptOf),
  async atomic(request, options) {
    const entries = request.entries.map(({ op, key, value, operations, ...rest }) => (
      { op, key: bytes(key), value: bytes(value), operations: operations?.map(operationOf), ...optionsOf(rest) }));
    return (await db.atomic(entries, options)).map(({ revision, entry, numbers }) => (
      { revision: String(revision), values: entry?.values.map(hex), numbers: numbers?.map(String) }));
  },
  transact: (request, options) => db.transact(async (tx) => {
    runs++;
    for (const key of request.keys.map(bytes)) {
      const entry = await tx.get(key);
      if (request.action === "delete") tx.delete(key);
      else if (request.action !== "keep") tx.put(key, appended(entry, request));
    }
    if (request.action === "throw") throw new Error("the function's own error");
  }, options),
  runs: () => runs,
  count: ({ prefix }, options) => db.count(bytes(prefix), options),
  scan: async (request, options) => (await calls.scan_part(request, options)).entries,
  async scan_part({ prefix, leave_after }, options) {
    const scan = db.scan(bytes(prefix), options);
    const entries = [];
    for await (const entry of scan) {
      entries.push(entryOf(entry));
      if (entries.length === leave_after) break;
    }
    return { entries, cursor: scan.cursor };
  },
  follow({ id, handle, prefix }, options) {
    handles.set(handle, { feed: db.scan(bytes(prefix), { ...options, follow: true }), controller: running.get(id) });
  },
  watch({ id, handle, key }, options) {
    handles.set(handle, { feed: db.watch(bytes(key), options), controller: running.get(id) });
  },
  async next({ id, handle }) {
    const { feed, controller } = handles.get(handle);
    running.set(id, controller);
    return entryOf((await feed.next()).value);
  },
  async mirror({ handle, prefix }, options) {
    handles.set(handle, await db.mirror(bytes(prefix), options));
  },
  entries: ({ handle }) => Array.from(handles.get(handle), entryOf),
  changes: async ({ handle }, { wait, signal }) => (await handles.get(handle).changes({ wait, signal })).map(hex),
  async lock({ handle, name }, options) {
    const lock = await db.lock(name, options);
    handles.set(handle, lock);
    return String(lock.token);
  },
  held: ({ handle }) => handles.get(handle).held,
  release({ handle }) {
    const held = handles.get(handle);
    return "release" in held ? held.release() : held.close();
  },
  cancel: ({ request }) => running.get(request)?.abort(),
  // Node.js opens the pipes of the standard streams at their first use.
  tasks: () => process.getActiveResourcesInfo().filter((kind) => kind !== "PipeWrap").length,
};

createInterface({ input: process.stdin }).on("line", async (line) => {
  const request = JSON.parse(line, (_, value) => value ?? undefined);
  const answer = { id: request.id };
  const controller = new AbortController();
  running.set(request.id, controller);
  const timer = request.cancel_ms && setTimeout(() => running.get(request.id).abort(), request.cancel_ms);
  try {
    answer.result = await calls[request.call](request, { ...optionsOf(request), signal: controller.signal }) ?? null;
  } catch (error) {
    answer.error = errorOf(error);
  }
  clearTimeout(timer);
  running.delete(request.id);
  console.log(JSON.stringify(answer));
});
