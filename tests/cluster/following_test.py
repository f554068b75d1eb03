"""kvctl watch and kvctl scan --follow."""
import json
import os
import pathlib
import signal
import subprocess
import unittest

from following import Follower, done, fill, values_in, wait_for_waits
from processes import (BIN, DONE, FAILED, FORBIDDEN, LONG, WAIT_S, WRONG_USE, Cluster, Node, clean_environment,
                       free_ports, kvctl, wait_joined)

WAITING_VERBS = (("watch", "lobby/0001"), ("scan", "--prefix", "lobby/", "--from", "lobby/0001", "--follow"))


class OneNode(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.node = cls.enterClassContext(Node())
        done(cls.node, "bucket", "create", "chat", "--separator", "/")
        done(cls.node, "--bucket", "chat", "put", "lobby/0001", "hello")

    def setUp(self):
        wait_for_waits(0, self.node)

    def start(self, *words):
        return self.enterContext(Follower(self.node, *words))

    def test_watch_prints_one_line_for_each_state(self):
        watcher = self.start("watch", "config")
        self.assertEqual(watcher.state()["values"], [])
        for change, values in ((("put", "config", "a"), ["a"]), (("put", "config", "b", "--context", ""), ["a", "b"]),
                               (("del", "config"), [])):
            done(self.node, *change)
            state = watcher.state()
            self.assertEqual((state["key"], values_in(state), state["changed"]), ("config", values, True))

    def test_once_prints_the_present_state_or_the_one_after_a_cursor(self):
        done(self.node, "put", "once", "a")
        first = json.loads(done(self.node, "watch", "once", "--once"))
        self.assertEqual(values_in(first), ["a"])
        watcher = self.start("watch", "once", "--once", "--after", first["after"])
        wait_for_waits(1, self.node)
        done(self.node, "put", "once", "b")
        self.assertEqual(values_in(watcher.state()), ["b"])
        self.assertEqual(watcher.wait(), (DONE, ""))

    def test_follow_prints_the_history_and_then_each_higher_key(self):
        fill(self.node, "chat", ["hall/0041", "hall/0042", "hall/0044"])
        follower = self.start("--bucket", "chat", "scan", "--prefix", "hall/", "--from", "hall/0042", "--follow",
                              "--limit", "5")
        self.assertEqual([follower.line(), follower.line()], ["hall/0042", "hall/0044"])
        fill(self.node, "chat", ["hall/0043", "other/0045"])
        for key in ("hall/0045", "hall/0046".ljust(1024, "x"), "hall/0047"):
            fill(self.node, "chat", [key])
            self.assertEqual(follower.line(), key)
        self.assertEqual((follower.wait(), follower.line()), ((DONE, ""), ""))

    def test_follow_goes_through_a_history_of_several_pages(self):
        keys = [f"long/{number:04}".ljust(1000, "x") for number in range(1500)]
        fill(self.node, "chat", keys)
        follower = self.start("--bucket", "chat", "scan", "--prefix", "long/", "--follow", "--limit", "1501")
        history = "".join(key + "\n" for key in keys).encode()
        printed = b""
        while len(printed) < len(history) and (chunk := follower.process.stdout.read(1 << 20)):
            printed += chunk
        self.assertTrue(printed == history)
        fill(self.node, "chat", ["long/new"])
        self.assertEqual(follower.line(), "long/new")

    def test_ctrl_c_and_a_closed_pipe_end_the_wait_without_a_message(self):
        for verb in WAITING_VERBS:
            for end, code in ((lambda process: process.send_signal(signal.SIGINT), -signal.SIGINT),
                              (lambda process: process.stdout.close(), DONE)):
                waiter = self.start("--bucket", "chat", *verb)
                self.assertIn("lobby/0001", waiter.line())
                wait_for_waits(1, self.node)
                end(waiter.process)
                self.assertEqual(waiter.wait(), (code, ""))
                wait_for_waits(0, self.node)

    def test_a_dropped_bucket_ends_the_wait(self):
        done(self.node, "bucket", "create", "brief", "--separator", "/")
        waiters = [self.start("--bucket", "brief", *verb) for verb in WAITING_VERBS]
        wait_for_waits(2, self.node)
        done(self.node, "bucket", "drop", "brief", "--yes")
        for waiter in waiters:
            code, complaint = waiter.wait()
            self.assertEqual(code, self.node.kvctl("--bucket", "brief", "get", "k").returncode)
            self.assertIn("'brief'", complaint)

    def test_errors_at_the_start_are_final(self):
        answer = self.node.kvctl("watch", "k", "--after", "not a cursor")
        self.assertEqual(answer.returncode, WRONG_USE)
        self.assertIn(b"cursor", answer.stderr)
        self.assertEqual(kvctl("--node", f"127.0.0.1:{free_ports(1)[0]}", "watch", "k").returncode, FAILED)


class LostNodes(unittest.TestCase):
    def test_both_verbs_outlive_the_node_that_they_were_given_and_the_whole_cluster(self):
        cluster = self.enterContext(Cluster(3, flags=("--partitions", "16")))
        wait_joined(cluster["n1"])
        done(cluster["n1"], "bucket", "create", "chat", "--separator", "/")
        owner = cluster[cluster["n1"].json("--bucket", "chat", "explain", "lobby")["replicas"][0]["node"]]
        watcher, follower = (self.enterContext(Follower(owner, "--bucket", "chat", *verb)) for verb in WAITING_VERBS)
        self.assertEqual(watcher.state()["values"], [])

        def check_both_hear_of(number):
            node = cluster.live()[0]
            done(node, "--bucket", "chat", "put", "lobby/0001", str(number))
            self.assertEqual(values_in(watcher.state()), [str(number)])
            if number > 1:
                done(node, "--bucket", "chat", "put", f"lobby/000{number}", "v")
            self.assertEqual(follower.line(), f"lobby/000{number}")
            wait_for_waits(2, *cluster.live())

        check_both_hear_of(1)
        owner.end(signal.SIGKILL)
        check_both_hear_of(2)
        for node in cluster.live():
            node.end(signal.SIGKILL)
        for node in [node.launch() for node in cluster.nodes.values()]:
            node.wait_ready()
        cluster.wait_all_up()
        check_both_hear_of(3)

    @unittest.skipUnless(LONG, "the client library itself keeps trying for 30 s")
    def test_a_long_outage_is_reported_and_outlived(self):
        node = self.enterContext(Node(client=free_ports(1)[0]))
        watcher = self.enterContext(Follower(node, "--timeout", "1s", "watch", "k"))
        self.assertEqual(watcher.state()["values"], [])
        node.end(signal.SIGKILL)
        self.assertIn("trying again until the cluster answers", watcher.complaint())
        done(node.start(), "put", "k", "v")
        self.assertEqual((watcher.complaint(), values_in(watcher.state())), ("kvctl: the cluster answers again", ["v"]))


class Endings(unittest.TestCase):
    VERBS = (*WAITING_VERBS, ("lock", "lobby/0001", "--", "true"))

    def setUp(self):
        self.port, = free_ports(1)
        self.node = self.enterContext(Node(client=self.port))
        done(self.node, "bucket", "create", "chat", "--separator", "/", "--conflict", "consistent")
        done(self.node, "--bucket", "chat", "put", "lobby/0001", "held", "--ttl", "1h")  # A lock must expire.

    def test_waiters_end_when_another_cluster_has_their_address(self):
        waiters = [self.enterContext(Follower(self.node, "--bucket", "chat", *verb)) for verb in self.VERBS]
        for waiter in waiters[:2]:
            waiter.line()
        wait_for_waits(len(waiters), self.node)
        self.node.end(signal.SIGKILL)
        with Node(client=self.port):
            for waiter in waiters:
                code, said = waiter.wait()
                self.assertEqual(code, FORBIDDEN, said)
                self.assertIn("now belong to another cluster", said)

    def test_sigterm_ends_the_first_process_of_a_container(self):
        container = ("unshare", "--map-root-user", "--pid", "--kill-child")
        if subprocess.run([*container, "true"], capture_output=True).returncode != 0:
            self.skipTest("needs a PID namespace")
        for verb in self.VERBS:
            wait_for_waits(0, self.node)
            command = [*container, BIN / "kvctl", "--node", self.node.address, "--bucket", "chat", *verb]
            parent = self.enterContext(subprocess.Popen(command, stdout=subprocess.DEVNULL, env=clean_environment()))
            self.addCleanup(parent.kill)
            wait_for_waits(1, self.node)
            os.kill(int(pathlib.Path(f"/proc/{parent.pid}/task/{parent.pid}/children").read_text()), signal.SIGTERM)
            self.assertEqual(parent.wait(WAIT_S), 128 + signal.SIGTERM, verb)


if __name__ == "__main__":
    unittest.main()
