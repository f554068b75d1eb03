"""Ordered buckets and watches beside the programs of release 0.2.0.

Run by hand: RINGKV_LONG=1 PYTHONPATH=tests/cluster:tests/backup python3 tests/compatibility/ordered_upgrade_test.py
"""
import json
import unittest

from backups import BackupCase, b64, create, ctl, fill, numbered
from old_release import NEW, V0_2, VersionedCluster, old_kvctl
from processes import DONE, FORBIDDEN, LONG, NOT_FOUND, WRONG_USE, Node, wait_joined, wait_until

KEYS = [f"{name}/{i}" for name in ("ada", "bob") for i in range(6)]
CREATE_MAIL = ("bucket", "create", "mail", "--separator", "/")
NEW_SCANS = (("--reverse",), ("--from", "ada/3"), ("--until", "ada/3"), ("--follow", "--limit", "1"))
NAMES_THE_OLD_NODE = rb"release (before )?0\.3\.0|newer release"


@unittest.skipUnless(LONG, "for --long")
class OldClient(BackupCase):
    def test_reads_and_writes_an_ordered_bucket_through_every_node(self):
        with VersionedCluster([NEW] * 5) as cluster:
            n1 = cluster["n1"]
            wait_joined(n1)
            ctl(n1, *CREATE_MAIL)
            nodes = cluster.live()
            for i, key in enumerate(KEYS):
                old_kvctl(nodes[i % 5], "--bucket", "mail", "put", key, "first")
                read = json.loads(old_kvctl(nodes[(i + 1) % 5], "--json", "--bucket", "mail", "get", key).stdout)
                old_kvctl(nodes[(i + 2) % 5], "--bucket", "mail", "put", key, key, "--context", read["context"])
                self.assertEqual(ctl(n1, "--bucket", "mail", "get", key).stdout.decode(), key)
            old_kvctl(n1, "--bucket", "mail", "del", KEYS[0])
            old_kvctl(n1, "--bucket", "mail", "get", KEYS[0], code=NOT_FOUND)

            def scanned(*flags):
                return old_kvctl(n1, "--bucket", "mail", "scan", *flags).stdout.decode().split()

            self.assertCountEqual(scanned(), KEYS[1:])
            self.assertEqual(scanned("--prefix", "ada/"), KEYS[1:6])
            old_kvctl(n1, "--bucket", "mail", "del", "--prefix", "ada/", "--yes")
            self.assertEqual(scanned(), KEYS[6:])

    def test_is_told_to_upgrade_for_a_dump_or_a_backup(self):
        with Node() as node:
            fill(node, numbered(20))
            old_kvctl(node, "backup", "create", self.backups)
            ctl(node, *CREATE_MAIL)
            fill(node, dict.fromkeys(KEYS, "value"), "mail")
            for words in (("--bucket", "mail", "dump", "--out", self.scratch / "mail.jsonl"),
                          ("--bucket", "mail", "dump", "--prefix", "ada/"),
                          ("backup", "create", self.backups), ("backup", "create", self.backups, "--full"),
                          ("backup", "verify", self.backups, "--against-cluster")):
                answer = old_kvctl(node, *words, code=FORBIDDEN)
                self.assertIn(b"upgrade kvctl", answer.stderr)
                self.assertEqual(answer.stdout, b"")
            self.assertEqual((len(self.ids()), list(self.scratch.glob("mail*"))), (1, []))
            self.assertEqual(len(old_kvctl(node, "dump").stdout.splitlines()), 20)

    def test_refuses_a_directory_with_a_newer_format(self):
        with Node() as node:
            fill(node, numbered(20))
            create(node, self.backups)
            for words in (("backup", "verify", self.backups), ("backup", "prune", self.backups, "--keep", "1"),
                          ("restore", self.backups)):
                self.assertIn(b"use a newer ringkv", old_kvctl(node, *words, code=WRONG_USE).stderr)


@unittest.skipUnless(LONG, "for --long")
class OldMember(BackupCase):
    def assert_refused(self, node, *words):
        answer = node.kvctl(*words)
        self.assertEqual((answer.returncode, answer.stdout), (FORBIDDEN, b""), (node.name, words, answer.stderr))
        self.assertRegex(answer.stderr, NAMES_THE_OLD_NODE)

    def test_new_features_are_refused_until_it_is_upgraded(self):
        with Node() as source:
            ctl(source, "bucket", "create", "carts")
            ctl(source, *CREATE_MAIL)
            create(source, self.backups)
        with VersionedCluster([V0_2, NEW, NEW]) as cluster:
            n1, n2 = cluster["n1"], cluster["n2"]
            wait_joined(n2)
            fill(n2, dict.fromkeys(KEYS, "value"))
            # A new node answers a watch that need not wait, because that uses nothing new between members.
            cursor = json.loads(ctl(n2, "watch", KEYS[0], "--once").stdout)["after"]
            for node in (n1, n2):
                self.assert_refused(node, *CREATE_MAIL)
                self.assert_refused(node, "restore", self.backups, "--mode", "missing")
                self.assert_refused(node, "watch", KEYS[0], "--once", "--after", cursor)
                self.assertNotRegex(ctl(node, "bucket", "list").stdout, b"mail|carts")
                for flags in NEW_SCANS:
                    answer = node.kvctl("scan", "--prefix", "ada/", *flags)
                    self.assertIn(answer.returncode, (FORBIDDEN, WRONG_USE), (node.name, flags, answer.stderr))
                    self.assertEqual(answer.stdout, b"")

            cluster.restart(n2, V0_2)  # The refusals have not prevented a downgrade.
            for node in (n1, n2):
                cluster.restart(node, NEW)
            wait_until(lambda: n1.kvctl(*CREATE_MAIL).returncode == DONE, "the first ordered bucket")
            self.assertEqual(json.loads(ctl(n1, "watch", KEYS[0], "--once").stdout)["values"], [b64("value")])

            cluster.check_downgrade_is_refused(n2, V0_2)
            ctl(n2, "--bucket", "mail", "put", KEYS[0], "value")


if __name__ == "__main__":
    unittest.main()
