"""Ordered buckets over HTTP."""
import base64
import unittest

from exchanges import OneNodeTest, values_of
from following import done, fill
from support import request


def url_b64(data):
    return base64.urlsafe_b64encode(data).decode()


class Ranges(OneNodeTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        done(cls.node, "bucket", "create", "mail", "--separator", "/")

    def create(self, **bucket):
        return request(self.node, "POST", "/v1/buckets", json=bucket)

    def scan(self, query):
        return request(self.node, "GET", f"/v1/keys?{query}")

    def walk(self, query):
        keys, after = [], ""
        while after is not None:
            page = self.ok(self.scan(f"{query}&limit=2&after={after}")).json
            keys += [base64.b64decode(entry["key_b64"]) for entry in page["entries"]]
            after = page["after"]
        return keys

    def test_a_bucket_gets_its_separator_once(self):
        created = self.create(name="colon", separator=":", conflict="lww")
        self.assertEqual((created.status, created.json["separator"], created.json["separator_b64"]), (201, ":", "Og=="))
        self.assertIn(created.json, request(self.node, "GET", "/v1/buckets").json)
        self.assertEqual(self.create(name="high", separator_b64="/w==").json["separator_b64"], "/w==")
        self.assertNotIn("separator_b64", self.create(name="plain").json)
        for wrong in ("", "::", "é"):
            self.assert_error(self.create(name="wrong", separator=wrong), 400, "INVALID_ARGUMENT", "exactly one byte")
        self.assert_error(request(self.node, "PATCH", "/v1/buckets/plain", json={"separator": "/"}), 400,
                          "INVALID_ARGUMENT", "can't be changed", "kvctl dump")

    def test_pages_of_a_range_come_in_order_in_both_directions(self):
        fill(self.node, "mail", [f"{group}/{number}" for group in "abc" for number in range(9)])
        expected = [b"b/%d" % number for number in range(2, 7)]
        self.assertEqual(self.walk("bucket=mail&prefix=b/&from=b/2&until=b/7"), expected)
        self.assertEqual(self.walk("bucket=mail&prefix=b/&from=b/2&until=b/7&reverse=true"), expected[::-1])

    def test_bounds_may_hold_any_bytes(self):
        keys = [b"x/", b"x/\0", b"x/\0\0", b"x/\x7f", b"x/\x80", b"x/\xff", b"x/" + b"\xff" * 1022]
        for key in keys:
            self.ok(request(self.node, "PUT", f"/v1/kv?bucket=mail&key_b64={url_b64(key)}", "v"))
        self.assertEqual(self.walk("bucket=mail&prefix=x/&reverse=true"), keys[::-1])
        self.assertEqual(self.walk(f"bucket=mail&prefix=x/&from_b64={url_b64(keys[1])}&until_b64={url_b64(keys[5])}"),
                         keys[1:5])
        self.assertEqual(self.walk("bucket=mail&prefix=x/&from=x/%00%00&until=x/%80"), keys[2:4])
        self.assert_error(self.scan("bucket=mail&prefix=x/&from=x/&from_b64=eC8"), 400, "INVALID_ARGUMENT", "from_b64")

    def test_the_context_of_an_entry_replaces_that_key_and_no_other(self):
        fill(self.node, "mail", ["own/1", "own/2"])
        self.assertNotIn("context", self.scan("bucket=mail&prefix=own/").json["entries"][0])
        context = {"Ringkv-Context": self.scan("bucket=mail&prefix=own/&values=true").json["entries"][0]["context"]}
        self.ok(self.put("own/1?bucket=mail", "new", context))
        self.assert_error(self.put("own/2?bucket=mail", "new", context), 400, "INVALID_ARGUMENT", "context")
        entries = self.scan("bucket=mail&prefix=own/&values=true").json["entries"]
        self.assertEqual([values_of(entry) for entry in entries], [[b"new"], [b"own/2"]])

    def test_options_that_do_not_fit_say_what_would(self):
        for option in ("from=a/1", "until=a/1", "reverse=true", "wait=1s"):
            self.assert_error(self.scan(f"prefix=a/&{option}"), 400, "INVALID_ARGUMENT", "separator", "create")
            self.assert_error(self.scan(f"bucket=mail&prefix=a&{option}"), 400, "INVALID_ARGUMENT", "prefix", "'/'")

    def test_the_cursor_of_another_group_is_refused(self):
        fill(self.node, "mail", ["p/1", "p/2"])
        after = self.scan("bucket=mail&prefix=p/&limit=1").json["after"]
        self.assert_error(self.scan(f"bucket=mail&prefix=q/&after={after}"), 400, "INVALID_ARGUMENT", "cursor")


if __name__ == "__main__":
    unittest.main()
