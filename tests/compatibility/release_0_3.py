"""Describes release_0_3.tar.xz, which release 0.3.0 wrote. release_0_3_test.py opens it.

The archive has a cluster secret, the directories of three nodes that were founded from it, and two backups. One bucket
is both ordered and consistent, and another is local. After the backups, n3 was stopped and a key of the consistent
group was deleted. Its marker is stored without the count that later releases keep. The other nodes were then killed.

The programs ran with their clocks set to 2012, as for release_0_2.py. The secret is a test key, and protects nothing.
"""
import pathlib

from backups import as_state
from processes import Node
from release_0_2 import log_in_locally, versions_at

ARCHIVE = pathlib.Path(__file__).with_name("release_0_3.tar.xz")
RECORDED = pathlib.Path(__file__).with_name("release_0_3.json")  # what 0.3.0 reported at the end

NODES = 3
PORTS = list(range(30_170, 30_170 + 2 * NODES))
FIRST_VALUES = {"": {"plain": "value"}, "carts": {"ada": "milk"}, "ledger": {"ada/1": "10", "ada/2": "20"}}
DELETED = ("ledger", b"ada/2")

FULL_BACKUP = {item: line for bucket, pairs in FIRST_VALUES.items() for item, line in as_state(pairs, bucket).items()}
INCREMENT = FULL_BACKUP | as_state({"ada/3": "30"}, "ledger")
CONTENTS = {item: line for item, line in INCREMENT.items() if item != DELETED}


def give_secret(nodes: list[Node], secret: pathlib.Path) -> None:
    for node in nodes:
        node.origin = ("--bootstrap-expect", str(NODES), "--join", ",".join(other.peer for other in nodes),
                       "--cluster-secret-file", secret / "cluster.secret")
        log_in_locally(node)


def report_of(node: Node) -> dict[str, object]:
    """Returns what the node itself has stored."""
    return {"ring": node.json("ring"), "buckets": node.json("bucket", "list"), "tokens": node.json("token", "list"),
            "records": {f"{bucket}/{key.decode()}": versions_at(node, (bucket, key)) for bucket, key in INCREMENT}}
