"""Describes the cluster in format_1.tar.xz, which release 0.1.0 wrote. format_1_test.py opens it.

The cluster has four nodes and three replicas. n2 and n3 are alone in their racks, so both own every key. n3 was stopped
early, and the other nodes hold hints for it. n2 was killed, so its latest records are only in RocksDB's log.
"""
import base64
import pathlib

from processes import ROUNDS_OFF, run

ARCHIVE = pathlib.Path(__file__).with_name("format_1.tar.xz")
RECORDED = pathlib.Path(__file__).with_name("format_1.json")  # what release 0.1.0 reported before it was stopped

NODES = 4
ABSENT, KILLED = "n3", "n2"
# Anti-entropy would release the tombstones, and it would hide a hint that was lost.
FLAGS = ROUNDS_OFF
PORTS = list(range(30_100, 30_100 + 2 * NODES))

BULK = {("", b"bulk:%d" % i): [b"value %d" % i] for i in range(10)}
HINTED = {("", b"hinted:%d" % i): [b"hinted %d" % i] for i in range(5)}
ONLY_IN_LOG = {("", b"logged:%d" % i): [b"only in the log %d" % i] for i in range(5)}
PLAIN = {
    ("", b"plain"): [b"value"],
    ("", b"empty"): [b""],
    ("", b"\x00\xff\n"): [bytes(range(256))],
    ("", b"large"): [b"0123456789" * 1000],
    ("sessions", b"plain"): [b"the same key in another bucket"],
    ("archive", b"plain"): [b"expires by the bucket's ttl"],
    **BULK,
}
MISSED_BY_ABSENT = {("", b"updated"): [b"new"], ("", b"deleted-later"): [], **HINTED, **ONLY_IN_LOG}

# (bucket, key) -> the sorted values that a get returns
CONTENTS = {
    **PLAIN,
    **MISSED_BY_ABSENT,
    ("", b"siblings"): [b"one", b"three", b"two"],
    ("sessions", b"lww"): [b"later"],
    ("", b"expired"): [],
    ("", b"lasting"): [b"for a century"],
    ("", b"deleted"): [],
}


def encoded(data):
    return base64.b64encode(data).decode()


def label(item):
    """Returns the name of a (bucket, key) in format_1.json."""
    return f"{item[0]}/{item[1].decode('latin-1')}"


def ask(kvctl, node, item, *words, stdin=b""):
    """Runs a kvctl verb on a (bucket, key)."""
    bucket = ("--bucket", item[0]) if item[0] else ()
    return run(kvctl, "--node", node.address, "--json", *bucket, "--key-b64", encoded(item[1]), *words, stdin=stdin)
