"""Describes release_0_2.tar.xz, which release 0.2.0 wrote. release_0_2_test.py opens it.

The archive has the directories of three nodes that require TLS, and a chain of three backups. After the last backup, n3
was stopped. It has missed some updates, which wait as hints, and the drop of a bucket whose name is in use again. n2
was killed, so its latest records are only in RocksDB's log.

The programs ran with their clocks set to 2012. The CA, the certificates and every token with a ttl had therefore
expired before the archive was committed, and the passing of time changes nothing for the test.

The private keys in the archive and the tokens in release_0_2.json are test keys. They protect nothing.
"""
import pathlib

from backups import as_state, b64, numbered
from processes import kvctl

ARCHIVE = pathlib.Path(__file__).with_name("release_0_2.tar.xz")
RECORDED = pathlib.Path(__file__).with_name("release_0_2.json")  # the tokens, and what 0.2.0 reported at the end

NODES = 3
ABSENT, KILLED = "n3", "n2"
PORTS = list(range(30_110, 30_110 + 2 * NODES))
FAR_FUTURE_MS = 8_000_000_000_000  # in the year 2223


def string(value):
    return {"value_b64": b64(value)}


def hash_of(**fields):
    return {"type": "hash", "fields_b64": {b64(name): b64(value) for name, value in fields.items()}}


def set_of(*members):
    return {"type": "set", "members_b64": [b64(member) for member in members]}


# The states have the form of backups.state_of(): (bucket, key) -> the key's line in a backup.
UNCHANGED = {
    ("", b"plain"): string("value"),
    ("", b"\x00\xff\n"): string(bytes(range(256))),
    ("", b"siblings"): {"siblings_b64": [b64("older"), b64("newer")]},
    ("", b"imported"): {**set_of("x", "y"), "expires_at_ms": FAR_FUTURE_MS},
    ("", b"appended"): string("one two"),
    ("", b"negative"): string("-5"),
    ("sessions", b"lww"): string("later"),
}
IN_REUSED_BUCKET = as_state(numbered(5, "before the drop"), "reused")
FULL_BACKUP = {**UNCHANGED, **IN_REUSED_BUCKET, **as_state(numbered(5), "dropped"),
               ("", b"counter"): string("3"),
               ("", b"hash"): hash_of(name="Ada", city="London", visits="2"),
               ("", b"set"): set_of("a", "b", "c"),
               ("", b"deleted"): set_of("member")}
FIRST_INCREMENT = {**UNCHANGED, **IN_REUSED_BUCKET,
                   ("", b"counter"): string("3"),
                   ("", b"hash"): hash_of(name="Ada", visits="2"),
                   ("", b"set"): set_of("a", "c")}
SECOND_INCREMENT = {**FIRST_INCREMENT, ("", b"counter"): string("13")}
BACKUPS = (FULL_BACKUP, FIRST_INCREMENT, SECOND_INCREMENT)

CONTENTS = {**UNCHANGED,
            ("", b"counter"): string("113"),
            ("", b"hash"): hash_of(name="Ada", visits="2", note="only in the log"),
            ("", b"set"): set_of("c", "d"),
            ("reused", b"key:0"): string("after the drop")}
EXPIRED = ("", b"expired")  # a hash that had an hour to live


def log_in_locally(node):
    """Makes node.kvctl() and node.json() log in with the node's own key, which works with an expired CA too."""
    node.kvctl = lambda *words, **settings: kvctl("--data", node.data, *words, **settings)


def versions_at(node, item):
    answer = node.json("--bucket", item[0], "--key-b64", b64(item[1]), "local-get", node.name)
    return answer["versions"]


def report_of(node):
    """Returns what the node itself has stored: its ring, buckets and tokens, and every version of every key."""
    items = {**SECOND_INCREMENT, **CONTENTS}
    return {"ring": node.json("ring"), "buckets": node.json("bucket", "list"), "tokens": node.json("token", "list"),
            "records": {f"{bucket}/{key.decode('latin-1')}": versions_at(node, (bucket, key))
                        for bucket, key in (*items, ("", b"deleted"), EXPIRED)}}
