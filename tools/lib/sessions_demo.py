"""Keeps sessions in a steady state on three nodes, and measures what their expiries and deletes cost.

It first deletes 40 keys in a small cluster with 200 keys in each Merkle leaf, and counts the reads of files. It then
loads the sessions into another cluster, and lets some expire without other work. For --minutes, sessions then log in,
renew, log out and expire. One node is killed after 40 % of that time, and returns after 55 %. The demo prints a claim
for each part, and at the end two tables. The exit code is 0 if all claims hold. The CPU times decide no claim.

RINGKV_BIN names a folder with kvnode, kvctl and kvbench to use instead of building the preset dist.

Example of a short run: tools/demo sessions --sessions 20000 --ttl 40 --minutes 3
"""
import argparse
import os
import time
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path
from statistics import fmean

from large_cluster import Cluster
from large_programs import (DemoError, Finding, Programs, add_port_argument, markdown_table, number_in,
                            prepare_programs, reserve_folder, run_demo, spent_by)
from sessions_load import SESSIONS_BUCKET, Sessions

DELETES = 40
KEYS_IN_FULL_LEAVES = 4 * 256 * 200
EXPIRY_ALONE_SECONDS = 30
SWEEP_LAG_SECONDS = 6  # A node erases a value 5 s after its expiry.
SAMPLES = 20
KILLED_NODE, KILLED_AFTER, RETURNS_AFTER = "n3", 8, 11  # samples
GROWTH_MAX = 1.25


@dataclass(frozen=True)
class Sample:
    """All figures are those of the node n1."""
    seconds: float
    keys: float
    blocked: float
    memory_bytes: int
    disk_bytes: int

    def cells(self) -> list[str]:
        figures = (self.keys, self.blocked, self.memory_bytes / 2**20, self.disk_bytes / 2**20)
        return [f"{self.seconds / 60:.1f}", *(f"{figure:,.0f}" for figure in figures)]


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser("tools/demo sessions", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--sessions", type=number_in(1000, 10_000_000), default=1_000_000,
                        help="live sessions (default: 1000000)")
    parser.add_argument("--ttl", type=number_in(30, 86_400), default=300, metavar="SECONDS",
                        help="the time to live that a login or a renewal sets (default: 300)")
    parser.add_argument("--minutes", type=number_in(1, 10_000), default=20,
                        help="length of the steady state. The growth of memory and disk is judged only if this is "
                        "at least four times --ttl (default: 20)")
    parser.add_argument("--load-with", type=Path, metavar="DIR",
                        help="load the sessions with the kvnode and kvctl in this folder, such as those of an older "
                        "release, and then upgrade one node after the other")
    add_port_argument(parser)
    return parser.parse_args()


def total(cluster: Cluster, name: str) -> float:
    return sum(cluster.statistic(name))


def cpu_seconds(cluster: Cluster) -> float:
    return sum(spent_by(pid).cpu_seconds for pid in cluster.pids())


def file_reads(cluster: Cluster) -> int:
    """Linux doesn't count the calls with which a node reads its sockets."""
    lines = (line for pid in cluster.pids() for line in Path(f"/proc/{pid}/io").read_text().splitlines())
    return sum(int(line.split()[1]) for line in lines if line.startswith("syscr:"))


def measure_deletes(cluster: Cluster, base_port: int) -> tuple[Finding, float]:
    """Returns the reads for one delete, less those of idle nodes. Each could reach the device of a large store."""
    cluster.change("up", "--nodes", 3, "--base-port", base_port, "--", "--partitions", 4, "--memory", "32Mi")
    rows = "".join(f'{{"key":"{number}","value":"{number:0100}"}}\n' for number in range(KEYS_IN_FULL_LEAVES))
    cluster.kvctl("load", "--format", "jsonl", "-", standard_input=rows)
    cluster.wait("converged")
    cluster.kvctl("compact")
    time.sleep(5)
    idle_from = file_reads(cluster)
    time.sleep(10)
    before, began_at = file_reads(cluster), time.monotonic()
    for number in range(DELETES):
        cluster.kvctl("del", number, "--w", "all")
        time.sleep(0.5)
    time.sleep(35)
    reads = file_reads(cluster) - before - (before - idle_from) * (time.monotonic() - began_at) / 10
    erased = total(cluster, "tombstones.erased")
    cluster.stop()
    finding = Finding(erased == 3 * DELETES, f"the nodes have erased {erased:.0f} of {3 * DELETES} tombstones")
    return finding, reads / DELETES


def upgrade(cluster: Cluster, programs: Programs) -> None:
    cluster.programs = programs
    for member in cluster.members():
        cluster.change("stop", member)
        cluster.change("start", member)
    cluster.kvctl("purge", "--no-strict")  # It waits until the nodes have queued the older release's entries.


def measure_expiry(sessions: Sessions, programs: Programs) -> tuple[Finding, float, float]:
    """Loads the sessions. Returns the nodes' CPU seconds for loading one, and for its expiry."""
    cluster = sessions.cluster
    is_old = cluster.programs != programs
    cluster.kvctl("bucket", "create", SESSIONS_BUCKET, "--conflict", "lww")
    cluster.wait("converged")
    first_expiry = int(time.time()) + 20 + sessions.count // 15_000 + (45 if is_old else 0)
    seconds = sessions.ttl_seconds + EXPIRY_ALONE_SECONDS
    keys = sessions.count * seconds // sessions.ttl_seconds
    before = cpu_seconds(cluster)
    sessions.log_in([first_expiry + number % seconds for number in range(keys)])
    cluster.settle()
    of_load = (cpu_seconds(cluster) - before) / keys
    if is_old:
        upgrade(cluster, programs)
    time.sleep(max(0, first_expiry + SWEEP_LAG_SECONDS - time.time()))
    before, erased_before = cpu_seconds(cluster), total(cluster, "expired.erased")
    time.sleep(EXPIRY_ALONE_SECONDS)
    spent, erased = cpu_seconds(cluster) - before, (total(cluster, "expired.erased") - erased_before) / 3
    expired = keys * EXPIRY_ALONE_SECONDS / seconds
    finding = Finding(erased >= 0.8 * expired,
                      f"the nodes have erased {erased:,.0f} sessions while about {expired:,.0f} expired")
    return finding, of_load, spent / max(erased, 1)


