// Fetches documents from the node that served the page. The console sends nothing but these GET requests.

import { storedToken } from "./login.js";
import { isLarge } from "./racks.js";
import { withSiteRacks } from "./sites.js";

/** @import {Explanation, Snapshot, Status} from "./documents.js" */

// A node waits one second for the other members, so a longer silence means that the node itself is stuck.
const TIMEOUT_MS = 4000;
// Each detailed report is a question to every member, so a large cluster is asked for them less often.
const DETAILS_MS_PER_MEMBER = 150;
const DETAILS_MS_MAX = 60000;

/** The node wants a token, or one with another role. */
export class AccessError extends Error {}

/**
 * @param {string} target relative to /v1/
 * @returns {Promise<any>} It rejects with an Error whose message is meant for the user.
 */
async function get(target) {
  const token = storedToken();
  /** @type {Record<string, string>} */
  const headers = token === null ? {} : { Authorization: `Bearer ${token}` };
  let response, body;
  try {
    response = await fetch(`v1/${target}`, { headers, signal: AbortSignal.timeout(TIMEOUT_MS) });
    body = await response.json();
  } catch {
    throw new Error(`${location.host} does not answer`);
  }
  if (response.ok) return body;
  const message = body.error?.message ?? `${location.host} answered ${response.status}`;
  const needsLogin = response.status === 401 || (response.status === 403 && token !== null);
  throw needsLogin ? new AccessError(message) : new Error(message);
}

/** @param {string} target */
const getOrNull = (target) => get(target).catch(() => null);

/**
 * Looks at the token's roles before the first request for keys, because a refusal would go into the audit log.
 * @param {Snapshot?} previous
 * @returns {Promise<Snapshot["hot"]>}
 */
async function fetchHotKeys(previous) {
  if (previous?.hot === "forbidden") return previous.hot;
  if (!previous?.hot && storedToken() !== null) {
    /** @type {{roles: string[]}?} */
    const caller = await getOrNull("whoami");
    if (caller === null) return null;
    if (caller.roles.every((role) => role === "monitor")) return "forbidden";
  }
  return getOrNull("hot");
}

/**
 * The details of a large cluster are fetched at once when this text changes.
 * @param {Status} status
 */
const outlineOf = ({ epoch, members }) =>
  JSON.stringify([epoch, members.map((member) => [member.state, member.stale, member.cut_off])]);

/**
 * The reports other than the status and the ring. Those of a large cluster are kept for a while.
 * @param {Status} status
 * @param {Snapshot?} previous
 */
async function fetchDetails(status, previous) {
  const { members } = status;
  const keptMs = isLarge(members) ? Math.min(DETAILS_MS_PER_MEMBER * members.length, DETAILS_MS_MAX) : 0;
  const nowMs = performance.now();
  const kept =
    previous && nowMs - previous.detailsMs < keptMs && outlineOf(previous.status) === outlineOf(status)
      ? previous
      : null;
  const [lag, hints, transfers, history, plan, hot] = await Promise.all([
    kept?.lag ?? getOrNull(isLarge(members) ? "lag?lagging=true" : "lag"),
    kept?.hints ?? getOrNull("hints"),
    kept?.transfers ?? getOrNull("transfers"),
    kept?.history ?? getOrNull("history"),
    status.stage === "none" ? null : (kept?.plan ?? getOrNull("plan")),
    kept ? kept.hot : fetchHotKeys(previous),
  ]);
  return { lag, hints, transfers, history, plan, hot, detailsMs: kept?.detailsMs ?? nowMs };
}

/**
 * Rejects if the node gives no status. The ring can be large, so it is fetched only when its epoch changes.
 * @param {Snapshot?} previous
 * @returns {Promise<Snapshot>}
 */
export async function fetchSnapshot(previous) {
  // The first request goes alone, so that a missing token is refused and audited only once.
  const status = withSiteRacks(await get("status"));
  const isSameRing =
    previous?.ring?.epoch === status.epoch &&
    previous?.status.lineage === status.lineage &&
    previous?.status.cluster_id === status.cluster_id;
  const kept = isSameRing ? previous : null;
  const [ring, buckets, details] = await Promise.all([
    kept?.ring ?? getOrNull("ring?owners=true&changes=true"),
    kept?.buckets ?? getOrNull("buckets"),
    fetchDetails(status, previous),
  ]);
  return { status, ring, buckets, ...details };
}

/**
 * The key goes into the query, because a browser would normalise a path such as "a/../b".
 * @param {string} key one character for each byte
 * @param {string} bucket
 * @returns {Promise<Explanation>}
 */
export function fetchExplanation(key, bucket) {
  const query = new URLSearchParams({ key_b64: btoa(key).replaceAll("+", "-").replaceAll("/", "_") });
  if (bucket !== "") query.set("bucket", bucket);
  return get(`explain?${query}`);
}
