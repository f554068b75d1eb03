// Reads the file of `kvctl token create --out`. No error quotes its content, because that holds a secret.
import { readFileSync } from "node:fs";
import { messageOf } from "./errors";
import { checkOptions, CREDENTIALS } from "./option-names";
import type { CredentialsOptions } from "./options";
import { connect, type Store } from "./store";

const REMEDY = "`kvctl token create --out`";

interface Credentials {
  ca: string;
  token?: string;
  http: string[];
}

/** Windows PowerShell writes UTF-16, or UTF-8 with a byte order mark. TextDecoder drops the mark. */
function textOf(bytes: Buffer): string {
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return textOf(bytes.swap16());
  return new TextDecoder(bytes[0] === 0xff && bytes[1] === 0xfe ? "utf-16le" : "utf-8").decode(bytes);
}

function objectIn(bytes: Buffer): Record<string, unknown> {
  try {
    const json: unknown = JSON.parse(textOf(bytes));
    if (typeof json === "object" && json !== null && !Array.isArray(json)) return json as Record<string, unknown>;
  } catch {
    // The parser's message quotes the text.
  }
  throw new TypeError(`it is not the JSON object that ${REMEDY} writes`);
}

function isHttpsUrl(url: unknown): url is string {
  return typeof url === "string" && /^https:\/\/[^@?#]+$/i.test(url) && URL.canParse(url);
}

/** Unknown fields are ignored, because later releases may add some. */
function credentialsIn(bytes: Buffer): Credentials {
  const json = objectIn(bytes);
  const ca = json.ca, token = json.token ?? "", http = json.http ?? [];
  if (typeof ca !== "string" || !ca.includes("-----BEGIN CERTIFICATE-----")) {
    throw new TypeError(`it has no \`ca\` with a certificate in PEM; ${REMEDY} writes a complete file`);
  }
  if (typeof token !== "string" || !/^[!-~]*$/.test(token.trim())) throw new TypeError("its `token` is not a token");
  if (!Array.isArray(http) || !http.every(isHttpsUrl)) {
    throw new TypeError("its `http` must be a list of URLs of the form https://HOST:PORT");
  }
  return { ca, token: token.trim() || undefined, http };
}

/**
 * Is like `connect`, but takes the URLs, the CA and the token from a file that `kvctl token create --out` wrote.
 * It reads the file once, before it returns, and throws a TypeError if it can't use the file.
 * It reads no environment variable. To use one, pass `process.env.RINGKV_CREDENTIALS`.
 */
export function connectWithCredentials(file: string | URL | undefined, options: CredentialsOptions = {}): Store {
  const { urls, bucket, timeout } = checkOptions(options, CREDENTIALS);
  if (!file || !(typeof file === "string" || file instanceof URL)) {
    throw new TypeError("connectWithCredentials needs the name of a credentials file");
  }
  if (/rk[tj]1\.|-----BEGIN/.test(String(file))) {
    throw new TypeError("the name of a credentials file is needed, but its content was given");
  }
  let credentials: Credentials;
  try {
    credentials = credentialsIn(readFileSync(file));
  } catch (cause) {
    throw new TypeError(`credentials file ${String(file)}: ${messageOf(cause)}`, { cause });
  }
  const { ca, token, http } = credentials;
  if (urls === undefined && http.length === 0) {
    throw new TypeError(`credentials file ${String(file)}: it has no HTTP addresses; pass them in the option urls, ` +
      `or create the file again with ${REMEDY} while the members have HTTP ports`);
  }
  return connect(urls ?? http, { ca, token, bucket, timeout });
}
