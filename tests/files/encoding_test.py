"""kvctl loads text in other encodings than UTF-8. Python's codecs write the files."""
import json
import unittest

from file_cases import FileCase
from processes import WRONG_USE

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

    def test_common_names_are_known(self):
        for encoding, text in (("latin1", "café"), ("ISO-8859-15", "5 €"), ("cp1251", "Привет"), ("koi8-r", "Привет"),
                               ("shift_jis", "表ソ\\~"), ("euc-jp", "日本語"), ("iso-2022-jp", "日本語a"), ("gbk", "汉字a"),
                               ("gb18030", "汉\U0001f600"), ("big5", "許功蓋"), ("euc-kr", "한국어"), ("cp850", "Grüße"),
                               ("macintosh", "Grüße"), ("utf-16be", "é"), ("UTF8", "é")):
            with self.subTest(encoding):
                value = text * 30_000
                stored = self.load("a.jsonl", line(value).encode(encoding), "--encoding", encoding)
                self.assertTrue(stored == {"k": value})

    def test_control_characters_stay_what_they_are(self):
        for encoding in ("shift_jis", "cp932", "cp437", "cp850", "cp866", "koi8-r", "utf-16le"):
            with self.subTest(encoding):
                value = "a long enough value with \x1a, \x1c and \x7f in the middle of its ordinary text"
                stored = self.load("a.csv", f'key,value\nk,"{value}"\n'.encode(encoding), "--encoding", encoding)
                self.assertEqual(stored, {"k": value})

    def test_an_unknown_name_is_refused(self):
        for name in ("klingon", ""):
            self.assertEqual(self.load("a.jsonl", line("v"), "--encoding", name, code=WRONG_USE), {})
            self.assert_said("--encoding", "is not a known encoding")

    def test_every_character_of_windows_1252(self):
        value = bytes(byte for byte in range(32, 256) if byte not in UNASSIGNED).decode("windows-1252")
        self.assertEqual(self.load("a.jsonl", line(value).encode("windows-1252"), "--encoding", "windows-1252"),
                         {"k": value})

    def test_a_mark_wins_over_the_flag(self):
        for encoding in ("utf-8", "utf-16-be"):
            content = (MARK + line("é")).encode(encoding)
            self.assertEqual(self.load("a.jsonl", content, "--encoding", "latin1"), {"k": "é"})

    def test_text_that_begins_like_the_mark_of_utf_7_is_utf_8(self):
        self.assertEqual(self.load("a.csv", "+/v8,a+b\n", "--no-header"), {"+/v8": "a+b"})

    def test_text_that_begins_like_a_rare_mark_has_the_given_encoding(self):
        stored = self.load("a.csv", "ыо(,a\n".encode("cp1251"), "--no-header", "--encoding", "cp1251")
        self.assertEqual(stored, {"ыо(": "a"})

    def test_utf_16_without_a_mark_is_not_taken_for_utf_8_even_if_it_is_valid_as_that(self):
        self.assert_unreadable("a.csv", ("key,value\nk," + "मलय" * 200 + "\n").encode("utf-16le"),
                               "--encoding utf-16le or utf-16be")

    def test_utf_16_without_a_mark_needs_the_flag(self):
        table = "key,value\nk,v\n"
        files = (("a.jsonl", line("v"), ()), ("a.csv", table, ()), ("a", table, ("--format", "csv")))
        for encoding in ("utf-16le", "utf-16be"):
            for name, text, flags in files:
                with self.subTest(encoding=encoding, name=name):
                    self.assert_unreadable(name, text.encode(encoding), "--encoding utf-16le or utf-16be", *flags)
                    self.assertEqual(self.load(name, text.encode(encoding), "--encoding", encoding, *flags), {"k": "v"})

    def test_the_name_utf_16_means_little_endian(self):
        for name, text in (("a.jsonl", line("v")), ("a.csv", "key,value\nk,v\n")):
            self.assertEqual(self.load(name, text.encode("utf-16le"), "--encoding", "utf-16"), {"k": "v"})
            self.assert_unreadable(name, text.encode("utf-16be"), "--encoding utf-16be", "--encoding", "utf-16")

    def test_invalid_characters_are_refused(self):
        for encoding, value in (("utf-16-le", "\ud800a"), ("utf-16-be", "\udc00a"), ("utf-16-le", "\udbff\ue000"),
                                ("utf-32-be", "\udfff")):
            with self.subTest(encoding=encoding, value=ascii(value)):
                self.assert_unreadable("a.jsonl", (MARK + line(value)).encode(encoding, "surrogatepass"),
                                       "bytes that aren't UTF-")
        self.assert_unreadable("a.jsonl", MARK.encode("utf-32-be") + b"\0\x11\0\0", "bytes that aren't UTF-32BE")

    def test_invalid_bytes_are_named_by_their_line(self):
        for encoding, end in (("ascii", b"\n"), ("shift_jis", b"\r\n"), ("gbk", b"\r")):
            with self.subTest(encoding):
                self.assert_unreadable("a.csv", end.join((b"key,value", b"a,1", b"b,\x81 ", b"")),
                                       f"line 3 has bytes that aren't {encoding}; check --encoding",
                                       "--encoding", encoding)

    def test_a_load_that_met_invalid_bytes_resumes_in_the_corrected_file(self):
        pairs = {f"k{number}": "表" * 50 for number in range(3000)}
        good = ("key,value\n" + "".join(f"{key},{value}\n" for key, value in pairs.items())).encode("shift_jis")
        self.load("long.csv", good + b"last,\x81 \n", "--encoding", "shift_jis", code=WRONG_USE)
        self.assert_said("line 3002 has bytes that aren't shift_jis")

        path = self.write("long.csv", good + b"last,1\n")
        self.kvctl("load", path, "--encoding", "gbk", "--resume", code=WRONG_USE)
        self.kvctl("load", path, "--encoding", "shift_jis", "--resume")
        self.assertTrue(self.stored() == pairs | {"last": "1"})

    def test_a_file_that_ends_within_a_character_is_refused(self):
        for encoding, missing in (("utf-16-le", 1), ("utf-16-le", 2), ("utf-16-be", 3), ("utf-32-le", 1)):
            with self.subTest(encoding=encoding, missing=missing):
                self.assert_unreadable("a.jsonl", f'{MARK}{{"key": "\U0001f600'.encode(encoding)[:-missing],
                                       "ends in the middle of a UTF-")


if __name__ == "__main__":
    unittest.main()
