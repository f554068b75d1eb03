"""kvctl load reads JSON lines, JSON arrays, and the exports of Consul and etcd."""
import gzip
import json
import time
import unittest

from file_cases import FileCase, b64, json_lines
from processes import NOT_FOUND, WAIT_S, WRONG_USE

PAIRS = {"fruit:1": "pear", "größe": "½ \"l\"\n\\", "empty": "", "bytes": b"\xfb\xef\xfe\xff"}
ENCODED = [{"key_b64": b64(key), "value_b64": b64(value)} for key, value in PAIRS.items()]
LINES = json_lines(*ENCODED)
CONSUL = [{"key": key, "flags": 0, "value": b64(value)} for key, value in PAIRS.items()]
ETCD = {"header": {"cluster_id": 7, "member_id": 8, "revision": 9},
        "kvs": [{"key": b64(key), "create_revision": 2, "mod_revision": 3, "version": 1,
                 **({"value": b64(value)} if value else {})} for key, value in PAIRS.items()], "count": 4}


class Layouts(FileCase):
    def test_every_layout_gives_the_same_keys(self):
        layouts = {
            "lines": LINES, "no last newline": LINES.strip(), "CRLF": LINES.replace("\n", "\r\n"),
            "CR": LINES.replace("\n", "\r"), "blank lines": "\n" + LINES.replace("\n", "\n \n"),
            "marks": "".join("\ufeff" + line for line in LINES.splitlines(True)),
            "one line": LINES.replace("\n", ""), "commas": LINES.replace("\n", ",\n"),
            "array": json.dumps(ENCODED), "pretty array": json.dumps(ENCODED, indent=2),
            "pretty array with CRLF": json.dumps(ENCODED, indent=2).replace("\n", "\r\n"),
            "pretty objects": "\n".join(json.dumps(one, indent=2) for one in ENCODED),
            "capitals": LINES.replace("key_b64", "KEY_B64").replace("value_b64", "Value_B64"),
            "unpadded and URL-safe": LINES.replace("=", "").replace("+", "-").replace("/", "_"),
            "wrapped": LINES.replace(b64("pear"), "cGVh\\ncg==\\n"),
            "UTF-16": LINES.encode("utf-16"),
            "gzip": gzip.compress(LINES.encode()), "gzip of UTF-16": gzip.compress(LINES.encode("utf-16")),
            "gzip members": gzip.compress(LINES[:30].encode()) + gzip.compress(LINES[30:].encode()) + bytes(9)}
        for layout, content in layouts.items():
            with self.subTest(layout):
                self.assertEqual(self.load("export", content), PAIRS)
                self.assertNotIn("warning", self.said)

    def test_an_array_in_one_line_is_counted_in_rows(self):
        self.load("a.json", json.dumps(ENCODED))
        self.assertRegex(self.said, r"loaded 4 rows, .* rows/s; 4 stored")

    def test_values_that_are_not_strings_keep_their_text(self):
        values = ["123456789012345678901234567890", "1.50", "null", '{"b": [1, "]\\\\"],  "a":{}}', "true"]
        content = "".join(f'{{"key": {number}, "value": {value} }}\n' for number, value in enumerate(values))
        self.assertEqual(self.load("a.jsonl", content), {str(number): value for number, value in enumerate(values)})

    def test_a_key_that_is_a_floating_point_number_gets_a_warning(self):
        content = json_lines(*({"key": key, "value": "v"} for key in (1, 1.0, "2.0", 1e21)))
        for flags in (), ("--key-field", "key", "--whole-line"):
            self.assertEqual(set(self.load("a.jsonl", content, *flags)), {"1", "1.0", "2.0", "1e+21"})
            self.assert_said("1.0 and 1 are different keys (line 2, line 4)")

    def test_a_value_that_is_null_gets_a_warning(self):
        warning = "warning: a value that is null is stored as the text 'null' "
        content = json_lines({"key": "a", "value": "null"}, {"key": "b", "value": None}, {"key": "c", "value": [None]})
        for flags in (), ("--value-field", "value"):
            self.assertEqual(self.load("a.jsonl", content, *flags), {"a": "null", "b": "null", "c": "[null]"})
            self.assert_said(warning + "(line 2)")
        self.kvctl("load", "-", "--dry-run", stdin=b'{"key": "h", "type": "hash", "fields": {"f": null, "g": null}}')
        self.assert_said(warning + "(line 1)")

    def test_flags_choose_the_fields(self):
        line = '{"ID": 7, "name": "Ada", "ttl": "1ms"}'
        self.assertEqual(self.load("a.jsonl", line, "--key-field", "id", "--whole-line", "--key-prefix", "u:"),
                         {"u:7": line})
        self.assertEqual(self.load("a.jsonl", '{"id": 7, "name": "Ada"}', "--key-field", "name", "--value-field", "id"),
                         {"Ada": "7"})

    def test_an_object_without_a_value_is_stored_whole_under_its_key_field(self):
        objects = ['{"id": 7, "name": "Ada", "ttl": "1ms"}', '{"id": "b", "type": "set", "gone": true}']
        for content in (f"[{', '.join(objects)}]", "\n".join(objects)):
            self.assertEqual(self.load("a.json", content, "--key-field", "id"), {"7": objects[0], "b": objects[1]})
            self.assert_said("the value is the whole object")
            self.assertNotIn("warning", self.said)

    def test_objects_with_and_without_a_value_get_a_warning(self):
        self.assertEqual(self.load("a.jsonl", '{"id":1,"value":"v"}\n{"id":2}\n', "--key-field", "id"),
                         {"1": "v", "2": '{"id":2}'})
        self.assertRegex(self.said, r"warning: an object without a value field is stored whole.*\(line 2\)")
        self.assert_unreadable("a.jsonl", '{"key":1,"valeu":"v"}', "--value-field or --whole-line")

    def test_text_behind_a_zero_byte_is_not_dropped_in_silence(self):
        first, last = '{"key":"a","value":"1"}', '{"key":"c","value":"3"}'
        for line in ('{"key":"b","value":"2"}\0{"key":"d","value":"4"}', "{} \0[{"):
            with self.subTest(line=line):
                self.assertEqual(self.load("a.jsonl", f"{line}\n{first}\n", code=WRONG_USE), {"a": "1"})
                self.assert_said("a.jsonl: line 1: ", "a zero byte and more text", "1 stored, 1 refused")
        self.assertEqual(self.load("a.jsonl", f"{first}\0\n{last}\0\0"), {"a": "1", "c": "3"})

    def test_a_broken_object_takes_no_good_one_with_it(self):
        first, last = '{"key":"a","value":"1"}', '{"key":"c","value":"3"}'
        for broken in ('{"key":"b","value":"2', '{"key":"b","value":', '{"key":"b","value":[1,', "{", "[INFO] x",
                       '{"key":"b","value":"2"}x"}', '{"key":"","value":"2"}', '{"key":null,"value":"2"}', "[1]"):
            with self.subTest(broken):
                self.assertEqual(self.load("a.jsonl", f"{first}\n{broken}\n{last}\n", code=WRONG_USE),
                                 {"a": "1", "c": "3"})
                self.assert_said("a.jsonl: line 2: ", "2 stored, 1 refused")
        for content, place in ((f'[{first},{{"key":b}},7,{last}]', "line 1"),
                               (f'[\n {first},\n {{\n  "key": "b",\n  "value": "2",\n {last}\n]', "lines 3 to 5"),
                               (f"[\n{first},\n{last},\n", "may be cut off")):
            with self.subTest(content):
                self.assertEqual(self.load("a.json", content, code=WRONG_USE), {"a": "1", "c": "3"})
                self.assert_said(place)


