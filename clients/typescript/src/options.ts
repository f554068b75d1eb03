// All durations are milliseconds.
import type { Bytes } from "./encoding";

export interface ConnectOptions {
  token?: string;
  /** The cluster's CA in PEM, as `kvctl tls ca` prints it. It is not a file's name. */
  ca?: string | Buffer;
  /** The bucket of calls that name none. */
  bucket?: string;
  /** The timeout of calls that give none. The default is 5,000 ms. */
  timeout?: number;
}

export interface CredentialsOptions extends Omit<ConnectOptions, "token" | "ca"> {
  /** Replaces the file's URLs. */
  urls?: string | URL | readonly (string | URL)[];
}

export interface CallOptions {
  bucket?: string;
  /** Milliseconds for the call with all its tries. Scans, counts, watches and locks apply it to each request. */
  timeout?: number;
  /** Ends the call with the code CANCELLED. A write that has been sent then has an unknown outcome. */
  signal?: AbortSignal;
}

/** With "local", only the owners in the site of the node count. */
export type Scope = "global" | "local";

export interface GetOptions extends CallOptions {
  /** Replicas that must answer. */
  r?: number;
  scope?: Scope;
  /**
   * Names up to 1,000 fields of a hash or members of a set. The entry then has only those of them that exist.
   * A key of another type gives the code WRONG_TYPE.
   */
  entries?: readonly Bytes[];
}

export interface AtomicOptions extends CallOptions {
  /** Repeats the write of an UnknownOutcomeError. All other arguments must be the same. */
  operationId?: string;
}

export interface WriteOptions extends AtomicOptions {
  /** In a consistent bucket, writes only if the key has this revision. An absent key has 0. */
  ifRevision?: number;
  /** Replicas that must acknowledge. */
  w?: number;
  durability?: "synced" | "buffered";
  /** Only the key's owners count towards `w`. */
  primary?: boolean;
  scope?: Scope;
}

export interface DeleteOptions extends WriteOptions {
  /**
   * Replaces exactly what this get or receipt has seen, and "none" replaces nothing. Without it, the write replaces
   * what it finds.
   */
  context?: string;
}

export interface PutOptions extends DeleteOptions {
  /** The value expires after so many milliseconds. */
  ttl?: number;
}

export type PutManyOptions = Omit<PutOptions, "context" | "ifRevision" | "operationId">;

/** One put of a batch. */
export interface PutItem extends Pick<PutOptions, "context" | "ifRevision" | "ttl"> {
  key: Bytes;
  value: Bytes;
}

export interface UpdateOptions extends WriteOptions {
  /** Skips an operation that fails, and applies the others. */
  keepGoing?: boolean;
}

export interface ModifyOptions
  extends Omit<GetOptions, "entries">, Pick<PutOptions, "w" | "durability" | "primary" | "ttl"> {
  /** How often the function may run. By default, only the timeout limits that. */
  attempts?: number;
}

/** A value of an indexed field. Use a bigint or a string for an integer above 2^53. */
export type IndexValue = string | number | bigint | boolean;

/** Maps the name of each index to its one to three fields, as in `{ "by-age": ["status", "created:number"] }`. */
export type Indexes = Readonly<Record<string, readonly string[]>>;

/**
 * Only the scan of a group or of an index takes `start`, `until` and `reverse`. Only a group takes `follow`.
 * `ScanOptions<IndexValue>` has the bounds of an index.
 */
export interface ScanOptions<Bound = Bytes> extends CallOptions {
  /** Reads this index of the bucket, in the order of its fields. The prefix must be empty. */
  index?: string;
  /** The values of the index's leading fields. `start` and `until` then bound the next field. */
  equal?: readonly IndexValue[];
  /** Only this whole key and higher ones, or with an index this value and higher ones. */
  start?: Bound;
  /** Only keys below this whole key, or with an index below this value. */
  until?: Bound;
  reverse?: boolean;
  keysOnly?: boolean;
  /** The most keys in one request. It doesn't end the scan. */
  pageSize?: number;
  /** Ends the scan after so many keys. */
  limit?: number;
  /** The `cursor` of an earlier scan of the same range, or of one row of an index. */
  after?: string;
  /** Waits for keys above the last one, and outlasts an outage as a watch does. */
  follow?: boolean;
  scope?: Scope;
}

export interface CountOptions extends CallOptions {
  scope?: Scope;
}

export interface WatchOptions extends CallOptions {
  /** The `cursor` of an earlier entry. The watch then begins with the next change. */
  after?: string;
}

export interface LockOptions extends CallOptions {
  /** If the holder dies, others wait for at most so many milliseconds: 1 second to 1 hour, by default 20 seconds. */
  lease?: number;
  /** Milliseconds to wait for the lock. With 0, the call tries once. The default is to wait for ever. */
  wait?: number;
  /** Tells people who holds the lock. The default names the process and the host. */
  owner?: string;
}

export interface BucketOptions extends Omit<CallOptions, "bucket"> {
  /** Only a consistent bucket has revisions, atomic writes and locks. */
  conflict?: "siblings" | "lww" | "consistent";
  /** One byte, such as "/", which makes the bucket ordered. */
  separator?: Bytes;
  r?: number;
  w?: number;
  /** Values expire after so many milliseconds. */
  ttl?: number;
  scope?: Scope;
  indexes?: Indexes;
  /**
   * Also succeeds if the bucket exists with this conflict rule and separator. It then gets the indexes that it lacks,
   * and its other settings stay as they are.
   */
  existOk?: boolean;
  /** It is like `existOk`, but the bucket gets the settings that this call gives. */
  changeExisting?: boolean;
  /**
   * Reuses a dropped name even if a member may not know of the drop. That member may then acknowledge writes that are
   * lost. Without it, the error has the reason "DROP_UNCONFIRMED".
   */
  force?: boolean;
}

/** Absent settings stay as they are. A `ttl` or `maxBytes` of 0 removes that limit. */
export interface BucketChange
  extends Omit<BucketOptions, "conflict" | "separator" | "indexes" | "existOk" | "changeExisting" | "force"> {
  maxBytes?: number;
  /** Adds the indexes that have fields, and drops those that are null. The members build an index in the background. */
  indexes?: Readonly<Record<string, readonly string[] | null>>;
}
