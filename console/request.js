// Sends requests to the node that served the page, with the stored token and a time limit.

import { askForLogin, storedToken } from "./login.js";

// A node waits one second for the other members, so a longer silence means that the node itself is stuck.
const TIMEOUT_MS = 4000;

/** The run of the node that has answered last, which an operation id names. */
export let latestBoot = "";

/** A request that has failed. Its message is meant for the user. */
export class RequestError extends Error {
  /**
   * @param {number} status of the answer, or 0 if there was none
   * @param {{message: string, code?: string, reason?: string, outcome?: string, revision?: number}} error
   *   as the node sends it
   */
  constructor(status, { message, code, reason, outcome, revision }) {
    super(message);
    this.status = status;
    this.code = code ?? "";
    this.reason = reason ?? "";
    this.revision = revision ?? null;
    /** The request may have taken effect. */
    this.isOutcomeUnknown = outcome === "unknown";
  }
}

/**
 * @typedef {object} Options
 * @property {Record<string, string | number | boolean | null | undefined>} [query] Null and undefined are left out.
 * @property {Record<string, string>} [headers]
 * @property {BodyInit} [body]
 * @property {unknown} [json] a body that is sent as JSON
 * @property {number[]} [accept] statuses other than 2xx that are not errors
 * @property {number} [timeoutMs] includes the time to read the answer's body
 * @property {AbortSignal} [signal] rejects the request with the signal's reason
 */

/** @param {string} method */
const outcomeWithoutAnswer = (method) => (method === "GET" ? "failed" : "unknown");

/**
 * @param {string} method
 * @param {Options} options
 */
function unanswered(method, { signal }) {
  if (signal?.aborted) return signal.reason;
  return new RequestError(0, { message: `${location.host} does not answer`, outcome: outcomeWithoutAnswer(method) });
}

/**
 * Rejects with a RequestError. If the node refuses the token, the login form covers the page as well.
 * @param {string} method
 * @param {string} path relative to /v1/
 * @param {Options} options
 * @returns {Promise<Response>} The body is not read yet.
 */
export async function request(method, path, options = {}) {
  const { query = {}, json, accept = [], timeoutMs = TIMEOUT_MS, signal } = options;
  const url = new URL(`v1/${path}`, location.href);
  for (const [name, value] of Object.entries(query)) {
    if (value !== null && value !== undefined) url.searchParams.set(name, String(value));
  }
  const headers = { ...options.headers };
  const token = storedToken();
  if (token !== null) headers.Authorization = `Bearer ${token}`;
  if (json !== undefined) headers["Content-Type"] = "application/json";
  const timeout = AbortSignal.timeout(timeoutMs);
  const response = await fetch(url, {
    method,
    headers,
    body: json === undefined ? options.body : JSON.stringify(json),
    cache: "no-store",
    signal: signal ? AbortSignal.any([signal, timeout]) : timeout,
  }).catch(() => Promise.reject(unanswered(method, options)));
  latestBoot = response.headers.get("Ringkv-Boot") ?? latestBoot;
  if (response.ok || accept.includes(response.status)) return response;
  // A proxy's error page is not JSON, and does not say whether the node got the request.
  const body = await response.json().catch(() => null);
  const fallback = { message: `${location.host} answered ${response.status}`, outcome: outcomeWithoutAnswer(method) };
  const error = new RequestError(response.status, body?.error ?? fallback);
  if (response.status === 401) askForLogin(error.message);
  throw error;
}

/**
 * Like `request`, but returns the answer's JSON.
 * @param {string} method
 * @param {string} path
 * @param {Options} options
 * @returns {Promise<any>}
 */
export async function requestJson(method, path, options = {}) {
  const response = await request(method, path, options);
  return response.json().catch(() => Promise.reject(unanswered(method, options)));
}
