"""Backups and restores of clusters: other sizes, faults, and the cluster that the backup came from."""
import base64
import json
import signal
import subprocess
import unittest

from backups import state_of
from restoring import RestoreCase, content_digest, numbered
from clients import Clients, Counting, routed
from processes import (FAILED, LONG, ROOT, UNKNOWN, Cluster, Node, keys_held, wait_converged, wait_hints_drained,
                       wait_joined, wait_until)

KEYS = 20_000 if LONG else 1000


class OtherShapes(RestoreCase):
    def test_five_nodes_go_into_one_and_into_three_with_other_partitions(self):
        with Cluster(5, resp=True) as cluster:
            source = cluster["n1"]
            packages = subprocess.run([ROOT / "tools/debian-packages"], capture_output=True).stdout if LONG else b""
            if packages:
                self.ctl(source, "load", "-", stdin=packages)
            self.fill(source, numbered(KEYS))
            keys = len(packages.splitlines()) + KEYS + self.fill_with_every_kind(source)
            self.ctl(source, "bucket", "create", "careful", "--w", "3")
            wait_converged(source)
            original = self.back_up(source)
            buckets = self.buckets(source)
            dumps = {name: self.ctl(source, "--bucket", name, "dump").stdout for name in buckets}

        def check(target):
            answer = self.ctl(target, "--json", "restore", self.backups)
            self.assertEqual(json.loads(answer.stdout)["written"], keys)
            for name, expected in dumps.items():
                self.assertTrue(self.ctl(target, "--bucket", name, "dump").stdout == expected, name)
            copy = self.back_up(target, into=self.scratch / target.directory.name)
            self.assertEqual(content_digest(copy), content_digest(original))
            self.compare(target)
            return answer.stderr

        with Node() as single:
            self.assertRegex(check(single), "'careful'.* w .*3 to 1")
            self.assertEqual(self.buckets(single), {**buckets, "careful": {**buckets["careful"], "w": 1}})
        with Cluster(3, flags=("--partitions", "32")) as three:
            check(three["n2"])
            self.assertEqual(self.buckets(three["n2"]), buckets)


class ThreeNodes(RestoreCase):
    def setUp(self):
        super().setUp()
        self.cluster = self.enterContext(Cluster(3))
        self.node = self.cluster["n1"]
        self.keys = numbered(KEYS, value="x" * 300)
        self.fill(self.node, self.keys)
        wait_converged(self.node)
        self.back_up(self.node)

    def delete_everything(self):
        self.ctl(self.node, "del", "--prefix", "key:", "--yes")
        wait_converged(self.node)

    def test_keys_that_were_deleted_and_purged_come_back_and_stay(self):
        self.delete_everything()

        def purged():
            self.ctl(self.node, "repair")
            self.ctl(self.node, "purge")
            return not any(one["versions"] for key in list(self.keys)[::KEYS // 10]
                           for one in self.node.json("explain", key)["replicas"])

        wait_until(purged, "the tombstones to go")
        self.assertEqual(self.restore(self.node), {"written": KEYS})

        self.cluster["n2"].end(signal.SIGKILL)
        self.cluster["n2"].start()
        wait_converged(self.node)
        self.ctl(self.node, "repair")
        self.ctl(self.node, "purge")
        for node in self.cluster.live():
            self.assertTrue(self.values(node) == self.keys, node.name)
        wait_until(lambda: set(keys_held(self.node).values()) == {KEYS}, "three copies of every key")

    def test_a_restore_outlives_a_node(self):
        self.delete_everything()
        process = self.start_slow_restore(self.node, rate=f"{KEYS * 100}B")
        self.cluster["n3"].end(signal.SIGKILL)
        self.assertEqual(json.loads(self.finish(process).stdout)["written"], KEYS)
        self.compare(self.node)

    @unittest.skipUnless(LONG, "it takes a while")
    def test_without_a_quorum_it_fails_by_name_and_the_next_run_finishes(self):
        self.delete_everything()
        process = self.start_slow_restore(self.node, "--timeout", "2s", rate="30KB")
        for name in ("n2", "n3"):
            self.cluster[name].end(signal.SIGKILL)
        out, err = process.communicate(timeout=300)
        self.assertIn(process.returncode, (FAILED, UNKNOWN))
        self.assertGreater(json.loads(out)["failed"], 0)
        self.assertRegex(err.decode(), r"'key:\d+'")

        for name in ("n2", "n3"):
            self.cluster[name].start()
        wait_converged(self.node)
        self.restore(self.node)
        self.assertTrue(self.values(self.node) == self.keys)


@unittest.skipUnless(LONG, "it takes a while")
class UnderLoad(RestoreCase):
    def test_a_backup_has_every_acknowledged_write_while_a_node_dies_and_another_joins(self):
        cluster = self.enterContext(Cluster(4))
        node = cluster["n1"]
        keys = numbered(KEYS, value="x" * 300)
        self.fill(node, keys)
        clients = self.enterContext(Clients(*[routed(cluster.live())] * 4))
        with Counting(clients, pause=0.005, reads=False) as writes:
            wait_until(lambda: writes.acknowledged > 200, "some writes")
            acknowledged = dict(writes.acked)
            wait_hints_drained(node)
            process = self.start(node, "--json", "backup", "create", self.backups, "--rate", f"{KEYS * 50}B")
            wait_until(lambda: any(self.backups.glob("*.partial/*.zst*")), "the backup's first file")
            cluster["n3"].end(signal.SIGKILL)
            cluster.add(5).launch()
            self.assertIsNone(process.poll())
            backup = self.backups / json.loads(self.finish(process).stdout)["id"]

        def values(line):
            return [base64.b64decode(value).decode() for value in line.get("siblings_b64") or [line["value_b64"]]]

        found = {key.decode(): values(line) for (_, key), line in state_of(backup).items()}
        self.assertEqual([key for key, value in keys.items() if found.get(key) != [value]], [])
        self.assertEqual([key for key, count in acknowledged.items() if max(map(int, found.get(key, [0]))) < count], [])
        cluster["n3"].start()
        wait_joined(node)


if __name__ == "__main__":
    unittest.main()
