// Checks arguments, and spells them as the HTTP port wants them.
import { FailedError } from "./errors";

/** No delete could fit a longer key into the 32 KiB of an HTTP request's head. */
const KEY_BYTES_MAX = 24_470;

/** A string stands for its UTF-8. */
export type Bytes = string | Uint8Array;
/** A signed integer of 64 bits. A number must be a safe integer. */
export type Integer = bigint | number;

/** Returns a copy, so that the caller may reuse its array while a write is repeated. */
export function bytesOf(name: string, bytes: Bytes): Buffer {
  if (typeof bytes === "string") return Buffer.from(bytes);
  if (ArrayBuffer.isView(bytes)) return Buffer.from(new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength));
  throw new TypeError(`${name} must be a string or a Uint8Array, not ${typeof bytes}`);
}

/** Refuses a key that is too long for a put. Updates and atomic writes carry keys in the body, and take longer ones. */
export function writable(key: Bytes): Buffer {
  const bytes = bytesOf("key", key);
  if (bytes.length <= KEY_BYTES_MAX) return bytes;
  const message = `a put takes keys of at most ${KEY_BYTES_MAX} bytes, and this one has ${bytes.length}`;
  throw new FailedError("TOO_LARGE", `${message}; use update or atomic`);
}

export const base64 = (name: string, bytes: Bytes): string => bytesOf(name, bytes).toString("base64");
export const base64url = (name: string, bytes: Bytes): string => bytesOf(name, bytes).toString("base64url");
export const fromBase64 = (text: string): Buffer => Buffer.from(text, "base64");

export function optional<T, R>(encode: (name: string, value: T) => R, name: string, value?: T): R | undefined {
  return value === undefined ? undefined : encode(name, value);
}

export function inRange(name: string, value: number, min: number, max = Infinity): number {
  if (typeof value === "number" && value >= min && value <= max) return value;
  throw new RangeError(`${name} must be a number from ${min} to ${max}, not ${value}`);
}

export function duration(name: string, ms: number): string {
  return `${Math.ceil(inRange(name, ms, 0, Number.MAX_SAFE_INTEGER))}ms`;
}

export function decimal(name: string, value: Integer): string {
  if (typeof value === "bigint" || Number.isSafeInteger(value)) return String(value);
  throw new RangeError(`${name} must be a bigint or a safe integer, not ${value}`);
}

export function condition(revision?: number): number | undefined {
  if (revision === undefined || (Number.isSafeInteger(revision) && revision >= 0)) return revision;
  throw new RangeError(`ifRevision must be a key's revision, or 0 if the key must be absent, not ${revision}`);
}

export function headerText(name: string, text: string): string {
  if (typeof text === "string" && /^[!-~]+$/.test(text)) return text;
  throw new TypeError(`${name} must be a non-empty string of printable ASCII without blanks`);
}
