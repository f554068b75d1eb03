"""Writes release_0_4.tar.xz and release_0_4.json with the programs of release 0.4.0.

Both files are committed. Run this only to add cases, and never to make a failing test pass:

    PYTHONPATH=tests/cluster:tests/backup:python python3 tests/compatibility/make_release_0_4.py
"""
import concurrent.futures
import json
import signal
import time

import processes
import ringkv
from backups import ctl, fill
from fixtures import ANONYMOUSLY, AnonymousCluster, pack, reserve_fixed_ports
from intents_test import PAIRS
from make_intents import count_up
from old_release import V0_4, program, programs_of
from processes import statistic, wait_converged, wait_joined
from release_0_4 import ARCHIVE, NODES, PORTS, RECORDED, VALUES, pairs_without_n3, run_with_restic


def kill_during_atomic_writes(nodes):
    with ringkv.connect(nodes[0].address) as db, concurrent.futures.ThreadPoolExecutor(PAIRS) as pool:
        for number in range(PAIRS):
            pool.submit(count_up, db, number)
        time.sleep(1)
        for node in nodes:
            node.process.send_signal(signal.SIGSTOP)
        for node in nodes:
            node.end(signal.SIGKILL)


def stored_values(node):
    """Returns the node's own value of each counter. The node runs alone, so it can't settle an intent."""
    node.start()
    copies = [node.json("--bucket", "bank", "local-get", node.name, f"{side}{number}")
              for number in range(PAIRS) for side in "ab"]
    node.end(signal.SIGKILL)
    return [copy["versions"][0]["value_b64"] for copy in copies]


def make():
    """Returns whether the kill has left both kinds of intent."""
    cluster = AnonymousCluster([V0_4] * NODES, flags=("--partitions", "16"))
    cluster.ports = PORTS
    with cluster:
        n1, nodes = cluster["n1"], cluster.live()
        wait_joined(n1)
        ctl(n1, "bucket", "create", "bank", "--conflict", "consistent")
        ctl(n1, "bucket", "create", "limited", "--max-size", "5MiB")
        repository = n1.directory / "repository"
        for bucket, values in VALUES.items():
            fill(n1, values, bucket)
            wait_converged(n1)
            run_with_restic([*ANONYMOUSLY, program("kvctl", V0_4)], n1,
                            "backup", "create", n1.directory / "backups", "--upload", repository)
        kill_during_atomic_writes(nodes)
        pack(ARCHIVE, {**{node.name: node.data for node in nodes}, "repository": repository})

        stored = [stored_values(node) for node in nodes]
        pairs = pairs_without_n3(cluster)
        assert all(a[0] == b[0] for a, b in pairs), pairs
        RECORDED.write_text(json.dumps({"pairs": pairs, "buckets": n1.json("bucket", "list")}) + "\n")
        counters = [values[0] for pair in pairs for values, _ in pair]
        applied = sum(value not in copies for value, *copies in zip(counters, *stored))
        return 0 < applied < sum(statistic(node, node, "atomic.overdue_intents") for node in cluster.live())


if __name__ == "__main__":
    processes.BIN = programs_of(V0_4)
    reserve_fixed_ports(PORTS)
    assert any(make() for _ in range(20))
