import type { Call } from "./call";

const SLOTS = 128;

/** Bounds the requests that are under way at one URL. In an Agent's queue, waiting would look like a frozen node. */
export class Slots {
  #taken = 0;
  readonly #sleepers = new Set<() => void>();

  /** Returns false once only a quarter of the timeout is left, because a late write would end as unknown. */
  async take(call: Call): Promise<boolean> {
    while (this.#taken === SLOTS) {
      const patience = call.left - call.timeout / 4;
      if (patience <= 0 || call.interruption) return false;
      await call.sleep(patience, this.#sleepers);
    }
    this.#taken++;
    return true;
  }

  free(): void {
    this.#taken--;
    const [wakeNext] = this.#sleepers;
    wakeNext?.();
  }
}
