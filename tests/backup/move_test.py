"""Moving to a cluster with another number of partitions, as docs/backup.md describes it."""
import os
import time
import unittest

from restoring import RestoreCase, numbered
from processes import LONG, WRONG_USE, Cluster, Node, wait_until

EXACT = ("--mode", "exact", "--yes")


class Move(RestoreCase):
    def test_only_the_changes_are_brought_over(self):
        old = self.enterContext(Node("--partitions", "64"))
        new = self.enterContext(Node("--partitions", "256"))
        buckets = {"plain": (), "accounts": ("--conflict", "consistent"), "dropped": ("--separator", ":")}
        for bucket, flags in buckets.items():
            self.ctl(old, "bucket", "create", bucket, *flags)
            self.fill(old, numbered(10), bucket)
        self.fill(old, numbered(1000))
        first = self.back_up(old).name
        self.restore(new)

        for bucket in ("plain", "accounts"):
            self.ctl(old, "--bucket", bucket, "put", "key:1", "changed")
            self.ctl(old, "--bucket", bucket, "del", "key:2")
        self.ctl(old, "bucket", "drop", "dropped", "--yes")
        self.back_up(old)
        self.ctl(old, "bucket", "create", "late")
        self.fill(old, {"cart": ["milk", "eggs"]}, "late")
        self.ctl(old, "put", "key:3", "brief", "--ttl", "2s")
        last = self.back_up(old).name
        wait_until(lambda: "key:3" not in self.values(old), "the expiry")

        for flags in (("--dry-run",), (), ()):
            self.assertEqual(self.restore(new, "--since", first, *EXACT, *flags), {"written": 3, "deleted": 3})
        self.compare(new, code=1)
        self.ctl(new, "bucket", "drop", "dropped", "--yes")
        self.compare(new)

        self.assertIn("needs --mode exact", self.refusal(new, "--since", first, code=WRONG_USE))
        self.assertIn("it is empty", self.refusal(new, "--since", "", *EXACT, code=WRONG_USE))
        for since in (last, self.back_up(old, "--full").name):
            self.assertIn("doesn't rest on", self.refusal(new, "--since", since, *EXACT, code=WRONG_USE))

    @unittest.skipUnless(LONG, "for --long")
    def test_a_million_keys(self):
        """Prints how long each step takes. The writers stop for the last backup and its restore."""
        def timed(what, step):
            start = time.monotonic()
            result = step()
            print(f"{what}: {time.monotonic() - start:.1f} s at load {os.getloadavg()[0]:.1f}", flush=True)
            return result

        old = self.enterContext(Cluster(3, ("--partitions", "256")))["n1"]
        new = self.enterContext(Cluster(3, ("--partitions", "4096")))["n1"]
        self.fill(old, numbered(1_000_000, value="v" * 93))
        first = timed("first backup", lambda: self.back_up(old, "--strict")).name
        timed("first restore", lambda: self.restore(new))
        self.fill(old, numbered(9000, value="w" * 93))
        self.ctl(old, "del", "--stdin", stdin="".join(f"key:{i}\n" for i in range(9000, 10_000)).encode())

        timed("last backup", lambda: self.back_up(old, "--strict"))
        counts = timed("last restore", lambda: self.restore(new, "--since", first, *EXACT))
        self.assertEqual(counts, {"written": 9000, "deleted": 1000})
        self.assertIn(b"999000 keys equal", timed("comparison", lambda: self.compare(new)).stdout)


if __name__ == "__main__":
    unittest.main()
