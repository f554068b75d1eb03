"""Writes two_sites.tar.xz and two_sites.json with the programs in RINGKV_BIN.

Both files are committed. Run this only to add cases, and never to make a failing test pass:

    PYTHONPATH=tests/cluster:tests/backup python3 tests/compatibility/make_two_sites.py
"""
import json

import two_sites
from backups import ctl
from fixtures import AnonymousCluster, pack, reserve_fixed_ports
from old_release import NEW
from processes import DONE, ROUNDS_OFF, cut_sites, wait_joined, wait_until
from two_sites import IN_BUCKET, report_of


def main():
    reserve_fixed_ports(two_sites.PORTS)
    flags = ("--partitions", "16", "--replicas", "2", *ROUNDS_OFF)
    cluster = AnonymousCluster([NEW] * two_sites.NODES, flags=flags)
    cluster.site_of = {"n1": "eu", "n2": "eu", "n3": "us", "n4": "us"}
    cluster.ports = two_sites.PORTS
    with cluster:
        n1, n3 = cluster["n1"], cluster["n3"]
        wait_joined(n1)
        for step in (("rack", "n4", "c"), ("host", "n3", "big"), ("host", "n4", "big"), ("commit",)):
            ctl(n1, "plan", *step)
        ctl(n1, "bucket", "create", "carts", "--scope", "local")
        ctl(n1, *IN_BUCKET, "put", "ada", "milk", "--scope", "global", "--w", "all")
        ctl(n1, "plan", "replicas", "1", "--site", "us")
        wait_until(lambda: len({node.json("ring")["epoch"] for node in cluster.live()}) == 1, "one ring")
        cut_sites(cluster)
        ctl(n1, *IN_BUCKET, "incr", "visits", "2")
        ctl(n3, *IN_BUCKET, "incr", "visits", "3")
        nodes = {node.name: report_of(node) for node in cluster.live()}
        for node in cluster.live():
            assert node.end() == DONE, node.err()
        pack(two_sites.ARCHIVE, {name: node.data for name, node in cluster.nodes.items()})
    two_sites.RECORDED.write_text(json.dumps(nodes, indent=1, sort_keys=True) + "\n")


if __name__ == "__main__":
    main()
