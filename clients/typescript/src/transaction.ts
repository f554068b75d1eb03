// Follows client/api/keys/transact.cc. The write's entries are first the keys that were read, and then the others.
import { atomic, type AtomicEntry, type EntryOptions } from "./atomic";
import type { Call } from "./call";
import type { Cluster } from "./cluster";
import { base64, type Bytes, bytesOf, condition, inRange } from "./encoding";
import { ConditionFailedError, FailedError, isTransient, UnknownOutcomeError } from "./errors";
import { get } from "./keys";
import { Operation } from "./operations";
import { checkOptions } from "./option-names";
import { Entry } from "./results";

const KEYS_MAX = 100;
const ENTRY_OPTIONS = { bucket: true, ifRevision: true } as const;

/** Collects changes, which are written together when the function of `transact` has returned. */
export interface Transaction {
  /** Sees this transaction's puts and deletes. It refuses a key that the transaction has updated. */
  get(key: Bytes, options?: { bucket?: string }): Promise<Entry>;
  put(key: Bytes, value: Bytes, options?: EntryOptions & { ttl?: number }): void;
  delete(key: Bytes, options?: EntryOptions): void;
  update(key: Bytes, operations: readonly Operation[], options?: EntryOptions & { keepGoing?: boolean }): void;
}

type Change = Extract<AtomicEntry, { op: "put" | "delete" | "update" }>;

interface UsedKey {
  key: Buffer;
  bucket?: string;
  change?: Change;
  reading?: Promise<Entry>;
  /** The revision that the function has read. */
  seen?: number;
}

function misuse(key: Bytes, why: string): FailedError {
  return new FailedError("INVALID_ARGUMENT", `key '${key.toString()}': ${why}`);
}

function operationsOf(change: Change): readonly Operation[] {
  if (change.op === "update") return change.operations;
  return [change.op === "put" ? Operation.set(change.value, { ttl: change.ttl }) : Operation.delete()];
}

/** Returns the effect of both changes. An update is never dropped, because it may have a bound. */
function merge(first: Change, later: Change): Change {
  const { key, bucket, ifRevision = first.ifRevision } = later;
  if ((first.ifRevision ?? ifRevision) !== ifRevision) throw misuse(key, "its changes must agree on ifRevision");
  const modes = [first, later].flatMap((change) => change.op === "update" ? [change.keepGoing ?? false] : []);
  if (modes.length === 0) return { ...later, ifRevision };
  if (modes[0] !== modes.at(-1)) throw misuse(key, "its updates must agree on keepGoing");
  const operations = [...operationsOf(first), ...operationsOf(later)];
  return { op: "update", key, bucket, ifRevision, operations, keepGoing: modes[0] };
}

class Attempt implements Transaction {
  /** run() has failed because a key had changed since it was read. */
  isStale = false;
  #hasEnded = false;
  readonly #keys = new Map<string, UsedKey>();

  constructor(private readonly cluster: Cluster, private readonly call: Call) {}

  async get(key: Bytes, options: { bucket?: string } = {}): Promise<Entry> {
    const { bucket } = checkOptions(options, { bucket: true });
    const used = this.#use(key, bucket);
    const { change } = used;
    if (change?.op === "update") throw misuse(used.key, "a transaction must get a key before it updates it");
    if (change) {
      const values = change.op === "put" ? [base64("value", change.value)] : [];
      return new Entry({ key_b64: base64("key", key), values });
    }
    try {
      const entry = await (used.reading ??= get(this.cluster, this.call.next(this.call.left, used.bucket), key));
      used.seen = entry.revision;
      return entry;
    } catch (error) {
      used.reading = undefined;
      throw error;
    }
  }

  put(key: Bytes, value: Bytes, options: EntryOptions & { ttl?: number } = {}): void {
    checkOptions(options, { ...ENTRY_OPTIONS, ttl: true });
    if (options.ttl !== undefined) inRange("ttl", options.ttl, 1);
    this.#add({ ...options, op: "put", key, value: bytesOf("value", value) });
  }

  delete(key: Bytes, options: EntryOptions = {}): void {
    checkOptions(options, ENTRY_OPTIONS);
    this.#add({ ...options, op: "delete", key });
  }

  update(key: Bytes, operations: readonly Operation[], options: EntryOptions & { keepGoing?: boolean } = {}): void {
    checkOptions(options, { ...ENTRY_OPTIONS, keepGoing: true });
    this.#add({ ...options, op: "update", key, operations: [...operations] });
  }

  /** An error is passed on only after the reads have been confirmed, because stale reads may have caused it. */
  async run<T>(work: (tx: Transaction) => T | Promise<T>): Promise<T> {
    try {
      const result = await work(this);
      this.#hasEnded = true;
      await this.#commit();
      return result;
    } catch (error) {
      this.#hasEnded = true;
      if (this.isStale || error instanceof UnknownOutcomeError || isTransient(error)) throw error;
      await this.#send(this.#reads().map(({ check }) => check), []);
      throw error;
    }
  }

  #use(name: Bytes, bucket?: string): UsedKey {
    const key = bytesOf("key", name);
    if (this.#hasEnded) throw misuse(key, "the transaction has ended; its function must await all its work");
    bucket ||= this.call.bucket;
    const id = `${bucket ?? ""} ${key.toString("base64")}`;
    if (!this.#keys.has(id) && this.#keys.size === KEYS_MAX) {
      throw new FailedError("TOO_LARGE", `a transaction uses at most ${KEYS_MAX} keys`);
    }
    const used = this.#keys.get(id) ?? { key, bucket };
    this.#keys.set(id, used);
    return used;
  }

  #add(change: Change): void {
    const used = this.#use(change.key, change.bucket);
    const later = { ...change, key: used.key, bucket: used.bucket, ifRevision: condition(change.ifRevision) };
    used.change = used.change ? merge(used.change, later) : later;
  }

  #reads(): { check: AtomicEntry; change?: Change }[] {
    return [...this.#keys.values()].flatMap(({ key, bucket, seen, change }) =>
      seen === undefined ? [] : [{ check: { op: "check", key, bucket, ifRevision: seen }, change }]);
  }

  #commit(): Promise<void> {
    const reads = this.#reads().map(({ check, change }, index) => {
      const revision = check.ifRevision;
      if (!change) return check;
      if ((change.ifRevision ?? revision) === revision) return { ...change, ifRevision: revision };
      const message = `key '${check.key.toString()}' has revision ${revision}, not ${change.ifRevision}`;
      throw new ConditionFailedError(message, { index, revision });
    });
    const others = [...this.#keys.values()].flatMap(({ seen, change }) => seen === undefined && change ? [change] : []);
    return this.#send(reads, others);
  }

  async #send(reads: AtomicEntry[], others: AtomicEntry[]): Promise<void> {
    try {
      if (reads.length + others.length > 0) await atomic(this.cluster, this.call, [...reads, ...others]);
    } catch (error) {
      this.isStale = error instanceof ConditionFailedError && error.reason !== "OUT_OF_BOUNDS" &&
        (error.index ?? Infinity) < reads.length;
      throw error;
    }
  }
}

export async function transact<T>(cluster: Cluster, call: Call, work: (tx: Transaction) => T | Promise<T>): Promise<T> {
  for (let number = 1; ; number++) {
    call.check();
    const leftBefore = call.left;
    const attempt = new Attempt(cluster, call);
    try {
      return await attempt.run(work);
    } catch (error) {
      if (!attempt.isStale || !(await call.pauseAfterConflict(number, leftBefore - call.left))) throw error;
    }
  }
}
