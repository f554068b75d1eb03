// An issue tracker with a job queue. ringkv maintains all four indexes, so each change writes only its own records.
import { randomUUID } from "node:crypto";
import { appendFile } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { ConditionFailedError, connect, type Entry, RingkvError, type ScanOptions } from "ringkv";

interface Issue { status: "open" | "closed"; owner: string; created: number; votes: number }
interface Job { state: "waiting" | "failed"; run_at: number; tries: number; mail: string }

const ISSUES = { bucket: "tracker-issues" }, JOBS = { bucket: "tracker-jobs" };
const PAGE_ROWS = 20, TRIES_MAX = 8, FIRST_RETRY_MS = 1000, POLL_MS = 200;

const db = connect(process.env.RINGKV_URL || "http://127.0.0.1:7413");
const parse = <T>(entry: Entry) => JSON.parse(entry.text ?? fail(`there is no issue ${String(entry.key)}`)) as T;

function fail(message: string): never {
  throw new Error(message);
}

/** It can run at any time, because `existOk` adds only the indexes that are missing. */
async function init(): Promise<void> {
  const indexes = {
    "by-status": ["status", "created:number"],
    "by-owner": ["owner", "created:number"],
    "by-votes": ["status", "votes:number"],
  };
  const options = { conflict: "consistent", existOk: true } as const;
  await db.createBucket(ISSUES.bucket, { ...options, indexes });
  await db.createBucket(JOBS.bucket, { ...options, indexes: { due: ["state", "run_at:number"] } });
}

function newJob(mail: string, delayMs = 0) {
  const job: Job = { state: "waiting", run_at: Date.now() + delayMs, tries: 0, mail };
  return { op: "put", key: randomUUID(), value: JSON.stringify(job), ...JOBS } as const;
}

/** An issue and its mail are written together, and only if the name is free. The command is safe to repeat. */
async function add(owner: string, ...names: string[]): Promise<void> {
  for (const key of names) {
    const issue: Issue = { status: "open", owner, created: Date.now(), votes: 0 };
    const record = { op: "put", key, value: JSON.stringify(issue), ifRevision: 0, ...ISSUES } as const;
    console.log(await wins(db.atomic([record, newJob(`${owner} has ${key}`)])) ? "added" : "exists", key);
  }
}

/** Returns false if the condition of the write was false. */
function wins(write: Promise<unknown>): Promise<boolean> {
  return write.then(() => true, (error: unknown) => {
    if (error instanceof ConditionFailedError) return false;
    throw error;
  });
}

async function change(names: string[], changesOf: (issue: Issue) => Partial<Issue>): Promise<void> {
  for (const name of names) {
    await db.modify(name, (entry) => {
      const issue = parse<Issue>(entry);
      return JSON.stringify({ ...issue, ...changesOf(issue) });
    }, ISSUES);
    console.log("changed", name);
  }
}

async function remind(name: string, seconds: string): Promise<void> {
  if (!/^\d{1,9}$/.test(seconds)) fail(`the delay must be 0 to 999999999 seconds, not ${seconds}`);
  const { owner } = parse<Issue>(await db.get(name, ISSUES));
  await db.atomic([newJob(`${owner} should look at ${name}`, 1000 * Number(seconds))]);
}

/** Prints issues from the high end of an index, and returns the cursor of the next page. */
async function show(index: string, value: string, page: ScanOptions): Promise<string | undefined> {
  const scan = db.scan("", { ...ISSUES, index, equal: [value], reverse: true, ...page });
  for await (const row of scan) {
    const { status, owner, votes } = parse<Issue>(row);
    console.log([row.key, status, owner, votes].join("\t"));
  }
  return scan.cursor;
}

async function list(index: string, value: string, after?: string): Promise<void> {
  const cursor = await show(index, value, { limit: PAGE_ROWS, after });
  if (cursor) console.log("next:", cursor);
}

/** The claim moves the job into the future. If the mail fails or the worker dies, the job comes back by itself. */
async function attempt(row: Entry, mailbox: string): Promise<void> {
  const job = parse<Job>(row);
  const claim: Job = job.tries < TRIES_MAX
    ? { ...job, run_at: Date.now() + FIRST_RETRY_MS * 2 ** job.tries, tries: job.tries + 1 }
    : { ...job, state: "failed" };
  const isMine = await wins(db.put(row.key, JSON.stringify(claim), { ...JOBS, ifRevision: row.revision }));
  if (!isMine || claim.state === "failed") return;
  await appendFile(mailbox, `${job.mail} (try ${claim.tries})\n`);
  await db.delete(row.key, JOBS);
}

async function work(mailbox: string): Promise<never> {
  for (;;) {
    const attempts: Promise<void>[] = [];
    try {
      const due = db.scan("", { ...JOBS, index: "due", equal: ["waiting"], until: Date.now(), limit: PAGE_ROWS });
      for await (const row of due) attempts.push(attempt(row, mailbox).catch(report));
    } catch (error) {
      if (!(error instanceof RingkvError) || error.code === "INVALID_ARGUMENT") throw error;
      report(error);
    }
    await (attempts.length > 0 ? Promise.all(attempts) : sleep(POLL_MS));
  }
}

async function failed(): Promise<void> {
  for await (const row of db.scan("", { ...JOBS, index: "due", equal: ["failed"] })) console.log(parse<Job>(row).mail);
}

function report(error: unknown): void {
  console.error("tracker:", error instanceof Error ? error.message : error);
}

/** Each key is a line of the usage. */
const COMMANDS: Record<string, (...words: string[]) => Promise<unknown>> = {
  "init": init,
  "add OWNER ISSUE...": add,
  "assign OWNER ISSUE...": (owner, ...names) => change(names, () => ({ owner })),
  "close ISSUE...": (...names) => change(names, () => ({ status: "closed" })),
  "vote ISSUE...": (...names) => change(names, ({ votes }) => ({ votes: votes + 1 })),
  "remind ISSUE SECONDS": remind,
  "status open|closed [CURSOR]": (status, after) => list("by-status", status, after),
  "owner OWNER [CURSOR]": (owner, after) => list("by-owner", owner, after),
  "top": () => show("by-votes", "open", { limit: 10 }),
  "work MAILBOX": work,
  "failed": failed,
};

const [verb, ...words] = process.argv.slice(2);
const usage = Object.keys(COMMANDS).find((line) => line.split(" ")[0] === verb) ?? "";
const least = usage.split(/ (?!\[)/).length - 1, most = usage.endsWith("...") ? Infinity : usage.split(" ").length - 1;
try {
  if (!usage || words.length < least || words.length > most) fail(`use one of\n${Object.keys(COMMANDS).join("\n")}`);
  await COMMANDS[usage](...words);
} catch (error) {
  report(error);
  process.exitCode = 1;
}
await db.close();
