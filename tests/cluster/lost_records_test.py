"""Records vanish from one node's database without any checksum failing. The loss must not reach the other owners."""
import contextlib
import hashlib
import shutil
import signal
import unittest

from processes import DONE, FAILED, Cluster, dump, load, statistic, wait_converged, wait_until
from stored_families import edited_family

KEYS = 300
LOST = 100
EXPECTED = {f"k{i}": {f"v{i}"} for i in range(KEYS)}


def erase_records(database, keys):
    """Deletes these keys of the default bucket from the `data` family."""
    with edited_family(database, "data") as write:
        for key in keys:
            write("delete", hashlib.sha1(key.encode()).digest()[:8] + b"\0" + key.encode())


def ask(node, *words):
    """Asks again while the node is unavailable, as it is while it reopens its store."""
    answers = []

    def is_answered():
        answers.append(node.kvctl(*words))
        return answers[-1].returncode != FAILED

    wait_until(is_answered, f"an answer to {words}")
    return answers[-1]


class LostRecords(unittest.TestCase):
    @contextlib.contextmanager
    def cluster_with_loss_on_n1(self):
        """Afterwards n1 must have noticed its loss, and all three nodes must hold everything."""
        with Cluster(3, flags=("--partitions", "64")) as cluster:
            n1 = cluster["n1"]
            load(n1, ((f"k{i}", f"v{i}") for i in range(KEYS)))
            wait_converged(n1)
            self.assertEqual(n1.end(), 0)
            erase_records(n1.data / "db", [f"k{i}" for i in range(LOST)])
            n1.start()
            cluster.wait_all_up()
            self.assertFalse(n1.json("local-get", "n1", "k0")["found"])
            yield cluster
            ask(n1, "status")
            cluster.wait_all_up()
            wait_converged(cluster["n2"])
            self.assertEqual([statistic(n1, node, "store.keys") for node in cluster.live()], [KEYS] * 3)
            self.assertIn("don't match their hashes: fetching the data from the other owners", n1.err())
            self.assertEqual(n1.kvctl("scrub").returncode, DONE)
            self.assertEqual(dump(n1), EXPECTED)

    def test_a_quorum_read_through_that_node_finds_the_value(self):
        with self.cluster_with_loss_on_n1() as cluster:
            for i in range(0, LOST, 10):
                answer = ask(cluster["n1"], "get", f"k{i}", "--r", "2")
                self.assertEqual((answer.returncode, answer.stdout), (DONE, f"v{i}".encode()), answer.stderr)

    def test_a_scan_through_that_node_lists_all_keys(self):
        with self.cluster_with_loss_on_n1() as cluster:
            self.assertEqual(set(ask(cluster["n1"], "scan").stdout.decode().split()), set(EXPECTED))

    def test_a_wiped_node_that_refills_from_that_node_does_not_inherit_the_loss(self):
        with self.cluster_with_loss_on_n1() as cluster:
            n3 = cluster["n3"]
            n3.end(signal.SIGKILL)
            cluster.wait_for({"n1": "up", "n2": "up", "n3": "down"})
            shutil.rmtree(n3.data)
            self.assertEqual(cluster["n2"].kvctl("fault", "delay", "n2", "n3", "100").returncode, DONE)
            n3.start()


if __name__ == "__main__":
    unittest.main()
