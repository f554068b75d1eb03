"""Backups of format 2 stay readable. format_2.tar.xz has a full backup and an increment, and must not be made anew.

The separator of the bucket mail is a slash, and that of binary is a zero byte. The ordered bucket dropped was dropped
between the two backups.
"""
import unittest

from backups import BackupCase, FixtureChecks, b64


class Format2(FixtureChecks, BackupCase):
    ARCHIVE = "format_2.tar.xz"
    COUNTS = [(9, 9, 0), (7, 2, 3)]
    CONTENT_DIGEST = "85e028b827044d4cb416ba6515f925fe039888793a49b618ba295134200ba550"
    STATE = {("", b"plain/key"): {"value_b64": b64("plain")},
             ("binary", b"\xff\0\xfe"): {"value_b64": ""},
             ("mail", b"ada"): {"value_b64": b64("own group")},
             ("mail", b"ada/1"): {"value_b64": b64("new")},
             ("mail", b"ada/3"): {"siblings_b64": [b64("older"), b64("newer")]},
             ("mail", b"ada/4"): {"value_b64": b64("added")},
             ("mail", b"bob/1"): {"value_b64": b64("v"), "expires_at_ms": 4_000_000_000_000}}


if __name__ == "__main__":
    unittest.main()