class OtherFields(FileCase):
    def test_what_the_first_release_loaded_loads_the_same_with_a_warning(self):
        for extra in ({"type": "hash"}, {"type": "set"}, {"hash": "00ff", "bucket": "unknown"}, {"key": "other"},
                      {"value": "other"}, {"VALUE_B64": "!"}, {"fields_b64": {"YQ==": "YQ=="}, "type": "hash"},
                      {"gone": True}, {"create_revision": 1, "mod_revision": 1}):
            with self.subTest(extra):
                self.load("a.jsonl", json_lines({"key_b64": b64("k"), "value_b64": b64("v"), **extra}))
                self.assertEqual(self.dumped(), [{"key": "k", "value": "v"}])
                self.assert_said(*(f"warning: the field '{name}' is ignored" for name in extra))

    def test_a_row_with_an_unreadable_expiry_is_refused(self):
        for name, expiry in (("ttl", "PT1H"), ("ttl", -1), ("ttl", 0), ("expires_at_ms", "soon"),
                             ("expires_at_ms", 1.5), ("expires_at_ms", [1, 2]), ("expires_at_ms", ["soon"])):
            with self.subTest(name=name, expiry=expiry):
                content = json_lines({"key": "good", "value": "v"}, {"key": "bad", "value": "v", name: expiry})
                self.assertEqual(self.load("a.jsonl", content, code=WRONG_USE), {"good": "v"})
                self.assert_said("line 2: ", f"'{name}' is", "1 stored, 1 refused")

    def test_a_row_with_a_far_expiry_is_stored(self):
        self.assertEqual(self.load("a.jsonl", json_lines({"key": "k", "value": "v", "expires_at_ms": 1 << 62})),
                         {"k": "v"})
        self.assertIn("expires_at_ms", self.dumped()[0])

    def test_lines_of_the_first_release_load_under_any_name_and_after_bad_rows(self):
        self.assertEqual(self.load("old.csv", LINES), PAIRS)
        self.assertEqual(self.load("old", "a,b\nc,d\n" + LINES, code=WRONG_USE), PAIRS)
        self.assert_said("line 1: ", "line 2: ")

    def test_a_field_of_many_lines_gets_one_warning(self):
        self.load("a.jsonl", json_lines(*({"key": number, "value": "", "note": ""} for number in range(50))))
        self.assertEqual(self.said.count("warning"), 1)
        self.assert_said("(line 1, line 2, line 3 and 47 more)")

    def test_an_expired_row_removes_only_the_value_of_an_earlier_row(self):
        expired = {"value": "temporary", "expires_at_ms": 5}
        content = json_lines({"key": "gone", "value": "permanent"}, {"key": "gone", **expired},
                             {"key": "gone", "type": "set", "members": ["a"], "expires_at_ms": 5},
                             {"key": "back", "value": "1"}, {"key": "back", **expired}, {"key": "back", "value": "2"},
                             {"key": "kept", **expired}).encode()
        for conflict in ("siblings", "lww", "consistent"):
            with self.subTest(conflict):
                self.new_bucket("--conflict", conflict)
                self.kvctl("put", "kept", "v")
                self.kvctl("load", "-", "--dry-run", stdin=content)
                self.assert_said("3 would be stored, 0 refused, 4 skipped")
                self.kvctl("load", "-", stdin=content)
                self.assert_said("3 stored, 0 refused, 4 skipped", "(first 'gone' in line 2)")
                self.assertEqual(self.stored(), {"back": "2", "kept": "v"})

    def test_an_expired_row_behind_more_keys_than_are_remembered_removes_no_other_value(self):
        self.new_bucket()
        self.kvctl("put", "kept", "v")
        rows = "".join(f'{{"key":"{number}","value":""}}\n' for number in range(610_000))
        expired = json_lines(*({"key": key, "value": "", "expires_at_ms": 5} for key in ("kept", "0")))
        self.kvctl("--timeout", "60s", "load", self.write("many.jsonl", rows + expired), timeout=5 * WAIT_S)
        self.assert_said("too many keys to tell for 1 expired row")
        self.assertEqual(self.node.kvctl("--bucket", self.bucket, "get", "kept").stdout.strip(), b"v")
        self.assertEqual(self.node.kvctl("--bucket", self.bucket, "get", "0").returncode, NOT_FOUND)

    def test_expiry_is_honoured(self):
        start_ms = int(time.time() * 1000)
        later_ms = start_ms + 9_000_000
        self.load("a.jsonl", json_lines(
            {"key": "words", "value": "", "ttl": "1h"}, {"key": "seconds", "value": "", "ttl": 7200},
            {"key": "flag", "value": ""}, {"key": "time", "value": "", "expires_at_ms": later_ms},
            {"key": "past", "value": "", "expires_at_ms": 5},
            {"key": "half", "siblings_b64": [b64("old"), b64("new")], "expires_at_ms": [5, later_ms]}), "--ttl", "3h")
        self.assert_said("taken as seconds", "5 stored, 0 refused, 1 skipped")
        times = {line["key"]: line["expires_at_ms"] for line in self.dumped()}
        self.assertEqual({key: (at - start_ms + 60_000) // 3_600_000 for key, at in times.items()},
                         {"words": 1, "seconds": 2, "flag": 3, "time": 2, "half": 2})
        self.assertEqual((times["time"], times["half"], self.stored()["half"]), (later_ms, later_ms, "new"))


class Exports(FileCase):
    def test_consul_and_etcd_are_recognized_and_named(self):
        api = [{"LockIndex": 0, "Key": key, "Flags": 0, "Value": b64(value) or None, "CreateIndex": 1, "ModifyIndex": 1}
               for key, value in PAIRS.items()]
        for name, content in (("Consul", json.dumps(CONSUL, indent="\t")), ("Consul", json.dumps(CONSUL)),
                              ("Consul", json.dumps(api)), ("etcd", json.dumps(dict(reversed(ETCD.items())))),
                              ("etcd", json.dumps(ETCD)),
                              ("etcd", json.dumps(ETCD, indent=2, sort_keys=True)), ("etcd", json_lines(*ETCD["kvs"]))):
            with self.subTest(content):
                self.assertEqual(self.load("a.json", content), PAIRS)
                self.assert_said(f"{name} export")
                self.assertNotIn("warning", self.said)

    def test_flags_alone_do_not_make_a_consul_export(self):
        plain = {"key": "a", "flags": 0, "value": "test"}
        self.assertEqual(self.load("a.jsonl", json_lines(plain)), {"a": "test"})
        self.assert_said("'flags' is ignored", "--format consul")
        self.assertEqual(self.load("a.json", json.dumps([plain, {**plain, "key": "b", "value": "no base64"}])),
                         {"a": "test", "b": "no base64"})
        self.assert_unreadable("a.json", json.dumps([plain]), "--format consul")
        self.assertEqual(self.load("a.json", json.dumps([plain]), "--format", "json"), {"a": "test"})
        self.assertEqual(self.load("a.json", json.dumps([plain]), "--format", "consul"), {"a": b"\xb5\xeb-"})

    def test_an_etcd_export_may_be_empty_or_incomplete(self):
        self.assertEqual(self.load("a.json", json_lines({"header": ETCD["header"]})), {})
        self.assertEqual(self.load("a.json", json.dumps({**ETCD, "more": True}), code=WRONG_USE), PAIRS)
        self.assert_said("--limit")


class HashesAndSets(FileCase):
    def load_objects(self, *objects, **expected):
        self.new_bucket()
        self.kvctl("load", self.write("typed.jsonl", json_lines(*objects)), **expected)
        return {line["key"]: line.get("fields_b64", line.get("members_b64")) for line in self.dumped()}

    def test_plain_fields_and_members_are_not_decoded(self):
        stored = self.load_objects({"key": "h", "type": "hash", "fields": {"name": "Zoë", "a_b64": "test", "n": 1.5}},
                                   {"key": "s", "type": "set", "Members": ["test", 7, "test"]})
        self.assertEqual(stored, {"h": {b64("name"): b64("Zoë"), b64("a_b64"): b64("test"), b64("n"): b64("1.5")},
                                  "s": [b64("7"), b64("test")]})
        self.assertNotIn("warning", self.said)

    def test_bad_ones_name_their_fault(self):
        for fields, cause in (({"members": ["a"]}, 'add "type": "set"'), ({"fields": {"a": 1}}, 'add "type": "hash"'),
                              ({"type": "set", "members": [None]}, "neither a string nor a number"),
                              ({"type": "hash", "fields": ["a"]}, "an object with at least one field")):
            self.assertEqual(self.load_objects({"key": "k", **fields}, code=WRONG_USE), {})
            self.assert_said(cause)

    def test_one_that_cannot_grow_is_stored_with_a_warning(self):
        sets = [{"key": f"s{count}", "type": "set", "members": list(range(count))} for count in (99_999, 100_000)]
        heavy = {"key": "h", "type": "hash", "fields": {"f": "x" * 10 * 2**20}}
        self.assertEqual(len(self.load_objects(*sets, heavy)), 3)
        self.assert_said("too large to grow", "(line 2, line 3)")


if __name__ == "__main__":
    unittest.main()
