// Sends single HTTP requests to one URL, and remembers which boot of a node answers there.
import * as http from "node:http";
import * as https from "node:https";
import type { TLSSocket } from "node:tls";
import { urlToHttpOptions } from "node:url";
import type { Call } from "./call";
import { headerText } from "./encoding";
import { messageOf } from "./errors";
import type { ConnectOptions } from "./options";
import { Slots } from "./slots";

const ANY_BOOT = "ffffffffffffffff";
const ANY_BOOT_MS = 60_000;
const SILENCE_MS_MAX = 1000;
/** The most that a pause between tries adds to a silence. */
const GAP_MS_MAX = SILENCE_MS_MAX / 4;
const IDLE_MS = 30_000;

export interface Request {
  method: "GET" | "PUT" | "POST" | "PATCH" | "DELETE";
  path: string;
  /** An array repeats its parameter. */
  query?: Record<string, string | string[] | number | boolean | undefined>;
  headers?: Record<string, string | undefined>;
  /** A string is sent as JSON. */
  body?: Buffer | string;
  /** Long polls and locks take no slot. */
  unqueued?: boolean;
  /** The request can't be repeated, so it avoids the idle connections, which the node may be closing. */
  needsNewConnection?: boolean;
}

/** What one try adds to its request. */
interface TryFields {
  id?: string;
  query: Request["query"];
}

export interface Response {
  status: number;
  headers: http.IncomingHttpHeaders;
  body: Buffer;
}

export interface NoResponse {
  /** After "unsent" and "untrusted", no byte of the request has left this process. */
  fault: "unsent" | "untrusted" | "broken" | "silent";
  message: string;
}

/** Each parameter begins with "&". Object.entries and Array.flat would take a tenth of a get's time. */
function queryText(query: Request["query"]): string {
  let text = "";
  for (const name in query) {
    const value = query[name];
    if (value === undefined) continue;
    for (const each of Array.isArray(value) ? value : [value]) text += `&${name}=${encodeURIComponent(each)}`;
  }
  return text;
}

export class Endpoint {
  readonly origin: string;
  readonly slots = new Slots();
  /** Callers have given up on all tries that have ended since this time. */
  silentSince?: number;

  readonly #target: http.RequestOptions;
  readonly #basePath: string;
  readonly #authorization?: string;
  readonly #transport: typeof http | typeof https;
  readonly #agent: http.Agent;
  readonly #singleUseAgent: http.Agent;
  #boot = ANY_BOOT;
  #anyBootUntil = 0;
  #gaveUpAt = 0;

  constructor(address: string | URL, { token, ca }: ConnectOptions) {
    if (!/^https?:\/\/[^@?#]+$/i.test(String(address))) {
      throw new TypeError("a node's URL must look like http://HOST:PORT or https://HOST:PORT, without a user or query");
    }
    const url = new URL(address);
    const { hostname, port } = urlToHttpOptions(url);
    this.origin = url.origin;
    this.#target = { hostname, port };
    this.#basePath = url.pathname.replace(/\/$/, "");
    this.#transport = url.protocol === "https:" ? https : http;
    if (ca !== undefined && !ca.includes("-----BEGIN")) {
      throw new TypeError("ca must be a certificate in PEM, not the name of a file");
    }
    if ((token || ca) && this.#transport !== https) {
      throw new TypeError(`a token or a ca needs https, but the URL is ${this.origin}`);
    }
    if (token) this.#authorization = `Bearer ${headerText("token", token.trim())}`;
    this.#agent = new this.#transport.Agent({ keepAlive: true, timeout: IDLE_MS, ca });
    this.#singleUseAgent = new this.#transport.Agent({ keepAlive: false, ca });
  }

  /** The boot to name in a new operation id. */
  get boot(): string {
    return performance.now() < this.#anyBootUntil ? ANY_BOOT : this.#boot;
  }

  /** Call this after WRONG_BOOT, because the URL may be a load balancer's. */
  distrustBoot(): void {
    this.#anyBootUntil = performance.now() + ANY_BOOT_MS;
  }

  /**
   * Records that a caller gave up on an answer, and returns whether the node has been silent for too long. A long poll
   * that was not yet due proves nothing, but it begins a silence, so that the next one doesn't wait.
   */
  noteSilence(due: number): boolean {
    const now = performance.now();
    const since = Math.min(now, due);
    const uncounted = Math.max(since - this.#gaveUpAt - GAP_MS_MAX, 0);
    this.silentSince = Math.min((this.silentSince ?? since) + uncounted, since);
    this.#gaveUpAt = now;
    return now >= due && now - this.silentSince >= SILENCE_MS_MAX;
  }

  /** Sends the request at most once, and waits `limit` ms for the whole response. */
  exchange(call: Call, request: Request, fields: TryFields, limit: number): Promise<Response | NoResponse> {
    return new Promise((resolve) => {
      const outgoing = this.#transport.request(this.#optionsOf(request, fields));
      let connected = false;
      const fail = (fault: NoResponse["fault"], message: string) => {
        stop();
        if (!connected) fault = (outgoing.socket as TLSSocket | null)?.authorizationError ? "untrusted" : "unsent";
        resolve({ fault, message: `${this.origin}: ${message}` });
        outgoing.destroy();
      };
      const onError = (error: Error) => fail("broken", messageOf(error));
      const stop = call.alarm(limit, () => fail("silent", `no answer within ${Math.ceil(limit)} ms`));
      outgoing.on("error", onError);
      outgoing.on("socket", (socket) => {
        connected = !socket.connecting && !socket.destroyed;
        if (!connected) socket.once(this.#transport === https ? "secureConnect" : "connect", () => (connected = true));
      });
      outgoing.on("response", (incoming) => {
        const chunks: Buffer[] = [];
        this.#noteBoot(incoming.headers["ringkv-boot"]);
        incoming.on("error", onError);
        incoming.on("data", (chunk: Buffer) => chunks.push(chunk));
        incoming.on("end", () => {
          stop();
          resolve({ status: incoming.statusCode ?? 0, headers: incoming.headers, body: Buffer.concat(chunks) });
        });
      });
      outgoing.end(request.body);
    });
  }

  close(): void {
    this.#agent.destroy();
    this.#singleUseAgent.destroy();
  }

  #noteBoot(boot: unknown): void {
    if (typeof boot !== "string") return;
    this.#boot = /^(?!0{16})[0-9a-f]{16}$/.test(boot) ? boot : ANY_BOOT;
  }

  #optionsOf(request: Request, { id, query }: TryFields): http.RequestOptions {
    const headers: Record<string, string> = {};
    if (id !== undefined) headers["Ringkv-Operation-Id"] = id;
    for (const name in request.headers) {
      const value = request.headers[name];
      if (value !== undefined) headers[name] = value;
    }
    if (this.#authorization) headers.Authorization = this.#authorization;
    if (typeof request.body === "string") headers["Content-Type"] = "application/json";
    return {
      hostname: this.#target.hostname,
      port: this.#target.port,
      method: request.method,
      path: `${this.#basePath}${request.path}?${(queryText(query) + queryText(request.query)).slice(1)}`,
      headers,
      agent: request.needsNewConnection ? this.#singleUseAgent : this.#agent,
      maxHeaderSize: 65_536, // A context can exceed Node's default.
    };
  }
}
