// Takes, renews and deletes a lock's key. The bytes and the times must match client/api/lock/lease.cc.
//
// The value is "ID OWNER" after the acquisition, and "ID token=TOKEN OWNER" after a renewal. The id is random, so a
// get tells whether a write of unknown outcome was applied. Such a write never extends the lease.
import { randomBytes } from "node:crypto";
import { hostname } from "node:os";
import type { Call } from "./call";
import type { Cluster } from "./cluster";
import { inRange } from "./encoding";
import type { Request } from "./endpoint";
import { ConditionFailedError, FailedError, hasCode, isTransient, messageOf, UnknownOutcomeError } from "./errors";
import { deleteRequest, getJson, poll, putRequest } from "./keys";
import type { LockOptions } from "./options";
import { Entry, type ReceiptJson } from "./results";

const OWNER_BYTES_MAX = 256;
const REQUEST_MS_MIN = 500;
const PAUSE_MS_MAX = 250;

/** The monotonic clock stops while the machine is suspended, and the wall clock can go back, so this reads both. */
function stopwatch(): () => number {
  const [monotonic, wall] = [performance.now(), Date.now()];
  return () => Math.max(performance.now() - monotonic, Date.now() - wall);
}

const isConflict = (error: unknown) => hasCode(error, "CONDITION_FAILED");
const isPermanent = (error: unknown) =>
  !isTransient(error) && !isConflict(error) && !hasCode(error, "CORRUPTION", "OUT_OF_SPACE", "STALE_EPOCH");
const isUntrusted = (error: unknown) => error instanceof FailedError && error.reason === "UNTRUSTED";

export class Lease {
  readonly subject: string;
  token = 0;

  readonly #id = randomBytes(16).toString("hex");
  readonly #length: number;
  readonly #owner: string;
  /** Returns the time since the last successful write was sent. */
  #age = () => Infinity;
  /** The revision after this holder's last write. If it is undefined, only a get can tell. */
  #revision?: number;
  #mayOwnKey = false;
  /** A write had an unknown outcome, so it may be applied even after a get has missed it. */
  #unsettled = false;
  /** The write of the acquisition, while it is under way. */
  #claim?: Promise<number>;

