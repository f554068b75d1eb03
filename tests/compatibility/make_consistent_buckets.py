"""Writes consistent_buckets.tar.xz and consistent_buckets.json with the programs in RINGKV_BIN.

Both files are committed. Run this only to add cases, and never to make a failing test pass:

    PYTHONPATH=tests/cluster:tests/backup python3 tests/compatibility/make_consistent_buckets.py
"""
import json

import consistent_buckets
from backups import b64, ctl
from consistent_buckets import DELETED_KEY, IN_BUCKET, report_of, states_at
from fixtures import AnonymousCluster, pack, reserve_fixed_ports
from old_release import NEW
from processes import DONE, ROUNDS_OFF, wait_converged, wait_joined

HASH = {"key": "hash", "type": "hash", "fields_b64": {b64("city"): b64("London"), b64("born"): b64("1815")}}


def main():
    reserve_fixed_ports(consistent_buckets.PORTS)
    cluster = AnonymousCluster([NEW] * consistent_buckets.NODES, flags=("--partitions", "16", *ROUNDS_OFF))
    cluster.ports = consistent_buckets.PORTS
    with cluster:
        n1, n3 = cluster["n1"], cluster["n3"]
        wait_joined(n1)
        ctl(n1, "bucket", "create", "exact", "--conflict", "consistent")
        for key in ("name", "missed", DELETED_KEY):
            ctl(n1, *IN_BUCKET, "put", key, "first", "--if-absent")
        ctl(n1, *IN_BUCKET, "load", "-", stdin=json.dumps(HASH).encode())
        wait_converged(n1)
        nodes = {n3.name: report_of(n3)}
        assert n3.end() == DONE, n3.err()
        cluster.wait_for({"n1": "up", "n2": "up", "n3": "down"})
        ctl(n1, *IN_BUCKET, "put", "missed", "second")
        ctl(n1, *IN_BUCKET, "del", DELETED_KEY)
        states = states_at(n1)  # A get may vote anew, so it comes before the reports.
        nodes.update({node.name: report_of(node) for node in cluster.live()})
        for node in cluster.live():
            assert node.end() == DONE, node.err()
        pack(consistent_buckets.ARCHIVE, {name: node.data for name, node in cluster.nodes.items()})
    consistent_buckets.RECORDED.write_text(
        json.dumps({"nodes": nodes, "states": states}, indent=1, sort_keys=True) + "\n")


if __name__ == "__main__":
    main()
