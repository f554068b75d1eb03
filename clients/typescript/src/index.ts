/// <reference types="node" preserve="true" />
export type { AtomicEntry, EntryOptions, EntryResult } from "./atomic";
export { connectWithCredentials } from "./credentials";
export type { Bytes, Integer } from "./encoding";
export { ConditionFailedError, FailedError, LockLostError, RingkvError, UnknownOutcomeError } from "./errors";
export type { Code } from "./errors";
export type { Lock } from "./lock";
export type { Mirror } from "./mirror";
export { DELETE, KEEP } from "./modify";
export type { Modifier } from "./modify";
export { Operation } from "./operations";
export type * from "./options";
export type { Entry, Receipt, UpdateResult, WatchedEntry } from "./results";
export type { Scan } from "./scan";
export { connect, Store } from "./store";
export type { Transaction } from "./transaction";
