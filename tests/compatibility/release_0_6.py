"""Describes release_0_6.tar.xz, which release 0.6.0 wrote. release_0_6_test.py opens it.

The archive has the directories of three nodes, and two backups in format 3. It was written with the clocks set to 2012,
so a value with SHORT_TTL was alive then, and has expired at any date on which the test runs.

1. The writes in FIRST were made, and then the full backup.
2. The writes in SECOND were made, and then the incremental backup.
3. n1 and n2 saved their bucket maps at a stop, and started again without anti-entropy. n3 was stopped.
4. The keys in DELETED were deleted through n1. n3 still has their values. n2 has all their tombstones, which its
   sweeper can't erase yet. n1 has erased its own, except for the delete marker in the consistent bucket.
5. n1 was stopped. n2 was killed, so its saved map is stale in the partitions of those keys.
"""
import json
import pathlib
from typing import NamedTuple

from processes import Node

ARCHIVE = pathlib.Path(__file__).with_name("release_0_6.tar.xz")
RECORDED = ARCHIVE.with_name("release_0_6.json")  # what 0.6.0 reported before the last two nodes ended

NODES = 3
PARTITIONS = 16
PORTS = list(range(30_280, 30_280 + 2 * NODES))

BUCKETS = {"bank": ("--conflict", "consistent"), "issues": (), "mail": ("--separator", "/"),
           "sessions": ("--conflict", "lww"), "unused": ()}
ALL_BUCKETS = ("", *BUCKETS)
INDEX = "by-n"  # of the bucket "issues"
SHORT_TTL, LONG_TTL = "1d", "36500d"


class Write(NamedTuple):
    bucket: str
    key: str
    value: str | None  # None deletes the key.
    ttl: str | None = None
    is_sibling: bool = False  # The write replaces nothing.


def issue(number: int, ttl: str | None = None) -> Write:
    """The index lists the highest number first, so its order is not that of the keys."""
    return Write("issues", f"issue:{number}", json.dumps({"n": -number}), ttl)


FIRST = [
    *(Write("", f"plain:{i}", f"value {i}") for i in range(100)),
    *(Write("bank", name, "10") for name in ("ada", "bob", "closed", "eve")),
    Write("bank", "lease", "held", SHORT_TTL),
    *(issue(i) for i in range(0, 24, 2)), issue(5, SHORT_TTL), issue(7, LONG_TTL),
    Write("issues", "issue:text", "The index skips this value."),
    *(Write("mail", f"ada/{i:02}", f"letter {i}") for i in range(12)),
    Write("mail", "ada/draft", "unsent", SHORT_TTL),
    *(Write("sessions", f"expired:{i}", "token", SHORT_TTL) for i in range(8)),
    *(Write("sessions", f"lasting:{i}", "token", LONG_TTL) for i in range(8)),
    Write("", "renewed", "old", SHORT_TTL), Write("", "persisted", "old", SHORT_TTL),
    Write("", "shortened", "old", LONG_TTL), Write("", "half-expired", "stays"),
]
SECOND = [
    Write("", "plain:0", "changed"), Write("", "plain:1", None), Write("bank", "closed", None), issue(30),
    # Each of these changes the due time of its key.
    Write("", "renewed", "new", LONG_TTL), Write("", "persisted", "new"), Write("", "shortened", "new", SHORT_TTL),
    Write("", "half-expired", "expires", SHORT_TTL, is_sibling=True),
]
DELETED = [Write("", "plain:3", None), Write("bank", "eve", None), Write("issues", "issue:8", None),
           Write("mail", "ada/09", None), Write("sessions", "lasting:5", None)]

# 0.6.0 has read the first page of each scan. A scan is a bucket and the parameters that kvctl and HTTP share.
SCANS: dict[str, tuple[str, dict[str, str]]] = {
    "plain": ("", {}), "expiring": ("sessions", {}), "group": ("mail", {"prefix": "ada/"}),
    "index": ("issues", {"index": INDEX})}


def surviving(writes: list[Write]) -> list[Write]:
    """Returns the writes whose values have not been replaced or deleted, and have not expired."""
    kept: list[Write] = []
    for write in writes:
        if not write.is_sibling:
            kept = [other for other in kept if (other.bucket, other.key) != (write.bucket, write.key)]
        if write.value is not None and write.ttl != SHORT_TTL:
            kept.append(write)
    return kept


IN_FULL_BACKUP = surviving(FIRST)
IN_INCREMENT = surviving(FIRST + SECOND)
IN_DIRECTORIES = surviving(FIRST + SECOND + DELETED)


def expiries_at(node: Node, alive: list[Write]) -> dict[str, str]:
    return {write.key: node.json("--bucket", write.bucket, "get", write.key)["expires_at"]
            for write in alive if write.ttl}


def tombstones_at(node: Node) -> dict[str, object]:
    """Returns the node's own versions of the keys in DELETED."""
    return {write.key: node.json("--bucket", write.bucket, "local-get", node.name, write.key)["versions"]
            for write in DELETED}
