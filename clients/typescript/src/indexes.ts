// Checks the definitions of indexes, and spells the part of a scan's query that concerns an index.
import { base64url, type Bytes, optional } from "./encoding";
import type { IndexValue, ScanOptions } from "./options";

/** Values travel as strings, which keeps a bigint exact. A number has the spelling that JSON.stringify gives it. */
function spelling(name: string, value: IndexValue): string {
  if (!["string", "number", "bigint", "boolean"].includes(typeof value)) {
    throw new TypeError(`${name} must be a string, a number, a bigint or a boolean, not ${typeof value}`);
  }
  if (typeof value === "number" && !Number.isFinite(value)) throw new RangeError(`${name} must be finite`);
  return String(value);
}

/** Returns the parameters that select the keys of a scan, with or without an index. */
export function rangeOf({ index, equal, start, until, follow }: ScanOptions<Bytes | IndexValue>) {
  if (index === undefined && equal !== undefined) throw new TypeError("equal needs an index");
  if (index !== undefined && (typeof index !== "string" || !index)) throw new TypeError("index must be a name");
  if (index !== undefined && follow) throw new TypeError("the scan of an index can't follow; poll it instead");
  if (equal !== undefined && !Array.isArray(equal)) throw new TypeError("equal must be an array");
  const bound = (name: string, value: Bytes | IndexValue) =>
    base64url(name, index === undefined || ArrayBuffer.isView(value) ? value as Bytes : spelling(name, value));
  return {
    index,
    equal: equal && JSON.stringify(Array.from(equal, (value: IndexValue) => spelling("a value of equal", value))),
    from_b64: optional(bound, "start", start),
    until_b64: optional(bound, "until", until),
  };
}

/** JSON.stringify would silently send a Map as an empty object. The node checks the names and the fields. */
export function definitions<T extends object>(name: string, indexes: T): T {
  if (Object.prototype.toString.call(indexes) === "[object Object]") return indexes;
  throw new TypeError(`${name} must be a plain object, such as { "by-status": ["status"] }`);
}
