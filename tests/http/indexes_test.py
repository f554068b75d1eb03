"""Indexes over HTTP: their definitions, their order, their pages and their errors."""
import base64
import json
import unittest
import urllib.parse
from typing import Any

from exchanges import NO_CONTEXT, OneNodeTest, b64, values_of
from processes import DONE, Node, statistic, wait_until
from support import Response, request


class Indexes(OneNodeTest):
    flags = ("--partitions", "16")

    def create(self, *fields: str, **settings: str) -> None:
        """Gives the test a bucket of its own, with the index `i`."""
        self.bucket = self.id().rpartition(".")[2][-64:]
        made = request(self.node, "POST", "/v1/buckets",
                       json={"name": self.bucket, "indexes": {"i": fields}, **settings})
        self.assertEqual((made.status, made.json["indexes"]), (201, {"i": list(fields)}))
        wait_until(lambda: self.scan().status == 200, "the build")

    def patch(self, indexes: object) -> Response:
        return request(self.node, "PATCH", f"/v1/buckets/{self.bucket}", json={"indexes": indexes})

    def fill(self, documents: dict[Any, object]) -> None:
        """A document that is text is written as it is."""
        operations = [{"op": "put", "key_b64": b64(key if isinstance(key, bytes) else key.encode()),
                       "value": value if isinstance(value, str) else json.dumps(value)}
                      for key, value in documents.items()]
        answer = self.ok(request(self.node, "POST", f"/v1/batch?bucket={self.bucket}", json={"ops": operations}))
        self.assertEqual({result["status"] for result in answer.json["results"]}, {200})

    def scan(self, **query: object) -> Response:
        query = {"bucket": self.bucket, "index": "i", **{name.rstrip("_"): value for name, value in query.items()}}
        return request(self.node, "GET", "/v1/keys?" + urllib.parse.urlencode(query))

    def rows(self, **query: object) -> list[dict[str, Any]]:
        page = self.ok(self.scan(**query)).json
        return page["entries"] + (self.rows(**{**query, "after": page["after"]}) if page["after"] else [])

    def keys(self, **query: object) -> list[str]:
        return [row["key"] for row in self.rows(**query)]

    def test_half_a_surrogate_pair_is_found_as_it_was_stored(self) -> None:
        self.create("name")
        self.fill({"cut": {"name": "a\ud83d"}})
        self.assertEqual(self.keys(equal=json.dumps(["a\ud83d"])), ["cut"])

    def test_rows_sort_by_their_fields_within_bounds(self) -> None:
        self.create("status", "age:number")
        self.fill({"c": {"status": "open", "age": 10}, "b": {"status": "open", "age": "9"},
                   "a": {"status": "done", "age": 50}, "d": {"status": "opened", "age": -1},
                   "no-age": {"status": "open"}, "no-number": {"status": "open", "age": "old"}, "no-json": "text"})
        self.assertEqual(self.keys(), list("abcd"))
        self.assertEqual(self.keys(equal="[]", reverse=True), list("dcba"))
        self.assertEqual(self.keys(equal='["open"]'), list("bc"))
        self.assertEqual(self.keys(equal='["open", 9]'), list("b"))
        self.assertEqual(self.keys(equal='["open"]', from_=9, until=10), list("b"))
        self.assertEqual(self.keys(from_="open", until="p", reverse=True), list("dcb"))

        self.fill({"a": {"status": "open", "age": 9.5}})
        self.ok(request(self.node, "DELETE", f"/v1/kv/c?bucket={self.bucket}"))
        self.assertEqual(self.keys(equal='["open"]'), list("ba"))

    def test_numbers_stay_exact(self) -> None:
        self.create("n:number")
        numbers = [-2**63, -2**63 + 1, -1.5, 0, 1e-9, 2**53, 2**53 + 1, 2**63 - 1, 2**64 - 2, 2**64 - 1, 1e300]
        self.fill({str(n): {"n": n} for n in numbers})
        self.assertEqual(self.keys(), list(map(str, numbers)))
        for n in numbers:
            self.assertEqual(self.keys(equal=json.dumps([n])), [str(n)])
        self.assertEqual(self.keys(from_=2**53 + 1, until=2**63 - 1), [str(2**53 + 1)])

    def test_a_text_field_matches_by_spelling(self) -> None:
        self.create("v")
        spellings = ["1.50", "1.5", "1e2", "100", "true", "false", str(10**30), '""', '"a\\u0000 +&é"']
        self.fill({spelling: f'{{"v": {spelling}}}' for spelling in spellings})
        for spelling in spellings:
            self.assertEqual(self.keys(equal=f"[{spelling}]"), [spelling])
        self.assertEqual(self.keys(equal='["1.50"]'), ["1.50"])

    def test_pages_and_rows_have_cursors(self) -> None:
        self.create("n:number")
        for first in (0, 600):
            self.fill({str(n): {"n": n // 3} for n in range(first, first + 600)})
        self.assertEqual([len(self.scan(**query).json["entries"]) for query in ({}, {"limit": 5000})], [100, 1000])
        rows = self.rows(limit=1000)
        keys = [row["key"] for row in rows]
        self.assertEqual([int(key) // 3 for key in keys], [n // 3 for n in range(1200)])
        self.assertEqual(len(set(keys)), 1200)
        self.assertEqual(self.keys(limit=47), keys)
        self.assertEqual(self.keys(limit=47, reverse=True), keys[::-1])
        self.assertEqual(self.keys(after=rows[1195]["cursor"]), keys[1196:])
        self.assertEqual(self.keys(after=rows[4]["cursor"], reverse=True), keys[3::-1])

    def test_the_cursor_of_a_long_key_fits_into_a_url(self) -> None:
        self.create("a", "b", "c")
        fields = dict.fromkeys("abc", "\0" * 1024)
        keys = [bytes([first]) + b"k" * 10_000 + rest * 40_000 for first, rest in enumerate((b"k", b"\xff", b"\0"))]
        self.fill(dict.fromkeys(keys, fields))
        forward, backward = ([base64.b64decode(row["key_b64"]) for row in self.rows(limit=1, reverse=reverse)]
                             for reverse in (False, True))
        self.assertCountEqual(forward, keys)
        self.assertEqual(backward, forward[::-1])

    def test_a_row_has_all_siblings_and_their_context(self) -> None:
        self.create("v")
        target = f"/v1/kv/k?bucket={self.bucket}"
        for value in ('{"v": 1}', '{"v": 2}'):
            self.ok(request(self.node, "PUT", target, value, NO_CONTEXT))
        self.assertEqual([sorted(row) for row in self.rows()], [["cursor", "key", "key_b64"]] * 2)
        self.assertEqual(values_of(self.rows(values=True, value_bytes=2)[0]), [b'{"'] * 2)
        [row] = self.rows(equal="[2]", values=True)
        self.assertEqual(values_of(row), [b'{"v": 1}', b'{"v": 2}'])
        self.ok(request(self.node, "PUT", target, '{"v": 3}', {"Ringkv-Context": row["context"]}))
        self.assertEqual([values_of(row) for row in self.rows(values=True)], [[b'{"v": 3}']])

    def test_a_consistent_bucket_lists_hashes_and_revisions(self) -> None:
        self.create("v", conflict="consistent")
        made = self.ok(request(self.node, "POST", f"/v1/update?bucket={self.bucket}",
                               json={"key": "k", "ops": [{"op": "hset", "field": "v", "value": "x"}]})).json
        for values in (False, True):
            [row] = self.rows(equal='["x"]', values=values)
            self.assertEqual((row["type"], row["revision"]), ("hash", made["revision"]))
        self.assertEqual(row["fields_b64"], {b64(b"v"): b64(b"x")})

    def test_a_patch_adds_and_drops_only_the_indexes_that_it_names(self) -> None:
        self.create("a")
        self.assertEqual(self.ok(self.patch({"j": ["b"], "gone": None})).json["indexes"], {"i": ["a"], "j": ["b"]})
        self.assertEqual(self.ok(self.patch({"i": None, "j": ["b"]})).json["indexes"], {"j": ["b"]})
        listed = {bucket["name"]: bucket["indexes"] for bucket in request(self.node, "GET", "/v1/buckets").json}
        self.assertEqual((listed[""], listed[self.bucket]), ({}, {"j": ["b"]}))
        self.assert_error(self.scan(), 400, "INVALID_ARGUMENT", "no index 'i'")
        self.assertEqual(self.scan().json["error"]["reason"], "NO_SUCH_INDEX")

    def test_a_wrong_definition_is_named(self) -> None:
        self.create("a")
        for indexes, cause in ((["a"], "must be an object"), ({"j": "a"}, "index 'j'"), ({"i": []}, "index 'i'"),
                               ({"j": [1]}, "index 'j'"), ({"j": ["a.b"]}, "field 'a.b'"), ({"": ["a"]}, "index name"),
                               ({"j": ["a:date"]}, "field 'a:date'"), ({"j": list("abcd")}, "1 to 3")):
            for answer in (self.patch(indexes),
                           request(self.node, "POST", "/v1/buckets", json={"name": "new", "indexes": indexes})):
                self.assert_error(answer, 400, "INVALID_ARGUMENT", cause)
        self.assert_error(request(self.node, "POST", "/v1/buckets", json={"name": "new", "indexes": {"j": None}}),
                          400, "INVALID_ARGUMENT", "index 'j'")
        self.assert_error(self.patch({}), 400, "INVALID_ARGUMENT", "changes nothing")
        self.assert_error(self.patch({"i": ["b"]}), 400, "INVALID_ARGUMENT", "exists with other fields")
        self.assert_error(self.patch({name: ["a"] for name in "abcdefgh"}), 413, "TOO_LARGE", "at most 8")
        self.assertEqual(self.ok(self.patch({"i": ["a"]})).json["indexes"], {"i": ["a"]})

    def test_a_scan_that_does_not_fit_its_index_is_named(self) -> None:
        self.create("status", "age:number")
        for query, cause in (({"index": ""}, "parameter index"), ({"equal": '["a", "old"]'}, "field 'age'"),
                             ({"equal": '["a"]', "until": "old"}, "field 'age'"), ({"equal": "[1, 2, 3]"}, "3 values"),
                             ({"equal": "[1, 2]", "from": "3"}, "no field is left"), ({"prefix": "k"}, "prefix"),
                             ({"wait": "1s"}, "can't wait"), ({"after": "AAAA"}, "cursor"), ({"after": "*"}, "cursor")):
            self.assert_error(self.scan(**query), 400, "INVALID_ARGUMENT", cause)
        for equal in ("", "open", '"open"', "7", "{}", "[null]", "[[1]]", "[[]]", "[{}]", "[1", "[1]x", "[1]\0",
                      b'["\xff"]', "[1e999]"):
            self.assert_error(self.scan(equal=equal), 400, "INVALID_ARGUMENT", "parameter equal", "JSON array")
        self.assert_error(self.scan(equal=json.dumps(["x" * 1025])), 413, "TOO_LARGE", "field 'status'")
        self.assert_error(request(self.node, "GET", "/v1/keys?equal=[]"), 400, "INVALID_ARGUMENT", "parameter index")

    def test_a_scan_of_an_index_that_is_not_built_says_so(self) -> None:
        node = self.enterContext(Node("--enable-faults", *self.flags, http=True))
        self.assertEqual(node.kvctl("fault", "disk-full", "n1", "on").returncode, DONE)
        wait_until(lambda: statistic(node, node, "disk.puts_refused") == 1, "a full disk, which pauses builds")
        self.ok(request(node, "PATCH", "/v1/buckets/", json={"indexes": {"i": ["a"]}}))
        answer = request(node, "GET", "/v1/keys?index=i")
        self.assert_error(answer, 503, "UNAVAILABLE", "index 'i'")
        self.assertEqual(answer.json["error"]["reason"], "INDEX_BUILDING")
        [progress] = request(node, "GET", "/v1/transfers").json["members"][0]["indexes"]
        self.assertEqual((progress["index"], progress["ready"]), ("i", False))


if __name__ == "__main__":
    unittest.main()