  constructor(private readonly cluster: Cluster, private readonly key: Buffer, options: LockOptions) {
    this.subject = `lock '${key.toString()}'`;
    this.#length = inRange("lease", options.lease ?? 20_000, 1000, 3_600_000);
    this.#owner = options.owner || `pid ${process.pid} on ${hostname()}`;
    inRange("the owner's size in bytes", Buffer.byteLength(this.#owner), 1, OWNER_BYTES_MAX);
  }

  /** The last quarter of the lease is the margin for the nodes' clocks and for the holder's reaction. */
  get remaining(): number {
    return this.#length * 3 / 4 - this.#age();
  }

  async take(call: Call, wait: number): Promise<void> {
    const waitEnd = performance.now() + wait;
    for (;;) {
      try {
        return await this.#tryToTake(call, waitEnd);
      } catch (error) {
        if (isUntrusted(error) && !this.#mayOwnKey) throw error;
        if (isPermanent(error) || performance.now() - waitEnd >= (this.#mayOwnKey ? call.timeout : 0)) throw error;
        await this.#pauseAfter(call, error);
      }
    }
  }

  /** An acquisition has definitely failed only if none of its writes holds the key or can still get it. */
  outcomeOf(error: unknown): unknown {
    return this.#claim || this.#mayOwnKey || this.#unsettled ? this.#blocked("it was not acquired", error) : error;
  }

  /** Gives back what a failed acquisition has written. `closed` only ends the wait for a late write. */
  async abandon(call: Call, closed: AbortSignal): Promise<void> {
    const patience = Math.min(call.timeout, this.#length);
    if (this.#claim) await Promise.allSettled([this.#claim]);
    await Promise.allSettled([this.giveBack(call, patience)]);
    if (!this.#unsettled) return;
    await call.withSignal(closed).sleep(patience);
    this.#mayOwnKey = true;
    await Promise.allSettled([this.giveBack(call, 0)]);
  }

  /** Sleeps until a renewal is due, and tries it until it succeeds. An error says why the lease has ended. */
  async renew(call: Call): Promise<void> {
    await call.sleep(this.#length / 4 - this.#age());
    const age = this.#age;
    const isInTime = () => age() < this.#length * 3 / 4;
    let cause = "this process was paused or too slow";
    while (isInTime()) {
      try {
        await this.#tryToRenew(call);
        if (isInTime()) return;
      } catch (error) {
        if (!this.#mayOwnKey || isPermanent(error)) throw error;
        cause = messageOf(error);
        await this.#pauseAfter(call, error);
      }
    }
    throw new Error(`the lease was not renewed in time (${cause})`);
  }

  /** Deletes the key if it is this holder's, and tries that for `patience` ms. */
  async giveBack(call: Call, patience: number): Promise<void> {
    const deadline = performance.now() + patience;
    while (this.#mayOwnKey) {
      try {
        await this.#tryToGiveBack(call);
      } catch (error) {
        // A false condition is an answer, and usually means that an interrupted renewal was applied.
        if (isPermanent(error) || performance.now() >= deadline + (isConflict(error) ? call.timeout : 0)) {
          throw this.#blocked("its release was not confirmed", error);
        }
        await this.#pauseAfter(call, error);
      }
    }
  }

  async #tryToTake(call: Call, waitEnd: number): Promise<void> {
    let state = await this.#read(call);
    let after: string | undefined;
    while (state.found && !this.#isMine(state)) {
      this.#mayOwnKey = false;
      if (state.expiresAt === undefined) {
        throw new FailedError("INVALID_ARGUMENT", `${this.subject}: its key never expires, so it is not a lock; ` +
          "delete the key, or give the lock another name or bucket");
      }
      const left = waitEnd - performance.now();
      if (left <= 0) {
        const holder = state.text?.slice(0, 2 * OWNER_BYTES_MAX);
        throw new ConditionFailedError(`${this.subject}: it is held by ${holder}`, { revision: state.revision });
      }
      const seen = await poll(this.cluster, this.#shortCall(call), this.key, left, after);
      after = seen.after;
      state = new Entry(seen);
    }
    call.check();
    // The write goes on after an interruption. A release could overtake a write whose answer nobody awaits.
    this.#claim = this.#write(call.withoutSignals(), `${this.#id} ${this.#owner}`, state.revision)
      .finally(() => (this.#claim = undefined));
    const revision = await call.race(this.#claim);
    if (this.#age() > this.#length / 2) {
      throw new FailedError("UNAVAILABLE", `${this.subject}: the answer to its write came after half of the lease`);
    }
    this.token = revision;
  }

  async #tryToRenew(call: Call): Promise<void> {
    const renewed = `${this.#id} token=${this.token} ${this.#owner}`;
    if (this.#revision === undefined) {
      const state = await this.#read(call);
      // The id alone is no proof. A delayed try of the acquisition may have been applied after another holder's turn.
      if (state.revision !== this.token && !state.value?.equals(Buffer.from(renewed))) {
        this.#mayOwnKey = false;
        throw new Error(state.found ? "another holder has it now" : "its key has expired or was deleted");
      }
      this.#revision = state.revision;
    }
    await this.#write(call, renewed, this.#revision);
  }

  async #tryToGiveBack(call: Call): Promise<void> {
    let ifRevision = this.#revision;
    if (ifRevision === undefined) {
      const state = await this.#read(call);
      if (this.#isMine(state)) ifRevision = state.revision;
    }
    if (ifRevision !== undefined) await this.#send(call, deleteRequest(this.key, { ifRevision }));
    this.#mayOwnKey = false;
  }

  async #read(call: Call): Promise<Entry> {
    const json = await getJson(this.cluster, this.#shortCall(call), this.key, { unqueued: true });
    if (json.revision !== undefined) return new Entry(json);
    throw new FailedError("INVALID_ARGUMENT", `${this.subject}: its bucket is not consistent, so it can't hold locks`);
  }

  async #write(call: Call, value: string, ifRevision: number): Promise<number> {
    const age = stopwatch();
    try {
      const { revision } = await this.#send(call, putRequest(this.key, value, { ifRevision, ttl: this.#length }));
      if (!revision) throw new UnknownOutcomeError("UNKNOWN_OUTCOME", "the write's receipt has no revision");
      this.#mayOwnKey = true;
      this.#revision = revision;
      this.#age = age;
      return revision;
    } catch (error) {
      if (error instanceof UnknownOutcomeError) this.#mayOwnKey = this.#unsettled = true;
      throw error;
    }
  }

  #send(call: Call, request: Request): Promise<ReceiptJson> {
    this.#revision = undefined;
    return this.cluster.writeOnce(this.#shortCall(call), { ...request, unqueued: true });
  }

  #isMine(state: Entry): boolean {
    return state.text?.startsWith(this.#id) ?? false;
  }

  /** A renewal has half of the lease. Its requests are short, so that it can leave a frozen node in time. */
  #shortCall(call: Call): Call {
    return call.next(Math.min(call.timeout, Math.max(this.#length / (this.token ? 10 : 4), REQUEST_MS_MIN)));
  }

  async #pauseAfter(call: Call, error: unknown): Promise<void> {
    if (!isConflict(error)) await call.sleep(Math.min(this.#length / 40, PAUSE_MS_MAX));
  }

  #blocked(what: string, cause: unknown): UnknownOutcomeError {
    const message = `${this.subject}: ${what}, and it may be blocked for ${this.#length} ms (${messageOf(cause)})`;
    const code = hasCode(cause, "CANCELLED", "CLOSED") ? (cause as FailedError).code : "UNKNOWN_OUTCOME";
    return new UnknownOutcomeError(code, message, { cause });
  }
}
