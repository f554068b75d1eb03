"""Writes release_0_6.tar.xz and release_0_6.json with the programs of release 0.6.0.

Both files are committed. Run this only to add cases, and never to make a failing test pass:

    PYTHONPATH=tests/cluster:tests/security:tests/backup:tests/redis python3 tests/compatibility/make_release_0_6.py
"""
import json
import pathlib
import signal
import tempfile

import backups
import processes
from backups import create, ctl, manifest_of
from checks import stop
from fixtures import AnonymousCluster, pack, reserve_fixed_ports
from make_release_0_2 import change_ring, set_clocks_back
from make_release_0_5 import begin_scan
from old_release import V0_6, programs_of
from processes import ROUNDS_OFF, Cluster, Node, statistic, wait_converged, wait_joined, wait_until
from release_0_6 import (ARCHIVE, BUCKETS, DELETED, FIRST, IN_FULL_BACKUP, IN_INCREMENT, INDEX, NODES, PARTITIONS,
                         PORTS, RECORDED, SCANS, SECOND, Write, expiries_at, tombstones_at)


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


def main() -> None:
    processes.BIN = backups.BIN = programs_of(V0_6)
    reserve_fixed_ports(PORTS)
    with tempfile.TemporaryDirectory(prefix="ringkv-test-") as scratch:
        folder = pathlib.Path(scratch)
        set_clocks_back(folder / "shift.so")
        cluster = AnonymousCluster([V0_6] * NODES, flags=("--partitions", str(PARTITIONS)), http=True)
        cluster.ports = PORTS
        with cluster:
            recorded = write(cluster, folder / "backups")
            pack(ARCHIVE, {**{name: node.data for name, node in cluster.nodes.items()}, "backups": folder / "backups"})
    RECORDED.write_text(json.dumps(recorded, indent=1, sort_keys=True) + "\n")


if __name__ == "__main__":
    main()
