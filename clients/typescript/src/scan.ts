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
/** Many callers leave a scan after a few keys. */
const FIRST_PAGE_SIZE_DEFAULT = 100;
/** Each row of an index costs the node a get. */
const INDEX_PAGE_SIZE_DEFAULT = 100;
/** It lies before the first page, and is not empty, so that `while (cursor)` goes on. No node sees it. */
const START_CURSOR = "(start)";
/** The cursor behind a longer key might not fit into a URL. */
const CURSOR_KEY_BYTES_MAX = 8 << 10;

type AnyScanOptions = ScanOptions<Bytes | IndexValue>;

interface PageJson {
  entries: EntryJson[];
  after?: string | null;
}

export interface Scan extends AsyncGenerator<Entry, void> {
  /**
   * Give it as `after` to a later scan of the same range. That scan continues behind the last key that this one has
   * yielded. The cursor is undefined if the range has ended. Within a page, it doesn't move past a key of more than
   * 8 KiB, so the later scan may repeat such keys.
   *
   * `follow` has no cursor. The property is optional, so that a test's fake of `scan` can return a plain generator.
   */
  readonly cursor?: string | undefined;
}

/** Returns the cursor with which a scan continues behind a key. It doesn't work for an index. */
const cursorBehind = (keyInBase64: string): string => base64url("cursor", `key.${keyInBase64}`);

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
  let passedKey: string | undefined; // The scan resumes behind this key in base64, if it stands within a page.

  async function* run(): AsyncGenerator<Entry, void> {
    const nextPage = pagesOf(cluster, call, prefix, options);
    let size = options.pageSize ?? FIRST_PAGE_SIZE_DEFAULT;
    while (left > 0 && (follow || cursor !== undefined)) {
      // The last page ends at the limit, so that the node reads no key in vain.
      const { entries, after } = await nextPage(Math.min(size, left), cursor === START_CURSOR ? undefined : cursor);
      size = pageSize;
      left -= entries.length;
      for (const json of entries) {
        call.check();
        const entry = new Entry(json, true);
        if (json === entries.at(-1)) {
          cursor = after ?? undefined;
          passedKey = undefined;
        } else if (json.cursor) {
          cursor = json.cursor;
        } else if (entry.key.length <= CURSOR_KEY_BYTES_MAX) {
          passedKey = json.key_b64;
        }
        yield entry;
      }
      cursor = after ?? undefined;
    }
  }
  return Object.defineProperty(run(), "cursor", { get: () => passedKey ? cursorBehind(passedKey) : cursor }) as Scan;
}