def take_sample(cluster: Cluster, began_at: float) -> Sample:
    statistics = cluster.json("stats")
    pages = int(Path(f"/proc/{cluster.pids()[0]}/statm").read_text().split()[1])
    return Sample(time.monotonic() - began_at, statistics["store.keys"], statistics["transient.blocked"],
                  pages * os.sysconf("SC_PAGESIZE"), cluster.disk_bytes("n1"))


def run_steady_state(sessions: Sessions, seconds: int) -> tuple[list[Sample], str]:
    """Returns the samples, and what anti-entropy has sent before the kill."""
    cluster = sessions.cluster
    began_at = time.monotonic()
    sent, rounds = total(cluster, "rounds.keys_sent"), total(cluster, "rounds.ended")
    samples: list[Sample] = []
    while len(samples) < SAMPLES:
        sessions.live_one_second()
        if time.monotonic() < began_at + seconds * (len(samples) + 1) / SAMPLES:
            continue
        samples.append(take_sample(cluster, began_at))
        if len(samples) == KILLED_AFTER:
            sent, rounds = total(cluster, "rounds.keys_sent") - sent, total(cluster, "rounds.ended") - rounds
            cluster.change("kill", KILLED_NODE)
        elif len(samples) == RETURNS_AFTER:
            cluster.change("start", KILLED_NODE)
    return samples, f"{sent:,.0f} in {rounds:,.0f} rounds"


def judge_growth(samples: list[Sample]) -> Finding:
    """Compactions make the sizes rise and fall, so it compares the means of several samples."""
    early, late = samples[KILLED_AFTER - 3:KILLED_AFTER], samples[-5:]
    memory = fmean(sample.memory_bytes for sample in late) / fmean(sample.memory_bytes for sample in early)
    disk = fmean(sample.disk_bytes for sample in late) / fmean(sample.disk_bytes for sample in early)
    return Finding(max(memory, disk) <= GROWTH_MAX,
                   f"in the last quarter they are {memory:.2f} and {disk:.2f} times what they were before the kill")


def judge_backlog(sessions: Sessions) -> Finding:
    """All nodes must have let go of the sessions that expired more than a few seconds ago."""
    allowed = sessions.count * (1 + 3 * SWEEP_LAG_SECONDS / sessions.ttl_seconds)
    keys = max(sessions.cluster.statistic("store.keys"))
    return Finding(keys <= allowed, f"no node holds more than {keys:,.0f} keys, after {sessions.logins:,} logins, "
                   f"{sessions.renewals:,} renewals and {sessions.logouts:,} logouts")


def main() -> int:
    arguments = parse_arguments()
    if arguments.load_with and not all((arguments.load_with / name).exists() for name in ("kvnode", "kvctl")):
        raise DemoError(f"--load-with names {arguments.load_with}, which lacks kvnode or kvctl")
    findings: list[Finding] = []

    def claim(name: str, finding: Finding) -> None:
        findings.append(finding)
        print(f"{'ok' if finding.holds else 'FAILED'} {name}: {finding.text}", flush=True)

    with ExitStack() as cleanup:
        folder = reserve_folder(None, cleanup)
        programs = prepare_programs(timeout_seconds=600)
        small = Cluster(folder / "deletes", programs)
        cleanup.callback(small.stop)
        finding, reads = measure_deletes(small, arguments.base_port)
        claim("deletes", finding)

        first = Programs(arguments.load_with.resolve(), programs.timeout_seconds) if arguments.load_with else programs
        cluster = Cluster(folder / "sessions", first)
        cleanup.callback(cluster.stop)
        cluster.open(arguments.base_port + 100)
        sessions = Sessions(cluster, arguments.sessions, arguments.ttl)
        finding, of_load, of_expiry = measure_expiry(sessions, programs)
        claim("expiry", finding)

        samples, resent = run_steady_state(sessions, 60 * arguments.minutes)
        claim("steady state", judge_backlog(sessions))
        claim("contents", sessions.verdict())
        if 60 * arguments.minutes >= 4 * arguments.ttl:
            claim("memory and disk", judge_growth(samples))
    print("\n" + markdown_table(["minute", "keys", "blocked", "memory MiB", "disk MiB"],
                                *(sample.cells() for sample in samples)))
    print("\n" + markdown_table(
        ["on three nodes", "measured"],
        ["CPU time of loading a session", f"{1e6 * of_load:.0f} µs"],
        ["CPU time of its expiry", f"{1e6 * of_expiry:.0f} µs"],
        ["The expiry as a multiple of the load", f"{of_expiry / of_load:.2f}"],
        ["Reads of files for a delete", f"{reads:.1f}"],
        ["Keys that anti-entropy resends while all nodes are up", resent]))
    return 0 if all(finding.holds for finding in findings) else 1


if __name__ == "__main__":
    run_demo(main)
