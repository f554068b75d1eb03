// Decides what one try has shown. Only a node's own error proves that a request that was sent has written nothing.
import type { IncomingHttpHeaders } from "node:http";
import type { NoResponse, Response } from "./endpoint";
import { type Code, ConditionFailedError, FailedError } from "./errors";

interface ErrorJson {
  code: Code;
  message: string;
  outcome: string;
  reason?: string;
  index?: number;
  revision?: number;
  operation_id?: string;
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
  operationId?: string;
}

function parse(body: Buffer): { error?: ErrorJson } | undefined {
  try {
    const json: unknown = JSON.parse(body.toString());
    return typeof json === "object" && json !== null ? json : undefined;
  } catch {
    return undefined;
  }
}

/** `isGet` makes an absent key a success. */
export function answerOf<T>(origin: string, response: Response | NoResponse, isGet: boolean): Success<T> | Failure {
  if ("fault" in response) {
    const { fault, message } = response;
    const mayHaveWritten = fault === "broken" || fault === "silent";
    return { error: new FailedError("UNAVAILABLE", message), mayHaveWritten, fault };
  }
  const { status, headers } = response;
  const json = parse(response.body);
  const detail = json?.error;
  if (json && (status < 300 || (isGet && detail?.code === "NOT_FOUND"))) return { status, headers, json: json as T };
  if (detail?.outcome === "failed") {
    const error = detail.code === "CONDITION_FAILED"
      ? new ConditionFailedError(detail.message, detail)
      : new FailedError(detail.code, detail.message, detail);
    return { error, mayHaveWritten: false, status, headers };
  }
  const error = new FailedError("UNAVAILABLE", detail?.message ?? `${origin}: HTTP ${status} without a node's answer`);
  return { error, mayHaveWritten: true, status, headers, operationId: detail?.operation_id };
}
