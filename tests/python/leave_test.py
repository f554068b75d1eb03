"""leave(), on a plain peer, a shared one and a client."""
import asyncio
import unittest

from support import TestCase, ringkv

import ringkv.aio


class Leave(TestCase):
    def setUp(self):
        super().setUp()
        self.first = self.open_peer(peer_address="127.0.0.1:0", client_address="127.0.0.1:0")
        self.first.put_many({str(key): b"v" for key in range(100)})
        self.joining = {"join": self.first.peer_address, "name": "n2", "peer_address": "127.0.0.1:0"}

    def test_any_process_of_a_shared_peer_can_make_it_leave(self):
        holder, other = (self.resources.enter_context(ringkv.open(self.folder / "n2", shared=True, **self.joining))
                         for _ in range(2))
        other.put("new", b"v")
        other.leave()
        for db in (holder, other):
            db.leave()
            with self.assertRaises(ringkv.FailedError) as caught:
                db.get("1")
            self.assertIs(caught.exception.reason, ringkv.Reason.NODE_LEFT)
        self.assertEqual(self.first.count(), 101)

    def test_a_leave_goes_on_after_its_timeout(self):
        async def join_and_leave():
            async with await ringkv.aio.open(self.folder / "n2", **self.joining) as db:
                with self.assert_fails(ringkv.Code.UNAVAILABLE, "has not left yet"):
                    await db.leave(timeout=0.001)
                await db.leave()

        asyncio.run(join_and_leave())
        self.assertEqual(self.first.count(), 100)

    def test_the_last_copy_and_a_client_cannot_leave(self):
        with self.assert_fails(ringkv.Code.FORBIDDEN, "only 0 would be left for 1 copy"):
            self.first.leave()
        with ringkv.connect(self.first.client_address) as client:
            with self.assert_fails(ringkv.Code.INVALID_ARGUMENT, "not a member"):
                client.leave()


if __name__ == "__main__":
    unittest.main()
