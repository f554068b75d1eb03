"""A cluster that has aged under release 0.2.0 becomes small after a rolling upgrade, without an operator.

Run by hand: RINGKV_LONG=1 PYTHONPATH=tests/cluster:tests/redis python3 tests/compatibility/aged_upgrade_test.py
"""
import sys
import unittest

from ageing import KEY, Ageing, ask, shares_of
from clients import Counting
from loads import Kvctl, kvctl_for_each_first_node, wait_for_more_writes
from old_release import NEW, V0_2, VersionedCluster, program
from processes import DONE, LONG, dump

ROUNDS_OFTEN = ("--anti-entropy-interval", "2s")


@unittest.skipUnless(LONG, "for --long")
class AgedUpgrade(unittest.TestCase):
    def test_it_becomes_small_keeps_old_clients_working_and_refuses_the_old_release(self):
        cluster = self.enterContext(VersionedCluster([V0_2] * 3, flags=ROUNDS_OFTEN, http=True))
        n1, n2, _ = nodes = cluster.live()
        ageing = Ageing(cluster)
        ageing.restart(57)
        ageing.wait_for_statistics(lambda figures: figures["lives.closed"] > 0, "0.2.0 to close the ended boots")
        ageing.restart(9)  # These boots are not closed yet.
        stale = n1.json("get", KEY)["context"]
        current = ask(n1, "PUT", f"kv/{(untouched := next(ageing.new_keys))}", "old")
        before = {**ageing.contexts(), "shares": len(shares_of(n1, ageing.counters[0]))}
        self.assertGreater(min(before["new key"], before["old key"], len(current)), 1000)
        self.assertGreater(before["shares"], 20)

        ageing.restart(3, program("kvnode", NEW))
        loads = [Counting(kvctl_for_each_first_node(version, nodes), version, pause=0.2) for version in (V0_2, NEW)]
        with loads[0], loads[1]:
            ageing.wait_for_statistics(lambda figures: figures["boots.batches_closed"] >= 2, "two closed batches")
            wait_for_more_writes(loads)
        for load in loads:
            load.check_no_failures()
            load.check_kept(dump(n1, "--prefix", load.prefix))
        ageing.wait_folded()
        after = ageing.sizes()
        print(f"under 0.2.0: {before}; after the upgrade: {after}", file=sys.stderr)
        self.assertLess(max(after["new key"], after["old key"]), 500)
        self.assertLessEqual(max(after["floor"], after["erased"]), 15)
        ageing.check_values()
        self.check_old_kvctl(Kvctl(V0_2, nodes), ageing, untouched, current, stale)

        self.assertEqual(n2.end(), DONE)
        n2.program = program("kvnode", V0_2)
        code, said = n2.refused()
        self.assertNotEqual(code, DONE)
        self.assertIn("retired-boots", said)
        n2.program = program("kvnode", NEW)
        n2.start()
        cluster.wait_all_up()
        self.assertEqual(n2.kvctl("get", KEY).stdout, b"merged")

    def check_old_kvctl(self, old, ageing, untouched, current, stale):
        """`current` and `stale` are contexts from before the upgrade. KEY has been written since."""
        self.assertEqual(old.run("put", untouched, "new", "--context", current).returncode, DONE)
        self.assertEqual(old.get(untouched).values, ("new",))
        self.assertEqual(old.run("put", KEY, "late", "--context", stale).returncode, DONE)
        self.assertCountEqual(old.get(KEY).values, (str(ageing.restarts), "late"))
        self.assertTrue(old.put(KEY, "merged").ok)  # It reads first, and sends back a context with a mark.
        self.assertEqual(old.get(KEY).values, ("merged",))
        self.assertEqual(old.run("incr", ageing.counters[0]).returncode, DONE)
        self.assertEqual(old.get(ageing.counters[0]).values, (str(ageing.increments + 1),))
        for verb in ("status", "ring", "purge"):
            self.assertEqual(old.run(verb).returncode, DONE, verb)


if __name__ == "__main__":
    unittest.main()
