"""Gets of single fields and members."""
import asyncio
import unittest

from support import TestCase, kvctl, ringkv


class Entries(TestCase):
    def setUp(self) -> None:
        super().setUp()
        self.peer = self.open_peer(client_address="127.0.0.1:0")
        self.peer.update("hash", [ringkv.Operation.hash_set({"a": b"1", "b": b"2", "": b"3", b"\0": b"4"})])
        self.peer.update("set", [ringkv.Operation.set_add("a", "b")])
        self.peer.put("text", b"v")

    def test_a_peer_and_a_client_get_only_the_named_entries(self) -> None:
        for db in self.peer, self.resources.enter_context(ringkv.connect(self.peer.client_address)):
            self.assertEqual(db.get("hash", entries=["b", "x", "a", "b"]).value, b'{"a":"1","b":"2"}')
            self.assertEqual(db.get("hash", entries=iter(["", b"\0"])).fields, {b"": b"3", b"\0": b"4"})
            self.assertEqual(db.get("hash", entries=["x"]).value, b"{}")
            members, absent, text = db.get_many(["set", "absent", "text"], entries=["b"])
            self.assertEqual((members.members, absent.found, text.reason), ({b"b"}, False, ringkv.Reason.WRONG_TYPE))
            with self.assert_fails(ringkv.Code.INVALID_ARGUMENT, "text"):
                db.get("text", entries=["a"])

    def test_wrong_lists_are_refused(self) -> None:
        for entries, error in ("a", TypeError), (1, TypeError), ([1], TypeError), ([], ValueError):
            self.assertRaises(error, self.peer.get, "hash", entries=entries)
        with self.assert_fails(ringkv.Code.TOO_LARGE, "at most 1000"):
            self.peer.get("hash", entries=["a"] * 1001)

    def test_asyncio_uses_one_iterator_for_all_keys(self) -> None:
        from ringkv import aio

        async def read() -> list:
            async with await aio.connect(self.peer.client_address) as db:
                return await db.get_many(["hash", "set"], entries=iter(["a"]))
        self.assertEqual([result.value for result in asyncio.run(read())], [b'{"a":"1"}', b'["a"]'])

    def test_kvctl_takes_the_flag_several_times(self) -> None:
        def get(*words: str) -> tuple[int, bytes]:
            answer = kvctl("--node", self.peer.client_address, "get", *words)
            return answer.returncode, answer.stdout
        self.assertEqual(get("--entry", "b", "hash", "--entry", "x", "--entry", "a"), (0, b'{"a":"1","b":"2"}'))
        self.assertEqual([get(key, "--entry", "a") for key in ("absent", "text")], [(1, b""), (2, b"")])


if __name__ == "__main__":
    unittest.main()
