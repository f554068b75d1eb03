"""Describes release_0_5.tar.xz, which release 0.5.0 wrote. release_0_5_test.py opens it.

The archive has the directories of three nodes, and a backup. It was written with the clocks set to 2012, so the keys
in EXPIRED were alive then, and have expired at any date on which the test runs. After the backup, n3 was stopped and
the keys in DELETED were deleted. n1 and n2 have their tombstones, n1 has hints for n3, and n3 still has the values.
Then n1 was stopped, and n2 was killed.
"""
import json
import pathlib

ARCHIVE = pathlib.Path(__file__).with_name("release_0_5.tar.xz")
RECORDED = ARCHIVE.with_name("release_0_5.json")  # what 0.5.0 reported before the last two nodes ended

NODES = 3
PORTS = list(range(30_250, 30_250 + 2 * NODES))

BUCKETS = {"issues": (), "mail": ("--separator", "/"), "sessions": ("--conflict", "lww"), "unused": ()}
INDEX = "by-n"  # of the bucket "issues"
SKIPPED = "issue:text"  # Its value is not JSON.


def issue(number: int) -> str:
    """The index lists the highest number first, so its order is not that of the keys."""
    return json.dumps({"n": -number})


# These three map each bucket to its keys and values.
WITHOUT_EXPIRY = {"": {f"plain:{i}": f"value {i}" for i in range(20)},
                  "issues": {**{f"issue:{i}": issue(i) for i in range(0, 40, 2)}, SKIPPED: "text"},
                  "mail": {f"ada/{i:02}": f"letter {i}" for i in range(12)}}
EXPIRED = {"issues": {f"issue:{i}": issue(i) for i in (5, 15)},
           "sessions": {f"expired:{i}": "token" for i in range(8)}}
LASTING = {"issues": {"issue:7": issue(7)}, "sessions": {f"lasting:{i}": "token" for i in range(8)}}
EXPIRED_TTL, LASTING_TTL = "1d", "36500d"
DELETED = {"": ["plain:3", "plain:11"], "issues": ["issue:8", "issue:36"], "mail": ["ada/09"]}

# 0.5.0 has read the first page of each scan. A scan is a bucket and the parameters that kvctl and HTTP share.
SCANS: dict[str, tuple[str, dict[str, str]]] = {
    "plain": ("", {}), "expiring": ("sessions", {}), "group": ("mail", {"prefix": "ada/"}),
    "index": ("issues", {"index": INDEX})}
PAGE_KEYS = 5


def flags_of(parameters: dict[str, str]) -> list[str]:
    return [f"--{name}={value}" for name, value in parameters.items()]


def backed_up(bucket: str) -> dict[str, str]:
    """Returns the values of the backup that have not expired."""
    return {**WITHOUT_EXPIRY.get(bucket, {}), **LASTING.get(bucket, {})}


def alive(bucket: str) -> dict[str, str]:
    """Returns the values of the directories that have neither expired nor been deleted."""
    return {key: value for key, value in backed_up(bucket).items() if key not in DELETED.get(bucket, ())}
