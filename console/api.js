// Fetches the documents of the Cluster page.

import { mayReadSomeBucket } from "./caller.js";
import { isLarge } from "./racks.js";
import { requestJson } from "./request.js";
import { withSiteRacks } from "./sites.js";

/** @import {Explanation, Snapshot, Status} from "./documents.js" */

// Each detailed report is a question to every member, so a large cluster is asked for them less often.
const DETAILS_MS_PER_MEMBER = 150;
const DETAILS_MS_MAX = 60000;

/**
 * Returns null if the request fails.
 * @param {string} target relative to /v1/
 * @param {AbortSignal} [signal]
 */
export const getOrNull = (target, signal) => requestJson("GET", target, { signal }).catch(() => null);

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
 * @param {AbortSignal} [signal]
 */
async function fetchDetails(status, previous, signal) {
  const { members } = status;
  const keptMs = isLarge(members) ? Math.min(DETAILS_MS_PER_MEMBER * members.length, DETAILS_MS_MAX) : 0;
  const nowMs = performance.now();
  const kept =
    previous && nowMs - previous.detailsMs < keptMs && outlineOf(previous.status) === outlineOf(status)
      ? previous
      : null;
  const [lag, hints, transfers, tasks, history, plan, hot] = await Promise.all([
    kept?.lag ?? getOrNull(isLarge(members) ? "lag?lagging=true" : "lag", signal),
    kept?.hints ?? getOrNull("hints", signal),
    kept?.transfers ?? getOrNull("transfers", signal),
    kept?.tasks ?? getOrNull("tasks", signal),
    kept?.history ?? getOrNull("history", signal),
    status.stage === "none" ? null : (kept?.plan ?? getOrNull("plan", signal)),
    kept ? kept.hot : mayReadSomeBucket() ? getOrNull("hot", signal) : "forbidden",
  ]);
  return { lag, hints, transfers, tasks, history, plan, hot, detailsMs: kept?.detailsMs ?? nowMs };
}

/**
 * Rejects if the node gives no status. The ring can be large, so it is fetched only when its epoch changes.
 * @param {Snapshot?} previous
 * @param {AbortSignal} [signal]
 * @returns {Promise<Snapshot>}
 */
export async function fetchSnapshot(previous, signal) {
  // The first request goes alone, so that a revoked token is refused and audited only once.
  const status = withSiteRacks(await requestJson("GET", "status", { signal }));
  const isSameRing =
    previous?.ring?.epoch === status.epoch &&
    previous?.status.lineage === status.lineage &&
    previous?.status.cluster_id === status.cluster_id;
  const kept = isSameRing ? previous : null;
  const [ring, buckets, details] = await Promise.all([
    kept?.ring ?? getOrNull("ring?owners=true&changes=true", signal),
    kept?.buckets ?? getOrNull("buckets", signal),
    fetchDetails(status, previous, signal),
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
  return requestJson("GET", `explain?${query}`);
}
