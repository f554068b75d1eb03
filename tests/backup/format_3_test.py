"""Backups of format 3 stay readable. format_3.tar.xz has a full backup and an increment, and must not be made anew.

The bucket mail is ordered, and bank is consistent. The bucket dropped was dropped between the two backups.
"""
import unittest

from backups import BackupCase, FixtureChecks, b64


class Format3(FixtureChecks, BackupCase):
    ARCHIVE = "format_3.tar.xz"
    COUNTS = [(8, 8, 0), (7, 3, 2)]
    CONTENT_DIGEST = "69c80cbdfc209a2a2ce2fc4cccffd1eb1294944e4e83cedab2c9aa4701b4e0da"
    STATE = {("", b"plain"): {"value_b64": b64("new")},
             ("", b"both"): {"siblings_b64": [b64("older"), b64("newer")]},
             ("", b"hash"): {"type": "hash", "fields_b64": {b64("f"): b64("1")}},
             ("", b"k"): {"value_b64": b64("v"), "expires_at_ms": 4_000_000_000_000},
             ("bank", b"ada"): {"value_b64": b64("10")},
             ("mail", b"ada/1"): {"value_b64": b64("new")},
             ("mail", b"ada/2"): {"value_b64": b64("kept")}}


if __name__ == "__main__":
    unittest.main()
