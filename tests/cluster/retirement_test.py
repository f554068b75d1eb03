"""Restarts leave no lasting traces on real nodes: contexts, counters and floors stay small."""
import sys
import unittest

from ageing import FAST_ROUNDS, KEY, UNRETIRED_BOOTS_MAX, Ageing, ask
from processes import DONE, LONG, Cluster, wait_until

FEW_PARTITIONS = ("--partitions", "16")


class Restarts(unittest.TestCase):
    def test_one_mark_replaces_the_ended_boots_and_old_contexts_keep_their_meaning(self):
        with Cluster(3, flags=(*FEW_PARTITIONS, *FAST_ROUNDS), http=True) as cluster:
            n1 = cluster["n1"]
            ageing = Ageing(cluster)
            young, stale = ageing.sizes(), n1.json("get", KEY)["context"]
            ageing.restart(15)
            ageing.wait_retired()
            ageing.wait_folded()
            sizes = ageing.sizes()
            for key in ("new key", "old key"):
                self.assertLess(sizes[key], young[key] + 2 * 24, sizes)  # An entry has about 24 characters.
            self.assertEqual((sizes["floor"], sizes["erased"]), (4, 4))  # the mark and the three running boots
            ageing.check_values()

            self.assertEqual(n1.kvctl("put", KEY, "late", "--context", stale).returncode, DONE)
            both = n1.json("get", KEY)
            self.assertEqual(len(both["values"]), 2)
            self.assertEqual(n1.kvctl("put", KEY, "merged", "--context", both["context"]).returncode, DONE)
            self.assertEqual(n1.kvctl("get", KEY).stdout, b"merged")

    @unittest.skipUnless(LONG, "for --long")
    def test_300_restarts_leave_no_more_than_30(self):
        with Cluster(3, flags=FAST_ROUNDS, http=True) as cluster:
            ageing = Ageing(cluster)
            sizes = {}
            for restarts in (30, 300):
                ageing.restart(restarts - ageing.restarts)
                ageing.wait_retired()
                ageing.wait_folded()
                sizes[restarts] = ageing.sizes()
                print(f"after {ageing.restarts} restarts: {sizes[restarts]}", file=sys.stderr)
                ageing.check_values()
            for name, most in (("new key", 499), ("old key", 499), ("shares", 20), ("floor", sizes[30]["floor"]),
                               ("erased", sizes[30]["erased"])):
                self.assertLessEqual(sizes[300][name], most, name)


class AbsentMember(unittest.TestCase):
    def test_status_names_it_while_boots_are_due(self):
        with Cluster(3, flags=(*FEW_PARTITIONS, *FAST_ROUNDS), http=True) as cluster:
            n1, n2, n3 = cluster.live()
            ask(n1, "PUT", f"kv/{KEY}?w=3", "v")
            n3.end()
            ended = UNRETIRED_BOOTS_MAX + 1
            for _ in range(ended):
                cluster.wait_for({"n1": "up", "n2": "up", "n3": "down"})
                self.assertNotIn(b"retirement", n1.kvctl("status").stdout)
                ask(n1, "PUT", f"kv/{KEY}", "v")
                n1.end()
                n1.start()
            wait_until(lambda: b"\nthe retirement of ended boots waits for n3;" in n1.kvctl("status").stdout, "a note")
            self.assertEqual(n1.json("status")["retirement"],
                             {"retired_boots": 0, "waiting_boots": ended, "held_up_by": ["n3"]})

            n3.start()
            wait_until(lambda: n1.json("status")["retirement"]["retired_boots"] >= ended, "the boots to be retired")
            self.assertNotIn(b"retirement", n1.kvctl("status").stdout)


if __name__ == "__main__":
    unittest.main()
