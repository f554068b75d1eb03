// What the token's roles allow. The pages leave out everything else, because a refusal would go into the audit log.
// The node still checks every request. Without TLS, it gives every caller the role admin.

import { requestJson } from "./request.js";

/** @type {string[]} such as "monitor", "read" for the default bucket, "write:carts" or "read:*" */
let roles = [];

/** The other functions allow nothing until this one has succeeded. A token's roles never change. */
export async function loadCaller() {
  ({ roles } = await requestJson("GET", "whoami"));
}

/** Returns whether the stored token allows all that the page's earlier token did, if there was one. */
export async function hasEarlierRoles() {
  const earlier = roles;
  if (earlier.length === 0) return false;
  /** @type {{roles: string[]}} */
  const caller = await requestJson("GET", "whoami");
  if (!caller.roles.includes("admin") && !earlier.every((role) => caller.roles.includes(role))) return false;
  roles = caller.roles;
  return true;
}

export const mayAdminister = () => roles.includes("admin");

export const mayMonitor = () => mayAdminister() || roles.includes("monitor");

/**
 * @param {string} role
 * @param {string} bucket
 */
const has = (role, bucket) => roles.includes(`${role}:*`) || roles.includes(bucket ? `${role}:${bucket}` : role);

/** @param {string} bucket empty for the default bucket */
export const mayWrite = (bucket) => mayAdminister() || has("write", bucket);

/** @param {string} bucket empty for the default bucket */
export const mayRead = (bucket) => mayWrite(bucket) || has("read", bucket);

export const mayReadSomeBucket = () => roles.some((role) => role !== "monitor");

/** The buckets that the roles name, which may not exist. An empty name is the default bucket. */
export function namedBuckets() {
  const names = roles.flatMap((role) => /^(?:read|write)(?::|$)(.*)/s.exec(role)?.slice(1) ?? []);
  return [...new Set(names)].filter((name) => name !== "*");
}
