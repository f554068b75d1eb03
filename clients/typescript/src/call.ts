import { FailedError, hasCode } from "./errors";

const TIMER_MS_MAX = 2 ** 31 - 1;

// Thousands of calls may share a signal. They share one listener too, because Node warns about more than ten.
const listeners = new WeakMap<AbortSignal, Set<() => void>>();

function listenersOf(signal: AbortSignal): Set<() => void> {
  const known = listeners.get(signal);
  if (known) return known;
  const added = new Set<() => void>();
  listeners.set(signal, added);
  signal.addEventListener("abort", () => added.forEach((listener) => listener()), { once: true });
  return added;
}

/** The bucket and the deadline of one call, and the signals that end it early. */
export class Call {
  deadline: number;

  constructor(readonly bucket: string | undefined, readonly timeout: number, private readonly signals: AbortSignal[]) {
    this.deadline = performance.now() + timeout;
  }

  get left(): number {
    return this.deadline - performance.now();
  }

  /** The error to report if a signal has ended the call. */
  get interruption(): FailedError | undefined {
    const signal = this.signals.find((each) => each.aborted);
    if (!signal) return undefined;
    const cause: unknown = signal.reason;
    if (hasCode(cause, "CLOSED")) return cause as FailedError;
    return new FailedError("CANCELLED", "the call was cancelled", { cause });
  }

  check(): void {
    const error = this.interruption;
    if (error) throw error;
  }

  /** Returns a call with the same signals, whose time begins now. */
  next(timeout = this.timeout, bucket = this.bucket): Call {
    return new Call(bucket, timeout, this.signals);
  }

  withoutSignals(): Call {
    return new Call(this.bucket, this.timeout, []);
  }

  withSignal(signal: AbortSignal): Call {
    return new Call(this.bucket, this.timeout, [...this.signals, signal]);
  }

  /** Runs `listener` after `ms`, and at an interruption. The caller must stop that with the returned function. */
  alarm(ms: number, listener: () => void): () => void {
    const timer = setTimeout(listener, this.interruption ? 0 : Math.min(Math.max(Math.ceil(ms), 0), TIMER_MS_MAX));
    for (const signal of this.signals) listenersOf(signal).add(listener);
    return () => {
      clearTimeout(timer);
      for (const signal of this.signals) listenersOf(signal).delete(listener);
    };
  }

  /** Returns early at an interruption, or when somebody calls the function that this adds to `sleepers`. */
  sleep(ms: number, sleepers?: Set<() => void>): Promise<void> {
    return new Promise((resolve) => {
      const wake = () => {
        stop();
        sleepers?.delete(wake);
        resolve();
      };
      const stop = this.alarm(ms, wake);
      sleepers?.add(wake);
    });
  }

  /** Returns the result of `work`, or throws at an interruption, while `work` goes on. */
  race<T>(work: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const stop = this.alarm(Infinity, () => this.interruption && reject(this.interruption));
      work.finally(stop).then(resolve, reject);
    });
  }

  /** Pauses after a lost attempt of modify or transact. Returns false if no time is left for another. */
  async pauseAfterConflict(attempt: number, took: number): Promise<boolean> {
    // An attempt that runs out of time would end with an unknown outcome instead of a definite one.
    if (this.left <= Math.max(2 * took, Math.min(100, this.timeout / 2))) return false;
    await this.sleep(Math.random() * Math.min(Math.max(took, 1) * 2 ** Math.min(attempt, 6), 200, this.left / 16));
    return true;
  }
}
