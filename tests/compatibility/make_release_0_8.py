"""Writes the archives that release_0_8.py describes, and release_0_8.json, with the programs of release 0.8.0.

These files are committed. Run this only to add cases, and never to make a failing test pass:

    PYTHONPATH=tests/cluster:tests/security:tests/backup:tests/redis python3 tests/compatibility/make_release_0_8.py
"""
import json
import os
import pathlib
import signal
import subprocess
import tempfile
import time
from collections.abc import Callable

import backups
import processes
from backups import create, ctl, fill, manifest_of
from checks import stop
from clocks_test import SHIFTED_CLOCK
from fixtures import AnonymousCluster, pack, reserve_fixed_ports
from listings import http_get, listed, update
from old_release import V0_8, programs_of
from processes import ROUNDS_OFF, Cluster, Node, statistic, wait_converged, wait_joined, wait_until
from release_0_5 import PAGE_KEYS, flags_of
from release_0_6 import (BUCKETS, DELETED, FIRST, IN_FULL_BACKUP, IN_INCREMENT, INDEX, NODES, PARTITIONS, SCANS, SECOND,
                         Write, expiries_at, tombstones_at)
from release_0_8 import (ARCHIVE, LARGE, LARGE_HASH, LARGE_LATER, PORTS, RECORDED, RENEWED, VALUES_ARCHIVE,
                         VALUES_BUCKETS, VALUES_PORTS, Renewed)

START_OF_2012_S = 1_325_376_000


def set_clocks_back(library: pathlib.Path) -> None:
    """Sets the date to 2012 for all programs that this script starts from now on."""
    subprocess.run(["gcc", "-shared", "-fPIC", "-o", library, "-x", "c", "-"], input=SHIFTED_CLOCK.encode(), check=True)
    os.environ.update(LD_PRELOAD=str(library), CLOCK_SHIFT=str(START_OF_2012_S - int(time.time())))


def change_ring(cluster: Cluster, *words: str) -> None:
    ctl(cluster["n1"], *words)
    wait_until(lambda: len(cluster.ring_digests()) == 1, "all nodes to have the new ring")


def begin_scan(node: Node, bucket: str, parameters: dict[str, str]) -> dict[str, object]:
    """Returns all keys of the scan, and the cursors behind its first page. kvctl and HTTP have their own cursors."""
    keys = listed(node, bucket, *flags_of(parameters))
    printed = ctl(node, "--bucket", bucket, "scan", *flags_of(parameters), "--limit", str(PAGE_KEYS))
    assert printed.stdout.decode().split() == keys[:PAGE_KEYS], printed
    page = http_get(node, "/v1/keys", bucket=bucket, limit=str(PAGE_KEYS), **parameters)
    assert [entry["key"] for entry in page["entries"]] == keys[:PAGE_KEYS], page
    return {"keys": keys, "kvctl_cursor": printed.stderr.decode().split()[-1], "http_cursor": page["after"]}


def apply(node: Node, writes: list[Write]) -> None:
    for write in writes:
        words = ["del", write.key] if write.value is None else ["put", write.key, write.value]
        if write.ttl:
            words += ["--ttl", write.ttl]
        if write.is_sibling:
            words += ["--context="]
        ctl(node, "--bucket", write.bucket, *words)


def back_up(node: Node, alive: list[Write], directory: pathlib.Path) -> dict[str, object]:
    """Returns the backup's report, and adds the expiry times of its lasting values."""
    wait_converged(node)
    report = create(node, directory, "--strict", "--moment", "require")
    assert manifest_of(directory / report["id"])["format"] == 3, report
    return {**report, "expiries": expiries_at(node, alive)}


def reports_of(node: Node) -> dict[str, object]:
    return {"buckets": node.json("bucket", "list"),
            "scans": {name: begin_scan(node, *scan) for name, scan in SCANS.items()},
            "context": node.json("get", "plain:2")["context"],
            "revision": node.json("--bucket", "bank", "get", "ada")["revision"]}


def wait_for_map(node: Node) -> None:
    """A stop saves only the partitions that are built."""
    wait_until(lambda: statistic(node, node, "bucket_map.unbuilt") == 0, f"the bucket map of {node.name}")


