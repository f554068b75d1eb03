"""Writes release_0_2.tar.xz and release_0_2.json with the programs of release 0.2.0.

Both files are committed. Run this only to add cases, and never to make a failing test pass:

    PYTHONPATH=tests/cluster:tests/security:tests/backup:tests/redis python3 tests/compatibility/make_release_0_2.py
"""
import json
import os
import signal
import subprocess
import time

import backups
import processes
import release_0_2
from backups import b64, create, fill, numbered, state_of
from checks import stop, succeed, tls_status, wait_for_ca_keys
from clocks_test import SHIFTED_CLOCK
from connections import Connection, Error
from fixtures import AnonymousCluster, pack, reserve_fixed_ports
from old_release import V0_2, programs_of
from processes import ROUNDS_OFF, wait_hints_drained, wait_joined, wait_until
from release_0_2 import ABSENT, BACKUPS, EXPIRED, KILLED, UNCHANGED, report_of
from support import tls_context

START_OF_2012_S = 1_325_376_000


def set_clocks_back(library):
    """Sets the date to 2012 for all programs that this script starts from now on."""
    subprocess.run(["gcc", "-shared", "-fPIC", "-o", library, "-x", "c", "-"], input=SHIFTED_CLOCK.encode(), check=True)
    os.environ.update(LD_PRELOAD=str(library), CLOCK_SHIFT=str(START_OF_2012_S - int(time.time())))


def redis(cluster, name, *commands):
    with Connection(cluster[name].resp_port, tls_context()) as connection:
        for command in (f"AUTH {cluster.token}", *commands):
            reply = connection.call(*command.split("|" if "|" in command else " "))
            assert not isinstance(reply, Error), (command, reply)


def change_ring(cluster, *words):
    printed = succeed(cluster["n1"].kvctl(*words))
    wait_until(lambda: len(cluster.ring_digests()) == 1, "all nodes to have the new ring")
    return printed.strip()


def make_tokens(cluster):
    tokens = {name: change_ring(cluster, "token", "create", name, *flags.split()) for name, flags in (
        ("reader", "--role read"), ("expired", "--role admin --ttl 30d"), ("revoked", "--role admin"))}
    change_ring(cluster, "token", "revoke", "revoked")
    return {"admin": cluster.token, **tokens}


def write_first_values(cluster):
    n1 = cluster["n1"]
    change_ring(cluster, "bucket", "create", "sessions", "--conflict", "lww")
    for bucket, value in (("dropped", "value"), ("reused", "before the drop")):
        change_ring(cluster, "bucket", "create", bucket)
        fill(n1, numbered(5, value), bucket)
    lines = [{"key_b64": b64(key), **UNCHANGED["", key]} for key in (b"plain", b"\x00\xff\n", b"imported")]
    succeed(n1.kvctl("load", "-", stdin="\n".join(map(json.dumps, lines)).encode()))
    for value in ("older", "newer"):
        succeed(n1.kvctl("put", "siblings", value, "--context="))
    for name in cluster.nodes:
        redis(cluster, name, "INCR counter")
    redis(cluster, "n2", "SET appended one", "APPEND|appended| two", "HSET hash name Ada city London",
          "HINCRBY hash visits 2", "SADD set a b c", "SADD deleted member", "DECRBY negative 5",
          "SELECT sessions", "SET lww earlier", "SET lww later")


def write_backups(cluster, directory):
    """Returns the reports of a full backup and two increments."""
    def back_up():
        wait_hints_drained(cluster["n1"])
        return create(cluster["n1"], directory, "--strict")

    reports = [back_up()]
    change_ring(cluster, "bucket", "drop", "dropped", "--yes")
    redis(cluster, "n3", "HDEL hash city", "SREM set b", "DEL deleted")
    reports.append(back_up())
    # A restart lets the counter get a share from a second boot, and moves the records into table files.
    for node in cluster.live():
        stop(node)
        node.start()
        cluster.wait_all_up()
    redis(cluster, "n1", "INCRBY counter 10")
    reports.append(back_up())
    for report, state in zip(reports, BACKUPS, strict=True):
        assert state_of(directory / report["id"]) == state, report
    return reports


def write_while_one_node_is_down(cluster):
    cluster.wait_for({**dict.fromkeys(cluster.nodes, "up"), ABSENT: "down"})
    change_ring(cluster, "bucket", "drop", "reused", "--yes")
    change_ring(cluster, "bucket", "create", "reused")
    fill(cluster["n1"], {"key:0": "after the drop"}, "reused")
    redis(cluster, "n1", "INCRBY counter 100", "SREM set a", "SADD set d", "HSET|hash|note|only in the log")
    wait_until(lambda: cluster["n1"].json("hints")["hints"] >= 4, "a hint for each of the four keys")


def main():
    processes.BIN = backups.BIN = programs_of(V0_2)
    reserve_fixed_ports(release_0_2.PORTS)
    cluster = AnonymousCluster([V0_2] * release_0_2.NODES, flags=ROUNDS_OFF, tls=True, resp=True)
    cluster.ports = release_0_2.PORTS
    set_clocks_back(cluster.secrets / "shift.so")
    with cluster:
        n1, directory = cluster["n1"], cluster.secrets / "backups"
        wait_joined(n1)
        wait_for_ca_keys(n1)
        recorded = {"note": "These tokens are test keys. They protect nothing.", "tokens": make_tokens(cluster),
                    "ca": cluster.ca_file.read_text(),
                    "fingerprints": [member["fingerprint"] for member in tls_status(n1)["members"]]}
        write_first_values(cluster)
        recorded["backups"] = write_backups(cluster, directory)
        redis(cluster, "n1", f"HSET {EXPIRED[1].decode()} field value", f"EXPIRE {EXPIRED[1].decode()} 3600")
        assert n1.json("repair")["partial"] is False
        recorded["nodes"] = {ABSENT: report_of(cluster[ABSENT])}
        stop(cluster[ABSENT])
        write_while_one_node_is_down(cluster)
        recorded["nodes"] |= {node.name: report_of(node) for node in cluster.live()}
        cluster[KILLED].end(signal.SIGKILL)
        stop(n1)
        assert any(b"only in the log" in log.read_bytes() for log in cluster[KILLED].data.glob("db/*.log"))
        pack(release_0_2.ARCHIVE, {**{name: node.data for name, node in cluster.nodes.items()}, "backups": directory})
    release_0_2.RECORDED.write_text(json.dumps(recorded, indent=1, sort_keys=True) + "\n")


if __name__ == "__main__":
    main()
