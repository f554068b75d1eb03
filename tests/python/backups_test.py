"""create_backup() and restore_backup()."""
import asyncio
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
