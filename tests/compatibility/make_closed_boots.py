"""Writes closed_boots.tar.xz and closed_boots.json with the programs of release 0.2.0.

Both files are committed. Run this only to add cases, and never to make a failing test pass:

    PYTHONPATH=tests/cluster python3 tests/compatibility/make_closed_boots.py
"""
import itertools
import json

import processes
from ageing import DELETED, KEY, Ageing, ask, keys_beside, shares_of
from closed_boots import ARCHIVE, NODES, PORTS, RECORDED
from fixtures import AnonymousCluster, pack, reserve_fixed_ports
from old_release import V0_2, programs_of
from processes import DONE, wait_converged


def main():
    processes.BIN = programs_of(V0_2)
    reserve_fixed_ports(PORTS)
    cluster = AnonymousCluster([V0_2] * NODES, flags=("--partitions", "16", "--anti-entropy-interval", "2s"), http=True)
    cluster.ports = PORTS
    with cluster:
        n1 = cluster["n1"]
        ageing = Ageing(cluster)
        ageing.restart(57)
        ageing.wait_for_statistics(lambda figures: figures["lives.closed"] > 0, "0.2.0 to close the ended boots")
        ageing.restart(9)
        untouched = next(itertools.islice(keys_beside(DELETED), 50, None))  # Ageing writes only the first few.
        recorded = {"restarts": ageing.restarts, "increments": ageing.increments, "values": ageing.expected_values(),
                    "context": n1.json("get", KEY)["context"], "untouched": untouched,
                    "untouched_context": ask(n1, "PUT", f"kv/{untouched}?w=3", "old"),
                    "shares": len(shares_of(n1, ageing.counters[0]))}
        assert min(len(recorded["context"]), len(recorded["untouched_context"])) > 1000, recorded
        assert recorded["shares"] > 20, recorded
        wait_converged(n1)
        ageing.check_values()
        for node in cluster.live():
            assert node.end() == DONE, node.err()
        pack(ARCHIVE, {name: node.data for name, node in cluster.nodes.items()})
    RECORDED.write_text(json.dumps(recorded, indent=1, sort_keys=True) + "\n")


if __name__ == "__main__":
    main()
