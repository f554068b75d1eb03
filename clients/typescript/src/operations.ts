import { base64, type Bytes, decimal, duration, inRange, type Integer, optional } from "./encoding";
import { checkOptions } from "./option-names";

interface Flags {
  ifAbsent?: boolean;
  ifPresent?: boolean;
  ifLater?: boolean;
  ifEarlier?: boolean;
  keepTtl?: boolean;
  /** Also returns the string that the key held before. */
  get?: boolean;
}

/** One step of an update. An operation whose condition is false has the number 0, and the others still run. */
export class Operation {
  readonly #json: object;

  private constructor(op: string, fields: object = {}, flags: Flags = {}) {
    this.#json = {
      op,
      ...fields,
      if_absent: flags.ifAbsent,
      if_present: flags.ifPresent,
      if_later: flags.ifLater,
      if_earlier: flags.ifEarlier,
      keep_ttl: flags.keepTtl,
      get: flags.get,
    };
  }

  toJSON(): object {
    return this.#json;
  }

  static read(): Operation {
    return new Operation("read");
  }

  /** A `ttl` of 0 means that the value never expires. The default is the bucket's. */
  static set(value: Bytes, options: Omit<Flags, "ifLater" | "ifEarlier"> & { ttl?: number } = {}): Operation {
    checkOptions(options, { ifAbsent: true, ifPresent: true, keepTtl: true, get: true, ttl: true });
    const ttl = optional(duration, "ttl", options.ttl);
    return new Operation("set", { value_b64: base64("value", value), ttl }, options);
  }

  static delete(options: Pick<Flags, "get"> = {}): Operation {
    checkOptions(options, { get: true });
    return new Operation("delete", {}, options);
  }

  static increment(amount: Integer = 1): Operation {
    return new Operation("incr", { by: decimal("amount", amount) });
  }

  static append(value: Bytes): Operation {
    return new Operation("append", { value_b64: base64("value", value) });
  }

  /** `when` is a date, or milliseconds from now. The conditions refer to the key's present expiry. */
  static expire(when: number | Date, options: Omit<Flags, "keepTtl"> = {}): Operation {
    checkOptions(options, { ifAbsent: true, ifPresent: true, ifLater: true, ifEarlier: true, get: true });
    if (typeof when === "number") return new Operation("expire", { ttl: duration("when", when) }, options);
    return new Operation("expire", { expires_at_ms: inRange("when", when.getTime(), 1) }, options);
  }

  static persist(): Operation {
    return new Operation("persist");
  }

  static hashSet(field: Bytes, value: Bytes, options: Pick<Flags, "ifAbsent"> = {}): Operation {
    checkOptions(options, { ifAbsent: true });
    return new Operation("hset", { field_b64: base64("field", field), value_b64: base64("value", value) }, options);
  }

  static hashDelete(field: Bytes): Operation {
    return new Operation("hdel", { field_b64: base64("field", field) });
  }

  static hashIncrement(field: Bytes, amount: Integer = 1): Operation {
    return new Operation("incr", { field_b64: base64("field", field), by: decimal("amount", amount) });
  }

  static setAdd(member: Bytes): Operation {
    return new Operation("sadd", { member_b64: base64("member", member) });
  }

  static setRemove(member: Bytes): Operation {
    return new Operation("srem", { member_b64: base64("member", member) });
  }

  /** In a consistent bucket, fails the whole write with the reason OUT_OF_BOUNDS if the counter is lower. */
  static atLeast(bound: Integer, field?: Bytes): Operation {
    return new Operation("at_least", { bound: decimal("bound", bound), field_b64: optional(base64, "field", field) });
  }

  /** In a consistent bucket, fails the whole write with the reason OUT_OF_BOUNDS if the counter is higher. */
  static atMost(bound: Integer, field?: Bytes): Operation {
    return new Operation("at_most", { bound: decimal("bound", bound), field_b64: optional(base64, "field", field) });
  }
}
