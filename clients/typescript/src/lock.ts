import type { Call } from "./call";
import { LockLostError, messageOf } from "./errors";
import type { Lease } from "./lease";

const LATE = "the lease was not renewed in time";

/**
 * One acquisition of a lock. The event loop renews its lease, so blocking the loop for half of the lease can lose it.
 * A holder can be paused just after a check, so whatever the lock protects should refuse tokens below the highest
 * one that it has seen.
 */
export class Lock {
  readonly #lease: Lease;
  readonly #call: Call;
  readonly #ended = new AbortController();
  readonly #renewing: Promise<void>;
  readonly #onReleased: () => void;
  #released?: Promise<void>;

  /** @internal */
  constructor(lease: Lease, call: Call, onReleased: () => void) {
    this.#lease = lease;
    this.#call = call;
    this.#onReleased = onReleased;
    this.#renewing = this.#keep(call.withSignal(this.signal));
  }

  /** The fencing token, which is higher than that of every earlier holder. */
  get token(): number {
    return this.#lease.token;
  }

  /** Aborts with a LockLostError when the lock is lost or released. Give it to the work that the lock protects. */
  get signal(): AbortSignal {
    return this.#ended.signal;
  }

  /** The milliseconds for which the lock stays held without another renewal, or 0. */
  get remaining(): number {
    const remaining = this.#lease.remaining;
    if (remaining <= 0) this.#end(LATE);
    return this.signal.aborted ? 0 : remaining;
  }

  /** This reads the clock, so it is right just after a pause too. A lost lock is never held again. */
  get held(): boolean {
    return this.remaining > 0;
  }

  /** Throws a LockLostError unless the lock is held. */
  check(): void {
    if (!this.held) this.signal.throwIfAborted();
  }

  /** After an UnknownOutcomeError the lock is not held either, but others may have to wait for the lease's end. */
  release(): Promise<void> {
    const patience = this.held ? this.#call.timeout : 0;
    this.#released ??= this.#renewing.then(() => this.#lease.giveBack(this.#call, patience)).finally(this.#onReleased);
    this.#end("it has been released");
    return this.#released;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }

  async #keep(call: Call): Promise<void> {
    while (this.held) {
      const expiry = setTimeout(() => this.#end(LATE), this.remaining);
      await this.#lease.renew(call).catch((error: unknown) => this.#end(messageOf(error)));
      clearTimeout(expiry);
    }
  }

  #end(why: string): void {
    if (!this.signal.aborted) this.#ended.abort(new LockLostError(`${this.#lease.subject}: ${why}`));
  }
}
