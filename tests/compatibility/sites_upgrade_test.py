"""A cluster of release 0.2.0 is upgraded and then gets a second site, while the clients of that release keep working.

Run by hand: RINGKV_LONG=1 PYTHONPATH=tests/cluster:tests/redis python3 tests/compatibility/sites_upgrade_test.py
"""
import json
import unittest

from clients import Counting, check_all_there
from loads import check_failures, kvctl_for_each_first_node, wait_for_more_writes
from old_release import NEW, V0_2, VersionedCluster, old_kvctl, old_python, program
from processes import (DONE, FORBIDDEN, LONG, change, cut_sites, heal, load, members, plan, run, statistic,
                       wait_converged, wait_joined, wait_until)

BEFORE = {f"before:{i}": f"value {i} " * 10 for i in range(2000)}
FIRST_USES = (("site", "rename", "default", "eu"), ("bucket", "create", "carts", "--scope", "local"),
              ("bucket", "set", "", "--scope", "local"), ("plan", "host", "n2", "big"))
OLD_LIBRARY_CLIENT = """
import sys, ringkv
with ringkv.connect([sys.argv[1]]) as store:
    for number in range(50):
        store.put(f"{sys.argv[1]}:{number}", b"milk", bucket="carts")
        assert store.get(f"{sys.argv[1]}:{number}", bucket="carts").values == [b"milk"]
        store.increment("visits", bucket="carts")
    print(sum(1 for _ in store.scan(sys.argv[1], bucket="carts")))
"""


@unittest.skipUnless(LONG, "for --long")
class SecondSite(unittest.TestCase):
    def done(self, node, *words):
        answer = node.kvctl(*words)
        self.assertEqual(answer.returncode, DONE, (words, answer.stderr))
        return answer.stdout

    def test_an_upgraded_cluster_gets_one_and_its_old_clients_keep_working(self):
        cluster = self.enterContext(VersionedCluster([V0_2] * 3, flags=("--partitions", "256"), spare=3))
        n1, n2, n3 = eu = cluster.live()
        load(n1, BEFORE.items())
        with Counting(kvctl_for_each_first_node(V0_2, eu), "eu", pause=0.1) as writes:
            for node in (n2, n3):
                cluster.restart(node, NEW, lambda: wait_for_more_writes([writes]))
            self.check_sites_are_refused(cluster)
            cluster.restart(n1, NEW, lambda: wait_for_more_writes([writes]))
            wait_until(lambda: n1.kvctl(*FIRST_USES[0]).returncode == DONE, "the site's new name")
            self.done(n1, *FIRST_USES[1])
            for number in (4, 5, 6):
                cluster.site_of[f"n{number}"] = "us"
                cluster.add(number, NEW).launch()
            wait_until(lambda: len(plan(n1)["waiting"]) == 3, "the nodes of the new site to wait")
            change(n1, "join n4", "join n5", "join n6")
            wait_joined(n1)
            us = [node.wait_ready() for node in cluster.site("us")]
            cluster.wait_all_up()
            with Counting(kvctl_for_each_first_node(V0_2, us), "us", pause=0.1) as far_writes:
                wait_for_more_writes([writes, far_writes])
        check_failures([writes], stops=3)
        far_writes.check_no_failures()
        wait_converged(n1)
        kept = check_all_there(us[0], BEFORE, writes)
        far_writes.check_kept(kept)
        self.assertEqual([statistic(n1, node, "store.keys") for node in cluster.live()], [len(kept)] * 6)
        self.check_old_clients_while_cut(cluster, n1, us[0])

        cluster.check_downgrade_is_refused(n2, V0_2)

    def check_sites_are_refused(self, cluster):
        """n1 still runs the old release."""
        n1, n2 = cluster["n1"], cluster["n2"]
        for words in FIRST_USES:
            for node, cause in ((n2, rb"\bn1\b"), (n1, rb"release")):
                answer = node.kvctl(*words)
                self.assertEqual(answer.returncode, FORBIDDEN, (node.name, words, answer.stderr))
                self.assertRegex(answer.stderr, cause)
        # The old member would ignore the labels, and admit the node to its own site.
        for labels in (("--site", "us"), ("--host", "big")):
            joiner = cluster.node(4, origin=("--join", n1.peer))
            self.addCleanup(joiner.__exit__)
            code, said = joiner.refused(*labels, "--join-timeout", "3s")
            self.assertNotEqual(code, DONE)
            self.assertIn("release", said)
        ring = n2.json("ring")
        self.assertEqual((list(members(n1)), ring["stage"], ring["waiting"]), (["n1", "n2", "n3"], "none", []))
        self.assertNotIn("sites", ring.get("features", []))

    def check_old_clients_while_cut(self, cluster, *nodes):
        """An old client belongs to the site of the node that it asks, and its requests have the bucket's scope."""
        cut_sites(cluster)
        for node in nodes:
            self.assertEqual(old_python(OLD_LIBRARY_CLIENT, node.address), "50\n")
            old_kvctl(node, "--bucket", "carts", "incr", "visits")
            self.assertEqual(old_kvctl(node, "--bucket", "carts", "get", "visits").stdout, b"51")
        heal(nodes[0])
        cluster.wait_all_up()
        wait_converged(nodes[0])
        for node in nodes:
            self.assertEqual(old_kvctl(node, "--bucket", "carts", "get", "visits").stdout, b"102")
            for verb in ("status", "ring", "health"):
                old_kvctl(node, verb)
            bench = run(program("kvbench", V0_2), "--node", node.address, "--json", "--workload", "mixed", "--keys",
                        "200", "--rate", "200", "--duration", "1")
            figures = json.loads(bench.stdout)
            self.assertEqual([figures[name] for name in ("errors", "unknown", "misses")], [0, 0, 0], bench.stderr)
            self.assertGreater(figures["ops"], 0)


if __name__ == "__main__":
    unittest.main()
