"""kvctl load reads CSV and TSV as spreadsheets save them, and never drops or invents a row silently."""
import csv
import io
import itertools
import json
import unittest

from file_cases import FileCase
from processes import WRONG_USE

PAIRS = {"007": " padded ", "café": "5 €", "quoted": 'say "hi", twice; \t!', "lines": "one\r\ntwo\n", "empty": "",
         "slash": "\\"}
AB = {"a": "1", "b": "2"}


class Dialects(FileCase):
    def test_what_the_csv_module_writes_loads_exactly(self):
        encodings = itertools.cycle(("utf-8", "utf-8-sig", "utf-16", "windows-1252", "utf-16-be"))
        for delimiter, end, quoting in itertools.product(",;\t", ("\r\n", "\n", "\r"),
                                                         (csv.QUOTE_MINIMAL, csv.QUOTE_ALL)):
            encoding = next(encodings)
            with self.subTest(delimiter=delimiter, end=end, quoting=quoting, encoding=encoding):
                text = io.StringIO()
                writer = csv.writer(text, delimiter=delimiter, lineterminator=end, quoting=quoting)
                writer.writerows([("Name", "Meaning"), *PAIRS.items()])
                flags = ("--encoding", encoding) if encoding in ("windows-1252", "utf-16-be") else ()
                self.assertEqual(self.load("sheet", text.getvalue().encode(encoding), *flags), PAIRS)
                self.assert_said("TSV" if delimiter == "\t" else f"delimiter '{delimiter}'", "column 'Meaning'")

    def test_ids_that_became_floating_point_numbers_get_a_warning(self):
        keys = ["1.0", "-17,00", "1.23E+11", "1e+16", "10", "1.5", "12e4", "1.0.0", "v1.0", "1.", "-", "1e+x1"]
        self.assertEqual(self.load("a.csv", "key;value\n" + "".join(f"{key};v\n" for key in keys)),
                         dict.fromkeys(keys, "v"))
        self.assert_said("1.0 and 1 are different keys (line 2, line 3, line 4 and 1 more)")

    def test_what_spreadsheets_add_is_left_out(self):
        for content in ("sep=|\nkey|value\na|1\nb|2", " Value ,KEY\n1,a\n2,b\n", "id,n,\na,1,\n,,\n  \nb,2,\n,,\n",
                        ",id,n\n,a,1\n,b,2\n"):
            with self.subTest(content):
                self.assertEqual(self.load("a.csv", content), AB)

    def test_the_content_wins_over_the_extension(self):
        self.assertEqual(self.load("a.tsv", 'key,value\na,1\nb,x\ty\n'), {"a": "1", "b": "x\ty"})
        self.assertEqual(self.load("a.csv", "key\tvalue\na\t1\nb\t2\n"), AB)

    def test_spaces_after_the_delimiter_are_kept_with_a_warning(self):
        self.assertEqual(self.load("a.csv", "key, value\na, 1\n"), {"a": " 1"})
        self.assert_said("warning: the header has a space")

    def test_rows_that_an_index_leaves_out_are_counted(self):
        self.new_bucket()
        self.node.kvctl("index", "create", self.bucket, "by-price", "--field", "price:number").check_returncode()
        for content, warning in (
                ("id;name;price\na;x;3\nb;y;1250,5\nc;z;$3\n",
                 "'by-price' leaves out 2 rows; the first is line 3, because its field 'price' is not a number"),
                ("id,name,Price\na,x,3\n", "1 row; the first is line 2, because its field 'price' is missing"),
                ("id;name;price\na;x;0.125\nb;y;12.000\n", "thousands in 1 row: line 3 has 12.000"),
                ('id,value\na,"{""price"": 1, ""x"": -Infinity}"\n', "has NaN or Infinity"),
                ('id,value\na,"{""price"": 1, ""x"": NaN}"\n', "has NaN or Infinity"),
                ("id,name,price\na,x,12.000\n", None)):
            for flags in ((), ("--dry-run",)):
                with self.subTest(content=content, flags=flags):
                    self.kvctl("load", self.write("a.csv", content), "--key-field", "id", *flags)
                    self.assertIn(warning or "", self.said)
                    self.assertEqual("warning" in self.said, warning is not None)

    def test_decimal_commas_do_not_hide_the_semicolon(self):
        self.assertEqual(self.load("a.csv", "item;price, net\na;1,5\nb;2,5\n"), {"a": "1,5", "b": "2,5"})

    def test_columns_are_chosen_by_name_or_number(self):
        content = "id,Name,ttl\n7,\"A \"\"B\"\"\",1h\n"
        self.assertEqual(json.loads(self.load("a.csv", content)["7"]), {"id": "7", "Name": 'A "B"', "ttl": "1h"})
        self.assertEqual(self.load("a.csv", content.replace("ttl", "age"), "--key-field", "name", "--value-field", "1"),
                         {'A "B"': "7"})
        self.assert_said("columns are ignored: 'age'")
        self.assert_unreadable("a.csv", content, "its columns are 'id', 'Name', 'ttl'", "--key-field", "mail")
        self.assert_unreadable("a.csv", "id,x,x\n1,2,3\n", "two columns are named 'x'")

    def test_another_encoding_is_named(self):
        content = "key,value\na,1\nb,café\n".encode("windows-1252")
        self.assert_unreadable("a.csv", content, "line 3 has bytes that aren't UTF-8")
        self.assert_said("--encoding")
        self.assertEqual(self.load("a.csv", content, "--encoding", "utf-8", code=WRONG_USE), {"a": "1"})


