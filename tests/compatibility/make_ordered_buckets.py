"""Writes ordered_buckets.tar.xz and ordered_buckets.json with the programs in RINGKV_BIN.

Both files are committed. Run this only to add cases, and never to make a failing test pass:

    PYTHONPATH=tests/cluster:tests/backup python3 tests/compatibility/make_ordered_buckets.py
"""
import json

import ordered_buckets
from backups import ctl, fill
from fixtures import AnonymousCluster, pack, reserve_fixed_ports
from old_release import NEW
from processes import DONE, ROUNDS_OFF, wait_converged, wait_joined, wait_until


def main():
    reserve_fixed_ports(ordered_buckets.PORTS)
    cluster = AnonymousCluster([NEW] * ordered_buckets.NODES, flags=("--partitions", "16", *ROUNDS_OFF))
    cluster.ports = ordered_buckets.PORTS
    with cluster:
        n1, n3 = cluster["n1"], cluster["n3"]
        wait_joined(n1)
        for words in (("create", "mail", "--separator", "/"), ("create", "events"), ("drop", "events", "--yes"),
                      ("create", "events", "--separator", r"\x00", "--conflict", "lww")):
            ctl(n1, "bucket", *words)
        fill(n1, {"ada": "own group", "ada/1": "first", "ada/2": "deleted", "bob/1": "other group"}, "mail")
        fill(n1, {b"day\0\xff": "last", b"day\0\x01": "first"}, "events")
        for value in ("older", "newer"):
            ctl(n1, "--bucket", "mail", "put", "ada/3", value, "--context=")
        wait_converged(n1)
        nodes = {n3.name: ordered_buckets.report_of(n3)}
        assert n3.end() == DONE, n3.err()
        cluster.wait_for({"n1": "up", "n2": "up", "n3": "down"})
        ctl(n1, "--bucket", "mail", "put", "ada/4", "missed")
        ctl(n1, "--bucket", "mail", "del", "ada/2")
        wait_until(lambda: n1.json("hints")["hints"] >= 2, "a hint for each of the two keys")
        nodes.update({node.name: ordered_buckets.report_of(node) for node in cluster.live()})
        recorded = {"context": n1.json("--bucket", "mail", "get", "ada/3")["context"], "nodes": nodes}
        for node in cluster.live():
            assert node.end() == DONE, node.err()
        pack(ordered_buckets.ARCHIVE, {name: node.data for name, node in cluster.nodes.items()})
    ordered_buckets.RECORDED.write_text(json.dumps(recorded, indent=1, sort_keys=True) + "\n")


if __name__ == "__main__":
    main()
