"""Today's programs open a data directory with the entries of indexes. make_indexes.py wrote it.

Run by hand: PYTHONPATH=tests/cluster python3 tests/compatibility/indexes_test.py
"""
import pathlib
import unittest

from fixtures import FixtureCase, reserve_fixed_ports
from processes import DONE, Cluster, wait_until

ARCHIVE = pathlib.Path(__file__).with_name("indexes.tar.xz")
PORTS = [30_240, 30_241]
INDEXES = {"": {"by-n": ["n:number"]}, "issues": {"by-age": ["status", "n:number"], "by-status": ["status"]}}
# Both buckets have these values, whose keys are in the order of `n`.
VALUES = {"a/1": '{"status": "open", "n": -1.5}', "a/2": '{"status": "done\\u0000", "n": 0}',
          "b/1": '{"status": "open", "n": 9007199254740992}', "b/2": '{"status": "open", "n": "9007199254740993"}'}


class Directory(FixtureCase):
    def listed(self, bucket: str, index: str, *flags: str) -> list[str]:
        answer = self.n1.kvctl("--bucket", bucket, "scan", "--index", index, *flags)
        self.assertEqual(answer.returncode, DONE, answer.stderr)
        return answer.stdout.decode().split()

    def test_the_stored_entries_are_those_that_today_would_be_derived(self) -> None:
        reserve_fixed_ports(PORTS)
        self.unpack_cluster(Cluster(1), ARCHIVE, PORTS)
        self.start_all()
        self.assertEqual({bucket["name"]: bucket["indexes"] for bucket in self.n1.json("bucket", "list")}, INDEXES)
        self.assertEqual(self.listed("", "by-n"), list(VALUES))
        self.assertEqual(self.listed("issues", "by-age"), ["a/2", "a/1", "b/1", "b/2"])
        self.assertEqual(self.listed("issues", "by-status", "--until", "open"), ["a/2"])
        # Release 0.5.0 has stored no current counts, so the node counts the keys once.
        wait_until(lambda: [index["members"][0]["keys"] for index in self.n1.json("index", "list")["indexes"]]
                   == [5] * 3, "the counts")

        self.assertEqual(self.n1.kvctl("put", "a/1", '{"n": 1}').returncode, DONE)
        self.assertEqual(self.listed("", "by-n"), ["a/2", "a/1", "b/1", "b/2"])
        self.assertEqual(self.n1.json("scrub")["index_corrections"], 0)


if __name__ == "__main__":
    unittest.main()
