"""Measures ringkv, etcd, Valkey and dqlite, and prints a Markdown table. It takes about 14 minutes.

RINGKV_BIN names a folder with kvnode, kvctl and kvbench to use instead of building them.
The servers keep their data in TMPDIR, which must be on the disk that you want to measure.

Example of a short run: tools/demo compare --seconds 1 --rounds 1 --keys 1000
"""
import argparse
import os
import signal
import subprocess
import sys
import tempfile
from collections.abc import Callable
from contextlib import ExitStack
from functools import partial
from pathlib import Path

from figures import ComparisonError, Row, table, three_digits
from processes import run
from systems import (CLIENTS, CONSISTENT_BUCKET, DRIVER, INCREMENT, PEER_PROGRAMS, ROOT, SET, VALUE_BYTES,
                     WAIT_FOR_DISKS, WAIT_FOR_MEMORY, Bench, Dqlite, Etcd, Ringkv, Valkey, newest_etcd)


def number_in(lowest: int, highest: int) -> Callable[[str], int]:
    def parse(text: str) -> int:
        if not text.isdecimal() or not lowest <= int(text) <= highest:
            raise argparse.ArgumentTypeError(f"'{text}' is not a whole number from {lowest} to {highest}")
        return int(text)
    return parse


def program(text: str) -> Path:
    if not Path(text).is_file() or not os.access(text, os.X_OK):
        raise argparse.ArgumentTypeError(f"'{text}' is not a program")
    return Path(text).resolve()


