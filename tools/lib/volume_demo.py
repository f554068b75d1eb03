"""Measures nodes on a model of a cloud volume, behind a page cache that is far smaller than their data.

The model counts the requests that Linux would send to the device, and delays them by its limits. It needs no
privileges. The demo prints a claim for each result, and its exit code is 0 if all hold. The steps are:

  costs      the device's reads for a get and an overwrite, its writes for a synced put
  written    the bytes written for each byte of a value, under steady overwrites
  walks      the size of a read in a backup, a scrub and a join
  gets       the share of a volume's IOPS that gets use
  overload   more overwrites than one node's volume can take
  one-slow   the same on three nodes, of which one has a slow volume
  all-slow   the same with three slow volumes

RINGKV_BIN names a folder with kvnode, kvctl and kvbench to use instead of building the preset dist.

Example: tools/demo volume walks gets
"""
import argparse
import tempfile
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

from large_programs import Finding, add_port_argument, number_in, prepare_programs, run_demo
from slow_volume import CLOUD, build_library
from volume_cluster import Ground, VolumeCluster

LARGE_VALUE_BYTES = 100 << 10
WORKERS_OF_READS = "sst n-read"


def costs(ground: Ground, _: int) -> Iterator[Finding]:
    keys = 400_000
    with VolumeCluster(ground, "--replicas", 1) as cluster:
        volume = cluster.add_node()
        cluster.fill(keys, 1000)
        cluster.kvctl("compact")
        for workload, name in (("get", "a get"), ("put", "an overwrite")):
            volume.begin_cold()
            cluster.bench("--workload", workload, "--no-load", "--keys", keys, "--value-size", 1000, "--rate", 1000,
                          "--duration", 4.9, "--warm-up", 0.1)
            reads = volume.count("reads", WORKERS_OF_READS) / 5000
            yield Finding(reads <= 1.5, f"{name} of a cold key takes {reads:.2f} reads")
        volume.reset()
        cluster.bench("--keys", 10, "--connections", 1, "--depth", 1, "--rate", 200, "--duration", 2)
        writes = volume.count("writes") / volume.count("syncs")
        yield Finding(writes <= 3.5, f"a synced put by itself takes {writes:.1f} writes")


def written(ground: Ground, _: int) -> Iterator[Finding]:
    """The store has 30 memtables, and takes about as many overwrites as it has keys."""
    for keys, value_bytes in ((2_000_000, 100), (360_000, 1000), (3600, LARGE_VALUE_BYTES)):
        with VolumeCluster(ground, "--replicas", 1, "--durability", "buffered") as cluster:
            volume = cluster.add_node()
            cluster.fill(keys, value_bytes)
            volume.reset()
            cluster.fill(keys, value_bytes)
            times = volume.count("written_bytes") / (keys * value_bytes)
            yield Finding(2 <= times <= 20,
                          f"with values of {value_bytes:,} bytes, each byte is written {times:.1f} times")


def walks(ground: Ground, _: int) -> Iterator[Finding]:
    with VolumeCluster(ground, "--replicas", 1, "--partitions", 16, "--durability", "buffered",
                       cache_bytes=64 << 20) as cluster:
        volume = cluster.add_node()
        cluster.fill(100_000, 1000)
        jobs: dict[str, Callable[[], object]] = {
            "a backup": partial(cluster.kvctl, "backup", "create", cluster.folder / "backup"),
            "a scrub": partial(cluster.kvctl, "scrub"), "a join": cluster.add_node}
        for name, job in jobs.items():
            volume.begin_cold()
            job()
            kib = volume.count("read_bytes", WORKERS_OF_READS) / volume.count("reads", WORKERS_OF_READS) / 1024
            yield Finding(kib >= 64, f"{name} reads {kib:.0f} KiB at a time")


