"""Real nodes keep hints for an owner that is away, and hand them over when it is back."""
import base64
import signal
import unittest

from processes import DONE, FAILED, ROUNDS_OFF, Cluster, load, statistic, wait_converged, wait_hints_drained, wait_until

ROUNDS_OFTEN = ("--anti-entropy-interval", "2s")


def hints(node):
    return node.json("hints")["hints"]


def local(asked, name, key):
    return asked.json("local-get", name, key)


class Returned(unittest.TestCase):
    def test_a_node_killed_under_5000_puts_gets_all_of_them_by_hints_alone(self):
        with Cluster(3, flags=ROUNDS_OFF) as cluster:
            n1, n3 = cluster["n1"], cluster["n3"]
            n3.end(signal.SIGKILL)
            load(n1, ((f"k{i}", f"v{i}") for i in range(5000)))
            # A put is acknowledged by its two live owners, and may be answered before its hint is on disk.
            wait_until(lambda: hints(n1) >= 5000, "a hint for each put")
            # B31: whoever holds them goes down too, and comes back.
            for name in ("n1", "n2"):
                cluster[name].end(signal.SIGKILL)
                cluster[name].start()
            cluster.wait_for({"n1": "up", "n2": "up", "n3": "down"}, [cluster["n1"], cluster["n2"]])
            # n1 can only ask n2 for its hints once their connection stands.
            wait_until(lambda: "n2" not in n1.json("hints")["unknown"], "n2 answers")
            self.assertGreaterEqual(hints(n1), 5000)
            not_yet = n1.kvctl("wait", "hints-drained", "--timeout", "1s")
            self.assertEqual(not_yet.returncode, 1)
            self.assertIn(b"n3", not_yet.stderr)
            n3.start()
            wait_hints_drained(n1)
            self.assertEqual(statistic(n1, n3, "store.keys"), 5000)
            for i in range(0, 5000, 97):
                record = local(n1, "n3", f"k{i}")
                self.assertEqual(base64.b64decode(record["versions"][0]["value_b64"]).decode(), f"v{i}")
            self.assertEqual({local(n1, "n3", f"k{i}")["versions"][0]["source"] for i in range(40)}, {"hint"})
            self.assertEqual(hints(n1), 0)


class Budget(unittest.TestCase):
    def test_past_the_budget_of_hints_writes_go_on_and_rounds_close_the_gap(self):
        """B35."""
        with Cluster(3, flags=("--hint-budget", "64KiB", *ROUNDS_OFTEN)) as cluster:
            n1, n3 = cluster["n1"], cluster["n3"]
            n3.end(signal.SIGKILL)
            cluster.wait_for({"n1": "up", "n2": "up", "n3": "down"}, [n1, cluster["n2"]])
            load(n1, ((f"k{i}", "v" * 1000) for i in range(1000)))
            document = n1.json("hints")
            self.assertLessEqual(max(peer["bytes"] for peer in document["peers"]), 64 << 10)
            self.assertGreater(sum(statistic(n1, node, "hints.refused") for node in cluster.live()), 0)
            n3.start()
            cluster.wait_all_up()
            wait_converged(n1)
            self.assertEqual(statistic(n1, n3, "store.keys"), 1000)


class Seen(unittest.TestCase):
    def test_explain_shows_hints_and_how_each_copy_came(self):
        with Cluster(5, flags=ROUNDS_OFF) as cluster:
            n1 = cluster["n1"]
            self.assertEqual(n1.kvctl("put", "k", "v1", "--w", "3").returncode, DONE)
            owners = [replica["node"] for replica in n1.json("explain", "k")["replicas"]]
            away = next(name for name in reversed(owners) if name != "n1")
            cluster[away].end(signal.SIGKILL)
            cluster.wait_for({name: "down" if name == away else "up" for name in cluster.nodes}, cluster.live())
            receipt = n1.json("put", "k", "v2", "-v", "--w", "3")  # the third is a stand-in
            self.assertIn(away, [ack.get("hint_for") for ack in receipt["acks"]])
            document = n1.json("explain", "k")
            holders = [r for r in document["replicas"] if r.get("hint_for") == away]
            self.assertEqual(len(holders), 1)
            self.assertNotIn(holders[0]["node"], owners)
            self.assertIn([False, []], [[r["alive"], r["versions"]] for r in document["replicas"] if r["node"] == away])
            cluster[away].start()
            wait_hints_drained(n1)
            self.assertEqual(local(n1, away, "k")["versions"][0]["source"], "hint")
            text = n1.kvctl("explain", "k").stdout.decode()
            self.assertIn("hint", text)

    def test_primary_puts_count_no_hints(self):
        with Cluster(3) as cluster:
            n1 = cluster["n1"]
            cluster["n3"].end(signal.SIGKILL)
            cluster.wait_for({"n1": "up", "n2": "up", "n3": "down"}, [n1, cluster["n2"]])
            self.assertEqual(n1.kvctl("put", "k", "v", "--primary", "--w", "3").returncode, FAILED)
            self.assertEqual(n1.kvctl("put", "k", "v", "--primary", "--w", "2").returncode, DONE)


if __name__ == "__main__":
    unittest.main()
