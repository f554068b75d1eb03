"""Backups of format 1 stay readable. format_1.tar.xz has a full backup and an increment, and must not be made anew."""
import pathlib
import tarfile
import unittest

from backups import BackupCase, b64, create, ctl, processes, state_of

CONTENT_DIGEST = "38f03eb78af98d7eabd13a00d848d6a57380bf43504098fcdf8954544828d635"
STATE = {("carts", b"alice"): {"value_b64": b64("milk")},
         ("", b"\0\xff\n"): {"value_b64": ""},
         ("", b"changed"): {"value_b64": b64("new")},
         ("", b"counter"): {"value_b64": b64("7")},
         ("", b"both"): {"siblings_b64": [b64("older"), b64("newer")]},
         ("", b"hash"): {"type": "hash", "fields_b64": {b64("f"): b64("1")}},
         ("", b"set"): {"type": "set", "members_b64": [b64("m")]},
         ("", b"expiring"): {"value_b64": b64("v"), "expires_at_ms": 4_000_000_000_000}}


class Format1(BackupCase):
    def setUp(self):
        super().setUp()
        with tarfile.open(pathlib.Path(__file__).with_name("format_1.tar.xz")) as archive:
            archive.extractall(self.scratch)

    def test_is_listed_and_verified(self):
        full, increment = self.offline("list")["backups"]
        self.assertEqual([(one["parent"], one["keys"], one["keys_written"], one["keys_gone"])
                          for one in (full, increment)], [(None, 9, 9, 0), (full["id"], 8, 1, 1)])
        self.assertEqual(increment["content_digest"], CONTENT_DIGEST)
        self.check(increment, STATE)

    def test_is_restored(self):
        with processes.Node() as node:
            ctl(node, "restore", self.backups)
            again = create(node, self.scratch / "again")
        self.assertEqual(state_of(self.scratch / "again" / again["id"]), STATE)
        self.assertEqual(again["content_digest"], CONTENT_DIGEST)


if __name__ == "__main__":
    unittest.main()
