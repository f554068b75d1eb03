"""Today's programs open a data directory whose buckets have size limits. make_bucket_limits.py wrote it.

Run by hand: PYTHONPATH=tests/cluster python3 tests/compatibility/bucket_limits_test.py
"""
import pathlib
import unittest

from fixtures import FixtureCase, reserve_fixed_ports
from processes import DONE, Cluster, wait_until

ARCHIVE = pathlib.Path(__file__).with_name("bucket_limits.tar.xz")
PORTS = [30_190, 30_191]


class Directory(FixtureCase):
    def test_the_limits_still_hold(self) -> None:
        reserve_fixed_ports(PORTS)
        self.unpack_cluster(Cluster(1), ARCHIVE, PORTS)
        self.start_all()
        n1 = self.n1
        self.assertEqual({bucket["name"]: bucket["max_bytes"] for bucket in n1.json("bucket", "list")},
                         {"": 0, "full": 5, "roomy": 5 << 40})
        self.assertEqual(n1.kvctl("--bucket", "full", "get", "ada").stdout, b"milk")
        wait_until(lambda: b"140% of its size limit" in n1.kvctl("--json", "health").stdout, "the warning")
        self.assertIn(b"its bucket is full", n1.kvctl("--bucket", "full", "put", "k", "v").stderr)
        self.assertEqual(n1.kvctl("--bucket", "roomy", "put", "k", "v").returncode, DONE)


if __name__ == "__main__":
    unittest.main()
