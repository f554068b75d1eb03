"""A consistent bucket of release 0.3.0 is upgraded under load, and the library of that release uses today's nodes.

Run by hand: RINGKV_LONG=1 PYTHONPATH=tests/cluster:tests/backup:tests/redis \\
    python3 tests/compatibility/registers_upgrade_test.py
"""
import unittest

from backups import ctl
from clients import Counting
from loads import STOPPING_IN_0_3, check_failures, kvctl_for_each_first_node, wait_for_more_writes
from old_release import NEW, V0_3, VersionedCluster, old_python
from processes import LONG, dump, wait_converged, wait_joined, wait_until
from registers import BUCKET, Registers

CALLS_OF_0_3 = """
import sys, ringkv

bucket = sys.argv[1]
with ringkv.connect(sys.argv[2:]) as store:
    store.create_bucket(bucket, conflict="consistent", separator="/", exist_ok=True)
    store.put("ada/1", b"first", bucket=bucket, if_revision=0)
    try:
        store.put("ada/1", b"lost", bucket=bucket, if_revision=0)
    except ringkv.ConditionFailedError:
        print("refused")
    feed = store.watch("ada/1", bucket=bucket)
    print(next(feed).values)
    with store.lock("locks/ada", bucket=bucket, wait=30):
        store.modify("ada/1", lambda values: values[0].upper(), bucket=bucket)
        store.increment("ada/2", 5, bucket=bucket)
    print(next(feed).values)
    print([entry.values for entry in store.scan("ada/", bucket=bucket, reverse=True)])
"""


@unittest.skipUnless(LONG, "for --long")
class Upgrade(unittest.TestCase):
    def start(self, version: str) -> VersionedCluster:
        cluster = self.enterContext(VersionedCluster([version] * 3, flags=("--partitions", "16"), http=True))
        wait_joined(cluster["n1"])
        ctl(cluster["n1"], "bucket", "create", BUCKET, "--conflict", "consistent", "--separator", "/")
        wait_until(lambda: len(cluster.ring_digests()) == 1, "all nodes to know the bucket")
        return cluster

    def test_each_key_keeps_one_history_through_an_upgrade_and_a_downgrade(self) -> None:
        cluster = self.start(V0_3)
        n1, n2, n3 = nodes = cluster.live()
        steps = ((n1, NEW), (n2, NEW), (n3, NEW), (n2, V0_3), (n2, NEW))
        with Registers(cluster) as registers, Counting(kvctl_for_each_first_node(V0_3, nodes), pause=0.05) as puts:
            def write() -> None:
                registers.wait_for_writes()
                wait_for_more_writes([puts])
                # Each release must open the other's delete markers, which only the new one counts.
                ctl(cluster.live()[0], "--bucket", BUCKET, "put", "group/key", "value", "--if-absent")
                ctl(cluster.live()[0], "--bucket", BUCKET, "del", "group/key")

            write()
            for node, version in steps:
                cluster.restart(node, version, meanwhile=write)
                write()
            registers.finish(nodes)
        check_failures([puts], stops=len(steps), allowed=STOPPING_IN_0_3)
        wait_converged(n1)
        puts.check_kept(dump(n1))
        self.assertEqual(n1.json("scrub")["problems"], [])

    def test_the_old_library_has_conditions_watches_locks_and_ranges_on_new_nodes(self) -> None:
        addresses = [node.address for node in self.start(NEW).live()]
        self.assertEqual(old_python(CALLS_OF_0_3, BUCKET, *addresses, release=V0_3).splitlines(),
                         ["refused", "[b'first']", "[b'FIRST']", "[[b'5'], [b'FIRST']]"])


if __name__ == "__main__":
    unittest.main()
