/** Why a call did not succeed. Later releases may add codes. */
export type Code =
  | "CANCELLED" | "CLOSED" | "CONDITION_FAILED" | "CORRUPTION" | "FORBIDDEN" | "INVALID_ARGUMENT" | "NOT_FOUND"
  | "NO_SUCH_ROUTE" | "OUT_OF_SPACE" | "OVERLOADED" | "SIBLINGS" | "STALE_EPOCH" | "TOO_LARGE" | "TOO_MANY_SIBLINGS"
  | "UNAUTHENTICATED" | "UNAVAILABLE" | "UNKNOWN_OUTCOME" | "WRONG_BOOT" | "WRONG_METHOD" | "WRONG_TYPE";

interface Details {
  cause?: unknown;
  index?: number;
  reason?: string;
  revision?: number;
  operationId?: string;
}

/** The base class of ringkv's errors. An argument that can't be sent gives a TypeError or a RangeError instead. */
export abstract class RingkvError extends Error {
  abstract readonly outcome: "failed" | "unknown";
  /** The entry that has failed an atomic write, counted from 0. */
  readonly index?: number;
  /** Tells errors with the same code apart, as "OUT_OF_BOUNDS", "NO_SUCH_INDEX" and "INDEX_BUILDING" do. */
  readonly reason?: string;
  /** After an unknown outcome, repeat the call with this option to apply the write at most once. */
  readonly operationId?: string;

  constructor(readonly code: Code, message: string, details: Details = {}) {
    super(message, "cause" in details ? { cause: details.cause } : undefined);
    this.name = new.target.name;
    this.index = details.index;
    this.reason = details.reason;
    this.operationId = details.operationId;
  }
}

/** The call has failed, and nothing was written. */
export class FailedError extends RingkvError {
  readonly outcome = "failed";
}

/** A condition or a bound was false, or another holder has the lock. */
export class ConditionFailedError extends FailedError {
  /** The revision that the key had, or 0 if it was absent. */
  readonly revision: number;

  constructor(message: string, details: Details = {}) {
    super("CONDITION_FAILED", message, details);
    this.revision = details.revision ?? 0;
  }
}

/** The lock is no longer held. */
export class LockLostError extends ConditionFailedError {}

/** The write may have happened, or may yet happen. The code is UNKNOWN_OUTCOME, CANCELLED or CLOSED. */
export class UnknownOutcomeError extends RingkvError {
  readonly outcome = "unknown";
}

export function hasCode(error: unknown, ...codes: Code[]): boolean {
  return error instanceof RingkvError && codes.includes(error.code);
}

/** Returns whether the cause may pass by itself. */
export function isTransient(error: unknown): boolean {
  return hasCode(error, "UNAVAILABLE", "OVERLOADED", "UNKNOWN_OUTCOME");
}

export function messageOf(error: unknown): string {
  if (error instanceof AggregateError) return error.errors.map(messageOf).join(", ");
  return error instanceof Error ? error.message : String(error);
}
