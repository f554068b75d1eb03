"""Consistent buckets beside the programs and the library of release 0.2.0.

Run by hand:
    RINGKV_LONG=1 PYTHONPATH=tests/cluster:tests/backup python3 tests/compatibility/consistent_upgrade_test.py
"""
import json
import unittest

from backups import BackupCase, create, ctl, fill, numbered
from old_release import NEW, V0_2, VersionedCluster, old_kvctl, old_python, program
from processes import DONE, FORBIDDEN, LONG, NOT_FOUND, WRONG_USE, Node, wait_joined, wait_until

CREATE = ("bucket", "create", "exact", "--conflict", "consistent")
IN_BUCKET = ("--bucket", "exact")

# Eight threads with a connection each add to one number. The old modify makes one attempt, so they repeat it.
CONTENDERS = """
import concurrent.futures, sys, ringkv

def add_ten(_):
    added = 0
    with ringkv.connect(sys.argv[1:]) as store:
        while added < 10:
            try:
                store.modify("number", lambda values: b"%d" % (int(values[0] if values else 0) + 1), bucket="exact",
                             timeout=60)
                added += 1
            except ringkv.FailedError as error:
                assert error.code == ringkv.Code.INVALID_ARGUMENT, error

with concurrent.futures.ThreadPoolExecutor(8) as threads:
    list(threads.map(add_ten, range(8)))
with ringkv.connect(sys.argv[1:]) as store:
    read = store.get("number", bucket="exact")
    store.delete("number", bucket="exact", context=read.context)
    print([value.decode() for value in read.values], store.get("number", bucket="exact").found)
"""


@unittest.skipUnless(LONG, "for --long")
class Upgrade(unittest.TestCase):
    def test_an_old_member_prevents_the_bucket_and_never_drops_a_condition(self):
        with VersionedCluster([V0_2, V0_2, NEW], flags=("--replicas", "2")) as cluster:
            old, new = cluster["n1"], cluster["n3"]
            wait_joined(new)
            for node in (old, new):
                self.assertRegex(ctl(node, *CREATE, code=FORBIDDEN).stderr, rb"0\.3\.0|newer release")
                self.assertNotIn(b"exact", ctl(node, "bucket", "list").stdout)
            # The new node owns only some of these keys, and forwards the writes of the others.
            for key in map(str, range(12)):
                ctl(new, "put", key, "1")
                for words in (("put", key, "2", "--if-absent"), ("del", key, "--if-revision", "7"),
                              ("incr", key, "--if-revision", "7")):
                    self.assertIn(b"release before 0.3.0", ctl(old, *words, code=WRONG_USE).stderr)
                    self.assertIn(b"consistent", ctl(new, *words, code=WRONG_USE).stderr)
                self.assertEqual(ctl(new, "get", key).stdout, b"1")
            cluster.restart(new, V0_2)  # The refusals have not prevented a downgrade.

    def test_old_clients_get_compare_and_set_after_a_rolling_upgrade(self):
        with VersionedCluster([V0_2] * 3) as cluster:
            nodes = cluster.live()
            n1 = nodes[0]
            wait_joined(n1)
            for node in nodes:
                cluster.restart(node, NEW)
            wait_until(lambda: n1.kvctl(*CREATE).returncode == DONE, "the first consistent bucket")

            for node in nodes:
                self.check_old_kvctl(node, key=node.name)
            self.assertEqual(old_python(CONTENDERS, *(node.address for node in nodes)), "['80'] False\n")

            self.assertEqual(n1.end(), DONE)
            n1.program = program("kvnode", V0_2)
            self.assertNotEqual(n1.refused()[0], DONE)
            n1.program = program("kvnode", NEW)
            n1.start()
            cluster.wait_all_up()
            self.assertEqual(ctl(n1, *IN_BUCKET, "get", "n1").stdout, b"again")

    def check_old_kvctl(self, node, key):
        def kvctl(*words, code=DONE):
            return old_kvctl(node, *IN_BUCKET, *words, code=code)

        def context(code=DONE):
            return json.loads(kvctl("--json", "get", key, code=code).stdout)["context"]

        absent = context(code=NOT_FOUND)
        kvctl("put", key, "first", "--context", absent)
        first = context()
        kvctl("put", key, "second", "--context", first)
        for stale in (absent, first, ""):
            self.assertIn(b"revision", kvctl("put", key, "lost", f"--context={stale}", code=WRONG_USE).stderr)
        kvctl("del", key, "--context", first, code=WRONG_USE)
        self.assertEqual(kvctl("get", key).stdout, b"second")
        kvctl("put", key, "blind")
        kvctl("del", key, "--context", context())
        kvctl("get", key, code=NOT_FOUND)
        kvctl("put", key, "again")


@unittest.skipUnless(LONG, "for --long")
class OldBackups(BackupCase):
    def test_old_kvctl_dumps_the_bucket_but_makes_and_reads_no_backup_of_it(self):
        with Node() as node:
            old_kvctl(node, "backup", "create", self.backups)
            ctl(node, *CREATE)
            for bucket in ("", "exact"):  # The consistent bucket is empty the first time.
                fill(node, numbered(20), bucket)
                for flags in ((), ("--full",), IN_BUCKET):
                    answer = old_kvctl(node, "backup", "create", self.backups, *flags, code=FORBIDDEN)
                    self.assertIn(b"upgrade kvctl", answer.stderr)
            self.assertEqual(len(self.ids()), 1)
            self.assertEqual(len(old_kvctl(node, *IN_BUCKET, "dump").stdout.splitlines()), 20)

            create(node, self.backups)
            for words in (("backup", "prune", self.backups, "--keep", "1"), ("restore", self.backups)):
                self.assertIn(b"use a newer ringkv", old_kvctl(node, *words, code=WRONG_USE).stderr)


if __name__ == "__main__":
    unittest.main()
