"""Backups keep the definitions of indexes, and a restore builds them."""
import json
import unittest

from restoring import RestoreCase
from processes import Node, wait_until

KEYS = [f"k{n}" for n in range(30)]
VALUES = {key: json.dumps({"n": n}) for n, key in enumerate(KEYS)}


class IndexedBuckets(RestoreCase):
    def setUp(self) -> None:
        super().setUp()
        self.source, self.target = (self.enterContext(Node("--partitions", "16")) for _ in range(2))
        self.ctl(self.source, "bucket", "create", "b")
        for bucket in ("", "b"):
            self.fill(self.source, VALUES, bucket)
            self.ctl(self.source, "index", "create", bucket, "by-n", "--field", "n:number")

    def listed(self, bucket: str) -> list[str]:
        wait_until(lambda: all(index["members"][0]["ready"] for index in self.target.json("index", "list")["indexes"]),
                   "the builds")
        return self.ctl(self.target, "--bucket", bucket, "scan", "--index", "by-n").stdout.decode().split()

    def test_a_restore_builds_the_indexes_of_the_newest_backup(self) -> None:
        self.ctl(self.source, "index", "create", "b", "dropped", "--field", "x")
        self.back_up(self.source)
        self.ctl(self.source, "index", "drop", "b", "dropped")
        self.ctl(self.source, "index", "create", "b", "added", "--field", "x", "--field", "größe:number")
        manifest = json.loads((self.back_up(self.source) / "manifest.json").read_text())
        self.assertIn("parent", manifest)
        self.assertEqual(manifest["buckets"][1]["indexes"], {"added": ["x", "größe:number"], "by-n": ["n:number"]})

        self.restore(self.target, "--dry-run")
        self.assertEqual(self.target.json("index", "list")["indexes"], [])
        self.assertEqual(self.restore(self.target), {"written": 60})
        self.assertEqual(self.buckets(self.target), self.buckets(self.source))
        self.restore(self.target, "--bucket", "", "--into", "copy")
        for bucket in ("", "b", "copy"):
            self.assertEqual(self.listed(bucket), KEYS)

    def test_an_existing_bucket_gains_the_indexes_that_fit_and_keeps_its_own(self) -> None:
        for name in ("clash", "ninth"):
            self.ctl(self.source, "index", "create", "b", name, "--field", "x")
        self.back_up(self.source)
        self.ctl(self.target, "bucket", "create", "b")
        self.fill(self.target, {"own": '{"n": -1}'}, "b")
        own = ["clash", *"123456"]
        for name in own:
            self.ctl(self.target, "index", "create", "b", name, "--field", "y", "--no-wait")

        warnings = self.ctl(self.target, "restore", self.backups, "--mode", "missing").stderr
        self.assertIn("keeps its index 'clash' (y), which differs from the backup's (x)", warnings)
        self.assertIn("doesn't get the backup's index 'ninth' (x)", warnings)
        self.assertEqual(self.buckets(self.target)["b"]["indexes"], {**dict.fromkeys(own, ["y"]), "by-n": ["n:number"]})
        self.assertEqual(self.listed("b"), ["own", *KEYS])

    def test_a_cluster_with_all_its_indexes_still_gets_the_keys(self) -> None:
        self.back_up(self.source)
        for number in range(256):
            if number % 8 == 0:
                self.ctl(self.target, "bucket", "create", f"full{number // 8}")
            self.ctl(self.target, "index", "create", f"full{number // 8}", str(number), "--field", "x", "--no-wait")

        warnings = self.ctl(self.target, "restore", self.backups, "--bucket", "b").stderr

        self.assertIn("doesn't get the backup's index 'by-n' (n:number)", warnings)
        self.assertEqual(self.buckets(self.target)["b"]["indexes"], {})
        self.assertEqual(len(self.ctl(self.target, "--bucket", "b", "scan").stdout.split()), len(KEYS))


if __name__ == "__main__":
    unittest.main()
