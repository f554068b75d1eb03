import { atomic, type AtomicEntry, type EntryResult } from "./atomic";
import { getMany, putMany } from "./batch";
import { Call } from "./call";
import { Cluster } from "./cluster";
import { count } from "./count";
import { base64, type Bytes, bytesOf, decimal, duration, inRange, type Integer, optional } from "./encoding";
import { Endpoint } from "./endpoint";
import { FailedError, type RingkvError } from "./errors";
import { definitions } from "./indexes";
import * as keys from "./keys";
import { Lease } from "./lease";
import { Lock } from "./lock";
import { Mirror } from "./mirror";
import { type Modifier, modify, Turns } from "./modify";
import { Operation } from "./operations";
import * as names from "./option-names";
import type {
  AtomicOptions, BucketChange, BucketOptions, CallOptions, ConnectOptions, CountOptions, DeleteOptions, GetOptions,
  IndexValue, LockOptions, ModifyOptions, PutItem, PutManyOptions, PutOptions, ScanOptions, UpdateOptions,
  WatchOptions, WriteOptions,
} from "./options";
import { type Entry, type Receipt, receiptOf, type UpdateResult, type WatchedEntry } from "./results";
import { scan, type Scan } from "./scan";
import { transact, type Transaction } from "./transaction";

const TIMEOUT_MS_DEFAULT = 5000;
const TIMEOUT_MS_MAX = 86_400_000;

/**
 * Returns a store for the HTTP ports of one cluster. A string may list several URLs, with commas between them.
 * Nothing is sent before the first call. The store stays with one URL until that fails.
 */
export function connect(urls: string | URL | readonly (string | URL)[], options: ConnectOptions = {}): Store {
  names.checkOptions(options, names.CONNECT);
  const list = typeof urls === "string" ? urls.split(",").map((url) => url.trim()) : [urls].flat();
  if (list.length === 0) throw new TypeError("connect needs at least one URL");
  return new Store(new Cluster(list.map((url) => new Endpoint(url, options))), options);
}

function bucketPath(name: string): string {
  if (typeof name !== "string") throw new TypeError(`a bucket's name must be a string, not ${typeof name}`);
  return `/v1/buckets/${encodeURIComponent(name)}`;
}

/** A client of one cluster. It sends up to 128 calls to a URL at once, and the others wait within their timeout. */
export class Store {
  readonly #cluster: Cluster;
  readonly #bucket?: string;
  readonly #timeout: number;
  readonly #closed = new AbortController();
  readonly #locks = new Set<Lock>();
  /** Each ends when its lock is held, or when what it has written has been given back. */
  readonly #acquisitions = new Set<Promise<unknown>>();
  readonly #turns = new Turns();

  /** @internal */
  constructor(cluster: Cluster, { bucket, timeout = TIMEOUT_MS_DEFAULT }: ConnectOptions) {
    this.#cluster = cluster;
    this.#bucket = bucket;
    this.#timeout = inRange("timeout", timeout, 1);
  }

