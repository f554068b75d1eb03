"""Tests tools/lib/lint_cache.py. lint_test.py tests it together with clang-tidy."""
import os
import pathlib
import sys
import tempfile
import unittest
import zlib

sys.path.insert(0, str(pathlib.Path(__file__).parents[2] / "tools/lib"))

from lint_cache import BLOCK_BYTES, LintCache  # noqa: E402


class Cache(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def open(self):
        return LintCache(self.folder, lambda name: "contents", bytes_max=2 * BLOCK_BYTES)

    def test_the_entries_that_were_used_longest_ago_go_first(self):
        (self.folder / "not an entry").touch()
        for age, key in enumerate("abc"):
            before = set(self.folder.iterdir())
            self.open().remember_clean(key, ["a.h"])
            entry, = set(self.folder.iterdir()) - before
            os.utime(entry, (age, age))
        self.assertTrue(self.open().is_clean("a"))

        self.open().trim()

        self.assertEqual([key for key in "abc" if self.open().is_clean(key)], ["a", "c"])
        self.assertTrue((self.folder / "not an entry").exists())

    def test_a_damaged_entry_matches_nothing_and_is_replaced(self):
        self.open().remember_clean("key", ["a.h", "b.h"])
        entry, = self.folder.iterdir()
        for damaged in (b"", entry.read_bytes()[:-3], zlib.compress(b"a.h"), zlib.compress(b"\xff")):
            entry.write_bytes(damaged)
            self.assertFalse(self.open().is_clean("key"), damaged)
        self.open().remember_clean("key", ["a.h", "b.h"])
        self.assertTrue(self.open().is_clean("key"))


if __name__ == "__main__":
    unittest.main()
