"""Half of a loaded cluster of release 0.3.0 is upgraded and goes back. Then all of it is upgraded.

The clients are those of 0.3.0, and one program keeps its client, its watch and its lock all the time.
Run by hand: RINGKV_LONG=1 PYTHONPATH=tests/cluster:tests/backup:tests/redis \\
    python3 tests/compatibility/interrupted_upgrade_test.py
"""
import json
import subprocess
import sys
import unittest

from backups import ctl
from clients import Counting, check_all_there
from loads import STOPPING_IN_0_3, check_failures, kvctl_for_each_first_node, wait_for_more_writes
from old_release import NEW, V0_3, VersionedCluster, old_python_environment
from processes import DONE, LONG, load, wait_converged, wait_hints_drained, wait_joined, wait_until
from registers import BUCKET, Registers

BEFORE = {f"before:{i}": f"value {i} " * 10 for i in range(5000)}
# It takes one order for each line of its input, and prints the counter, the watch's value and the number of orders.
PROGRAM = """
import sys, ringkv

bucket = sys.argv[1]
with ringkv.connect(sys.argv[2:]) as store, store.lock("locks/shop", bucket=bucket, lease=30):
    feed = store.watch("shop/count", bucket=bucket)
    next(feed)
    print("ready", flush=True)
    for line in sys.stdin:
        number = store.increment("shop/count", bucket=bucket)
        store.put(f"orders/{number}", b"paid", bucket=bucket, if_revision=0)
        print(number, int(next(feed).values[0]), len(list(store.scan("orders/", bucket=bucket))), flush=True)
"""


@unittest.skipUnless(LONG, "for --long")
class InterruptedUpgrade(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(VersionedCluster([V0_3] * 4, flags=("--partitions", "16"), http=True))
        self.nodes = self.cluster.live()
        wait_joined(self.nodes[0])
        ctl(self.nodes[0], "bucket", "create", BUCKET, "--conflict", "consistent", "--separator", "/")
        wait_until(lambda: len(self.cluster.ring_digests()) == 1, "all nodes to know the bucket")
        load(self.nodes[0], BEFORE.items())
        self.program = self.enterContext(subprocess.Popen(
            [sys.executable, "-c", PROGRAM, BUCKET, *(node.address for node in self.nodes)], text=True,
            env=self.enterContext(old_python_environment(V0_3)), stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        self.addCleanup(self.program.kill)
        self.assertEqual(self.program.stdout.readline(), "ready\n")
        self.orders = 0
        self.registers = self.enterContext(Registers(self.cluster))
        self.puts = self.enterContext(Counting(kvctl_for_each_first_node(V0_3, self.nodes), pause=0.05))

    def write(self):
        self.registers.wait_for_writes()
        wait_for_more_writes([self.puts])
        self.orders += 1
        print(file=self.program.stdin, flush=True)
        self.assertEqual(self.program.stdout.readline().split(), [str(self.orders)] * 3)

    def test_nothing_is_lost_and_old_clients_go_on_after_the_first_atomic_write(self):
        n1, n2, _, _ = self.nodes
        steps = [(n1, NEW), (n2, NEW), (n2, V0_3), (n1, V0_3), *((node, NEW) for node in self.nodes)]
        for node, version in steps:
            self.write()
            self.cluster.restart(node, version, meanwhile=self.write)
            wait_hints_drained(node)

        request = json.dumps({"ops": [{"op": "get", "key": "shop/count"},
                                      {"op": "put", "key": "orders/1", "value": "sent"}]}).encode()
        wait_until(lambda: n1.kvctl("--bucket", BUCKET, "atomic", "-", stdin=request).returncode == DONE,
                   "an atomic write")
        self.write()
        self.program.stdin.close()
        self.assertEqual(self.program.wait(), DONE)

        self.registers.finish(self.nodes)
        self.puts.end()
        check_failures([self.puts], stops=len(steps), allowed=STOPPING_IN_0_3)
        wait_converged(n1)
        check_all_there(n1, BEFORE, self.puts)
        self.assertEqual(n1.json("scrub")["problems"], [])
        self.cluster.check_downgrade_is_refused(n2, V0_3)


if __name__ == "__main__":
    unittest.main()
