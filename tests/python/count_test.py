"""Store.count, and the length of a Dict."""
import unittest
from unittest import mock

from support import TestCase, ringkv, wait_until


class Count(TestCase):
    def test_a_peer_and_a_client_count_a_bucket_or_a_prefix(self) -> None:
        peer = self.open_peer(client_address="127.0.0.1:0")
        peer.create_bucket("empty")
        peer.put_many({"a:1": b"", "a:2": b"", "b:1": b"", "gone": b""})
        peer.delete("gone")
        peer.put("brief", b"", ttl=0.001)
        wait_until(lambda: not peer.exists("brief"), "the key to expire")
        for db in peer, self.resources.enter_context(ringkv.connect(peer.client_address)):
            self.assertEqual((db.count(), db.count("a:"), db.count(b"\xff"), db.count(bucket="empty")), (3, 2, 0, 0))
            with self.assert_fails(ringkv.Code.INVALID_ARGUMENT, "no bucket"):
                db.count(bucket="none")
            with self.assertRaises(TypeError):
                db.count(1)
        peer.close()
        with self.assert_fails(ringkv.Code.CLOSED):
            peer.count()

    def test_the_length_of_a_dict_and_of_its_views_needs_no_scan(self) -> None:
        db = self.resources.enter_context(ringkv.open_dict(self.folder / "data", partitions=16))
        db.update(a=1, b=2, c=3)
        del db["b"]
        with mock.patch.object(ringkv.Store, "scan", side_effect=AssertionError):
            self.assertEqual([len(view) for view in (db, db.keys(), db.values(), db.items())], [2] * 4)


if __name__ == "__main__":
    unittest.main()
