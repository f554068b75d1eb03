// No compiler checks the options of a JavaScript program. If a misspelled `ifRevision` were ignored, the write would
// have no condition, so every call refuses the options that it doesn't take.
import type * as options from "./options";

/** The compiler checks that such a table has every option of T. */
export type Names<T> = Record<keyof T, true>;

export const CONNECT: Names<options.ConnectOptions> = { token: true, ca: true, bucket: true, timeout: true };
export const CREDENTIALS: Names<options.CredentialsOptions> = { urls: true, bucket: true, timeout: true };
export const CALL: Names<options.CallOptions> = { bucket: true, timeout: true, signal: true };
export const GET: Names<options.GetOptions> = { ...CALL, r: true, scope: true, entries: true };
export const ATOMIC: Names<options.AtomicOptions> = { ...CALL, operationId: true };
export const WRITE: Names<options.WriteOptions> =
  { ...ATOMIC, ifRevision: true, w: true, durability: true, primary: true, scope: true };
export const DELETE: Names<options.DeleteOptions> = { ...WRITE, context: true };
export const PUT: Names<options.PutOptions> = { ...DELETE, ttl: true };
export const UPDATE: Names<options.UpdateOptions> = { ...WRITE, keepGoing: true };
export const MODIFY: Names<options.ModifyOptions> =
  { ...CALL, r: true, scope: true, w: true, durability: true, primary: true, ttl: true, attempts: true };
export const PUT_MANY: Names<options.PutManyOptions> =
  { ...CALL, w: true, durability: true, primary: true, scope: true, ttl: true };
export const PUT_ITEM: Names<options.PutItem> = { key: true, value: true, context: true, ifRevision: true, ttl: true };
export const SCAN: Names<options.ScanOptions> = {
  ...CALL, start: true, until: true, reverse: true, keysOnly: true, pageSize: true, scope: true, limit: true,
  after: true, follow: true, index: true, equal: true,
};
export const COUNT: Names<options.CountOptions> = { ...CALL, scope: true };
export const WATCH: Names<options.WatchOptions> = { ...CALL, after: true };
export const LOCK: Names<options.LockOptions> = { ...CALL, lease: true, wait: true, owner: true };
export const BUCKET: Names<options.BucketOptions> = {
  timeout: true, signal: true, conflict: true, separator: true, r: true, w: true, ttl: true, scope: true, existOk: true,
  changeExisting: true, indexes: true, force: true,
};
export const BUCKET_CHANGE: Names<options.BucketChange> =
  { timeout: true, signal: true, r: true, w: true, ttl: true, scope: true, maxBytes: true, indexes: true };

/** Returns `given`, or throws a TypeError. An option whose value is undefined counts as absent. */
export function checkOptions<T extends object>(given: T, names: Names<T>): T {
  if (typeof given !== "object" || given === null) throw new TypeError("the options must be an object");
  for (const name in given) {
    if (given[name] === undefined || Object.hasOwn(names, name)) continue;
    throw new TypeError(`unknown option '${name}'; the options are ${Object.keys(names).join(", ")}`);
  }
  return given;
}
