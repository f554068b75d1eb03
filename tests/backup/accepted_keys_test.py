"""Whatever the store has accepted can be restored, and a refused key doesn't stop the others."""
import json
import pathlib
import tarfile
import unittest

from restoring import RestoreCase, numbered, redis
from processes import FAILED, Node

END_OF_9999_MS = 253_402_300_799_999


class AcceptedKeys(RestoreCase):
    def setUp(self):
        super().setUp()
        self.source = self.enterContext(Node(resp=True))
        self.target = self.enterContext(Node(resp=True))

    def test_a_far_expiry_is_stored_as_the_end_of_the_year_9999(self):
        self.ctl(self.source, "bucket", "create", "db1", "--conflict", "consistent")
        writes = (("SET", "after", "v", "EX", 999_999_999_999), ("SET", "at", "v", "PXAT", 2**63 - 1),
                  ("SADD", "set", "m"), ("EXPIRE", "set", 10**15))
        reads = [("PEXPIRETIME", key) for key in ("after", "at", "set")]
        for database in 0, 1:
            self.assertEqual(redis(self.source, ("SELECT", database), *writes, *reads)[-3:], [END_OF_9999_MS] * 3)
        self.back_up(self.source)

        self.assertEqual(self.restore(self.target, "--shift-expiry"), {"written": 6})

        self.compare(self.target)

    def test_a_far_expiry_in_a_backup_of_an_earlier_release_is_restored_as_that_too(self):
        # Release 0.7.0 has made this archive, and no later release can make it anew.
        with tarfile.open(pathlib.Path(__file__).with_name("far_expiry.tar.xz")) as archive:
            archive.extractall(self.backups)

        self.assertEqual(self.restore(self.target), {"written": 3})

        self.assertEqual(redis(self.target, *(("PEXPIRETIME", key) for key in ("plain", "far", "hash"))),
                         [-1, END_OF_9999_MS, END_OF_9999_MS])
        self.compare(self.target)

    def test_keys_at_the_limits_come_back_in_every_kind_of_bucket(self):
        self.ctl(self.source, "bucket", "create", "db1", "--conflict", "consistent")
        self.ctl(self.source, "bucket", "create", "db2", "--conflict", "lww")
        self.ctl(self.source, "bucket", "create", "db3", "--separator", "/")
        largest = "v" * (16 << 20)
        for database in range(4):
            longest = "k" * (1024 if database == 3 else 65_535)
            writes = [("SET", longest, largest), ("EXPIRE", longest, 86_400), ("SET", "/", ""), ("SET", b"\0", b"\0")]
            if database != 2:
                writes += [("HSET", "hash", "", ""), ("SADD", "set", "", *range(9999)),
                           ("INCRBY", "counter", -2**63), ("HINCRBY", "hash", b"\xff", 2**63 - 1)]
            replies = redis(self.source, ("SELECT", database), *writes)
            self.assertEqual([one for one in replies if one != "OK" and not isinstance(one, int)], [])
        self.back_up(self.source)

        self.assertEqual(self.restore(self.target), {"written": 21})

        self.compare(self.target)

    def test_refused_keys_do_not_stop_the_others(self):
        self.fill(self.source, {**numbered(3000), **numbered(300, prefix="x" * 1024)})
        self.back_up(self.source)
        self.ctl(self.target, "bucket", "create", "ordered", "--separator", ":")

        answer = self.ctl(self.target, "--json", "restore", self.backups, "--bucket", "", "--into", "ordered",
                          code=FAILED)

        self.assertEqual(json.loads(answer.stdout)["failed"], 300)
        self.assertIn("the cluster has refused 300", answer.stderr)
        self.assertNotIn("repeat the command", answer.stderr)
        self.assertTrue(self.values(self.target, "ordered") == numbered(3000))


if __name__ == "__main__":
    unittest.main()
