// The results of calls, and the JSON that they are made from.
import { type Bytes, bytesOf, fromBase64 } from "./encoding";
import { FailedError } from "./errors";

/** A write with this context replaces nothing. */
const NO_CONTEXT = "none";
const DATE_MS_MAX = 8.64e15;

export interface EntryJson {
  key_b64: string;
  values?: string[];
  context?: string;
  revision?: number;
  type?: "hash" | "set";
  fields_b64?: Record<string, string>;
  members_b64?: string[];
  expires_at?: string;
  unconfirmed?: boolean;
  cursor?: string;
}

export interface ReceiptJson {
  context?: string;
  revision?: number;
  operation_id?: string;
}

export interface UpdateJson extends ReceiptJson {
  results?: string[];
  faults?: (string | null)[];
  values?: (Partial<EntryJson> & { value_b64?: string } | null)[];
  written?: boolean;
}

/** A year above 9999 needs a sign and six digits. A time beyond the last Date becomes that Date. */
function dateOf(text: string): Date {
  return new Date(Date.parse(text.replace(/^\d+/, (year) => `+${year.padStart(6, "0")}`)) || DATE_MS_MAX);
}

/** The state of a key, which may be absent. */
export class Entry {
  readonly key: Buffer;
  readonly found: boolean;
  /** An absent key has none. Several are siblings, which come from concurrent writes. */
  readonly values: readonly Buffer[];
  /** Give it to a write to replace exactly these values. A scan has contexts only within a group or an index. */
  readonly context: string;
  /** It is 0 for an absent key, and outside consistent buckets. Revisions stay below 2^53, so they are exact. */
  readonly revision: number;
  /** A counter is a string. */
  readonly type: "string" | "hash" | "set";
  readonly fields: readonly (readonly [name: Buffer, value: Buffer])[];
  readonly members: readonly Buffer[];
  readonly expiresAt?: Date;
  /** Too few replicas are known to hold this state, so a later get may return an older one. */
  readonly unconfirmed: boolean;
  /** The row of an index has one. Give it as `after` to continue the scan behind this row. */
  readonly cursor?: string;

  /** @internal */
  constructor(json: EntryJson, found = Boolean(json.values?.length || json.type)) {
    this.key = fromBase64(json.key_b64);
    this.found = found;
    this.values = json.values?.map(fromBase64) ?? [];
    this.context = json.context || NO_CONTEXT;
    this.revision = json.revision ?? 0;
    this.type = json.type ?? "string";
    this.fields = Object.entries(json.fields_b64 ?? {}).map(([name, value]) => [fromBase64(name), fromBase64(value)]);
    this.members = json.members_b64?.map(fromBase64) ?? [];
    this.expiresAt = json.expires_at === undefined ? undefined : dateOf(json.expires_at);
    this.unconfirmed = json.unconfirmed ?? false;
    this.cursor = json.cursor;
  }

  /** The only value, or undefined if the key is absent. Siblings give a FailedError with the code SIBLINGS. */
  get value(): Buffer | undefined {
    if (this.values.length <= 1) return this.values[0];
    throw new FailedError("SIBLINGS", `key '${this.key.toString()}' has concurrent values; read and merge \`values\``);
  }

  /** `value`, decoded as UTF-8. */
  get text(): string | undefined {
    return this.value?.toString();
  }

  /** Returns one field of a hash. */
  field(name: Bytes): Buffer | undefined {
    const wanted = bytesOf("name", name);
    return this.fields.find(([each]) => each.equals(wanted))?.[1];
  }
}

export interface WatchedEntry extends Entry {
  /** Give it as `after` to resume the watch behind this state. */
  readonly cursor: string;
}

export interface Receipt {
  /** Give it to a write to replace this one. */
  context: string;
  /** It is 0 outside consistent buckets. */
  revision: number;
  /** It is absent if `modify` has written nothing. */
  operationId?: string;
}

export interface OperationResults {
  /** For each operation: the counter after an increment or a bound, the length after an append, or else 1 or 0. */
  numbers: bigint[];
  /** What the key held, at the index of each `read` and of each operation with `get`. */
  entries: (Entry | undefined)[];
  /** With `keepGoing`, the cause at the index of each operation that was skipped. */
  faults: (string | undefined)[];
  /** It is false if the operations have changed nothing. */
  written: boolean;
}

export interface UpdateResult extends Receipt, OperationResults {}

export function receiptOf(json: ReceiptJson): Receipt {
  return { context: json.context || NO_CONTEXT, revision: json.revision ?? 0, operationId: json.operation_id };
}

export function operationResultsOf(key_b64: string, json: UpdateJson): OperationResults {
  return {
    numbers: json.results?.map(BigInt) ?? [],
    entries: (json.values ?? []).map((held) => {
      if (!held) return undefined;
      return new Entry({ ...held, key_b64, values: held.value_b64 === undefined ? [] : [held.value_b64] });
    }),
    faults: json.faults?.map((fault) => fault ?? undefined) ?? [],
    written: json.written ?? false,
  };
}
