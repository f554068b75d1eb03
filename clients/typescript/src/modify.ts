import type { Call } from "./call";
import type { Cluster } from "./cluster";
import { type Bytes, inRange } from "./encoding";
import { ConditionFailedError, FailedError } from "./errors";
import { deleteRequest, getWithExpiry, putRequest } from "./keys";
import type { ModifyOptions } from "./options";
import { Entry, type Receipt, receiptOf } from "./results";

/** The function of `modify` returns this to write nothing. */
export const KEEP = Symbol("ringkv.KEEP");
/** The function of `modify` returns this to delete the key. */
export const DELETE = Symbol("ringkv.DELETE");

type Modification = Bytes | typeof KEEP | typeof DELETE;
export type Modifier = (entry: Entry) => Modification | Promise<Modification>;

/** Lets one store's modifications of a key take turns, because all but one of them would lose a race. */
export class Turns {
  readonly #waiting = new Map<string, Set<() => void>>();

  /** A call waits for at most half of its time, so that a slow function doesn't block the others. */
  async run<T>(call: Call, key: Buffer, work: () => Promise<T>): Promise<T> {
    const name = `${call.bucket ?? ""} ${key.toString("base64")}`;
    const queue = this.#waiting.get(name);
    if (queue) await call.sleep(call.left / 2, queue);
    else this.#waiting.set(name, new Set());
    try {
      return await work();
    } finally {
      const [wakeNext] = this.#waiting.get(name) ?? [];
      if (wakeNext) wakeNext();
      else this.#waiting.delete(name);
    }
  }
}

export async function modify(
  cluster: Cluster, call: Call, key: Buffer, modifier: Modifier, options: ModifyOptions,
): Promise<Receipt> {
  const attempts = inRange("attempts", options.attempts ?? Infinity, 1);
  const { r, scope } = options;
  for (let attempt = 1; ; attempt++) {
    const leftBefore = call.left;
    const { json, lastExpiry } = await getWithExpiry(cluster, call, key, { query: { r, scope } });
    const entry = new Entry(json);
    if (entry.type !== "string") {
      throw new FailedError("INVALID_ARGUMENT", `key '${key.toString()}' holds a ${entry.type}; change it with update`);
    }
    const calledAt = performance.now();
    const change = await modifier(entry);
    call.deadline += performance.now() - calledAt;
    if (change === KEEP || (change === DELETE && !entry.found)) return receiptOf(entry);

    const settings = { ...options, context: entry.context };
    const request = change === DELETE ? deleteRequest(key, settings) : putRequest(key, change, settings, lastExpiry);
    try {
      return receiptOf(await cluster.write(call, request));
    } catch (error) {
      // A write never reports a false condition after an unknown outcome.
      if (!(error instanceof ConditionFailedError) || attempt >= attempts) throw error;
      if (!(await call.pauseAfterConflict(attempt, leftBefore - call.left))) throw error;
    }
  }
}
