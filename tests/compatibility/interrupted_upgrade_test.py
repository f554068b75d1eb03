"""Half of a loaded cluster of the previous release is upgraded and goes back. Then all of it is upgraded.

The clients are those of that release, and one program keeps its client, its watch and its lock all the time.
Run by hand: RINGKV_LONG=1 PYTHONPATH=tests/cluster:tests/backup:tests/redis:tests/clients \\
    python3 tests/compatibility/interrupted_upgrade_test.py
"""
import json
import subprocess
import sys
import tempfile
import unittest

from backups import ctl, fill
from clients import Counting, check_all_there
from listings import listed
from loads import check_failures, kvctl_for_each_first_node, wait_for_more_writes
from old_clients import Withdrawals, old_drivers
from old_release import NEW, V0_8, VersionedCluster, old_python_environment
from processes import DONE, LONG, load, statistic, wait_converged, wait_hints_drained, wait_joined, wait_until
from racing_writes import RACING, RacingWrites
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
    release = V0_8

    def setUp(self):
        self.cluster = self.enterContext(VersionedCluster([self.release] * 4, flags=("--partitions", "16"), http=True))
        self.nodes = self.cluster.live()
        wait_joined(self.nodes[0])
        ctl(self.nodes[0], "bucket", "create", BUCKET, "--conflict", "consistent", "--separator", "/")
        wait_until(lambda: len(self.cluster.ring_digests()) == 1, "all nodes to know the bucket")
        load(self.nodes[0], BEFORE.items())
        self.program = self.enterContext(subprocess.Popen(
            [sys.executable, "-c", PROGRAM, BUCKET, *(node.address for node in self.nodes)], text=True,
            env=self.enterContext(old_python_environment(self.release)),
            stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        self.addCleanup(self.program.kill)
        self.assertEqual(self.program.stdout.readline(), "ready\n")
        self.orders = 0
        self.registers = self.enterContext(Registers(self.cluster))
        self.puts = self.enterContext(Counting(kvctl_for_each_first_node(self.release, self.nodes), pause=0.05))
        self.loads = [self.puts]

    def write(self):
        self.registers.wait_for_writes()
        wait_for_more_writes(self.loads)
        self.orders += 1
        print(file=self.program.stdin, flush=True)
        self.assertEqual(self.program.stdout.readline().split(), [str(self.orders)] * 3)

    def upgrade(self, after_each_step=lambda node: None):
        n1, n2, _, _ = self.nodes
        steps = [(n1, NEW), (n2, NEW), (n2, self.release), (n1, self.release), *((node, NEW) for node in self.nodes)]
        for node, version in steps:
            self.write()
            self.cluster.restart(node, version, meanwhile=self.write)
            wait_hints_drained(node)
            after_each_step(node)
        self.stops = len(steps)

    def check_nothing_is_lost(self):
        n1 = self.nodes[0]
        self.write()
        self.program.stdin.close()
        self.assertEqual(self.program.wait(), DONE)

        self.registers.finish(self.nodes)
        for writes in self.loads:
            writes.end()
        check_failures(self.loads, self.stops)
        wait_converged(n1)
        check_all_there(n1, BEFORE, self.puts)
        self.assertEqual(n1.json("scrub")["problems"], [])

    def test_nothing_is_lost_and_the_index_lists_every_key(self):
        """The release's TypeScript, Go and asyncio clients write atomically all the time."""
        n1 = self.nodes[0]
        issues = {f"issue:{number}": json.dumps({"n": number}) for number in range(100)}
        ctl(n1, "bucket", "create", "issues")
        wait_until(lambda: n1.kvctl("index", "create", "issues", "by-n", "--field", "n:number").returncode == DONE,
                   "an index")
        fill(n1, issues, "issues")
        withdrawals = self.enterContext(Withdrawals(self.enterContext(old_drivers(self.release, self.nodes))))
        self.loads.append(withdrawals)
        self.upgrade()
        self.check_nothing_is_lost()
        self.cluster.restart(self.nodes[1], self.release)
        withdrawals.check_kept()
        for node in self.nodes:
            self.assertEqual(listed(node, "issues", "--index", "by-n"), list(issues))

    def test_racing_writes_to_a_large_hash_and_large_values_are_kept(self):
        ctl(self.nodes[0], "bucket", "create", RACING)
        wait_until(lambda: len(self.cluster.ring_digests()) == 1, "all nodes to know the bucket")
        racing = self.enterContext(RacingWrites(self.enterContext(old_drivers(self.release, self.nodes))))
        self.loads.append(racing)
        self.upgrade()
        self.check_nothing_is_lost()
        racing.check_kept()
        for node in self.nodes:
            self.cluster.restart(node, self.release)
        racing.check_kept()

    def test_keys_expire_and_a_restore_works_after_each_step(self):
        n1 = self.nodes[0]
        backups = self.enterContext(tempfile.TemporaryDirectory())
        saved = [f"saved:{number}" for number in range(500)]
        lasting, copies = set(saved), []
        ctl(n1, "bucket", "create", "sessions")
        self.put_sessions(n1, saved, "1d")
        ctl(n1, "backup", "create", backups, "--bucket", "sessions")

        def expire_and_restore(node):
            keys = [f"{len(copies)}:{number}" for number in range(200)]
            self.put_sessions(node, keys, "3s")
            self.put_sessions(node, keys[:20], "1d")
            lasting.update(keys[:20])
            copies.append(f"copy-{len(copies)}")
            ctl(node, "restore", backups, "--bucket", "sessions", "--into", copies[-1])

        self.upgrade(expire_and_restore)
        self.check_nothing_is_lost()
        # The transient records are the tombstones and the values that have an expiry. Each has three copies.
        expected = 3 * (len(lasting) + len(copies) * len(saved))
        wait_until(lambda: sum(statistic(n1, node, "transient.records") for node in self.nodes) == expected,
                   "the erasure of all expired keys")
        self.assertCountEqual(listed(n1, "sessions"), lasting)
        for bucket in copies:
            self.assertCountEqual(listed(n1, bucket), saved)

    def put_sessions(self, node, keys, ttl):
        lines = (json.dumps({"key": key, "value": "open", "ttl": ttl}) for key in keys)
        ctl(node, "--bucket", "sessions", "load", "-", stdin="\n".join(lines).encode())


if __name__ == "__main__":
    unittest.main()
