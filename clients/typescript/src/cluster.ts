// Fails over between URLs, and repeats writes by the rules of docs/http.md.
import { randomBytes } from "node:crypto";
import { answerOf, type Failure, type Success } from "./answer";
import type { Call } from "./call";
import { duration, optional } from "./encoding";
import type { Endpoint, Request } from "./endpoint";
import { FailedError, isTransient, UnknownOutcomeError } from "./errors";

/** A long poll is short, because only its end shows that a node has frozen. */
export const POLL_MS = 5000;
/** With no wait at all, a node would not check that a range can be followed. */
const WAIT_MS_MIN = 1;
const FIRST_TRY_MS_MAX = 3000;
const WHOLE_TRY_MS = 500;
const RETRY_MS_MIN = 100;
const PAUSE_MS_MAX = 500;

interface Try {
  id?: string;
  wait?: number;
  /** No repetition can follow this try, so it gets all the remaining time. */
  isLast?: boolean;
}

function checkMayBegin(call: Call): void {
  call.check();
  if (call.left <= 0) throw new FailedError("UNAVAILABLE", "the call took its whole timeout; nothing was written");
}

function unknownOutcome(call: Call, cause: FailedError, operationId?: string): UnknownOutcomeError {
  const interruption = call.interruption;
  cause = interruption ?? cause;
  const message = `the write may have been applied (${cause.message})`;
  return new UnknownOutcomeError(interruption?.code ?? "UNKNOWN_OUTCOME", message, { cause, operationId });
}

/** The tries of one request. They visit the URLs in turn, whichever URL other requests prefer meanwhile. */
class Tries {
  #failures = 0;
  #untrusted = 0;
  #limitMax = FIRST_TRY_MS_MAX;
  #index: number;

  constructor(readonly cluster: Cluster, readonly call: Call, readonly request: Request) {
    this.#index = cluster.preferred;
  }

