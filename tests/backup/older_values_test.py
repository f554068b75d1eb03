"""A restore that succeeds leaves no older value, wherever the cluster has kept it."""
import signal
import unittest

from restoring import RestoreCase, numbered
from processes import FAILED, HINTS_OFF, ROUNDS_OFF, Cluster, wait_converged, wait_joined

SAVED = numbered(200)
NEWER = numbered(200, value="newer")


class OlderValues(RestoreCase):
    def start_cluster(self, nodes, *bucket_flags, flags=()):
        """Backs up SAVED in the bucket b."""
        self.cluster = self.enterContext(Cluster(nodes, spare=0, flags=("--partitions", "16", *flags)))
        self.node = self.cluster["n1"]
        wait_joined(self.node)
        self.ctl(self.node, "bucket", "create", "b", *bucket_flags)
        self.write(SAVED)
        wait_converged(self.node)
        self.back_up(self.node)

    def write(self, pairs):
        self.fill(self.node, pairs, "b")

    def stop(self, *names):
        for name in names:
            self.cluster[name].end(signal.SIGKILL)
        self.cluster.wait_for({name: "down" if name in names else "up" for name in self.cluster.states(self.node)},
                              self.cluster.live())

    def start_again(self, *names):
        for name in names:
            self.cluster[name].launch()
        self.cluster.wait_all_up()

    def expect_in_the_end(self, pairs):
        self.ctl(self.node, "repair")
        wait_converged(self.node)
        self.assertTrue(self.values(self.node, "b") == pairs)

    def test_a_small_r_does_not_matter(self):
        self.start_cluster(3, "--r", "1", "--w", "2", flags=(*HINTS_OFF, *ROUNDS_OFF))
        self.stop("n3")
        self.write({**NEWER, **numbered(50, prefix="extra")})
        self.start_again("n3")

        self.assertEqual(self.restore(self.node, "--mode", "exact", "--yes"), {"written": 200, "deleted": 50})

        self.expect_in_the_end(SAVED)

    def test_a_value_that_only_one_owner_holds_is_replaced(self):
        self.start_cluster(3, "--r", "1", "--w", "1", flags=(*HINTS_OFF, *ROUNDS_OFF))
        self.stop("n2", "n3")
        self.write(NEWER)
        self.start_again("n2", "n3")
        self.ctl(self.node, "bucket", "set", "b", "--w", "2")

        self.assertEqual(self.restore(self.node, "--mode", "overwrite"), {"written": 200})

        self.expect_in_the_end(SAVED)

    def test_mode_missing_keeps_a_key_that_a_small_r_would_miss(self):
        self.start_cluster(3, "--r", "1", "--w", "2", flags=(*HINTS_OFF, *ROUNDS_OFF))
        self.ctl(self.node, "bucket", "drop", "b", "--yes")
        self.ctl(self.node, "bucket", "create", "b", "--r", "1", "--w", "2")
        self.stop("n3")
        self.write(NEWER)
        self.start_again("n3")

        # So few keys are read singly.
        self.assertEqual(self.restore(self.node, "--mode", "missing", "--prefix", "key:2"), {"skipped": 11})

        self.expect_in_the_end(NEWER)

    def test_too_few_owners_fail_the_restore_although_it_writes_all_keys(self):
        self.start_cluster(3, "--r", "1", "--w", "1")
        self.write(NEWER)
        wait_converged(self.node)
        self.stop("n3")

        answer = self.ctl(self.node, "--timeout", "2s", "restore", self.backups, "--mode", "overwrite", code=FAILED)

        self.assertIn("too few owners have answered for 200 keys", answer.stderr)
        self.assertIn(b"200 keys written", answer.stdout)
        self.assertIn("too few members are up", self.compare(self.node, code=FAILED).stderr)
        self.assertEqual(self.restore(self.node, "--bucket", "b", "--into", "new"), {"written": 200})
        self.start_again("n3")
        self.restore(self.node, "--mode", "overwrite")
        self.expect_in_the_end(SAVED)

    def test_mode_missing_writes_no_key_that_may_lie_on_an_owner_that_is_down(self):
        self.start_cluster(3, "--r", "1", "--w", "1")
        self.ctl(self.node, "--bucket", "b", "del", "key:199")
        wait_converged(self.node)
        self.stop("n3")

        answer = self.ctl(self.node, "--timeout", "1s", "restore", self.backups, "--mode", "missing", "--prefix",
                          "key:199", code=FAILED)

        self.assertIn(b"0 keys written, 1 failed", answer.stdout)

    def test_hints_that_remain_fail_the_restore_and_those_that_can_be_delivered_are_awaited(self):
        self.start_cluster(4, "--w", "3")
        self.stop("n4")
        self.write(NEWER)
        self.ctl(self.node, "bucket", "set", "b", "--w", "2")

        self.assertRegex(self.refusal(self.node, "--mode", "overwrite", code=FAILED),
                         r"\d+ hints had not been delivered")

        self.start_again("n4")
        self.restore(self.node, "--mode", "overwrite")
        self.expect_in_the_end(SAVED)


if __name__ == "__main__":
    unittest.main()