class Headers(FileCase):
    def test_titles_are_skipped_and_named(self):
        for titles, named in (("Stock list\n", "line 1"), ("Stock list,\n,\n", "line 1"),
                              ("# Exported: May 1, 2026\n# By: me\n", "lines 1 to 2")):
            for header in ("key,value", "item,count"):
                with self.subTest(titles=titles, header=header):
                    self.assertEqual(self.load("a.csv", f"{titles}{header}\na,1\nb,2\n"), AB)
                    self.assert_said(f"skipped {named} as a title")

    def test_any_number_of_comments_above_the_rows_is_skipped(self):
        for count in 2, 30, 300:
            comments = "# A sentence, with a comma\n#\n" * count
            for name, rows in (("a.tab", "#code\tname\na\t1\nb\t2\n"), ("a.csv", "key,value\na,1\nb,2\n"),
                               ("b.csv", "a,1\nb,2\n")):
                with self.subTest(count=count, name=name):
                    self.assertEqual(self.load(name, comments + rows), AB)
                    self.assert_said(f"skipped lines 1 to {2 * count} as a title")

    def test_a_lone_comment_with_the_columns_is_the_header(self):
        stored = self.load("a.csv", "# id,name,age\n1,Ada,36\n2,Bob,7\n")
        self.assertEqual(json.loads(stored["1"])["name"], "Ada")

    def test_data_above_a_row_that_looks_like_a_header_is_no_title(self):
        self.assertEqual(self.load("a.csv", "name,meaning\nfoo,2\nbar,3\nkey,value\nc,3\n"),
                         {"foo": "2", "bar": "3", "key": "value", "c": "3"})
        self.assert_unreadable("a.csv", "name,meaning\nfoo,2\n\nkey,value\nc,3\n", "line 4 looks like the header")

    def test_a_first_row_with_an_empty_value_is_no_title(self):
        for flags in ((), ("--no-header",)):
            self.assertEqual(self.load("a.csv", "a,\nb,2\nc,3\n", *flags), {"a": "", "b": "2", "c": "3"})
        self.assertEqual(self.load("a.csv", "a,\nb,x\nc,y\n"), {"a": "", "b": "x", "c": "y"})
        self.assert_said("warning: the first row is loaded as a key with an empty value")
        self.assertEqual(self.load("a.csv", "x\ny\nc,d\nz\n", code=WRONG_USE), {"c": "d"})
        self.assert_said("3 refused")
        self.assertEqual(self.load("a.csv", "x\na,1\nb,2\n", code=WRONG_USE), AB)

    def test_the_summary_says_whether_the_first_row_was_the_header(self):
        self.assertEqual(self.load("a.tsv", "cart:9\tmilk\nb\ttea\n"), {"cart:9": "milk", "b": "tea"})
        self.assert_said("found no header")
        self.assertEqual(self.load("a.csv", "ann,milk\nbob,tea\n"), {"bob": "tea"})
        self.assert_said("took line 1 as the header (give --no-header")
        self.assertEqual(self.load("a.csv", "ann,milk\nbob,tea\n", "--no-header"), {"ann": "milk", "bob": "tea"})
        self.assertEqual(self.load("a.csv", "town,2025\na,1\nb,2\n", "--header"), AB)

    def test_a_table_within_a_cell_does_not_choose_the_delimiter(self):
        for outer, inner in ((",", "\t"), (",", ";"), (";", "\t"), ("\t", ",")):
            with self.subTest(outer=outer, inner=inner):
                table = "report\nkey,value\nx,1\ny,2\nz,3\n".replace(",", inner)
                self.assertEqual(self.load("a.csv", f'key{outer}value\na{outer}"{table}"\n'), {"a": table})

    def test_a_repeated_header_is_not_a_key(self):
        for header, again in (("key,value", "key,value"), ("id,n", "\ufeffID,N"), ('"id","n"', '\ufeff"id","n"')):
            with self.subTest(again):
                self.assertEqual(self.load("a.csv", f"{header}\na,1\n{again}\nb,2\n"), AB)
                self.assert_said("repeats the header is skipped (line 3)")

    def test_a_second_header_is_loaded_with_a_warning(self):
        for content, line in (("item,weight\nname,kg\na,1\nb,2\n", 2), ("Customer,,Order\nid,name,note\na,x,y\n", 2),
                              ("id,name\na,x\nName,ID\ny,b\n", 3), ("id,name,town\na,x,y\nid,name,city\n", 3),
                              ("id,name\na,x\nkey,value\nb,y\n", 3)):
            with self.subTest(content):
                self.assertEqual(len(self.load("a.csv", content)), content.count("\n") - 1)
                self.assertRegex(self.said, rf"warning: a row looks like a second header.*\(line {line}\)")

    def test_ordinary_rows_are_not_taken_for_a_second_header(self):
        for content in ("id,name\na,x\nb,y\n", "id,n\na,1\nb,2\n", "id,n\na,\nb,2\n", "id,name\na,name\nid,y\n",
                        'key,value\na,x\n"key",value\n'):
            with self.subTest(content):
                self.load("a.csv", content)
                self.assertNotIn("warning", self.said)


