"""Clients leave a node that runs but can't serve them."""
import json
import unittest
import urllib.error
import urllib.request

from connections import pairs
from processes import DONE, Cluster, change, cut_off, heal, kvctl, load, wait_joined, wait_until
from sentinel_test import ASK, FLAGS, SentinelTest, ask, call, masters, ports, wait_for_candidates


def why_not_ready(node, query=""):
    try:
        with urllib.request.urlopen(f"{node.url}/readyz?{query}"):
            return ""
    except urllib.error.HTTPError as error:
        with error:
            return " ".join(json.load(error)["reasons"])


class CutOff(SentinelTest):
    def test_a_node_without_a_quorum_sends_its_clients_away_once(self):
        cluster = self.enterContext(Cluster(3, FLAGS, resp=True, http=True))
        lost, *rest = nodes = cluster.live()
        wait_joined(lost)
        wait_for_candidates(nodes)
        client, unaffected = self.connect(lost, "SET k v"), self.connect(rest[0], "PING")

        cut_off(cluster, lost.name)

        self.assertEqual(client.read_until_closed(), [])
        late = self.connect(lost, "HELLO 3", "PING")
        self.assertEqual((ask(lost, ASK), ask(lost, "SENTINEL MASTERS")), (None, []))
        self.assertIn(int(call(late, ASK)[1]), ports(rest))
        self.assertIn("n1 is cut off", why_not_ready(lost, "serving=true"))
        self.assertEqual((why_not_ready(lost), why_not_ready(rest[0], "serving=true")), ("", ""))
        wait_for_candidates(rest)
        self.assertEqual(dict(pairs(ask(rest[0], "SENTINEL MASTER ringkv")))[b"num-other-sentinels"], b"2")
        for words in ("get", "k"), ("put", "k", "new"), ("incr", "n"), ("scan",):
            answer = kvctl("--node", f"{lost.address},{rest[0].address}", *words)
            self.assertEqual(answer.returncode, DONE, answer.stderr)

        heal(rest[0])
        wait_until(lambda: lost.resp_port in masters(rest[0]), "the node to be named again")
        self.assertEqual([late.call("PING"), unaffected.call("PING")], ["PONG"] * 2)

    def test_a_node_of_a_joining_site_is_not_healthy(self):
        cluster = self.enterContext(Cluster(1, FLAGS, http=True, sites=1))
        founder = cluster["n1"]
        self.ctl(founder, "bucket", "set", "", "--scope", "local")
        load(founder, ((f"k{number}", "v" * 1000) for number in range(1000)))
        self.ctl(founder, "throttle", "1KiB")
        joiner = cluster.launch_waiting(2, site="us")
        change(founder, "join n2")
        joiner.wait_ready()
        cause = "site us serves no local requests while it joins"
        wait_until(lambda: cause.encode() in joiner.kvctl("get", "k1").stderr, "the site to join")

        health = joiner.kvctl("health")
        self.assertEqual(health.returncode, 1)
        for text in health.stdout.decode(), why_not_ready(joiner, "quorum=true"), why_not_ready(joiner, "serving=true"):
            self.assertIn(cause, text)
        self.assertEqual((why_not_ready(joiner), why_not_ready(founder, "quorum=true")), ("", ""))


if __name__ == "__main__":
    unittest.main()
