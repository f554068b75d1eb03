"""/readyz?caught_up=true, through restarts, outages and ring changes."""
import signal
import unittest

from clients import Clients, Counting, routed
from processes import (HINTS_OFF, LONG, ROUNDS_OFF, Cluster, change, delay_sites, load, statistic, transfers_held_back,
                       wait_until)
from support import request

SMALL = ("--partitions", "64")
PAIRS = [(f"key{number}", "v" * 1000) for number in range(1000)]


def probe(node):
    return request(node, "GET", "/readyz?caught_up=true")


def wait_caught_up(*nodes):
    for node in nodes:
        wait_until(lambda: probe(node).status == 200, f"{node.name} to catch up")


class CaughtUp(unittest.TestCase):
    def test_a_restarted_node_has_what_it_missed_and_stays_ready_when_the_others_fail(self):
        with Cluster(3, (*SMALL, *HINTS_OFF, *ROUNDS_OFF), http=True) as cluster:
            n1, n2, n3 = cluster.live()
            wait_caught_up(n1, n2, n3)
            self.assertEqual(request(n1, "GET", "/readyz?caught_up=true&quorum=true").json, {"ready": True})
            self.assertEqual(request(n1, "GET", "/readyz?caught_up=maybe").status, 400)
            n3.end()
            load(n1, PAIRS)

            n3.start()
            self.assertEqual(request(n3, "GET", "/readyz").status, 200)
            self.assertEqual(probe(n3).status, 503, "without an interval, the first probe starts the rounds")
            wait_caught_up(n3)
            self.assertEqual(statistic(n3, n3, "store.keys"), len(PAIRS))

            n1.end(signal.SIGKILL)
            n2.end(signal.SIGKILL)
            wait_until(lambda: request(n3, "GET", "/readyz?caught_up=true&quorum=true").status == 503, "no quorum")
            self.assertEqual(probe(n3).json, {"ready": True})

    def test_a_joiner_waits_for_its_data_and_a_ring_change_leaves_the_others_ready(self):
        with Cluster(2, SMALL, http=True) as cluster:
            n1, n2 = cluster.live()
            load(n1, PAIRS)
            wait_caught_up(n1, n2)
            with transfers_held_back(n1):
                n3 = cluster.add(3).start()
                wait_until(lambda: len(probe(n3).json["reasons"]) > 1, "both reasons")
                self.assertRegex(probe(n3).json["reasons"][0], r"^n3 is still fetching \d+ of its partitions")
                self.assertRegex(probe(n3).json["reasons"][1], "^n3 has not finished a round of anti-entropy with n")
                self.assertEqual([probe(node).status for node in (n1, n2)], [200, 200])
            wait_caught_up(n3)
            self.assertEqual(statistic(n3, n3, "store.keys"), len(PAIRS))

    @unittest.skipUnless(LONG, "for --long")
    def test_a_node_that_takes_over_from_a_leaving_one_stays_ready(self):
        with Cluster(4, SMALL, http=True) as cluster:
            n1 = cluster["n1"]
            load(n1, PAIRS)
            wait_caught_up(*cluster.live())
            with transfers_held_back(n1):
                change(n1, "leave n4")
                wait_until(lambda: n1.json("status")["members"][0]["incomplete_partitions"] > 0, "n1 to take over")
                self.assertEqual(probe(n1).status, 200)

    @unittest.skipUnless(LONG, "for --long")
    def test_a_rolling_restart_of_two_distant_sites_ends_under_load(self):
        with Cluster(6, SMALL, http=True, sites=2) as cluster:
            first = cluster["n1"]
            load(first, PAIRS)
            delay_sites(cluster, 40)
            with Clients(*[routed(cluster.live())] * 4) as clients, Counting(clients) as writes:
                for node in cluster.live()[1:]:
                    node.end()
                    node.start()
                    delay_sites(cluster, 40)
                    wait_caught_up(node)
            self.assertGreater(writes.acknowledged, 0)


if __name__ == "__main__":
    unittest.main()
