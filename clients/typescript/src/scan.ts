import type { Call } from "./call";
import { type Cluster, POLL_MS } from "./cluster";
import { base64url, type Bytes, fromBase64, inRange } from "./encoding";
import type { Request } from "./endpoint";
import { isTransient } from "./errors";
import { rangeOf } from "./indexes";
import { WATCH_RETRY_MS } from "./keys";
import type { IndexValue, ScanOptions } from "./options";
import { Entry, type EntryJson } from "./results";

const PAGE_SIZE_DEFAULT = 1000;
/** Each row of an index costs the node a get. */
const INDEX_PAGE_SIZE_DEFAULT = 100;
/** It lies before the first page, and is not empty, so that `while (cursor)` goes on. No node sees it. */
const START_CURSOR = "(start)";

type AnyScanOptions = ScanOptions<Bytes | IndexValue>;

interface PageJson {
  entries: EntryJson[];
  after?: string | null;
}

export interface Scan extends AsyncGenerator<Entry, void> {
  /**
   * Give it as `after` to a later scan of the same range. It is exact after `limit` keys, and undefined if the range
   * has ended. If you leave the loop earlier, it repeats the keys of the present page, unless the scan reads an index.
   * `follow` has no cursor. The property is optional, so that a test's fake of `scan` can return a plain generator.
   */
  readonly cursor?: string | undefined;
}

/** Returns a function that fetches the next page, with at most `limit` keys. */
function pagesOf(cluster: Cluster, call: Call, prefix: Bytes, options: AnyScanOptions) {
  const query = {
    prefix_b64: base64url("prefix", prefix),
    ...rangeOf(options),
    reverse: options.reverse,
    values: !options.keysOnly,
    scope: options.scope,
  };
  let answered = false;
  return async (limit: number, after?: string): Promise<PageJson> => {
    const request: Request = { method: "GET", path: "/v1/keys", query: { ...query, limit, after } };
    if (!options.follow) return (await cluster.read<PageJson>(call.next(), request)).json;
    try {
      const wait = answered ? POLL_MS : 1; // Any wait makes the node check that the range can be followed.
      const { entries } = (await cluster.read<PageJson>(call.next(), { ...request, unqueued: true }, wait)).json;
      const last = entries.at(-1);
      if (last) query.from_b64 = base64url("key", Buffer.concat([fromBase64(last.key_b64), Buffer.of(0)]));
      answered = true;
      return { entries };
    } catch (error) {
      if (!answered || !isTransient(error)) throw error;
      await call.sleep(WATCH_RETRY_MS);
      return { entries: [] };
    }
  };
}

export function scan(cluster: Cluster, call: Call, prefix: Bytes, options: AnyScanOptions): Scan {
  const { follow, pageSize = options.index ? INDEX_PAGE_SIZE_DEFAULT : PAGE_SIZE_DEFAULT } = options;
  if (follow && (options.reverse || options.after)) throw new TypeError("follow takes neither reverse nor after");
  let left = Math.floor(inRange("limit", options.limit ?? Infinity, 1));
  let cursor: string | undefined = options.after || START_CURSOR;

  async function* run(): AsyncGenerator<Entry, void> {
    const nextPage = pagesOf(cluster, call, prefix, options);
    while (left > 0 && (follow || cursor !== undefined)) {
      // The last page ends at the limit, because only the rows of an index have cursors of their own.
      const { entries, after } = await nextPage(Math.min(pageSize, left), cursor === START_CURSOR ? undefined : cursor);
      left -= entries.length;
      for (const entry of entries) {
        call.check();
        cursor = entry === entries.at(-1) ? after ?? undefined : entry.cursor ?? cursor;
        yield new Entry(entry, true);
      }
      cursor = after ?? undefined;
    }
  }
  return Object.defineProperty(run(), "cursor", { get: () => cursor }) as Scan;
}
