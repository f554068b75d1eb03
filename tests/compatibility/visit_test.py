"""An old release runs for a while on a directory of today's kvnode, and then today's kvnode comes back.

A clean stop saves the bucket map (docs/internals/storage.md#the-bucket-map). 0.5.0 doesn't know the map, and leaves it
in the store while it changes the keys. The stale map must never hide a key or falsify a count. 0.6.0 reads the
map, and saves its own.

Run by hand: RINGKV_LONG=1 PYTHONPATH=tests/cluster:tests/backup python3 tests/compatibility/visit_test.py
"""
import json
import signal
import time
import unittest

from backups import ctl, delete, fill
from listings import listed, wait_for_erasure, wait_for_usage
from old_release import NEW, V0_5, V0_6, program
from processes import DONE, LONG, Node, wait_until

# There are few keys for this many partitions. The visit therefore leaves some partitions unchanged, and puts keys into
# others that had no key of their bucket.
PARTITIONS = 64
SHORT_TTL_S = 6  # These keys should outlast the visit. If a slow machine erases them earlier, the test still passes.
INDEX = "by-n"
SKIPPED = "text"  # a key whose value the index can't list


def numbered(first: int, end: int) -> dict[str, str]:
    return {f"k{number}": json.dumps({"n": number}) for number in range(first, end)}


@unittest.skipUnless(LONG, "for --long")
class VisitBy050(unittest.TestCase):
    maxDiff = None
    visitor = V0_5

    def setUp(self) -> None:
        self.node = self.enterContext(Node("--partitions", str(PARTITIONS), http=True))
        self.values: dict[str, dict[str, str]] = {"": {}}  # by bucket, without the keys that expire during the test
        self.all_expired_at = time.time()

    def test_no_key_is_hidden_after_a_visit_that_ends_cleanly(self) -> None:
        self.check_visit(signal.SIGTERM)

    def test_no_key_is_hidden_after_a_visit_that_is_killed(self) -> None:
        self.check_visit(signal.SIGKILL)

    def check_visit(self, ending: signal.Signals) -> None:
        self.write_before_the_visit()
        self.end(signal.SIGTERM)
        self.start(self.visitor)
        self.write_during_the_visit()
        self.end(ending)
        time.sleep(max(0, self.all_expired_at - time.time()))

        self.start(NEW)
        self.check_keys()
        # The map that this stop saves must be right too.
        self.end(signal.SIGTERM)
        self.start(NEW)
        self.check_keys()

    def write_before_the_visit(self) -> None:
        for bucket in ("issues", "sessions", "untouched", "emptied", "filled"):
            self.create(bucket)
        ctl(self.node, "index", "create", "issues", INDEX, "--field", "n:number")
        for bucket in ("", "issues", "untouched"):
            self.put(bucket, numbered(0, 12))
        self.put("issues", {SKIPPED: "not JSON"})
        self.put("emptied", numbered(0, 3))
        self.put_expiring("sessions", numbered(0, 6), ttl_s=86_400)
        wait_for_usage(self.node, self.counts())  # The map is then complete, so the stop can save it.
        self.put_expiring("sessions", numbered(100, 106), ttl_s=SHORT_TTL_S)

    def write_during_the_visit(self) -> None:
        self.create("added")
        for bucket in ("", "issues", "filled", "added"):
            self.put(bucket, numbered(20, 27))
        self.put("issues", {"k5": json.dumps({"n": 50})})
        self.put_expiring("sessions", numbered(20, 24), ttl_s=86_400)
        for bucket in ("", "issues", "sessions", "emptied"):
            self.delete(bucket, list(numbered(0, 3)))
        # Only "sessions" had expiring keys when the map was saved.
        for bucket in ("sessions", "issues", "added"):
            self.put_expiring(bucket, numbered(200, 203), ttl_s=SHORT_TTL_S)

    def check_keys(self) -> None:
        """The scans come first and are not repeated, because they must be right while the node still counts."""
        self.check_scans()
        wait_for_erasure(self.node, keys=sum(self.counts().values()), expiring=self.counts()["sessions"])
        wait_for_usage(self.node, self.counts())
        self.check_scans()
        self.wait_for_index_count()

    def check_scans(self) -> None:
        self.assertEqual({bucket: sorted(listed(self.node, bucket)) for bucket in self.values},
                         {bucket: sorted(values) for bucket, values in self.values.items()})
        numbers = {key: json.loads(value)["n"] for key, value in self.values["issues"].items() if key != SKIPPED}
        self.assertEqual(listed(self.node, "issues", "--index", INDEX), sorted(numbers, key=numbers.__getitem__))

    def wait_for_index_count(self) -> None:
        """The count is that of the bucket, so it includes the skipped key."""
        expected = self.counts()["issues"]
        wait_until(lambda: self.node.json("index", "list")["indexes"][0]["members"][0]["keys"] == expected,
                   f"`kvctl index list` to show {expected} keys")

    def counts(self) -> dict[str, int]:
        return {bucket: len(values) for bucket, values in self.values.items()}

    def start(self, version: str) -> None:
        self.node.program = program("kvnode", version)
        self.node.start()

    def end(self, how: signal.Signals) -> None:
        self.assertEqual(self.node.end(how), DONE if how == signal.SIGTERM else -how, self.node.err())

    def create(self, bucket: str) -> None:
        ctl(self.node, "bucket", "create", bucket)
        self.values[bucket] = {}

    def put(self, bucket: str, values: dict[str, str]) -> None:
        fill(self.node, values, bucket)
        self.values[bucket] |= values

    def put_expiring(self, bucket: str, values: dict[str, str], ttl_s: int) -> None:
        for key, value in values.items():
            ctl(self.node, "--bucket", bucket, "put", key, value, "--ttl", f"{ttl_s}s")
        if ttl_s == SHORT_TTL_S:
            self.all_expired_at = time.time() + ttl_s
        else:
            self.values[bucket] |= values

    def delete(self, bucket: str, keys: list[str]) -> None:
        delete(self.node, keys, bucket)
        for key in keys:
            del self.values[bucket][key]


class VisitBy060(VisitBy050):
    visitor = V0_6


if __name__ == "__main__":
    unittest.main()