  /** An absent key gives an entry whose `found` is false. */
  async get(key: Bytes, options: GetOptions = {}): Promise<Entry> {
    return keys.get(this.#cluster, this.#call(options, names.GET), key, options);
  }

  async put(key: Bytes, value: Bytes, options: PutOptions = {}): Promise<Receipt> {
    const request = keys.putRequest(key, value, options);
    return receiptOf(await this.#cluster.write(this.#call(options, names.PUT), request, options.operationId));
  }

  /** Reads keys concurrently, and returns an entry or an error for each, in order. The timeout covers all keys. */
  async getMany(wanted: readonly Bytes[], options: GetOptions = {}): Promise<(Entry | RingkvError)[]> {
    return getMany(this.#cluster, this.#call(options, names.GET), wanted, options);
  }

  /** Writes different keys in the manner of `getMany`. It is not atomic, so check each result. */
  async putMany(items: readonly PutItem[], options: PutManyOptions = {}): Promise<(Receipt | RingkvError)[]> {
    return putMany(this.#cluster, this.#call(options, names.PUT_MANY), items, options);
  }

  /** Deleting an absent key succeeds too. */
  async delete(key: Bytes, options: DeleteOptions = {}): Promise<Receipt> {
    const request = keys.deleteRequest(key, options);
    return receiptOf(await this.#cluster.write(this.#call(options, names.DELETE), request, options.operationId));
  }

  /** Applies operations to a string, counter, hash or set, in order and in one step. */
  async update(key: Bytes, operations: readonly Operation[], options: UpdateOptions = {}): Promise<UpdateResult> {
    return keys.update(this.#cluster, this.#call(options, names.UPDATE), key, operations, options);
  }

  /** Adds to a counter, and returns its new value. */
  async increment(key: Bytes, amount: Integer = 1, options: WriteOptions = {}): Promise<bigint> {
    names.checkOptions(options, names.WRITE);
    return (await this.update(key, [Operation.increment(amount)], options)).numbers[0]!;
  }

  /**
   * Reads a key, and writes what `modifier` returns: a value, KEEP or DELETE. It begins again after a concurrent
   * update, and in a consistent bucket after any concurrent write, but never after an unknown outcome. The function's
   * own time doesn't count towards the timeout.
   */
  async modify(key: Bytes, modifier: Modifier, options: ModifyOptions = {}): Promise<Receipt> {
    const call = this.#call(options, names.MODIFY);
    const name = bytesOf("key", key);
    return this.#turns.run(call, name, () => modify(this.#cluster, call, name, modifier, options));
  }

  /**
   * Changes up to 100 keys of consistent buckets together, or changes nothing. It returns a result for each entry.
   * The array is empty if the write was made, but its results were lost with a node.
   */
  async atomic(entries: readonly AtomicEntry[], options: AtomicOptions = {}): Promise<EntryResult[]> {
    return atomic(this.#cluster, this.#call(options, names.ATOMIC), entries, options.operationId);
  }

  /**
   * Runs `work`, writes its changes atomically, and returns its result. The function runs again if a key that it read
   * has changed, but never after an unknown outcome. It can see values that never existed together, so it should have
   * no other effects.
   */
  async transact<T>(work: (tx: Transaction) => T | Promise<T>, options: CallOptions = {}): Promise<T> {
    return transact(this.#cluster, this.#call(options, names.CALL), work);
  }

  /**
   * Lists the keys with a prefix. It reads the whole bucket in hash order, unless the prefix names a group.
   * To resume a group's scan, pass the last key as `until` in reverse, or else with a zero byte appended as `start`.
   * With the option `index`, it lists the keys by the fields of their values.
   */
  scan(prefix: Bytes = "", options: ScanOptions<Bytes | IndexValue> = {}): Scan {
    return scan(this.#cluster, this.#call(options, names.SCAN), prefix, options);
  }

  /** Counts the keys with a prefix. The nodes know the number for a whole bucket, and scan for a prefix. */
  async count(prefix: Bytes = "", options: CountOptions = {}): Promise<number> {
    return count(this.#cluster, this.#call(options, names.COUNT), prefix, options);
  }

  /**
   * Yields the key's state, and then its changes. It may skip states, but never goes back. After its first answer it
   * outlasts any outage. End it by leaving the loop, or with `signal`, which makes the loop throw CANCELLED.
   */
  watch(key: Bytes, options: WatchOptions = {}): AsyncGenerator<WatchedEntry, void> {
    return keys.watch(this.#cluster, this.#call(options, names.WATCH), bytesOf("key", key), options.after);
  }

  /** Copies a group of an ordered bucket, and returns once the copy is complete. `signal` ends only that wait. */
  async mirror(prefix: Bytes, { signal, ...options }: CallOptions = {}): Promise<Mirror> {
    return Mirror.open(this.#cluster, this.#call(options, names.CALL), prefix, signal);
  }

  /**
   * Takes a lock in a consistent bucket, and renews it until its release. It excludes holders in all languages.
   * A ConditionFailedError means that another holder still had it after `wait`. `signal` ends only the wait.
   * After an UnknownOutcomeError, the store releases the lock in the background, and `close` waits for that.
   */
  async lock(name: Bytes, options: LockOptions = {}): Promise<Lock> {
    const call = this.#call(options, names.LOCK);
    const holding = call.withoutSignals(); // A release must work while the store closes.
    const lease = new Lease(this.#cluster, bytesOf("name", name), options);
    const taking = lease.take(call, inRange("wait", options.wait ?? Infinity, 0)).then(() => {
      call.check();
      const lock: Lock = new Lock(lease, holding, () => this.#locks.delete(lock));
      this.#locks.add(lock);
      return lock;
    });
    const acquisition: Promise<unknown> = taking.catch(() => lease.abandon(holding, this.#closed.signal))
      .finally(() => this.#acquisitions.delete(acquisition));
    this.#acquisitions.add(acquisition);
    try {
      return await taking;
    } catch (error) {
      throw lease.outcomeOf(error);
    }
  }

  /** Returns once every member serves the bucket. It needs the role admin if it changes something. */
  async createBucket(name: string, options: BucketOptions = {}): Promise<void> {
    const { conflict, r, w, scope, timeout, signal } = names.checkOptions(options, names.BUCKET);
    const ttl = optional(duration, "ttl", options.ttl);
    const separator_b64 = optional(base64, "separator", options.separator);
    const indexes = optional(definitions, "indexes", options.indexes);
    const force = options.force || undefined; // Nodes of release 0.8.0 refuse the field.
    const body = JSON.stringify({ name, conflict, r, w, scope, ttl, separator_b64, indexes, force });
    const call = this.#call({ bucket: "", timeout, signal }, names.CALL);
    try {
      await this.#cluster.writeOnce(call, { method: "POST", path: "/v1/buckets", body });
    } catch (error) {
      const exists = error instanceof FailedError && error.reason === "BUCKET_EXISTS";
      if (!exists || !(options.existOk || options.changeExisting)) throw error;
      const settings = options.changeExisting ? { r, w, scope, ttl } : {};
      // The node leaves the ring as it is if the bucket has all these indexes.
      const change = JSON.stringify({ ...settings, indexes: Object.keys(indexes ?? {}).length ? indexes : undefined });
      if (change !== "{}") {
        await this.#cluster.writeOnce(call, { method: "PATCH", path: bucketPath(name), body: change });
      }
    }
  }

  /** Changes a bucket's settings, and adds or drops indexes. It needs the role admin. */
  async changeBucket(name: string, change: BucketChange): Promise<void> {
    const { r, w, scope, maxBytes, timeout, signal } = names.checkOptions(change, names.BUCKET_CHANGE);
    const max_size = maxBytes === 0 ? "none" : optional(decimal, "maxBytes", maxBytes);
    const indexes = optional(definitions, "indexes", change.indexes);
    const body = JSON.stringify({ r, w, scope, max_size, indexes, ttl: optional(duration, "ttl", change.ttl) });
    const call = this.#call({ bucket: "", timeout, signal }, names.CALL);
    await this.#cluster.writeOnce(call, { method: "PATCH", path: bucketPath(name), body });
  }

  /** Removes a bucket with all its keys. It needs the role admin. */
  async dropBucket(name: string, options: Omit<CallOptions, "bucket"> = {}): Promise<void> {
    const { timeout, signal } = names.checkOptions(options, { timeout: true, signal: true });
    const call = this.#call({ bucket: "", timeout, signal }, names.CALL);
    await this.#cluster.writeOnce(call, { method: "DELETE", path: bucketPath(name) });
  }

  /** Ends all calls, watches and mirrors with the code CLOSED, and tries to release the locks. */
  async close(): Promise<void> {
    this.#closed.abort(new FailedError("CLOSED", "the store is closed"));
    await Promise.allSettled([...this.#acquisitions, ...Array.from(this.#locks, (lock) => lock.release())]);
    for (const endpoint of this.#cluster.endpoints) endpoint.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #call<T extends CallOptions>(options: T, known: names.Names<T>): Call {
    const { bucket = this.#bucket, timeout = this.#timeout, signal } = names.checkOptions(options, known);
    if (signal && typeof signal.addEventListener !== "function") throw new TypeError("signal must be an AbortSignal");
    const signals = signal ? [this.#closed.signal, signal] : [this.#closed.signal];
    return new Call(bucket, Math.min(inRange("timeout", timeout, 1), TIMEOUT_MS_MAX), signals);
  }
}
