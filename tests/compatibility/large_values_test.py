"""Today's programs open a data directory whose large values lie in a blob file. make_large_values.py writes it.

Run by hand: PYTHONPATH=tests/cluster python3 tests/compatibility/large_values_test.py
"""
import pathlib
import unittest

from fixtures import FixtureCase, reserve_fixed_ports
from processes import DONE, Cluster

ARCHIVE = pathlib.Path(__file__).with_name("large_values.tar.xz")
PORTS = [30_330, 30_331]
VALUES = {"small": "v", "large": "0123456789" * 4_000, "larger": "abcdefg" * 300_000}


class Directory(FixtureCase):
    def assert_values(self) -> None:
        for key, value in VALUES.items():
            self.assertTrue(self.n1.kvctl("get", key).stdout == value.encode(), key)
        self.assert_replicas_agree()

    def test_the_values_are_read_and_outlast_a_compaction(self) -> None:
        reserve_fixed_ports(PORTS)
        self.unpack_cluster(Cluster(1), ARCHIVE, PORTS)
        self.assertTrue(list((self.n1.data / "db").glob("*.blob")))
        self.start_all()

        self.assert_values()
        self.assertEqual(self.n1.kvctl("compact").returncode, DONE)
        self.assert_values()


if __name__ == "__main__":
    unittest.main()