def parse_arguments() -> argparse.Namespace:
    profiled = ROOT / "build/profiled/bin/kvnode"
    parser = argparse.ArgumentParser("tools/demo compare", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seconds", type=number_in(1, 300), default=10, help="length of a run (default: 10)")
    parser.add_argument("--rounds", type=number_in(1, 99), default=3, help="runs of each row (default: 3)")
    parser.add_argument("--keys", type=number_in(100, 1000000), default=100000, help="number of keys (default: 100000)")
    parser.add_argument("--optimised", type=program, metavar="KVNODE", default=profiled if profiled.exists() else None,
                        help="the packaged kvnode (default: build/profiled/bin/kvnode, if it exists)")
    parser.add_argument("--etcd", type=program, metavar="PROGRAM",
                        help="the etcd server (default: the newer of conda-forge's and Debian's)")
    parser.add_argument("--base-port", type=number_in(1024, 32600), metavar="PORT",
                        default=os.environ.get("RINGKV_DEMO_PORT", "27600"),
                        help="the first of 100 loopback ports (default: $RINGKV_DEMO_PORT, or 27600)")
    return parser.parse_args()


def prepare_programs() -> Path:
    """Installs and builds what is missing, and returns the folder of ringkv's programs."""
    subprocess.run([ROOT / "tools/install-packages", "compare"], check=True)
    if not (PEER_PROGRAMS / "valkey-server").exists():
        raise ComparisonError("etcd and Valkey come from conda-forge; install micromamba, and run this again")
    run("env", "GO111MODULE=off", "GOPATH=/usr/share/gocode", "go", "build", "-o", DRIVER,
        *sorted(ROOT.glob("tools/compare/driver/*.go")))
    if given := os.environ.get("RINGKV_BIN"):
        return Path(given).resolve()
    subprocess.run([ROOT / "tools/build", "--preset", "dist", "kvnode", "kvctl", "kvbench"], stdout=sys.stderr,
                   check=True)
    return ROOT / "build/dist-tree/bin"


def plan_rows(builds: list[Ringkv], etcd: Etcd, dqlite: Dqlite, *, single: Valkey, replicated: Valkey,
              synced: Valkey) -> list[Row]:
    """Only the first build runs the rows of the consistent bucket, which keeps the comparison short."""
    def each_build(request: str, guarantee: str, *arguments: str) -> list[Row]:
        return [Row(request, build.name, guarantee, partial(build.rate, *arguments)) for build in builds]

    ringkv = builds[0]
    consistent = ("--bucket", CONSISTENT_BUCKET)
    disks = "on 2 of 3 disks"
    linearizable = f"linearizable, {disks}"
    return [
        *each_build("get", "read from 2 of 3 nodes", "get"),
        Row("get", single.name, "read from the only node", single.get),
        *each_build("buffered put", "in 2 of 3 logs, not synced", "put", "--durability", "buffered"),
        Row("buffered put", f"{replicated.name}, `WAIT`", "in memory on 2 of 3 nodes",
            partial(replicated.rate, SET, WAIT_FOR_MEMORY)),
        Row("buffered put", single.name, "in memory on the only node", partial(single.rate, SET)),
        *each_build("synced put", disks, "put", "--durability", "synced"),
        Row("synced put", f"{synced.name}, `WAITAOF`", disks, partial(synced.rate, SET, WAIT_FOR_DISKS)),
        Row("consistent put", ringkv.name, linearizable, partial(ringkv.rate, "put", *consistent)),
        Row("consistent put", etcd.name, linearizable, partial(etcd.rate, "put")),
        Row("consistent put, one client", ringkv.name, linearizable, ringkv.one_writer),
        Row("consistent put, one client", dqlite.name, linearizable, dqlite.one_writer),
        Row("consistent get", ringkv.name, "linearizable", partial(ringkv.rate, "get", *consistent)),
        Row("consistent get", etcd.name, "linearizable", partial(etcd.rate, "get")),
        Row("compare-and-set of one key", ringkv.name, linearizable, ringkv.compare_and_set),
        Row("compare-and-set of one key", etcd.name, linearizable, partial(etcd.rate, "contended")),
        Row("compare-and-set of one key", f"{synced.name}, `WAITAOF`", disks, synced.compare_and_set),
        Row("increment of one key", ringkv.name, linearizable, ringkv.increment),
        Row("increment of one key", f"{synced.name}, `WAITAOF`", disks,
            partial(synced.rate, INCREMENT, WAIT_FOR_DISKS)),
    ]


def measure(rows: list[Row], rounds: int) -> None:
    """Every second round runs backwards, so that no system always comes first."""
    for number in range(1, rounds + 1):
        for row in rows if number % 2 else rows[::-1]:
            row.rates.append(row.measure())
            print(f"round {number} of {rounds}: {row.request}, {row.system}: {three_digits(row.rates[-1])} a second",
                  file=sys.stderr)


def compare_clusters(arguments: argparse.Namespace, bench: Bench) -> None:
    port = arguments.base_port
    builds = [Ringkv(bench, port, arguments.optimised, "packaged")] if arguments.optimised else []
    builds.append(Ringkv(bench, port + 40, bench.programs / "kvnode", "dist"))
    builds[0].add_consistent_bucket()
    rows = plan_rows(builds, Etcd(bench, port + 80, arguments.etcd or newest_etcd()), Dqlite(bench, port + 86),
                     single=Valkey(bench, port + 90, replicas=0, synced=False),
                     replicated=Valkey(bench, port + 91, replicas=2, synced=False),
                     synced=Valkey(bench, port + 94, replicas=2, synced=True))
    measure(rows, arguments.rounds)
    print(table(rows), end="\n\n")
    for build in builds:
        print(f"- {build.name}: {build.version}")
    print("- etcd's Go client:", run("dpkg-query", "-W", "-f", "${source:Upstream-Version}", "golang-etcd-server-dev"))


def compare(arguments: argparse.Namespace) -> None:
    programs = prepare_programs()
    with ExitStack() as cleanup:
        scratch = Path(cleanup.enter_context(tempfile.TemporaryDirectory(prefix="ringkv-compare-")))
        print(f"starting the servers, and storing {arguments.keys:,} keys in each system", file=sys.stderr)
        compare_clusters(arguments, Bench(programs, arguments.keys, arguments.seconds, scratch, cleanup))
    print(f"- Load: {CLIENTS} clients, {arguments.keys:,} keys, values of {VALUE_BYTES} bytes")
    print(f"- Runs: {arguments.rounds} of {arguments.seconds} s for each row, with their median and range")


def main() -> int:
    arguments = parse_arguments()
    for ending in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(ending, lambda number, _: sys.exit(128 + number))
    try:
        compare(arguments)
    except (ComparisonError, OSError, subprocess.SubprocessError) as error:
        print(f"tools/demo compare: {error}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
