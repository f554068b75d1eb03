"""A node dies while it is being filled. The advice that the cluster then gives must work."""
import signal
import unittest

from processes import DONE, Cluster, change, load, members, wait_until


class DeadJoiner(unittest.TestCase):
    def check_advice(self, site):
        cluster = self.enterContext(Cluster(1, flags=("--partitions", "16")))
        n1 = cluster["n1"]
        load(n1, [(f"key{number}", "v" * 1000) for number in range(1000)])
        self.assertEqual(n1.kvctl("throttle", "1KiB").returncode, DONE)
        n2 = cluster.launch_waiting(2, site)
        change(n1, "join n2", *(() if site else ("replicas 2",)))
        n2.wait_ready().end(signal.SIGKILL)
        cluster.wait_for({"n1": "up", "n2": "down"})

        self.assertIn(b"undo the join with `kvctl plan cancel`", n1.kvctl("health").stdout)
        for refused in ("ring force --lost n2", "plan leave n2 --force"):
            self.assertIn(b"plan cancel`", n1.kvctl(*refused.split()).stderr)
        self.assertEqual(n1.kvctl("plan", "cancel").returncode, DONE)

        self.assertEqual(set(members(n1)), {"n1"})
        wait_until(lambda: n1.kvctl("put", "key", "value").returncode == DONE, "a put to succeed")

    def test_in_a_new_site(self):
        self.check_advice("us")

    def test_in_the_same_site(self):
        self.check_advice(None)


if __name__ == "__main__":
    unittest.main()
