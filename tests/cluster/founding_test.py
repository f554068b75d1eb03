"""A node with an empty directory never starts a second cluster, and a client never uses two."""
import contextlib
import shutil
import signal
import unittest

from processes import (DONE, FAILED, FORBIDDEN, LONG, WAIT_S, WRONG_USE, Cluster, Node, change, free_ports, kvctl,
                       members, wait_converged, wait_joined, wait_until)


def wipe(node):
    node.end()
    shutil.rmtree(node.data)


class Bootstrap(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(Cluster(3))
        self.n1 = self.cluster["n1"]
        self.assertEqual(self.n1.kvctl("put", "greeting", "hello", "--w", "3").returncode, DONE)
        self.cluster_id = self.n1.identity()["cluster"]
        wipe(self.n1)
        self.n1.variables = {}

    def test_a_wiped_founder_stops_and_its_advice_works(self):
        code, said = self.n1.refused()
        self.assertEqual((code, self.n1.out()), (FORBIDDEN, b""), said)
        self.assertIn(f"belongs to cluster {self.cluster_id} and expects its member n1 at this address", said)

        self.n1.origin = ("--join", said.split("with --join ")[1].split()[0])
        self.n1.start()
        self.assertEqual(self.n1.kvctl("get", "greeting").stdout, b"hello")

    def test_a_founder_that_the_members_reach_later_stops_then(self):
        others = [self.cluster["n2"], self.cluster["n3"]]
        for node in others:
            node.end()
        # A container may come back under another host name, and be restarted.
        self.n1.name = "renamed"
        self.n1.start("--bootstrap-wait", "0s").end()
        self.n1.start()
        for node in others:
            node.start()

        self.assertEqual(self.n1.process.wait(WAIT_S), FORBIDDEN)
        self.assertIn("has founded a second cluster and stops serving", self.n1.err())
        code, said = self.n1.refused()
        self.assertEqual((code, self.n1.out()), (FORBIDDEN, b""), said)


class Explanations(unittest.TestCase):
    def test_a_node_logs_its_cluster_and_addresses_when_it_serves(self):
        with Node() as node:
            self.assertIn(f"cluster {node.identity()['cluster']}, peer {node.peer_address}, client {node.address},",
                          node.err())

    def test_a_joiner_is_told_which_voters_are_down(self):
        with Cluster(2) as cluster:
            n1, n2 = cluster["n1"], cluster["n2"]
            self.assertEqual(n1.kvctl("put", "greeting", "hello").returncode, DONE)
            wipe(n2)
            n2.launch()
            why = f"{n1.peer} is up but can't admit n2: a join needs 2 of the 2 voters, and these are down: n2"
            wait_until(lambda: why in n2.err(), "n2 to say why it can't join")


class BootstrapExpect(unittest.TestCase):
    def setUp(self):
        ports = free_ports(6)
        self.origin = ("--bootstrap-expect", "3", "--join", ",".join(f"127.0.0.1:{port}" for port in ports[:3]))
        self.nodes = [Node(name=f"n{i + 1}", origin=self.origin, peer=ports[i], client=ports[i + 3]) for i in range(3)]
        for node in self.nodes:
            self.addCleanup(node.__exit__)

    def test_the_same_flags_found_restart_and_rejoin(self):
        n1, n2, n3 = self.nodes
        n1.launch()
        n2.launch()
        wait_until(lambda: f"every address in --join must answer first ({n3.peer}" in n1.err(), "n1 to name n3")
        self.assertEqual((n1.out(), n2.out()), (b"", b""))
        n3.launch()
        for node in self.nodes:
            node.wait_ready()
        self.assertEqual(n1.kvctl("put", "greeting", "hello", "--w", "3").returncode, DONE)
        cluster_id = n1.identity()["cluster"]

        n2.end()
        n2.start()
        wipe(n1)
        n1.start()

        wait_converged(n1)
        self.assertEqual({node.identity()["cluster"] for node in self.nodes}, {cluster_id})
        self.assertEqual(set(members(n1)), {"n1", "n2", "n3"})
        self.assertTrue(n1.json("local-get", "n1", "greeting")["found"])

    def start_all(self):
        for node in [node.launch() for node in self.nodes]:
            node.wait_ready()
        self.assertEqual(self.nodes[0].kvctl("wait", "joined", "--members", "3").returncode, DONE)

    def test_a_node_that_was_greeted_while_it_joined_founds_only_on_purpose(self):
        n1, n2, n3 = self.nodes
        self.start_all()
        self.assertEqual(n1.kvctl("put", "greeting", "hello").returncode, DONE)
        wipe(n1)
        wipe(n2)
        n1.launch()
        wait_until((n1.data / "DISPUTED").exists, "n3 to greet n1")
        n1.end(signal.SIGKILL)
        wipe(n3)

        for node in self.nodes:
            node.launch()
        wait_until(lambda: "answers as a member. To rejoin" in n1.err(), "n1 to meet the empty nodes")
        self.assertIn("delete the file DISPUTED", n1.err())
        for node in self.nodes:
            self.assertEqual((node.end(), node.out()), (DONE, b""))

        (n1.data / "DISPUTED").unlink()
        self.start_all()
        self.assertEqual(n1.kvctl("scan").stdout, b"")

    @unittest.skipUnless(LONG, "for --long")
    def test_the_advice_after_a_forced_ring_keeps_the_nodes_that_rejoin(self):
        n1, n2, n3 = self.nodes
        self.start_all()
        self.assertEqual(n3.kvctl("put", "greeting", "hello", "--w", "3").returncode, DONE)
        wipe(n1)
        wipe(n2)
        n1.launch("--join-timeout", "10m")
        wait_until((n1.data / "DISPUTED").exists, "n3 to greet n1")
        force = ("ring", "force", "--lost", "n1,n2")
        wait_until(lambda: n3.kvctl(*force).stdout, "n1 and n2 to be down")

        self.assertRegex(n3.kvctl(*force, "--yes").stdout, b"by itself: don't remove it\nnext, run `kvctl health`")
        n1.wait_ready()
        wait_until(lambda: b"n2 was declared lost" in n3.kvctl("health").stdout, "only n2 to be lost")
        change(n3, "leave n2")

        wait_joined(n3)
        self.assertEqual(set(members(n3)), {"n1", "n3"})
        self.assertEqual(n1.kvctl("get", "greeting").stdout, b"hello")
        self.assertEqual((n1.data / "DISPUTED").read_text(), "")

    def test_waiting_ends_with_a_signal_or_a_time_out(self):
        n1 = self.nodes[0].launch()
        wait_until(lambda: "looks for a cluster" in n1.err(), "n1 to wait")
        self.assertEqual(n1.end(signal.SIGTERM), DONE)

        code, said = n1.refused("--bootstrap-timeout", "1500ms")
        self.assertEqual(code, FAILED)
        self.assertIn("--bootstrap-timeout has passed", said)

    def test_flags_that_cannot_work_are_refused(self):
        for flags, text in ((("--bootstrap-expect", "5"), "at least 4 other nodes in --join, which has 3"),
                            (("--bootstrap-expect", "0"), "must be 1 to 1000"),
                            (("--plan-only",), "can't be combined with --plan-only"),
                            (("--partitions", "100"), "power of two")):
            with self.subTest(flags=flags):
                code, said = self.nodes[0].refused(*flags)
                self.assertEqual(code, WRONG_USE)
                self.assertIn(text, said)


class TwoClusters(unittest.TestCase):
    def test_a_client_that_is_given_both_fails_and_names_them(self):
        with contextlib.ExitStack() as stack:
            nodes = [stack.enter_context(Node(name=name)) for name in ("x1", "y1")]

            answer = kvctl("--node", ",".join(node.address for node in nodes), "put", "k", "v")

            self.assertEqual(answer.returncode, FORBIDDEN)
            for node in nodes:
                self.assertIn(f"{node.name} at {node.address} belongs to cluster {node.identity()['cluster']}",
                              answer.stderr.decode())
                self.assertEqual(node.kvctl("scan").stdout, b"")


if __name__ == "__main__":
    unittest.main()