class BadRows(FileCase):
    def test_a_wrong_quote_names_its_lines_and_stores_none_of_them(self):
        for rows, named in (('x,"open\ny,2\nz,"3"', "lines 3 to 5"), ('x,"a "b" c\ny,rest\nend"', "lines 3 to 5"),
                            ('x,"a "b"\ny,rest"', "lines 3 to 4"), ('x, "one\ny,rest"', "lines 3 to 4"),
                            ('x"y,z,"one\ny,rest"', "lines 3 to 4"), ('x,"hi" there', "line 3")):
            for end in ("\n", "\r\n"):
                with self.subTest(rows=rows, end=end):
                    content = f"key,value\na,1\n{rows}\nb,2\n".replace("\n", end)
                    self.assertEqual(self.load("a.csv", content, code=WRONG_USE), AB)
                    self.assert_said(f"a.csv: {named}: ", "2 stored, 1 refused")

    def test_a_quote_that_is_never_closed_names_the_rest_of_the_file(self):
        self.assertEqual(self.load("a.csv", 'key,value\na,1\nx,"open\ny,2\nz,3\n', code=WRONG_USE), {"a": "1"})
        self.assert_said("lines 3 to 5: INVALID_ARGUMENT: a quote is never closed")

    def test_two_stray_quotes_that_make_a_valid_cell_get_a_warning(self):
        self.assertEqual(self.load("a.csv", 'key,value\nx,"open\ny,2\nz,3"\n'), {"x": "open\ny,2\nz,3"})
        self.assert_said("warning: a quoted cell spans lines that look like rows", "(lines 2 to 4)")

    def test_a_quote_within_a_plain_cell_is_text(self):
        self.assertEqual(self.load("a.tsv", 'key\tvalue\na\t5" disk\nb\t{"x":"y"}\n'),
                         {"a": '5" disk', "b": '{"x":"y"}'})

    def test_short_rows_of_objects_are_padded_unless_the_file_may_be_cut(self):
        head = "name,from,until\nold,2019,2024\n"
        stored = self.load("a.csv", head + "new,2023\nnext,2025\nalone\nlast,20", code=WRONG_USE)
        self.assertEqual(stored, {"old": '{"name":"old","from":"2019","until":"2024"}',
                                  "new": '{"name":"new","from":"2023","until":""}',
                                  "next": '{"name":"next","from":"2025","until":""}'})
        self.assert_said("2 rows had fewer cells", "line 5: INVALID_ARGUMENT: has 1 cell",
                         "line 6: INVALID_ARGUMENT: has 2 cells")
        self.assertEqual(self.load("b.csv", head + "new,2023\n", "--value-field", "until", code=WRONG_USE),
                         {"old": "2024"})

    def test_rejected_rows_can_be_corrected_and_loaded(self):
        rejected = self.node.directory / "rejected.csv"
        self.assertEqual(self.load("a.csv", "key;value\na;1\n;none\nx;1;2\ny\nb;2\n", "--rejected", rejected,
                                   code=WRONG_USE), AB)
        self.assert_said("line 3: INVALID_ARGUMENT: the key is empty", "line 4: INVALID_ARGUMENT: has 3 cells",
                         "line 5: INVALID_ARGUMENT: has 1 cell")
        self.assertEqual(rejected.read_text(), "key;value\n;none\nx;1;2\ny\n")
        self.kvctl("load", rejected, "--rejected", rejected, code=WRONG_USE)
        self.assertEqual(rejected.read_text(), "key;value\n;none\nx;1;2\ny\n")


class Totals(FileCase):
    TABLE = "id,name,city,amount\n1,Ada,London,1300\n2,Bob,Paris,13.25\n"

    def test_a_last_row_of_totals_is_stored_with_a_warning(self):
        for row in "Total,,,1313.25", 'Grand Total:,,,"$1,313.25"\n,,,\n\n', "SUM,2,2,1313.25\n", "1313.25,ok,,Total":
            self.assertEqual(len(self.load("sales.csv", self.TABLE + row)), 3)
            self.assert_said("looks like a total", "(line 4)")

    def test_other_rows_get_no_warning(self):
        for rows in "Total,,,5\n3,Eve,Rome,1", "Total,Oil,Paris,5", "total:7,,,5", "3,,,5":
            self.load("sales.csv", self.TABLE + rows)
            self.assertNotIn("warning", self.said)


if __name__ == "__main__":
    unittest.main()
