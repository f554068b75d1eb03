"""create_backup() and restore_backup()."""
import asyncio
import functools
import os
import unittest

from support import TestCase, kvctl, ringkv

import ringkv.aio


class Backups(TestCase):
    def setUp(self):
        super().setUp()
        self.backups = self.folder / "backups"
        self.db = self.open_peer()
        self.db.put_many({"a": b"1", "b": b"2"})
        self.target = self.resources.enter_context(ringkv.open(in_memory=True))

    def test_a_chain_is_made_and_restored(self):
        full = self.db.create_backup(self.backups)
        self.db.put("c", b"3")
        increment = self.db.create_backup(self.backups, moment="require")

        self.assertEqual((full.parent, full.keys, full.one_moment, full.warnings), (None, 2, True, []))
        self.assertEqual((increment.parent, increment.keys, increment.keys_written), (full.id, 3, 1))
        self.assertEqual(kvctl("backup", "verify", self.backups).returncode, 0)
        self.assertEqual(self.target.restore_backup(self.backups, id=full.id), ringkv.Restore(full.id, 2, 0, 0, 0, []))
        self.assertEqual(self.target.restore_backup(self.backups, mode="missing", prefix="c").written, 1)
        self.assertEqual([self.target.get(key).values for key in "abc"], [[b"1"], [b"2"], [b"3"]])

    def test_buckets_can_be_left_out(self):
        for store in (self.db, self.target):
            store.create_bucket("locks", conflict="consistent")
            store.put("job", b"held", bucket="locks")
        whole = self.db.create_backup(self.backups)
        with self.assert_fails(ringkv.Code.INVALID_ARGUMENT, "'locks' is not empty.*`exclude_buckets`"):
            self.target.restore_backup(self.backups)
        self.target.put("other", b"held", bucket="locks")
        self.assertEqual(self.target.restore_backup(self.backups, exclude_buckets=["locks"]).written, 2)
        self.assertEqual(self.target.restore_backup(self.backups, mode="exact", exclude_buckets="locks").deleted, 0)

        # A backup without the bucket is a series of its own, which neither rests on the whole one nor prunes it.
        first = self.db.create_backup(self.backups, exclude_buckets=["locks"], keep=1)
        self.db.put("job", b"renewed", bucket="locks")
        self.db.put("c", b"3")
        second = self.db.create_backup(self.backups, exclude_buckets=["locks"], keep=1)
        self.assertEqual((first.parent, first.keys, second.parent, second.keys_written), (None, 2, first.id, 1))
        with self.assert_fails(ringkv.Code.INVALID_ARGUMENT, "the newest one lacks bucket 'locks'"):
            self.target.restore_backup(self.backups, mode="exact")
        restored = self.target.restore_backup(self.backups, mode="exact", id=second.id)
        self.assertEqual((restored.id, restored.written, restored.deleted), (second.id, 3, 0))
        self.assertRegex(restored.warnings[0], "without bucket 'locks'")
        self.assertEqual(self.target.restore_backup(self.backups, bucket="locks", mode="missing").id, whole.id)

        for call in (self.db.create_backup, functools.partial(self.target.restore_backup, id=whole.id)):
            with self.assert_fails(ringkv.Code.INVALID_ARGUMENT, "no bucket 'lock' to leave out"):
                call(self.backups, exclude_buckets=["lock"])
            with self.assert_fails(ringkv.Code.INVALID_ARGUMENT, "every bucket"):
                call(self.backups, exclude_buckets=["", "locks"])

    def test_kvctl_leaves_buckets_out(self):
        with ringkv.open(self.folder / "shared", shared=True) as db:
            for bucket in ("a", "b", "c"):
                db.create_bucket(bucket)
                db.put("k", b"v", bucket=bucket)
            data = ("--data", self.folder / "shared")
            made = kvctl(*data, "backup", "create", "--exclude-bucket", "a", "--exclude-bucket", "b", self.backups)
            self.assertIn(b"full, 1 key,", made.stdout, made.stderr)
            self.assertIn(b"(all),-a,-b", kvctl("backup", "list", self.backups).stdout)
            self.assertEqual(kvctl(*data, "backup", "verify", self.backups, "--against-cluster").returncode, 0)
            self.assertIn(b"0 keys written", kvctl(*data, "restore", self.backups, "--exclude-bucket", "c").stdout)

    def test_errors_name_the_cause_and_the_keyword(self):
        self.db.create_backup(self.backups)
        with self.assert_fails(ringkv.Code.INVALID_ARGUMENT, "Use `mode` missing"):
            self.db.restore_backup(self.backups)
        with self.assert_fails(ringkv.Code.INVALID_ARGUMENT, "not a URL"):
            self.db.create_backup("s3://bucket/backups")
        with self.assertRaisesRegex(ValueError, "mode must be"):
            self.db.restore_backup(self.backups, mode="all")
        self.db.close()
        with self.assert_fails(ringkv.Code.CLOSED):
            self.db.create_backup(self.backups)

    def test_asyncio_can_cancel_a_backup(self):
        async def back_up():
            async with await ringkv.aio.open(self.folder / "shared", shared=True) as db:
                await db.put_many({str(number): os.urandom(100_000) for number in range(50)})
                with self.assertRaises(asyncio.TimeoutError):
                    await asyncio.wait_for(db.create_backup(self.folder / "slow", bytes_per_second=1000), 0.5)
                await db.create_backup(self.backups)
                return await db.restore_backup(self.backups, mode="missing")
        self.assertEqual(asyncio.run(back_up()).skipped, 50)


if __name__ == "__main__":
    unittest.main()
