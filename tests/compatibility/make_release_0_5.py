"""Writes release_0_5.tar.xz and release_0_5.json with the programs of release 0.5.0.

Both files are committed. Run this only to add cases, and never to make a failing test pass:

    PYTHONPATH=tests/cluster:tests/security:tests/backup:tests/redis python3 tests/compatibility/make_release_0_5.py
"""
import json
import pathlib
import signal
import tempfile

import backups
import processes
from backups import ctl, delete, fill
from checks import stop
from fixtures import AnonymousCluster, pack, reserve_fixed_ports
from listings import http_get, listed
from make_release_0_2 import change_ring, set_clocks_back
from old_release import V0_5, programs_of
from processes import Cluster, Node, wait_converged, wait_joined
from release_0_5 import (ARCHIVE, BUCKETS, DELETED, EXPIRED, EXPIRED_TTL, INDEX, LASTING, LASTING_TTL, NODES, PAGE_KEYS,
                         PORTS, RECORDED, SCANS, WITHOUT_EXPIRY, flags_of)


def write_keys(cluster: Cluster) -> None:
    n1 = cluster["n1"]
    for bucket, flags in BUCKETS.items():
        change_ring(cluster, "bucket", "create", bucket, *flags)
    for bucket, values in WITHOUT_EXPIRY.items():
        fill(n1, values, bucket)
    for buckets, ttl in ((EXPIRED, EXPIRED_TTL), (LASTING, LASTING_TTL)):
        for bucket, values in buckets.items():
            for key, value in values.items():
                ctl(n1, "--bucket", bucket, "put", key, value, "--ttl", ttl)
    wait_converged(n1)
    change_ring(cluster, "index", "create", "issues", INDEX, "--field", "n:number")


def begin_scan(node: Node, bucket: str, parameters: dict[str, str]) -> dict[str, object]:
    """Returns all keys of the scan, and the cursors behind its first page. kvctl and HTTP have their own cursors."""
    keys = listed(node, bucket, *flags_of(parameters))
    printed = ctl(node, "--bucket", bucket, "scan", *flags_of(parameters), "--limit", str(PAGE_KEYS))
    assert printed.stdout.decode().split() == keys[:PAGE_KEYS], printed
    page = http_get(node, "/v1/keys", bucket=bucket, limit=str(PAGE_KEYS), **parameters)
    assert [entry["key"] for entry in page["entries"]] == keys[:PAGE_KEYS], page
    return {"keys": keys, "kvctl_cursor": printed.stderr.decode().split()[-1], "http_cursor": page["after"]}


def write(cluster: Cluster, directory: pathlib.Path) -> dict[str, object]:
    """Writes the keys and the backup, ends the nodes, and returns their reports."""
    n1, n2, n3 = cluster.live()
    wait_joined(n1)
    write_keys(cluster)
    recorded = {"buckets": n1.json("bucket", "list"), "indexes": n1.json("index", "list"),
                "backup": n1.json("backup", "create", directory, "--strict"),
                "scans": {name: begin_scan(n1, *scan) for name, scan in SCANS.items()},
                "expiries": {key: n1.json("--bucket", bucket, "get", key)["expires_at"]
                             for bucket, values in LASTING.items() for key in values}}
    stop(n3)
    cluster.wait_for({"n1": "up", "n2": "up", "n3": "down"})
    for bucket, keys in DELETED.items():
        delete(n1, keys, bucket)
    stop(n1)
    n2.end(signal.SIGKILL)
    return recorded


def main() -> None:
    processes.BIN = backups.BIN = programs_of(V0_5)
    reserve_fixed_ports(PORTS)
    with tempfile.TemporaryDirectory(prefix="ringkv-test-") as scratch:
        folder = pathlib.Path(scratch)
        set_clocks_back(folder / "shift.so")
        cluster = AnonymousCluster([V0_5] * NODES, flags=("--partitions", "16"), http=True)
        cluster.ports = PORTS
        with cluster:
            recorded = write(cluster, folder / "backups")
            pack(ARCHIVE, {**{name: node.data for name, node in cluster.nodes.items()}, "backups": folder / "backups"})
    RECORDED.write_text(json.dumps(recorded, indent=1, sort_keys=True) + "\n")


if __name__ == "__main__":
    main()
