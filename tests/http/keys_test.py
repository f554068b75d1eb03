"""Gets, puts, deletes and scans over HTTP, and what their answers say about the outcome."""
import base64
import random
import signal
import time
import unittest
from urllib.parse import quote

from exchanges import MIB, NO_CONTEXT, HttpTest, OneNodeTest, b64, frozen, values_of
from processes import DONE, Cluster, Node, load, wait_until
from support import request


class Keys(OneNodeTest):
    def test_a_path_is_decoded_once_and_not_normalised(self):
        every_byte = bytes(range(256))
        keys = {"a//b": b"a//b", "a/b": b"a/b", "..": b"..", "a/../c": b"a/../c", ".": b".", "/": b"/", "d/": b"d/",
                "a+b": b"a+b", "a%20b": b"a b", "%2541": b"%41", "x%2fy": b"x/y", "%3F%23": b"?#", "a;b=c": b"a;b=c",
                "caf%C3%A9": "café".encode(), quote(every_byte, safe=""): every_byte}
        for path in keys:
            self.ok(self.put(path, path))
        for path, key in keys.items():
            with self.subTest(path=path):
                self.assertEqual(self.get(path).body, path.encode())
                self.assertEqual(self.node.kvctl("get", "--key-b64", b64(key)).stdout, path.encode())

    def test_the_path_can_name_the_bucket(self):
        self.assertEqual(self.node.kvctl("bucket", "create", "builds").returncode, DONE)
        path = "/v1/buckets/builds/kv/ab/kv/c%20d"
        self.ok(request(self.node, "PUT", path + "?ttl=1h", "v"))
        self.assertEqual(self.node.kvctl("--bucket", "builds", "get", "ab/kv/c d").stdout, b"v")
        self.assertEqual([request(self.node, method, path).status for method in ("GET", "HEAD")], [200, 200])
        self.assertEqual(request(self.node, "GET", path + "?bucket=other").status, 400)
        self.assertEqual(request(self.node, "POST", path).headers["Allow"], "GET, HEAD, PUT, DELETE")
        self.ok(request(self.node, "DELETE", path))
        self.assertEqual(request(self.node, "GET", path).status, 404)
        self.assertIn(b"no bucket 'other'", request(self.node, "PUT", "/v1/buckets/other/kv/k", "v").body)
        self.ok(request(self.node, "PUT", path, "the bucket is still there"))

    def test_key_b64_names_any_key_with_or_without_padding(self):
        key = bytes(reversed(range(256)))
        padded = base64.urlsafe_b64encode(key).decode()
        self.ok(request(self.node, "PUT", f"/v1/kv?key_b64={padded}", "v"))
        self.assertEqual(self.get(quote(key, safe="")).body, b"v")
        self.assertEqual(request(self.node, "GET", f"/v1/kv?key_b64={padded.rstrip('=')}").body, b"v")
        self.ok(request(self.node, "DELETE", f"/v1/kv?key_b64={padded}"))
        self.assertEqual(self.get(quote(key, safe="")).status, 404)

    def test_the_smallest_and_the_largest_value_are_exact_also_through_kvctl(self):
        for value in (b"", random.Random(1).randbytes(16 * MIB)):
            self.ok(self.put("sized", value))
            self.assertTrue(self.ok(self.get("sized")).body == value)
            answer = self.node.kvctl("get", "sized")
            self.assertTrue((answer.returncode, answer.stdout) == (DONE, value))
            self.assertEqual(self.node.kvctl("put", "sized", "-", stdin=value[::-1]).returncode, DONE)
            self.assertTrue(self.ok(self.get("sized")).body == value[::-1])

    def test_a_body_of_any_type_is_stored_as_it_is(self):
        for kind in ("application/x-www-form-urlencoded", "application/json", "multipart/form-data; boundary=x"):
            self.ok(self.put("typed", "a+b=%20\r\n", {"Content-Type": kind}))
            self.assertEqual(self.get("typed").body, b"a+b=%20\r\n")

    def test_the_documents_and_headers_are_those_of_kvctl(self):
        receipt = self.ok(self.put("document", "v"))
        self.assertEqual(receipt.json.keys(), self.node.json("put", "other", "v", "-v").keys() | {"operation_id"})
        self.assertEqual([receipt.headers[f"Ringkv-{name}"] for name in ("Context", "Operation-Id", "Epoch")],
                         [receipt.json["context"], receipt.json["operation_id"], str(receipt.json["epoch"])])
        document = self.node.json("get", "document")
        self.assertEqual(self.ok(self.get("document?format=json")).json, document)
        for answer in (self.get("document"), self.get("document?format=json")):
            self.assertEqual({name: value for name, value in answer.headers.items() if name.startswith("Ringkv-")},
                             {"Ringkv-Context": document["context"], "Ringkv-Epoch": str(document["epoch"]),
                              "Ringkv-Type": "string", "Ringkv-Boot": self.get("absent").headers["Ringkv-Boot"]})
            self.assertNotIn("ETag", answer.headers)

    def test_a_delete_gives_a_receipt_also_for_an_absent_key(self):
        self.ok(self.put("deleted", "v"))
        for key in ("deleted", "never-written"):
            receipt = self.ok(request(self.node, "DELETE", f"/v1/kv/{key}?w=1&durability=synced&primary=true"))
            self.assertEqual(receipt.headers["Ringkv-Operation-Id"], receipt.json["operation_id"])
            self.assert_error(self.get(key), 404, "NOT_FOUND", key)
            self.assert_error(self.get(f"{key}?format=json"), 404, "NOT_FOUND", key)

    def test_two_puts_with_one_context_give_siblings_and_their_context_ends_them(self):
        self.ok(self.put("cart", "milk"))
        seen = {"Ringkv-Context": self.get("cart").headers["Ringkv-Context"]}
        self.ok(self.put("cart", "eggs", seen))
        self.ok(self.put("cart", b"\xff", seen))

        conflict = self.get("cart")

        self.assert_error(conflict, 409, "SIBLINGS", "cart")
        self.assertEqual(values_of(conflict.json), [b"eggs", b"\xff"])
        self.assertEqual(conflict.json["context"], conflict.headers["Ringkv-Context"])
        self.assertEqual(values_of(self.ok(self.get("cart?format=json")).json), [b"eggs", b"\xff"])
        self.assertEqual(request(self.node, "HEAD", "/v1/kv/cart").status, 409)
        self.ok(self.put("cart", "merged", {"Ringkv-Context": conflict.json["context"]}))
        self.assertEqual(self.get("cart").body, b"merged")

    def test_a_context_replaces_what_it_saw_none_nothing_and_no_context_everything(self):
        first = self.ok(self.put("seen", "a")).headers["Ringkv-Context"]
        self.ok(self.put("seen", "b", NO_CONTEXT))
        self.ok(self.put("seen", "c", NO_CONTEXT))
        self.ok(request(self.node, "DELETE", "/v1/kv/seen", headers={"Ringkv-Context": first}))
        self.assertEqual(values_of(self.get("seen").json), [b"b", b"c"])
        self.ok(self.put("seen", "d"))
        self.assertEqual(self.get("seen").body, b"d")

    def test_the_context_of_a_404_keeps_two_first_writes_apart(self):
        seen = {"Ringkv-Context": self.get("fresh").headers["Ringkv-Context"]}
        self.ok(self.put("fresh", "a", seen))
        self.assertEqual(self.node.kvctl("put", "fresh", "b", "--context", seen["Ringkv-Context"]).returncode, DONE)
        self.assertEqual(values_of(self.get("fresh").json), [b"a", b"b"])

    def test_the_sibling_after_the_hundredth_is_refused(self):
        for number in range(100):
            self.ok(self.put("crowded?durability=buffered", str(number), NO_CONTEXT))
        self.assert_error(self.put("crowded", "more", NO_CONTEXT), 409, "TOO_MANY_SIBLINGS")

    def test_a_put_can_keep_the_latest_expiry(self):
        self.ok(self.put("kept?ttl=1h", "a", NO_CONTEXT))
        self.ok(self.put("kept?ttl=2h", "b", NO_CONTEXT))
        read = self.get("kept").headers
        last = read["Ringkv-Last-Expires-At"]
        self.assertAlmostEqual(int(last) - int(read["Ringkv-Expires-At"]), 3_600_000, delta=60_000)
        self.ok(self.put("kept", "ab", {"Ringkv-Context": read["Ringkv-Context"], "Ringkv-Default-Expires-At": last}))
        self.assertEqual(self.get("kept").headers["Ringkv-Expires-At"], last)
        self.ok(self.put("kept", "permanent", NO_CONTEXT))
        self.assertNotIn("Ringkv-Last-Expires-At", self.get("kept").headers)

    def test_a_default_expiry_may_be_past_or_far_but_must_be_a_number(self):
        self.ok(self.put("past", "v", {"Ringkv-Default-Expires-At": "1"}))
        self.assertEqual(self.get("past").status, 404)
        self.ok(self.put("distant", "v", {"Ringkv-Default-Expires-At": str(2**64 - 1)}))
        self.assertAlmostEqual(int(self.get("distant").headers["Ringkv-Expires-At"]) / 1000,
                               time.time() + 100 * 366 * 86400, delta=60)
        for wrong in ("", "1h", "-1", str(2**64)):
            self.assert_error(self.put("past", "v", {"Ringkv-Default-Expires-At": wrong}), 400, "INVALID_ARGUMENT")

    def test_a_value_with_a_ttl_says_when_it_expires_and_does(self):
        self.ok(self.put("lasting?ttl=1h30m", "v"))
        self.assertAlmostEqual(int(self.get("lasting").headers["Ringkv-Expires-At"]) / 1000,
                               time.time() + 5400, delta=60)
        self.ok(self.put("fleeting?ttl=50ms", "v"))
        wait_until(lambda: self.get("fleeting").status == 404, "the value to expire")

    def test_the_receipt_says_how_durable_the_write_is(self):
        for query, durability in (("", "synced"), ("?durability=buffered", "buffered")):
            self.assertEqual(self.ok(self.put(f"durable{query}", "v")).json["acks"],
                             [{"node": "n1", "durability": durability}])

    def test_buckets_keep_their_keys_and_settings_apart(self):
        self.assertEqual(self.node.kvctl("bucket", "create", "cache", "--conflict", "lww").returncode, DONE)
        for value in ("a", "b"):
            self.ok(self.put("in-bucket?bucket=cache", value, NO_CONTEXT))
        self.assertEqual(self.get("in-bucket?bucket=cache").body, b"b")
        self.assertEqual(self.get("in-bucket").status, 404)
        self.assertEqual(self.get("in-bucket?bucket=cache&format=json").json,
                         self.node.json("--bucket", "cache", "get", "in-bucket"))
        page = request(self.node, "GET", "/v1/keys?bucket=cache").json
        self.assertEqual([entry["key"] for entry in page["entries"]], ["in-bucket"])
        for method, path in (("GET", "kv/k"), ("PUT", "kv/k"), ("DELETE", "kv/k"), ("GET", "keys")):
            self.assert_error(request(self.node, method, f"/v1/{path}?bucket=nope"), 400, "INVALID_ARGUMENT", "nope")

    def test_a_wrong_request_is_named_and_writes_nothing(self):
        foreign = self.ok(self.put("another", "v")).headers["Ringkv-Context"]
        for target, headers, word in (
                ("/wrong?tll=5s", {}, "did you mean 'ttl'"), ("/wrong?ttl=5", {}, "duration"),
                ("/wrong?ttl=0s", {}, "ttl"), ("/wrong?ttl=99999d", {}, "100 years"), ("/wrong?w=0", {}, "parameter w"),
                ("/wrong?w=2", {}, "2"), ("/wrong?w=1&w=1", {}, "twice"), ("/wrong?r=1", {}, "'r'"),
                ("/wrong?durability=often", {}, "synced"), ("/wrong?primary=maybe", {}, "primary"),
                ("/wrong?timeout=soon", {}, "timeout"), ("/wrong%zz", {}, "%25"), ("/wrong%4", {}, "%25"),
                ("/", {}, "key is missing"), ("", {}, "key is missing"), ("?key_b64=!", {}, "base64"),
                ("?key_b64=", {}, "key"), ("/wrong", {"Ringkv-Context": "!"}, "Ringkv-Context"),
                ("/wrong", {"Ringkv-Context": "AAAA"}, "context"), ("/wrong", {"Ringkv-Context": foreign}, "context"),
                ("/wrong", {"Ringkv-Operation-Id": "17"}, "Ringkv-Operation-Id"),
                ("/wrong", {"Content-Range": "bytes 0-0/9"}, "Content-Range")):
            with self.subTest(target=target, headers=headers):
                self.assert_error(request(self.node, "PUT", f"/v1/kv{target}", "v", headers),
                                  400, "INVALID_ARGUMENT", word)
        self.assert_error(self.put("wrong", "v", {"Content-Encoding": "gzip"}), 415, "INVALID_ARGUMENT", "gzip")
        self.assert_error(self.get("wrong?format=xml"), 400, "INVALID_ARGUMENT", "json")
        self.assertEqual(self.get("wrong").status, 404)

    def test_a_conditional_write_is_refused(self):
        self.ok(self.put("conditional", "kept"))
        for method in ("PUT", "DELETE"):
            for name in ("If-Match", "If-None-Match", "If-Unmodified-Since"):
                self.assert_error(request(self.node, method, "/v1/kv/conditional", headers={name: "*"}),
                                  400, "INVALID_ARGUMENT", name, "Ringkv-Context")
        self.assertEqual(self.get("conditional", {"If-None-Match": "*"}).body, b"kept")

    def test_a_wrong_route_or_method_is_an_error_like_any_other(self):
        self.assert_error(request(self.node, "GET", "/v1/kyes"), 404, "NO_SUCH_ROUTE", "/v1/keys")
        for method, path, allowed in (("POST", "/v1/kv/k", {"GET", "HEAD", "PUT", "DELETE"}),
                                      ("GET", "/v1/batch", {"POST"}), ("DELETE", "/v1/keys", {"GET", "HEAD"})):
            answer = request(self.node, method, path)
            self.assert_error(answer, 405, "WRONG_METHOD", method)
            self.assertEqual(set(answer.headers["Allow"].split(", ")), allowed)

    def test_a_full_disk_refuses_puts_but_not_gets_or_deletes(self):
        self.ok(self.put("full", "before"))
        self.addCleanup(self.node.kvctl, "fault", "disk-full", "n1", "off")
        self.assertEqual(self.node.kvctl("fault", "disk-full", "n1", "on").returncode, DONE)
        refused = self.put("full", "after")
        self.assert_error(refused, 507, "OUT_OF_SPACE")
        self.assertIn("Ringkv-Operation-Id", refused.headers)
        self.assertEqual(self.get("full").body, b"before")
        self.ok(request(self.node, "DELETE", "/v1/kv/full"))


