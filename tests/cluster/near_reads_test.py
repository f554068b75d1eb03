"""Gets with r below a majority, on real nodes: their answer, their flag, the exit code, the metric and the repair."""
import unittest

from processes import DONE, HINTS_OFF, NOT_FOUND, ROUNDS_OFF, Cluster, statistic, wait_joined, wait_until


class NearReads(unittest.TestCase):
    def done(self, answer):
        self.assertEqual((answer.returncode, answer.stderr), (DONE, b""))
        return answer.stdout

    def test_are_unconfirmed_succeed_and_are_not_counted(self):
        with Cluster(3, flags=("--partitions", "16")) as cluster:
            n1 = cluster["n1"]
            wait_joined(n1)
            self.done(n1.kvctl("bucket", "create", "fast", "--r", "1"))
            for bucket in ((), ("--bucket", "fast")):
                self.done(n1.kvctl(*bucket, "put", "k", "v", "--w", "3"))

            self.assertEqual(self.done(n1.kvctl("get", "k", "--r", "1")), b"v")
            self.assertEqual(self.done(n1.kvctl("--bucket", "fast", "get", "k")), b"v")
            self.assertEqual(n1.kvctl("get", "absent", "--r", "1").returncode, NOT_FOUND)
            self.assertIs(n1.json("get", "k", "--r", "1")["unconfirmed"], True)
            self.assertIs(n1.json("--bucket", "fast", "get", "k")["unconfirmed"], True)
            self.assertNotIn("unconfirmed", n1.json("get", "k"))
            self.assertNotIn("unconfirmed", n1.json("--bucket", "fast", "get", "k", "--r", "2"))
            self.assertEqual([statistic(n1, node, "get.unconfirmed") for node in cluster.live()], [0, 0, 0])

    def test_repair_the_copy_that_was_missed(self):
        with Cluster(3, flags=("--partitions", "16", *HINTS_OFF, *ROUNDS_OFF)) as cluster:
            n1, n3 = cluster["n1"], cluster["n3"]
            wait_joined(n1)
            self.done(n1.kvctl("bucket", "create", "fast", "--r", "1"))
            self.done(n1.kvctl("--bucket", "fast", "put", "first", "v", "--w", "3"))
            n3.end()
            self.done(n1.kvctl("--bucket", "fast", "put", "k", "v"))
            n3.start()
            cluster.wait_all_up()

            def is_held():
                return n3.json("--bucket", "fast", "local-get", "n3", "k")["found"]

            def is_repaired():
                n3.kvctl("--bucket", "fast", "get", "k")
                return is_held()

            self.assertFalse(is_held())
            wait_until(is_repaired, "n3 to be repaired")


if __name__ == "__main__":
    unittest.main()
