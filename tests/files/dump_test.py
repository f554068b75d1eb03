"""kvctl dump writes each format so that load, and other programs, read it back."""
import csv
import gzip
import io
import itertools
import json
import time
import unittest

from file_cases import FileCase, b64, json_lines
from processes import FAILED, WRONG_USE

PAIRS = {"key": "value", "a,b": 'say "hi"\r\nagain', "tab\t;": "", "ü": " 007 ", "sum": "=1+1", "n": "-1.5e3"}


class Dumping(FileCase):
    def fill(self, pairs):
        self.load("in.jsonl", json_lines(*({"key": key, "value": value} for key, value in pairs.items())))

    def test_every_format_loads_back(self):
        for pairs in (PAIRS, {}):
            self.fill(pairs)
            source = self.bucket
            for name, *flags in (("o.jsonl",), ("o.json", "--plain"), ("o.csv.gz", "--raw-cells"),
                                 ("o.tsv", "--raw-cells"), ("o.csv",), ("o.tsv",), ("o", "--format", "consul"),
                                 ("o", "--format", "etcd")):
                with self.subTest(name=name, flags=flags, keys=len(pairs)):
                    self.bucket = source
                    path = self.node.directory / name
                    self.assertEqual(self.kvctl("dump", "--out", path, *flags), b"")
                    self.assertEqual(self.load(name, path.read_bytes()), pairs)

    def test_other_programs_read_the_files(self):
        self.fill(PAIRS)
        path = self.node.directory / "out.csv.gz"
        self.kvctl("dump", "--raw-cells", "--out", path)
        header, *rows = csv.reader(io.StringIO(gzip.decompress(path.read_bytes()).decode(), newline=""))
        self.assertEqual((header, dict(rows)), (["key", "value"], PAIRS))
        self.assertEqual(json.loads(self.kvctl("dump", "--format", "json", "--prefix", "su")),
                         [{"key_b64": b64("sum"), "value_b64": b64("=1+1")}])

    def test_formulas_stay_text_in_a_spreadsheet(self):
        self.fill({"=a": "+1+1", "b": "-2", "c": "@x", "d": "\tx", "e": "\rx", "f": "-", "g": "+.5", "h": "x;=1"})
        text = self.kvctl("dump", "--format", "csv").decode()
        self.assertEqual(dict(csv.reader(io.StringIO(text, newline=""))),
                         {"key": "value", "'=a": "'+1+1", "b": "-2", "c": "'@x", "d": "'\tx", "e": "'\rx", "f": "'-",
                          "g": "+.5", "h": "x;'=1"})
        self.assert_said("7 cells got an apostrophe")

    def test_no_cell_begins_with_a_formula_at_whichever_delimiter_a_spreadsheet_splits(self):
        guarded = {"x;=1+1;": "x;'=1+1;", "x,+A1": "x,'+A1", "x\t@A1": "x\t'@A1", "x\n=1": "x\n'=1",
                   "x\r\n-A1": "x\r\n'-A1", 'x;"=1': 'x;"\'=1', '"=1': '"\'=1', "＝1": "'＝1",
                   "x;＋1;－1;＠1": "x;'＋1;'－1;'＠1", "x;-2,5+A1": "x;'-2,5+A1", "-2;x": "'-2;x",
                   "x;'=1": "x;''=1"}
        harmless = ("1,-2,-3", "1;-2\r\n-3", "a=b;c-d", "ada@example.org, bob", "'tis", "ｘ")
        expected = {**guarded, **{text: text for text in harmless}}
        self.fill({text: text for text in expected})
        source = self.bucket
        for form, delimiter in (("csv", ","), ("tsv", "\t")):
            self.bucket = source
            text = self.kvctl("dump", "--format", form).decode()
            _, *rows = csv.reader(io.StringIO(text, newline=""), delimiter=delimiter)
            self.assertEqual(dict(rows), {cell: cell for cell in expected.values()})
            self.assertEqual(self.load("guarded." + form, text), {text: text for text in expected})
            self.bucket = source
            raw = self.kvctl("dump", "--format", form, "--raw-cells")
            self.assertEqual(self.load("raw." + form, raw), {text: text for text in expected})

    def test_every_mix_of_signs_apostrophes_and_separators_loads_back(self):
        texts = ("".join(letters) for size in range(1, 5)
                 for letters in itertools.product("'=-1,\t\"＠", repeat=size))
        pairs = {text: text[::-1] for text in texts}
        self.fill(pairs)
        source = self.bucket
        for form, *flags in (("csv",), ("tsv",), ("csv", "--raw-cells")):
            with self.subTest(form=form, flags=flags):
                self.bucket = source
                self.assertEqual(self.load("mixed." + form, self.kvctl("dump", "--format", form, *flags)), pairs)

    def test_a_signed_key_and_its_value_do_not_form_a_formula_with_a_decimal_comma(self):
        self.fill({"-2": "5+SUM(A1)", "-3": "5"})
        self.assertCountEqual(self.kvctl("dump", "--format", "csv").decode().splitlines(),
                              ['key,"value"', "'-2,5+SUM(A1)", "-3,5"])

    def test_json_keeps_siblings_types_and_expiry(self):
        later_ms = int(time.time() * 1000) + 3_600_000
        lines = [{"key": "two", "siblings_b64": [b64("z"), b64("a")], "expires_at_ms": [0, later_ms]},
                 {"key": "hash", "type": "hash", "fields_b64": {b64("f"): b64("v")}, "expires_at_ms": later_ms},
                 {"key": "set", "type": "set", "members_b64": [b64("a"), b64("b")]},
                 {"key_b64": b64(b"\xff"), "value_b64": b64(b"\xfe")}]
        self.new_bucket()
        for _ in range(2):
            self.kvctl("load", "-", stdin=json_lines(*lines).encode())
            self.assertCountEqual(self.dumped(), lines)

    def test_equal_siblings_are_one_value(self):
        self.new_bucket()
        self.kvctl("put", "k", "same", "--context=")
        self.kvctl("put", "k", "same", "--context=", "--ttl", "1h")
        self.assertEqual(self.dumped(), [{"key": "k", "value": "same"}])

    def test_a_table_refuses_what_it_cannot_hold_and_leaves_the_old_file(self):
        for line, cause in (({"siblings_b64": ["YQ==", "Yg=="]}, "has 2 siblings"),
                            ({"type": "set", "members_b64": ["YQ=="]}, "is a set"),
                            ({"value_b64": "/w=="}, "has bytes that aren't text")):
            with self.subTest(cause):
                self.new_bucket()
                self.kvctl("load", "-", stdin=json_lines({"key": "k", **line}).encode())
                path = self.write("kept.csv", "old")
                self.kvctl("dump", "--out", path, code=WRONG_USE)
                self.assert_said(f"key 'k' {cause}", "jsonl")
                self.assertEqual({one.name: one.read_text() for one in path.parent.glob("kept*")}, {"kept.csv": "old"})

    def test_expiry_is_left_out_only_on_request(self):
        self.load("in.csv", "key,value\na,1\nb,2\n", "--ttl", "1h")
        for form in ("csv", "tsv", "consul", "etcd"):
            self.kvctl("dump", "--format", form, code=WRONG_USE)
            self.assert_said("has an expiry time", "--format jsonl", "--drop-expiry")
        rows = self.kvctl("dump", "--format", "tsv", "--drop-expiry").splitlines()[1:]
        self.assertCountEqual(rows, [b"a\t1", b"b\t2"])
        self.assertEqual(self.said.count("expiry times (ttl) of 2 keys"), 1)

    def test_a_file_that_cannot_be_written_is_named(self):
        self.fill(PAIRS)
        for name, cause in (("x.xlsx", "can't write .xlsx"), ("x.XLS.gz", "can't write .xls"),
                            ("none/x.csv", "No such file"), ("data", "Is a directory")):
            with self.subTest(name):
                self.kvctl("dump", "--out", self.node.directory / name, code=WRONG_USE)
                self.assert_said(cause)
        self.assertEqual(list(self.node.directory.glob("x.*")), [])
        self.kvctl("dump", "--out", "/dev/full", code=FAILED)
        self.assert_said("No space left")


if __name__ == "__main__":
    unittest.main()
