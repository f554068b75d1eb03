"""Real nodes with a past: keys that were written once, by lives that have long been closed, while the ring changes."""
import unittest

from processes import DONE, Cluster, change, dump, load, statistic, wait_converged, wait_joined, wait_until

CLOSED_WITHIN_S = 240


def age(cluster):
    """Two rolling restarts with writes in every life. Returns what was written."""
    written = {}
    for turn, node in enumerate(cluster.live() * 2):
        pairs = {f"turn{turn}:{i}": "cold" for i in range(200)}
        load(node, pairs.items())
        written |= pairs
        node.end()
        node.start()
        cluster.wait_all_up()
    wait_until(lambda: all(statistic(node, node, "lives.closed") > 0 for node in cluster.live()),
               "ended lives to be closed", CLOSED_WITHIN_S)
    return written


class ClosedLives(unittest.TestCase):
    def test_their_keys_are_news_to_whoever_comes_to_own_them(self):
        with Cluster(5) as cluster:
            n1 = cluster["n1"]
            written = age(cluster)
            change(n1, "leave n5")
            wait_joined(n1)
            self.assertEqual(cluster["n5"].process.wait(30), DONE)
            wait_converged(n1)
            self.assertEqual(len(dump(n1)), len(written))


if __name__ == "__main__":
    unittest.main()
