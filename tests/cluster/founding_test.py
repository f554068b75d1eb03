"""A node with an empty directory never starts a second cluster, and a client never uses two."""
import contextlib
import json
import shutil
import signal
import socket
import unittest
import urllib.error
import urllib.request

from processes import (DONE, FAILED, FORBIDDEN, LONG, NOT_FOUND, WAIT_S, WRONG_USE, Cluster, ClusterTool, Node, change,
                       free_ports, kvctl, members, wait_converged, wait_joined, wait_until)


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


def http_answer(node, path, method="GET"):
    request = urllib.request.Request(node.url + path, data=b"v" if method == "PUT" else None, method=method)
    try:
        with urllib.request.urlopen(request, timeout=WAIT_S) as response:
            return response.status, response.read()
    except urllib.error.HTTPError as error:
        with error:
            return error.code, error.read()


def redis_answer(node, command):
    with socket.create_connection(("127.0.0.1", node.resp_port), WAIT_S) as connection:
        connection.sendall(command + b"\r\n")
        with connection.makefile("rb") as replies:
            return replies.readline()


class FirstMajority(unittest.TestCase):
    """A new cluster serves no keys until a majority of N has joined."""

    def setUp(self):
        flags = ("--replicas", "3", "--partitions", "16")
        self.cluster = self.enterContext(Cluster(1, flags, http=True, resp=True))
        self.n1 = self.cluster["n1"]

    def assert_refuses(self, *words):
        answer = self.n1.kvctl(*words)
        self.assertEqual(answer.returncode, FAILED, words)
        self.assertIn(b"--replicas 1", answer.stderr, words)

    def assert_serves(self):
        self.assertEqual(self.n1.kvctl("get", "k").returncode, NOT_FOUND)
        self.assertEqual(self.n1.kvctl("put", "k", "v").returncode, DONE)
        self.assertEqual(self.n1.kvctl("health").returncode, DONE)
        self.assertEqual(http_answer(self.n1, "/readyz?serving=true")[0], 200)

    def test_a_lone_founder_refuses_keys_on_every_port(self):
        for words in (("put", "k", "v"), ("get", "k"), ("del", "k"), ("scan",), ("--bucket", "unknown", "get", "k"),
                      ("backup", "create", self.n1.directory / "backups")):
            self.assert_refuses("--timeout", "1s", *words)
        for method in ("GET", "PUT"):
            status, body = http_answer(self.n1, "/v1/kv/k", method)
            self.assertEqual(status, 503)
            self.assertIn(b"--replicas 1", body)
        for command in (b"GET k", b"SET k v", b"INCR k", b"MGET a b", b"SCAN 0"):
            self.assertRegex(redis_answer(self.n1, command), b"^-.*--replicas 1")

    def test_a_lone_founder_is_ready_and_says_what_it_lacks(self):
        wait_joined(self.n1)
        self.assertEqual(redis_answer(self.n1, b"PING"), b"+PONG\r\n")
        self.assertEqual(http_answer(self.n1, "/readyz?caught_up=true")[0], 200)
        self.assertEqual(http_answer(self.n1, "/readyz?serving=true")[0], 503)
        self.assertEqual(self.n1.kvctl("bucket", "create", "b").returncode, DONE)
        for command, code in (("status", DONE), ("health", 1)):
            answer = self.n1.kvctl(command)
            self.assertEqual(answer.returncode, code)
            self.assertIn(b"it needs 2 members to begin, and has 1", answer.stdout)

    def test_it_refuses_after_a_restart_and_serves_once_a_second_node_has_joined(self):
        self.n1.end()
        self.n1.start()
        self.assert_refuses("put", "k", "v")
        self.cluster.add(2).start()
        self.assert_serves()

    def test_the_advice_for_a_single_node_works(self):
        self.assertIn(b"`kvctl plan replicas 1` and `kvctl plan commit`", self.n1.kvctl("get", "k").stderr)
        change(self.n1, "replicas 1")
        self.assert_serves()

    def test_a_cluster_that_shrinks_before_its_first_put_goes_on_serving(self):
        n2 = self.cluster.add(2).start()
        change(self.n1, "leave n2")
        self.assertEqual(n2.process.wait(WAIT_S), DONE)
        wait_until(lambda: set(members(self.n1)) == {"n1"}, "n2 to be removed")
        self.n1.end(signal.SIGKILL)
        self.n1.start()
        self.assert_serves()


class FewNodesOfTheClusterTool(ClusterTool):
    def test_one_node_serves_at_once_and_grows_to_three_copies(self):
        self.up("--nodes", "1", "--", "--partitions", "16")
        self.assertEqual(self.ctl("scan"), b"")
        self.ctl("put", "k", "v")
        self.tool("add")
        self.ctl("wait", "joined")
        self.assertEqual(json.loads(self.ctl("--json", "ring"))["replicas"], 3)
        self.assertEqual(self.ctl("get", "k", "--r", "2"), b"v")

    def test_two_of_five_nodes_serve_with_tls(self):
        self.up("--nodes", "2", "--replicas", "5", "--tls", "--", "--partitions", "16")
        self.ctl("--credentials", self.directory / "tls/admin.json", "put", "k", "v", "--w", "2")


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