def gets(ground: Ground, _: int) -> Iterator[Finding]:
    """The volume has 16,000 IOPS at 2 ms, and is slowed tenfold so that the CPU doesn't matter."""
    with VolumeCluster(ground, "--replicas", 1, "--partitions", 64, "--durability", "buffered") as cluster:
        volume = cluster.add_node()
        cluster.fill(40_000, 4096)
        cluster.kvctl("compact")
        volume.set(iops=1600, read_us=20_000)
        figures = cluster.bench("--workload", "get", "--no-load", "--keys", 40_000, "--connections", 16, "--depth", 16,
                                "--duration", 7)
        share = figures["ops_per_s"] / 1600
        yield Finding(share >= 0.6, f"gets use {share:.2f} of the volume's IOPS")


def overload(ground: Ground, seconds: int, nodes: int = 1, slow_volumes: int = 1) -> Iterator[Finding]:
    """A slow volume has a quarter of 125 MB/s, for an eighth of the default memtable."""
    with VolumeCluster(ground, "--replicas", nodes, "--partitions", 64, cache_bytes=8 << 20) as cluster:
        volumes = [cluster.add_node() for _ in range(nodes)]
        cluster.fill(4000, LARGE_VALUE_BYTES)
        for volume in volumes[-slow_volumes:]:
            volume.set(**{**CLOUD, "rate": CLOUD["rate"] // 4})
        # With fast volumes, a closed loop would only measure the CPU.
        pace = ("--rate", 200) if slow_volumes < nodes else ()
        load = ("--keys", 4000, "--value-size", LARGE_VALUE_BYTES, "--duration", seconds, "--no-load")
        with ThreadPoolExecutor() as pool:
            putting = pool.submit(cluster.bench, *load, "--connections", 4, "--depth", 2, *pace)
            getting = pool.submit(cluster.bench, *load, "--workload", "get", "--rate", 10)
            verdicts = []
            while not putting.done():
                verdicts.append(cluster.health())
                time.sleep(2)
        puts, reads = putting.result(), getting.result()
    yield Finding(puts["unknown"] == 0, f"{puts['ops_per_s']:.0f} puts a second, {puts['errors']} refused and "
                  f"{puts['unknown']} unknown, with a p99 of {puts['p99_us'] / 1e6:.2f} s")
    yield Finding(reads["errors"] == 0, f"{reads['errors']} gets failed, with a p99 of {reads['p99_us'] / 1e6:.2f} s")
    behind, broken = (sum(words in verdict for verdict in verdicts) for words in ("behind with compaction", "hang"))
    yield Finding(broken == 0,
                  f"of {len(verdicts)} health checks, {behind} named compaction and {broken} a broken disk")


STEPS: dict[str, Callable[[Ground, int], Iterator[Finding]]] = {
    "costs": costs, "written": written, "walks": walks, "gets": gets, "overload": overload,
    "one-slow": partial(overload, nodes=3), "all-slow": partial(overload, nodes=3, slow_volumes=3)}


def main() -> int:
    parser = argparse.ArgumentParser("tools/demo volume", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("steps", nargs="*", metavar="STEP", help="run only these steps")
    parser.add_argument("--seconds", type=number_in(1, 3600), default=120, help="of each overload (default: 120)")
    add_port_argument(parser)
    arguments = parser.parse_args()
    if unknown := [name for name in arguments.steps if name not in STEPS]:
        parser.error(f"there is no step '{unknown[0]}'; the steps are {', '.join(STEPS)}")
    holds = True
    with tempfile.TemporaryDirectory() as folder:
        ground = Ground(prepare_programs(timeout_seconds=900), build_library(Path(folder)), arguments.base_port)
        for name in arguments.steps or STEPS:
            for finding in STEPS[name](ground, arguments.seconds):
                print(f"{'ok' if finding.holds else 'FAILED'} {name}: {finding.text}", flush=True)
                holds = holds and finding.holds
    return 0 if holds else 1


if __name__ == "__main__":
    run_demo(main)