def end_with_waiting_tombstones(cluster: Cluster) -> object:
    """Returns the tombstones of n2."""
    n1, n2, n3 = cluster.live()
    for node in (n1, n2, n3):
        wait_for_map(node)
    wait_converged(n1)
    for node in (n1, n2):
        stop(node)
        node.start(*ROUNDS_OFF)
        cluster.wait_all_up()
    stop(n3)
    cluster.wait_for({"n1": "up", "n2": "up", "n3": "down"})
    apply(n1, DELETED)
    n1.kvctl("purge")
    assert statistic(n2, n2, "transient.blocked") >= len(DELETED)
    tombstones = tombstones_at(n2)
    stop(n1)
    n2.end(signal.SIGKILL)
    return tombstones


def write(cluster: Cluster, directory: pathlib.Path) -> dict[str, object]:
    """Writes the keys and the backups, ends the nodes, and returns their reports."""
    n1 = cluster["n1"]
    wait_joined(n1)
    for bucket, flags in BUCKETS.items():
        change_ring(cluster, "bucket", "create", bucket, *flags)
    change_ring(cluster, "index", "create", "issues", INDEX, "--field", "n:number")
    chain = []
    for writes, alive in ((FIRST, IN_FULL_BACKUP), (SECOND, IN_INCREMENT)):
        apply(n1, writes)
        chain.append(back_up(n1, alive, directory))
    recorded = {"backups": chain, **reports_of(n1)}
    return {**recorded, "tombstones": end_with_waiting_tombstones(cluster)}


def write_before_renewal(node: Node, renewed: Renewed) -> None:
    if renewed.made_by:
        update(node, renewed.bucket, renewed.key, renewed.made_by, {"op": "expire", "ttl": renewed.first_ttl})
        return
    has_siblings = len(renewed.values) > 1
    apply(node, [Write(renewed.bucket, renewed.key, value, renewed.first_ttl, is_sibling=has_siblings)
                 for value in renewed.values])


def field_of_renewed(node: Node, field: str) -> dict[str, object]:
    return {renewed.key: node.json("--bucket", renewed.bucket, "get", renewed.key).get(field) for renewed in RENEWED}


def write_values(cluster: Cluster, directory: pathlib.Path) -> dict[str, object]:
    """Writes the keys and the backup of the second archive, ends the nodes, and returns their reports."""
    n1, n2, n3 = cluster.live()
    wait_joined(n1)
    for bucket, flags in VALUES_BUCKETS.items():
        change_ring(cluster, "bucket", "create", bucket, *flags)
    fill(n1, LARGE)
    ctl(n1, "load", "-", stdin=json.dumps({"key": "large-hash", "type": "hash", "fields": LARGE_HASH}).encode())
    for renewed in RENEWED:
        write_before_renewal(n1, renewed)
    contexts = field_of_renewed(n1, "context")
    wait_converged(n1)
    ctl(n1, "compact")

    for renewed in RENEWED:
        update(n1, renewed.bucket, renewed.key, renewed.renewal)
    fill(n1, LARGE_LATER)
    wait_converged(n1)
    create(n1, directory, "--strict", "--moment", "require")
    expiries = field_of_renewed(n1, "expires_at")

    n2.end(signal.SIGKILL)
    for node in (n1, n3):
        stop(node)
    return {"contexts_before_renewal": contexts, "expiries": expiries}


def make_archive(archive: pathlib.Path, ports: list[int],
                 write_all: Callable[[Cluster, pathlib.Path], dict[str, object]]) -> dict[str, object]:
    reserve_fixed_ports(ports)
    cluster = AnonymousCluster([V0_8] * NODES, flags=("--partitions", str(PARTITIONS)), http=True)
    cluster.ports = ports
    with tempfile.TemporaryDirectory(prefix="ringkv-test-") as scratch, cluster:
        directory = pathlib.Path(scratch) / "backups"
        recorded = write_all(cluster, directory)
        pack(archive, {**{name: node.data for name, node in cluster.nodes.items()}, "backups": directory})
    return recorded


def main() -> None:
    processes.BIN = backups.BIN = programs_of(V0_8)
    with tempfile.TemporaryDirectory(prefix="ringkv-test-") as scratch:
        set_clocks_back(pathlib.Path(scratch) / "shift.so")
        recorded = make_archive(ARCHIVE, PORTS, write)
        recorded["values"] = make_archive(VALUES_ARCHIVE, VALUES_PORTS, write_values)
    RECORDED.write_text(json.dumps(recorded, indent=1, sort_keys=True) + "\n")


if __name__ == "__main__":
    main()
