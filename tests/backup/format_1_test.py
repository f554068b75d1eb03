"""Backups of format 1 stay readable. format_1.tar.xz has a full backup and an increment, and must not be made anew."""
import unittest

from backups import BackupCase, FixtureChecks, b64


class Format1(FixtureChecks, BackupCase):
    ARCHIVE = "format_1.tar.xz"
    COUNTS = [(9, 9, 0), (8, 1, 1)]
    CONTENT_DIGEST = "38f03eb78af98d7eabd13a00d848d6a57380bf43504098fcdf8954544828d635"
    STATE = {("carts", b"alice"): {"value_b64": b64("milk")},
             ("", b"\0\xff\n"): {"value_b64": ""},
             ("", b"changed"): {"value_b64": b64("new")},
             ("", b"counter"): {"value_b64": b64("7")},
             ("", b"both"): {"siblings_b64": [b64("older"), b64("newer")]},
             ("", b"hash"): {"type": "hash", "fields_b64": {b64("f"): b64("1")}},
             ("", b"set"): {"type": "set", "members_b64": [b64("m")]},
             ("", b"expiring"): {"value_b64": b64("v"), "expires_at_ms": 4_000_000_000_000}}


if __name__ == "__main__":
    unittest.main()
