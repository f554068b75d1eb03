"""Real nodes and keys whose siblings weigh as much as is allowed, and more."""
import os
import unittest

from processes import DONE, Cluster, wait_converged, wait_hints_drained, wait_until

VALUE_BYTES_MAX = 16 << 20


class LargeRecords(unittest.TestCase):
    def put_siblings(self, node, sizes):
        for size in sizes:
            answer = node.kvctl("put", "k", "-", "--context", "", "--w", "1", "--timeout", "30s", stdin=os.urandom(size))
            self.assertEqual(answer.returncode, DONE, answer.stderr)

    def test_the_largest_that_a_put_may_make_reaches_all_owners(self):
        with Cluster(3) as cluster:
            self.put_siblings(cluster["n1"], [VALUE_BYTES_MAX] * 3 + [VALUE_BYTES_MAX - len("k")])
            wait_converged(cluster["n1"])

    def test_one_that_merges_have_made_too_large_to_travel_is_named_and_can_be_replaced(self):
        with Cluster(2) as cluster:
            n1, n2 = cluster["n1"], cluster["n2"]
            self.assertEqual(n1.kvctl("put", "opens", "the ring").returncode, DONE)
            for alone, away in ((n1, n2), (n2, n1)):
                away.end()
                if alone.process.poll() is not None:
                    alone.start()
                self.put_siblings(alone, [VALUE_BYTES_MAX] * 3)
            n1.start()
            cluster.wait_all_up()
            wait_hints_drained(n1)

            wait_until(lambda: b"key 'k' holds 96" in n1.kvctl("dump", "--timeout", "30s").stderr, "n1 to merge it")
            n3 = cluster.add(3).start()
            wait_until(lambda: "key 'k' holds 96" in str(n3.json("lag")), "the joiner to name it")
            self.assertEqual(n1.kvctl("put", "k", "small", "--timeout", "30s").returncode, DONE)
            wait_converged(n1)
            self.assertEqual(n3.kvctl("get", "k").stdout, b"small")


if __name__ == "__main__":
    unittest.main()
