"""Real nodes that die and come back are still one cluster, with all that it has acknowledged."""
import signal
import unittest

from processes import DONE, Cluster, wait_until

KEYS = [f"key:{i}" for i in range(60)]


def put_all(node, value, keys=KEYS):
    for key in keys:
        answer = node.kvctl("put", key, value + key)
        assert answer.returncode == DONE, (key, answer.stderr)


class Founder(unittest.TestCase):
    def test_two_nodes_join_while_the_founder_dies(self):
        cluster = Cluster(5)
        self.addCleanup(cluster.__exit__)
        for number in (1, 2, 3):
            cluster.add(number).start()
        joiners = [cluster.add(number).launch() for number in (4, 5)]
        self.assertEqual(cluster["n1"].end(signal.SIGKILL), -signal.SIGKILL)
        for joiner in joiners:
            joiner.wait_ready()
        cluster.wait_for({"n1": "down", "n2": "up", "n3": "up", "n4": "up", "n5": "up"})
        cluster["n1"].start()
        cluster.wait_all_up()
        self.assertEqual(len(cluster.ring_digests()), 1)


class Restart(unittest.TestCase):
    # Row B23.
    def test_a_node_that_comes_back_on_other_ports_is_one_member_with_a_new_address(self):
        with Cluster(3) as cluster:
            put_all(cluster["n1"], "v")
            node = cluster["n3"]
            before = cluster["n1"].json("ring")["digest"]
            self.assertEqual(node.end(signal.SIGKILL), -signal.SIGKILL)
            old = node.peer
            node.peer, node.client = (f"127.0.0.1:{port}" for port in cluster.ports[6:8])
            node.start()
            for other in ("n1", "n2"):
                def addresses():
                    members = cluster[other].json("status")["members"]
                    return [(m["state"], m["peer"], m["client"]) for m in members if m["name"] == "n3"]
                wait_until(lambda: addresses() == [("up", node.peer, node.client)], f"n3's new address at {other}", 30)
            self.assertNotEqual(old, node.peer)
            self.assertEqual(cluster["n1"].json("ring")["digest"], before)
            for key in KEYS:
                self.assertEqual(node.kvctl("get", key).stdout, b"v" + key.encode())

    def test_all_come_back_on_other_ports_and_the_founder_who_has_no_seeds_last(self):
        with Cluster(3, spare=3) as cluster:
            for node in cluster.nodes.values():
                node.end(signal.SIGKILL)
            for i, node in enumerate(cluster.nodes.values()):
                node.peer, node.client = (f"127.0.0.1:{port}" for port in cluster.ports[6 + 2 * i:8 + 2 * i])
            for name in ("n2", "n3"):
                cluster[name].origin = ("--join", cluster.peers())
                cluster[name].start()
            cluster.wait_for({"n1": "down", "n2": "up", "n3": "up"})
            cluster["n1"].start()
            cluster.wait_all_up()

    def test_all_nodes_killed_at_once_come_back_with_all_that_was_acknowledged(self):
        with Cluster(3) as cluster:
            put_all(cluster["n2"], "v")
            before = cluster["n1"].kvctl("dump").stdout
            for node in cluster.nodes.values():
                node.process.kill()
            for node in cluster.nodes.values():
                node.process.wait(60)
                node.start()
            cluster.wait_all_up()
            wait_until(lambda: cluster["n3"].kvctl("dump").stdout == before, "the same dump", 30)
            self.assertEqual(len(before.splitlines()), len(KEYS))


if __name__ == "__main__":
    unittest.main()
