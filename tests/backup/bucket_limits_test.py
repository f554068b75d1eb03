"""Backups keep a bucket's size limit, and the limit doesn't stop a restore."""
import unittest

from restoring import RestoreCase, numbered
from processes import WRONG_USE, Node, wait_until


class LimitedBuckets(RestoreCase):
    def test_a_restore_brings_the_limit_back_and_also_writes_to_a_full_bucket(self) -> None:
        source, target = (self.enterContext(Node("--partitions", "16")) for _ in range(2))
        for name in ("siblings", "consistent"):
            self.ctl(source, "bucket", "create", name, "--conflict", name)
            self.fill(source, numbered(50), name)
            self.ctl(source, "bucket", "set", name, "--max-size", "10")
        self.back_up(source)

        self.assertEqual(self.restore(target, "--prefix", "key:1"), {"written": 22})
        self.assertEqual(self.buckets(target), self.buckets(source))
        for name in ("siblings", "consistent"):
            wait_until(lambda: f"'{name}' has reached" in str(target.json("health")), name)
            self.ctl(target, "--bucket", name, "put", "new", "v", code=WRONG_USE)

        self.assertEqual(self.restore(target, "--mode", "missing"), {"written": 78, "skipped": 22})
        self.compare(target)


if __name__ == "__main__":
    unittest.main()
