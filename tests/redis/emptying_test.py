"""A drop and FLUSHDB read each block of the table files about as often as a scan does."""
import pathlib
import random
import unittest

from connections import Connection
from processes import DONE, Node

KEYS = 20_000


class Emptying(unittest.TestCase):
    def setUp(self) -> None:
        self.node = self.enterContext(Node("--partitions", "64", "--durability", "buffered", resp=True))

    def run_kvctl(self, *words: str, stdin: bytes = b"") -> None:
        answer = self.node.kvctl(*words, stdin=stdin)
        self.assertEqual(answer.returncode, DONE, answer.stderr)

    def fill_and_empty_caches(self, bucket: str) -> int:
        """Returns the size of the table files."""
        chance = random.Random(1)
        rows = "".join(f'{{"key": "k{number}", "value": "{chance.randbytes(50).hex()}"}}\n' for number in range(KEYS))
        self.run_kvctl("bucket", "create", bucket)
        self.run_kvctl("--bucket", bucket, "load", "-", stdin=rows.encode())
        self.run_kvctl("compact")
        self.assertEqual(self.node.end(), DONE)
        self.node.start()
        return sum(file.stat().st_size for file in (self.node.data / "db").glob("*.sst"))

    def bytes_read(self) -> int:
        return int(pathlib.Path(f"/proc/{self.node.process.pid}/io").read_text().split()[1])

    def test_a_drop_reads_the_files_once(self) -> None:
        files = self.fill_and_empty_caches("large")
        before = self.bytes_read()

        self.run_kvctl("bucket", "drop", "large", "--yes")

        self.assertLess(self.bytes_read() - before, 1.5 * files)

    # The scan reads each block, and so do the deletes. Several workers may miss the same block at once.
    def test_flushdb_does_not_read_a_block_for_each_key(self) -> None:
        files = self.fill_and_empty_caches("db1")
        client = self.enterContext(Connection(self.node.resp_port))
        self.assertEqual(client.call("SELECT", 1), "OK")
        before = self.bytes_read()

        self.assertEqual(client.call("FLUSHDB"), "OK")

        self.assertLess(self.bytes_read() - before, 4 * files)
        self.assertEqual(client.call("DBSIZE"), 0)


if __name__ == "__main__":
    unittest.main()
