// Decides what one try has shown. Only a node's own error proves that a request that was sent has written nothing.
import type { IncomingHttpHeaders } from "node:http";
import type { NoResponse, Request, Response } from "./endpoint";
import { type Code, ConditionFailedError, FailedError } from "./errors";

const WRITE_PATHS = ["/v1/kv", "/v1/update", "/v1/atomic"];

interface ErrorJson {
  code: Code;
  message: string;
  outcome: string;
  reason?: string;
  index?: number;
  revision?: number;
}

export interface Success<T> {
  error?: undefined;
  status: number;
  headers: IncomingHttpHeaders;
  json: T;
}

export interface Failure {
  /** The error to report if nothing was written. */
  error: FailedError;
  mayHaveWritten: boolean;
  status?: number;
  headers?: IncomingHttpHeaders;
  fault?: NoResponse["fault"] | "queued";
}

function parse(body: Buffer): { error?: ErrorJson } | undefined {
  try {
    const json: unknown = JSON.parse(body.toString());
    return typeof json === "object" && json !== null ? json : undefined;
  } catch {
    return undefined;
  }
}

/** A get of an absent key succeeds. A node names the id of each write that it acknowledges, unlike another server. */
function isSuccess({ method, path }: Request, { status, headers }: Response, error?: ErrorJson): boolean {
  if (status >= 300) return method === "GET" && path === "/v1/kv" && error?.code === "NOT_FOUND";
  return method === "GET" || !WRITE_PATHS.includes(path) || "ringkv-operation-id" in headers;
}

export function answerOf<T>(origin: string, request: Request, response: Response | NoResponse): Success<T> | Failure {
  if ("fault" in response) {
    const { fault, message } = response;
    const mayHaveWritten = fault === "broken" || fault === "silent";
    return { error: new FailedError("UNAVAILABLE", message), mayHaveWritten, fault };
  }
  const { status, headers } = response;
  const json = parse(response.body);
  const detail = json?.error;
  if (json && isSuccess(request, response, detail)) return { status, headers, json: json as T };
  if (detail?.outcome === "failed") {
    const error = detail.code === "CONDITION_FAILED"
      ? new ConditionFailedError(detail.message, detail)
      : new FailedError(detail.code, detail.message, detail);
    return { error, mayHaveWritten: false, status, headers };
  }
  const error = new FailedError("UNAVAILABLE", detail?.message ?? `${origin}: HTTP ${status} without a node's answer`);
  return { error, mayHaveWritten: true, status, headers };
}