class Scans(OneNodeTest):
    KEYS = {f"user:{number}": f"value {number}" for number in range(1200)}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        load(cls.node, [*cls.KEYS.items(), ("a b", "blank"), ("a+b", "plus")])

    def pages(self, query):
        after = ""
        while True:
            page = self.ok(request(self.node, "GET", f"/v1/keys?{query}{after}")).json
            yield page["entries"]
            if page["after"] is None:
                return
            after = f"&after={page['after']}"

    def entries(self, query):
        return [entry for page in self.pages(query) for entry in page]

    def test_the_pages_have_each_key_once(self):
        for query, limit in (("", 1000), ("&limit=70", 70), ("&limit=10000", 1200)):
            pages = list(self.pages(f"prefix=user:{query}"))
            self.assertEqual(max(map(len, pages)), limit)
            self.assertEqual(sorted(entry["key"] for page in pages for entry in page), sorted(self.KEYS))
            self.assertEqual(pages[0][0].keys(), {"key", "key_b64"})

    def test_values_come_if_asked_for_with_their_siblings(self):
        self.assertEqual({entry["key"]: values_of(entry) for entry in self.entries("prefix=user:&values=true")},
                         {key: [value.encode()] for key, value in self.KEYS.items()})
        for value in ("", "b"):
            self.ok(self.put("%FF%FEbinary", value, NO_CONTEXT))
        [entry] = self.entries("prefix_b64=__4&values=true")
        self.assertEqual((entry["key_b64"], "key" in entry, values_of(entry)),
                         (b64(b"\xff\xfebinary"), False, [b"", b"b"]))

    def test_a_plus_in_the_query_is_a_blank(self):
        for prefix, key in (("a+", "a b"), ("a%20", "a b"), ("a%2B", "a+b")):
            self.assertEqual([entry["key"] for entry in self.entries(f"prefix={prefix}")], [key])

    def test_a_deleted_key_is_left_out(self):
        self.ok(self.put("gone", "v"))
        self.ok(request(self.node, "DELETE", "/v1/kv/gone"))
        self.assertEqual(self.entries("prefix=gone"), [])

    def test_the_walk_goes_on_after_a_key_that_is_too_long_for_a_url(self):
        self.node = self.enterContext(Node(http=True))  # With other keys around, a page might end at one of those.
        keys = [b64(filler * 65_534 + last) for filler in (b"k", b"\xff") for last in (b"1", b"2", b"\xff")]
        self.ok(request(self.node, "POST", "/v1/batch",
                        json={"ops": [{"op": "put", "key_b64": key, "value": ""} for key in keys]}))
        self.assertTrue(sorted(entry["key_b64"] for entry in self.entries("limit=1")) == sorted(keys))

    def test_wrong_parameters_are_named(self):
        for query, word in (("limit=0", "limit"), ("limit=10001", "10000"), ("limit=ten", "limit"),
                            ("after=!", "after"),
                            ("after=AAAA", "cursor"), ("prefix=a&prefix_b64=YQ", "prefix_b64"),
                            ("prefx=a", "did you mean 'prefix'")):
            with self.subTest(query=query):
                self.assert_error(request(self.node, "GET", f"/v1/keys?{query}"), 400, "INVALID_ARGUMENT", word)


