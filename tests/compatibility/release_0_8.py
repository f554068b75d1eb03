"""Describes the two archives that make_release_0_8.py writes with release 0.8.0. release_0_8_test.py opens them.

release_0_8.tar.xz was made by the steps that release_0_6.py lists, and has the same keys. Its saved bucket maps have
format 2, which counts the unclear records.

release_0_8_values.tar.xz has the values that 0.7.0 did not store, in the directories of three nodes and in a backup. It
was also written with the clocks set to 2012.

1. The values in LARGE, the large hash and the values in RENEWED were written. All nodes compacted, which moved the
   large ones into blob files.
2. The keys in RENEWED got their new expiries, and the values in LARGE_LATER were written. The backup was made.
3. n1 and n3 were stopped. n2 was killed, so the writes of the second step are only in its RocksDB log.
"""
import pathlib
from typing import NamedTuple

from release_0_6 import LONG_TTL, NODES, SHORT_TTL

ARCHIVE = pathlib.Path(__file__).with_name("release_0_8.tar.xz")
VALUES_ARCHIVE = ARCHIVE.with_name("release_0_8_values.tar.xz")
RECORDED = ARCHIVE.with_name("release_0_8.json")  # what 0.8.0 reported before the nodes ended

PORTS = list(range(30_420, 30_420 + 2 * NODES))
VALUES_PORTS = list(range(30_430, 30_430 + 2 * NODES))

VALUES_BUCKETS = {"bank": ("--conflict", "consistent"), "sessions": ("--conflict", "lww")}

# From 32 KiB on, a value lies in a blob file.
LARGE = {"large": "0123456789" * 4_000, "larger": "abcdefg" * 300_000, "overwritten": "old" * 20_000}
LARGE_LATER = {"overwritten": "new" * 20_000}
# 0.7.0 allowed 10,000 entries.
LARGE_HASH = {f"field:{number:05}": str(number) for number in range(12_000)}

Operation = dict[str, object]
LENGTHEN: Operation = {"op": "expire", "ttl": LONG_TTL}
SHORTEN: Operation = {"op": "expire", "ttl": SHORT_TTL}
PERSIST: Operation = {"op": "persist"}


class Renewed(NamedTuple):
    """A key that is written with `first_ttl`, and whose expiry `renewal` then changes."""

    bucket: str
    key: str
    values: list[str]  # as a get shows them; several values are siblings
    made_by: Operation | None = None  # Without it, each value is put.
    first_ttl: str = SHORT_TTL
    renewal: Operation = LENGTHEN


RENEWED = [
    Renewed("", "string", ["text"]),
    Renewed("", "persisted", ["text"], renewal=PERSIST),
    Renewed("", "shortened", ["text"], first_ttl=LONG_TTL, renewal=SHORTEN),
    Renewed("", "siblings", ["one", "two"]),
    Renewed("", "large-string", ["renewed" * 10_000]),
    Renewed("", "counter", ["5"], made_by={"op": "incr", "by": 5}),
    Renewed("", "hash", ['{"name":"Ada"}'], made_by={"op": "hset", "field": "name", "value": "Ada"}),
    Renewed("", "set", ['["red"]'], made_by={"op": "sadd", "member": "red"}),
    Renewed("bank", "lease", ["held"]),
    Renewed("sessions", "session", ["token"]),
]
