"""Today's programs open a data directory with a saved bucket map, due times and the counts of an index.
make_bucket_map.py wrote it.

Run by hand: PYTHONPATH=tests/cluster python3 tests/compatibility/bucket_map_test.py
"""
import pathlib
import unittest

from fixtures import FixtureCase, reserve_fixed_ports
from processes import Cluster, statistic, wait_until

ARCHIVE = pathlib.Path(__file__).with_name("bucket_map.tar.xz")
PORTS = [30_270, 30_271]
ROWS = {"a": '{"n": 1}', "b": '{"n": 2}', "skipped": "text"}
OTHER_KEYS = 1500  # The rows of the default bucket have given up their positions.


class Directory(FixtureCase):
    def listed(self, bucket: str) -> list[str]:
        return sorted(self.n1.kvctl("--bucket", bucket, "scan").stdout.decode().split())

    def test_nothing_is_built_again_and_the_expired_key_is_erased(self) -> None:
        reserve_fixed_ports(PORTS)
        self.unpack_cluster(Cluster(1), ARCHIVE, PORTS)
        self.start_all()

        (member,) = self.n1.json("index", "list")["indexes"][0]["members"]
        self.assertEqual((member["ready"], member["keys"], member["skipped"]), (True, 3, 1))
        self.assertEqual(self.listed("rows"), list(ROWS))
        self.assertEqual(len(self.listed("")), OTHER_KEYS)
        wait_until(lambda: statistic(self.n1, self.n1, "expired.erased") == 1, "the expired key to be erased")
        self.assertEqual(statistic(self.n1, self.n1, "bucket_map.built"), 0)
        self.assert_replicas_agree()


if __name__ == "__main__":
    unittest.main()