class Outcomes(HttpTest):
    def test_an_unknown_write_is_repeated_by_its_id_and_applied_once(self):
        cluster = self.enterContext(Cluster(3, http=True))
        self.node = cluster["n1"]
        self.ok(self.put("first?w=3", "v"))

        with frozen(cluster["n2"], cluster["n3"]):
            unknown = self.put("k?timeout=200ms", "once", NO_CONTEXT)
        self.assert_error(unknown, 504, "UNKNOWN_OUTCOME")
        self.assertEqual(unknown.headers["Ringkv-Operation-Id"], unknown.json["error"]["operation_id"])

        again = {**NO_CONTEXT, "Ringkv-Operation-Id": unknown.headers["Ringkv-Operation-Id"]}
        for node in cluster.live():
            wait_until(lambda: request(node, "PUT", "/v1/kv/k", "twice", again).status == 200, "the repetition")
        self.assertEqual(self.put("k", "twice", again).json["operation_id"], again["Ringkv-Operation-Id"])
        self.assertEqual(self.ok(self.get("k")).body, b"once")
        self.assert_error(self.put("another-key", "v", again), 400, "INVALID_ARGUMENT", "another key")

        # Without a quorum, a new write has failed. A repetition must not say so, because its first try was written.
        self.ok(self.put("lonely?w=3", "v"))
        for name in ("n2", "n3"):
            cluster[name].end(signal.SIGKILL)
        cluster.wait_for({"n1": "up", "n2": "down", "n3": "down"})
        self.assert_error(self.put("lonely", "refused"), 503, "UNAVAILABLE")
        self.assert_error(self.get("lonely"), 503, "UNAVAILABLE")
        self.assert_error(request(self.node, "GET", "/v1/keys"), 503, "UNAVAILABLE")
        alone = self.get("lonely?r=1")
        self.assertEqual((alone.body, alone.headers["Ringkv-Unconfirmed"]), (b"v", "true"))
        self.ok(self.put("lonely?w=1", "alone", NO_CONTEXT))
        self.node.end()
        self.node.start()
        self.assert_error(self.put("k?timeout=200ms", "twice", again), 504, "UNKNOWN_OUTCOME")

    def test_a_damaged_value_is_an_error_and_not_a_404(self):
        self.node = self.enterContext(Node(http=True))
        self.ok(self.put("damaged", random.Random(1).randbytes(MIB)))
        self.assertEqual(self.node.kvctl("compact").returncode, DONE)
        self.node.end()
        largest = max([*self.node.data.rglob("*.sst"), *self.node.data.rglob("*.blob")], key=lambda f: f.stat().st_size)
        with open(largest, "r+b") as file:
            file.seek(MIB // 2)
            file.write(bytes(100))
        self.node.start()

        self.assert_error(self.get("damaged"), 503, "UNAVAILABLE", "damaged")


if __name__ == "__main__":
    unittest.main()
