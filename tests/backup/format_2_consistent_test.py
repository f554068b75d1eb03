"""Backups with consistent buckets stay readable. format_2_consistent.tar.xz must not be made anew.

It has a full backup and an increment. The buckets names and leases are consistent, and leases has a ttl.
"""
import json
import unittest

from backups import BackupCase, FixtureChecks, b64, ctl
from processes import Node


class Format2Consistent(FixtureChecks, BackupCase):
    ARCHIVE = "format_2_consistent.tar.xz"
    COUNTS = [(7, 7, 0), (6, 1, 1)]
    CONTENT_DIGEST = "01d5bc0d62cdfe165d00f0fa95b1fcc173d5d3602ec9056b87f0efc92308b232"
    STATE = {("", b"plain"): {"value_b64": b64("plain")},
             ("names", b"ada"): {"value_b64": b64("new")},
             ("names", b"counter"): {"value_b64": b64("7")},
             ("names", b"hash"): {"type": "hash", "fields_b64": {b64("f"): b64("1")}},
             ("names", b"set"): {"type": "set", "members_b64": [b64("m")]},
             ("leases", b"leader"): {"value_b64": b64("v"), "expires_at_ms": 4_000_000_000_000}}

    def test_the_buckets_are_consistent_again(self):
        with Node() as node:
            ctl(node, "restore", self.backups)
            for bucket, key in (("names", "ada"), ("leases", "leader")):
                got = json.loads(ctl(node, "--json", "--bucket", bucket, "get", key).stdout)
                self.assertGreater(got["revision"], 0)


if __name__ == "__main__":
    unittest.main()
