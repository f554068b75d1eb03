"""kvctl's decoders of UTF-16, UTF-32 and windows-1252, compared with Python's."""
import json
import unittest

from file_cases import FileCase

# The first and last character of each length in UTF-8, and the neighbours of the surrogates.
EDGES = "\x7f\x80\u07ff\u0800\ud7ff\ue000\uffff\U00010000\U0010ffff"
UNASSIGNED = b"\x81\x8d\x8f\x90\x9d"
MARK = "\ufeff"


def line(value):
    return json.dumps({"key": "k", "value": value}, ensure_ascii=False) + "\n"


class Encodings(FileCase):
    def test_characters_of_every_length_survive_the_ends_of_the_reads(self):
        value = EDGES * 20_000
        for encoding in ("utf-16-le", "utf-16-be", "utf-32-le", "utf-32-be"):
            with self.subTest(encoding):
                self.assertTrue(self.load("a.jsonl", (MARK + line(value)).encode(encoding)) == {"k": value})

    def test_every_byte_of_windows_1252(self):
        value = bytes(byte for byte in range(32, 256) if byte not in UNASSIGNED).decode("windows-1252")
        self.assertEqual(self.load("a.jsonl", line(value).encode("windows-1252"), "--encoding", "windows-1252"),
                         {"k": value})
        for byte in UNASSIGNED:
            self.assert_unreadable("a.jsonl", b'{"key": "%c"}' % byte, "bytes that aren't windows-1252",
                                   "--encoding", "windows-1252")

    def test_invalid_characters_are_refused(self):
        for encoding, value in (("utf-16-le", "\ud800a"), ("utf-16-be", "\udc00a"), ("utf-16-le", "\udbff\ue000"),
                                ("utf-32-be", "\udfff")):
            with self.subTest(encoding=encoding, value=ascii(value)):
                self.assert_unreadable("a.jsonl", (MARK + line(value)).encode(encoding, "surrogatepass"),
                                       "bytes that aren't UTF-")
        self.assert_unreadable("a.jsonl", MARK.encode("utf-32-be") + b"\0\x11\0\0", "bytes that aren't UTF-32BE")

    def test_a_file_that_ends_within_a_character_is_refused(self):
        for encoding, missing in (("utf-16-le", 1), ("utf-16-le", 2), ("utf-16-be", 3), ("utf-32-le", 1)):
            with self.subTest(encoding=encoding, missing=missing):
                self.assert_unreadable("a.jsonl", f'{MARK}{{"key": "\U0001f600'.encode(encoding)[:-missing],
                                       "ends in the middle of a UTF-")


if __name__ == "__main__":
    unittest.main()
