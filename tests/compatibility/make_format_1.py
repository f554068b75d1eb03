"""Writes format_1.tar.xz and format_1.json with the programs of release 0.1.0.

Both files are committed. Run this only to add cases, and never to make a failing test pass:

    PYTHONPATH=tests/cluster python3 tests/compatibility/make_format_1.py
"""
import json
import signal

import format_1
import processes
from fixtures import AnonymousCluster, pack, reserve_fixed_ports
from format_1 import ABSENT, CONTENTS, KILLED, label
from old_release import V0_1, program, programs_of
from processes import DONE, wait_until

CENTURY = "36500d"


def succeed(answer):
    assert answer.returncode == DONE, (answer.args, answer.stderr)


def ask(node, item, *words, stdin=b""):
    return format_1.ask(program("kvctl", V0_1), node, item, *words, stdin=stdin)


def put(node, item, value, *flags):
    succeed(ask(node, item, "put", "-", "--w", "3", *flags, stdin=value))


def put_all(node, contents):
    for item, (value,) in contents.items():
        put(node, item, value)


def restart(cluster):
    """A clean stop moves all records from the log into table files."""
    for node in cluster.live():
        assert node.end() == DONE, node.err()
        node.start()


def write_with_all_nodes_up(cluster):
    n1 = cluster["n1"]
    succeed(n1.kvctl("bucket", "create", "sessions", "--conflict", "lww"))
    succeed(n1.kvctl("bucket", "create", "archive", "--ttl", CENTURY, "--r", "3"))
    # The clocks go ten years back, so `expired` has expired even on a machine whose clock is behind.
    for node in cluster.live():
        succeed(node.kvctl("fault", "clock", node.name, "--", "-3650d"))
    wait_until(lambda: len(cluster.ring_digests()) == 1, "all nodes to know the buckets")
    wait_until(lambda: all(abs(member["skew_s"] or 0) < 1 for node in cluster.live()
                           for member in node.json("status")["members"]), "the clocks to agree")
    put_all(n1, format_1.PLAIN)
    for node, value in zip(cluster.live(), CONTENTS["", b"siblings"]):
        put(node, ("", b"siblings"), value, "--context=")
    for value in (b"earlier", b"later"):
        put(n1, ("sessions", b"lww"), value, "--context=")
    put(n1, ("", b"expired"), b"for an hour", "--ttl", "1h")
    put(n1, ("", b"lasting"), b"for a century", "--ttl", CENTURY)
    for key in (b"updated", b"deleted", b"deleted-later"):
        put(n1, ("", key), b"old")
    succeed(ask(n1, ("", b"deleted"), "del", "--w", "3"))
    restart(cluster)
    cluster.wait_all_up()


def write_while_one_node_is_down(cluster):
    n1 = cluster["n1"]
    states = {**dict.fromkeys(cluster.nodes, "up"), ABSENT: "down"}
    assert cluster[ABSENT].end() == DONE
    cluster.wait_for(states)
    put_all(n1, format_1.HINTED)
    put(n1, ("", b"updated"), b"new")
    succeed(ask(n1, ("", b"deleted-later"), "del", "--w", "3"))
    restart(cluster)
    cluster.wait_for(states)
    put_all(n1, format_1.ONLY_IN_LOG)


def records_of(node):
    records = {label(item): json.loads(ask(node, item, "local-get", node.name).stdout) for item in CONTENTS}
    return {name: {"versions": record["versions"], "context": record["context"]}
            for name, record in records.items() if record["versions"]}


def stop(cluster):
    killed = cluster[KILLED]
    killed.end(signal.SIGKILL)
    for node in cluster.live():
        assert node.end() == DONE, node.err()
    log = b"".join(path.read_bytes() for path in killed.data.glob("db/*.log"))
    assert all(value in log for value, in format_1.ONLY_IN_LOG.values())


def main():
    processes.BIN = programs_of(V0_1)  # for Node.kvctl
    reserve_fixed_ports(format_1.PORTS)
    cluster = AnonymousCluster([V0_1] * format_1.NODES, flags=format_1.FLAGS)
    cluster.ports = format_1.PORTS
    with cluster:
        n1 = cluster["n1"]
        write_with_all_nodes_up(cluster)
        records = {ABSENT: records_of(cluster[ABSENT])}
        write_while_one_node_is_down(cluster)
        records |= {node.name: records_of(node) for node in cluster.live()}
        recorded = {"ring": n1.json("ring"), "buckets": n1.json("bucket", "list"), "hints": n1.json("hints")["peers"],
                    "records": records}
        stop(cluster)
        pack(format_1.ARCHIVE, {name: node.data for name, node in cluster.nodes.items()})
    format_1.RECORDED.write_text(json.dumps(recorded, indent=1, sort_keys=True) + "\n")


if __name__ == "__main__":
    main()