  get endpoint(): Endpoint {
    return this.cluster.endpoints[this.#index]!;
  }

  async send<T>(settings: Try): Promise<Success<T> | Failure> {
    if (this.request.unqueued) return this.#exchange(settings);
    const { origin, slots } = this.endpoint;
    const wasPreferred = this.cluster.preferred === this.#index;
    if (!(await slots.take(this.call))) {
      const error = new FailedError("OVERLOADED", `${origin}: this store has too many calls under way`);
      return { error, mayHaveWritten: false, fault: "queued" };
    }
    try {
      const hasFailed = wasPreferred && this.cluster.preferred !== this.#index;
      if (!hasFailed && !this.call.interruption) return await this.#exchange(settings);
      return { error: new FailedError("UNAVAILABLE", `${origin}: earlier calls have failed`), mayHaveWritten: false };
    } finally {
      slots.free();
    }
  }

  /** A try leaves time for another. The node's timeout is shorter still, so that a live node answers first. */
  async #exchange<T>({ id, wait, isLast }: Try): Promise<Success<T> | Failure> {
    const { call, cluster, endpoint, request } = this;
    if (endpoint.silentSince !== undefined) wait &&= WAIT_MS_MIN; // Only a prompt answer shows that the node works.
    const due = performance.now() + (wait ?? 0);
    const left = call.left;
    const share = Math.min(Math.max(left * 2 / 3, Math.min(left, WHOLE_TRY_MS)), this.#limitMax);
    const limit = Math.max(isLast ? left : share, 1);
    const timeout = duration("timeout", limit * 0.8);
    const bucket = call.bucket || undefined;
    const query = { bucket, timeout, wait: optional(duration, "wait", wait) };
    const response = await endpoint.exchange(call, request, { id, query }, limit + (wait ?? 0));
    call.deadline += Math.min(wait ?? 0, left - call.left);
    if (left - call.left > limit / 2) this.#limitMax *= 2; // A large value or a slow cluster needs longer.

    const answer = answerOf<T>(endpoint.origin, request, response);
    const hasFailed = isTransient(answer.error);
    if (hasFailed && call.interruption && !endpoint.noteSilence(due)) return answer;
    endpoint.silentSince = undefined;
    if (hasFailed) cluster.preferNext(this.#index);
    return answer;
  }

  /** Pauses and moves to the next URL, unless `stay` is set. Returns false if the request must end instead. */
  async advance(failure: Failure, stay = false): Promise<boolean> {
    if (!isTransient(failure.error) || failure.fault === "queued") return false;
    const urls = this.cluster.endpoints.length;
    if (failure.status || failure.mayHaveWritten) this.#untrusted = 0; // The CA suits this node.
    if (failure.fault === "untrusted" && ++this.#untrusted === urls) return false;
    const advised = 1000 * (Number(failure.headers?.["retry-after"]) || 0);
    const grown = Math.min(20 * 2 ** (this.#failures++ / urls), PAUSE_MS_MAX);
    const pause = Math.min(advised, this.call.left / 2) + grown * (1 + Math.random()) / 2;
    // A try without enough time would turn a definite failure into an unknown outcome.
    if (this.call.left - pause < Math.min(RETRY_MS_MIN, this.call.timeout / 2)) return false;
    await this.call.sleep(pause);
    if (!stay) this.#index = (this.#index + 1) % urls;
    return this.call.left > 0 && !this.call.interruption;
  }

  async advanceOrThrow(failure: Failure): Promise<void> {
    if (await this.advance(failure)) return;
    this.call.check();
    if (this.#untrusted < this.cluster.endpoints.length) throw failure.error;
    throw new FailedError("UNAVAILABLE", failure.error.message, { reason: "UNTRUSTED" });
  }
}

export class Cluster {
  /** The index of the URL at which requests begin. */
  preferred = 0;
  readonly #client = randomBytes(8).toString("hex");
  #sequence = 0;

  constructor(readonly endpoints: readonly Endpoint[]) {}

  /** Makes later requests begin behind the URL that has failed, unless they have left it already. */
  preferNext(failed: number): void {
    if (this.preferred === failed) this.preferred = (failed + 1) % this.endpoints.length;
  }

  /** Sends a request that changes nothing. The `wait` of a long poll doesn't count towards the timeout. */
  async read<T>(call: Call, request: Request, wait?: number): Promise<Success<T>> {
    checkMayBegin(call);
    const tries = new Tries(this, call, request);
    for (;;) {
      const answer = await tries.send<T>({ wait });
      if (!answer.error) return answer;
      await tries.advanceOrThrow(answer);
      wait &&= WAIT_MS_MIN; // The first try may have used up the caller's wait.
    }
  }

  /** Makes one try of a read at the preferred URL. Returns undefined after any failure. */
  async readOnce<T>(call: Call, request: Request): Promise<T | undefined> {
    if (call.left <= 0) return undefined;
    const answer = await new Tries(this, call, request).send<T>({});
    return answer.error ? undefined : answer.json;
  }

  /** Applies a write at most once. With `operationId`, it repeats an earlier one. */
  async write<T>(call: Call, request: Request, operationId?: string): Promise<T> {
    if (operationId !== undefined) {
      if (!/^[0-9a-f]+\.\d+@[0-9a-f]+$/.test(operationId)) {
        throw new TypeError(`operationId must come from an error or a receipt, and "${operationId}" does not`);
      }
      return this.#repeat(new Tries(this, call, request), operationId);
    }
    const tries = new Tries(this, call, request);
    for (;;) {
      checkMayBegin(call);
      const { endpoint } = tries;
      const id = `${this.#client}.${++this.#sequence}@${endpoint.boot}`;
      const answer = await tries.send<T>({ id: `new ${id}` });
      if (!answer.error) return answer.json;
      if (answer.mayHaveWritten) {
        // The same node knows most about the first try, but a silent one would use up the remaining time.
        if (await tries.advance(answer, answer.fault !== "silent")) return this.#repeat(tries, id);
        throw unknownOutcome(call, answer.error, id);
      }
      if (answer.error.code === "WRONG_BOOT") endpoint.distrustBoot();
      else await tries.advanceOrThrow(answer);
    }
  }

  /** Sends a write without an id, and so gives up at the first unknown outcome. */
  async writeOnce<T>(call: Call, request: Request): Promise<T> {
    checkMayBegin(call);
    const tries = new Tries(this, call, { ...request, needsNewConnection: true });
    for (;;) {
      const answer = await tries.send<T>({ isLast: true });
      if (!answer.error) return answer.json;
      if (answer.mayHaveWritten) throw unknownOutcome(call, answer.error);
      await tries.advanceOrThrow(answer);
    }
  }

  /** A repetition's own failure says nothing about the first try, so this never throws a FailedError. */
  async #repeat<T>(tries: Tries, id: string): Promise<T> {
    while (!tries.call.interruption) {
      const answer = await tries.send<T>({ id });
      if (!answer.error) return answer.json;
      if (!(await tries.advance(answer))) throw unknownOutcome(tries.call, answer.error, id);
    }
    throw unknownOutcome(tries.call, tries.call.interruption, id);
  }
}
