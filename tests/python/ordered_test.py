"""Buckets and ranges, through a peer and through a client."""
import unittest

from support import TestCase, ringkv

Code = ringkv.Code


class Ranges:
    def keys(self, *prefix, **options):
        return [entry.key for entry in self.db.scan(*prefix, bucket="mail", **options)]

    def test_a_group_comes_in_byte_order_within_its_bounds(self):
        keys = [b"ada/", b"ada/\0", b"ada/1", b"ada/10", b"ada/2", b"ada/\xff"]
        self.db.create_bucket("mail", separator="/")
        self.db.put_many({key: b"v" for key in [b"ada", b"adam/1", *reversed(keys)]}, bucket="mail")
        for page_size in (None, 2):
            for bounds, expected in (({}, keys), ({"start": "ada/1"}, keys[2:]), ({"until": b"ada/\0"}, keys[:1]),
                                     ({"start": b"ada/1\0", "until": b"ada/\xff"}, keys[3:5])):
                with self.subTest(page_size=page_size, **bounds):
                    self.assertEqual(self.keys("ada/", page_size=page_size, **bounds), expected)
                    self.assertEqual(self.keys("ada/", page_size=page_size, reverse=True, **bounds), expected[::-1])

    def test_the_context_of_an_entry_replaces_only_what_the_scan_saw(self):
        self.db.create_bucket("mail", separator=b"\0")
        self.db.put(b"ada\x001", b"seen", bucket="mail")
        (entry,) = self.db.scan(b"ada\0", bucket="mail")
        self.db.put(entry.key, b"unseen", bucket="mail", context=b"")
        self.db.put(entry.key, b"new", bucket="mail", context=entry.context)
        self.assertCountEqual(self.db.get(entry.key, bucket="mail").values, [b"unseen", b"new"])
        self.assertEqual([each.context for each in self.db.scan(b"ada\0", bucket="mail", keys_only=True)], [b""])

    def test_options_that_do_not_fit_are_refused(self):
        self.db.create_bucket("mail", separator="/")
        for options in ({"start": "a"}, {"until": "b"}, {"reverse": True}, {"follow": True}):
            with self.subTest(**options):
                with self.assert_fails(Code.INVALID_ARGUMENT, "ordered bucket"):
                    next(self.db.scan("a/", **options))
                with self.assert_fails(Code.INVALID_ARGUMENT, "prefix must contain"):
                    self.keys("a", **options)
        self.assertRaisesRegex(TypeError, "start must be", self.db.scan, "a/", start=1)
        self.assertRaisesRegex(ValueError, "reverse", self.db.scan, "a/", follow=True, reverse=True)
        self.assertRaisesRegex(ValueError, "follow=True", self.db.scan, "a/", wait=1)

    def test_a_bucket_gets_its_settings(self):
        self.db.create_bucket("cache", conflict="lww", r=1, w=1, ttl=3600)
        for value in (b"first", b"second"):
            self.db.put("k", value, bucket="cache", context=b"")
        found = self.db.get("k", bucket="cache")
        self.assertEqual((len(found.values), found.expires_at is None), (1, False))
        for options, words in (({"r": 2}, "r 2"), ({"w": 2}, "w 2"), ({"separator": "é"}, "one byte"),
                               ({"conflict": "newest"}, "newest")):
            with self.subTest(**options), self.assert_fails(Code.INVALID_ARGUMENT, words):
                self.db.create_bucket("other", **options)

    def test_exist_ok_accepts_only_a_bucket_of_the_same_kind(self):
        for _ in range(2):
            self.db.create_bucket("mail", separator="/", exist_ok=True)
        with self.assert_fails(Code.INVALID_ARGUMENT, "exists already"):
            self.db.create_bucket("mail", separator="/")
        for options in ({}, {"separator": ":"}, {"separator": "/", "conflict": "lww"}):
            with self.subTest(**options), self.assert_fails(Code.INVALID_ARGUMENT, "exists with the separator '/'"):
                self.db.create_bucket("mail", exist_ok=True, **options)


class OfPeer(Ranges, TestCase):
    def setUp(self):
        super().setUp()
        self.db = self.open_peer()


class OfClient(Ranges, TestCase):
    def setUp(self):
        super().setUp()
        peer = self.open_peer(client_address="127.0.0.1:0")
        self.db = self.resources.enter_context(ringkv.connect(peer.client_address))


if __name__ == "__main__":
    unittest.main()
