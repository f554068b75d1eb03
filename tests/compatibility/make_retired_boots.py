"""Writes retired_boots.tar.xz and retired_boots.json with the programs in RINGKV_BIN.

Both files are committed. Run this only to add cases, and never to make a failing test pass:

    PYTHONPATH=tests/cluster python3 tests/compatibility/make_retired_boots.py
"""
import json

import retired_boots
from ageing import FAST_ROUNDS, KEY, Ageing, ask
from fixtures import AnonymousCluster, pack, reserve_fixed_ports
from old_release import NEW
from processes import DONE, wait_converged


def main():
    reserve_fixed_ports(retired_boots.PORTS)
    cluster = AnonymousCluster([NEW] * retired_boots.NODES, flags=("--partitions", "16", *FAST_ROUNDS), http=True)
    cluster.ports = retired_boots.PORTS
    with cluster:
        n1 = cluster["n1"]
        ageing = Ageing(cluster)
        ask(n1, "PUT", "kv/cold?w=3", "1")  # No later boot writes this key.
        stale = n1.json("get", KEY)["context"]
        ageing.restart(12)
        ageing.wait_retired()
        ageing.wait_folded()
        ageing.sizes()
        wait_converged(n1)
        ageing.check_values()
        values = {**ageing.expected_values(), "cold": 1}
        recorded = {"values": values, "counters": ageing.counters, "stale_context": stale,
                    "context": n1.json("get", KEY)["context"],
                    "nodes": {node.name: retired_boots.report_of(node, values) for node in cluster.live()}}
        for node in cluster.live():
            assert node.end() == DONE, node.err()
        pack(retired_boots.ARCHIVE, {name: node.data for name, node in cluster.nodes.items()})
    retired_boots.RECORDED.write_text(json.dumps(recorded, indent=1, sort_keys=True) + "\n")


if __name__ == "__main__":
    main()
