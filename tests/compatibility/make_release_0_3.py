"""Writes release_0_3.tar.xz and release_0_3.json with the programs of release 0.3.0.

Both files are committed. Run this only to add cases, and never to make a failing test pass:

    PYTHONPATH=tests/cluster:tests/security:tests/backup:tests/redis python3 tests/compatibility/make_release_0_3.py
"""
import contextlib
import json
import pathlib
import signal
import tempfile

import processes
import release_0_3
from checks import stop, succeed
from fixtures import AnonymousCluster, pack, reserve_fixed_ports
from make_release_0_2 import change_ring, set_clocks_back
from old_release import V0_3, programs_of
from processes import ROUNDS_OFF, Cluster, kvctl, wait_converged, wait_joined
from release_0_3 import DELETED, FIRST_VALUES, NODES, give_secret, report_of


def write(cluster: Cluster, directory: pathlib.Path) -> dict[str, object]:
    """Writes the keys and the backups, ends the nodes, and returns their reports."""
    n1, n3 = cluster["n1"], cluster["n3"]
    change_ring(cluster, "bucket", "create", "carts", "--scope", "local")
    change_ring(cluster, "bucket", "create", "ledger", "--conflict", "consistent", "--separator", "/")
    backups = []
    for values in (FIRST_VALUES, {"ledger": {"ada/3": "30"}}):
        for bucket, pairs in values.items():
            for key, value in pairs.items():
                succeed(n1.kvctl("--bucket", bucket, "put", key, value))
        wait_converged(n1)
        backups.append(n1.json("backup", "create", directory, "--strict"))
    nodes = {n3.name: report_of(n3)}
    stop(n3)
    cluster.wait_for({"n1": "up", "n2": "up", "n3": "down"})
    succeed(n1.kvctl("--bucket", DELETED[0], "del", DELETED[1]))
    nodes |= {node.name: report_of(node) for node in cluster.live()}
    for node in cluster.live():
        node.end(signal.SIGKILL)
    return {"backups": backups, "nodes": nodes}


def main() -> None:
    processes.BIN = programs_of(V0_3)
    reserve_fixed_ports(release_0_3.PORTS)
    with contextlib.ExitStack() as cleanup:
        folder = pathlib.Path(cleanup.enter_context(tempfile.TemporaryDirectory(prefix="ringkv-test-")))
        set_clocks_back(folder / "shift.so")
        succeed(kvctl("secret", "create", "--out", folder / "secret"))
        cluster = cleanup.push(AnonymousCluster([V0_3] * NODES, flags=("--partitions", "16", *ROUNDS_OFF)))
        cluster.ports = release_0_3.PORTS
        nodes = [cluster.add(number) for number in range(1, NODES + 1)]
        give_secret(nodes, folder / "secret")
        for node in nodes:
            node.launch()
        for node in nodes:
            node.wait_ready()
        cluster.wait_all_up()
        wait_joined(nodes[0])
        recorded = write(cluster, folder / "backups")
        pack(release_0_3.ARCHIVE,
             {**{node.name: node.data for node in nodes}, "secret": folder / "secret", "backups": folder / "backups"})
    release_0_3.RECORDED.write_text(json.dumps(recorded, indent=1, sort_keys=True) + "\n")


if __name__ == "__main__":
    main()
