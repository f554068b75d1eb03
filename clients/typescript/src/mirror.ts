import { isDeepStrictEqual } from "node:util";
import type { Call } from "./call";
import { type Cluster, POLL_MS } from "./cluster";
import { base64, type Bytes, fromBase64, inRange } from "./encoding";
import type { Request } from "./endpoint";
import { FailedError } from "./errors";
import { checkOptions } from "./option-names";
import { Entry, type EntryJson } from "./results";

const RETRY_MS = 1000;
const UNREPORTED_KEYS_KEPT = 20_000;

interface ChangesJson {
  changes: (EntryJson & { slice: number; deleted?: boolean })[];
  replaced: number[];
  after: string;
  more: boolean;
}

/** Two reads of an unchanged key can have different contexts. */
function isSameState(a: Entry, b: Entry): boolean {
  return isDeepStrictEqual({ ...a, context: "" }, { ...b, context: "" });
}

/**
 * A copy of a group's keys that stays current. Reads use no network, and show the last state during an outage and
 * after close(). Iteration gives the entries in key order. An open mirror keeps the process alive.
 */
export class Mirror implements Iterable<Entry> {
  readonly #cluster: Cluster;
  readonly #call: Call;
  readonly #prefix: string;
  readonly #closed = new AbortController();
  /** The keys of both maps are in base64. */
  readonly #rows = new Map<string, { entry: Entry; slice: number }>();
  /** A value is true if the key was absent at the last report. */
  readonly #unreported = new Map<string, boolean>();
  readonly #sleepers = new Set<() => void>();
  #after?: string;
  #completeAt = 0;
  #error?: FailedError;

  private constructor(cluster: Cluster, call: Call, prefix: Bytes) {
    this.#cluster = cluster;
    this.#call = call.withSignal(this.#closed.signal);
    this.#prefix = base64("prefix", prefix);
  }

  /** @internal */
  static async open(cluster: Cluster, call: Call, prefix: Bytes, signal?: AbortSignal): Promise<Mirror> {
    const mirror = new Mirror(cluster, call, prefix);
    const opening = signal ? call.withSignal(signal) : call;
    let isComplete = false;
    while (!isComplete) isComplete = await mirror.#ask(opening, 0);
    mirror.#unreported.clear();
    void mirror.#follow();
    return mirror;
  }

  get size(): number {
    return this.#rows.size;
  }

  /** The milliseconds since the last complete answer. They reach about 5,000 while no key changes. */
  get age(): number {
    return performance.now() - this.#completeAt;
  }

  /** Why the last request has failed, or that the mirror is closed. An open mirror keeps trying. */
  get error(): FailedError | undefined {
    return this.#call.interruption ?? this.#error;
  }

  /** Takes a whole key, with the prefix. */
  get(key: Bytes): Entry | undefined {
    return this.#rows.get(base64("key", key))?.entry;
  }

  has(key: Bytes): boolean {
    return this.get(key) !== undefined;
  }

  [Symbol.iterator](): IterableIterator<Entry> {
    return Array.from(this.#rows.values(), (row) => row.entry).sort((a, b) => a.key.compare(b.key)).values();
  }

  /**
   * Waits for the keys that have changed or gone since the last call, or since the opening. Only one caller gets each
   * change. The result is empty if `wait` ms have passed. The call outlasts an outage, but not close().
   */
  async changes(options: { wait?: number; signal?: AbortSignal } = {}): Promise<Buffer[]> {
    const { wait = Infinity, signal } = checkOptions(options, { wait: true, signal: true });
    const call = (signal ? this.#call.withSignal(signal) : this.#call).next(inRange("wait", wait, 0));
    while (this.#unreported.size === 0 && call.left > 0 && !call.interruption) {
      await call.sleep(call.left, this.#sleepers);
    }
    call.check();
    const keys = Array.from(this.#unreported.keys(), fromBase64);
    this.#unreported.clear();
    return keys.sort((a, b) => a.compare(b));
  }

  close(): void {
    this.#closed.abort(new FailedError("CLOSED", "the mirror is closed"));
  }

  [Symbol.dispose](): void {
    this.close();
  }

  async #follow(): Promise<void> {
    let isComplete = true;
    while (!this.#call.interruption) {
      try {
        // A retry doesn't wait for a change, so the error ends as soon as its cause does.
        isComplete = await this.#ask(this.#call.next(), isComplete && !this.#error ? POLL_MS : 0);
        this.#error = undefined;
      } catch (cause) {
        this.#error = cause instanceof FailedError ? cause : new FailedError("UNAVAILABLE", String(cause), { cause });
        await this.#call.sleep(RETRY_MS);
      }
    }
  }

  /** Applies one answer, and returns whether the copy is complete. */
  async #ask(call: Call, wait: number): Promise<boolean> {
    const body = JSON.stringify({ prefix_b64: this.#prefix, after: this.#after });
    const request: Request = { method: "POST", path: "/v1/watch-group", body, unqueued: true };
    const { json } = await this.#cluster.read<ChangesJson>(call, request, wait);
    if (json.replaced.length > 0) {
      const listed = new Set(json.changes.map((change) => change.key_b64));
      for (const [key, { slice }] of this.#rows) {
        if (!listed.has(key) && json.replaced.includes(slice)) this.#remove(key);
      }
    }
    for (const change of json.changes) {
      if (change.deleted) this.#remove(change.key_b64);
      else this.#set(change.key_b64, new Entry(change), change.slice);
    }
    this.#after = json.after;
    if (!json.more) this.#completeAt = performance.now();
    this.#sleepers.forEach((wake) => wake());
    return !json.more;
  }

  #set(key: string, entry: Entry, slice: number): void {
    const old = this.#rows.get(key);
    this.#rows.set(key, { entry, slice });
    if (!this.#unreported.has(key) && !(old && isSameState(old.entry, entry))) this.#unreported.set(key, !old);
  }

  /** A reader may have seen a key that has come and gone, so it is reported as long as there is room. */
  #remove(key: string): void {
    if (!this.#rows.delete(key)) return;
    if (!this.#unreported.get(key)) this.#unreported.set(key, false);
    else if (this.#unreported.size > UNREPORTED_KEYS_KEPT) this.#unreported.delete(key);
  }
}
