"""How many functions of the library a call needs, and the results on both sides of the limit of a flat result."""
import contextlib
import unittest
from unittest import mock

from support import TestCase, ringkv

from ringkv._flat import BYTES_MAX
from ringkv._library import SIGNATURES, lib


@contextlib.contextmanager
def library_calls():
    """Yields a list that gets the name of each function that is called."""
    names = []

    def noting(name, function):
        return lambda *arguments: names.append(name) or function(*arguments)
    functions = {f"ringkv_{name}": noting(name, getattr(lib, f"ringkv_{name}"))
                 for name in SIGNATURES if not name.startswith("log_")}
    with mock.patch.multiple(lib, **functions):
        yield names


class CallCounts(TestCase):
    def setUp(self):
        super().setUp()
        self.db = self.resources.enter_context(ringkv.open_dict(in_memory=True))
        self.store = self.db.store
        self.db["k"] = 1

    def calls_of(self, function):
        function()
        with library_calls() as names:
            function()
        return names

    def test_a_read_is_one_call(self):
        for read in (lambda: self.db["k"], lambda: self.db.get("absent"),
                     lambda: self.store.get("k", bucket="dict", timeout=7)):
            self.assertEqual(self.calls_of(read), ["flat_get"])
        for read in (lambda: "k" in self.db, lambda: self.store.exists("k")):
            self.assertEqual(self.calls_of(read), ["exists"])

    def test_a_scan_begins_with_a_small_page(self):
        self.store.put_many({f"key{number}": b"1" for number in range(300)})
        entries = self.store.scan()
        next(entries)
        for entry in self.store.scan():
            self.store.delete(entry.key)
        self.assertEqual(len(list(entries)), 99)

    def test_the_cached_options_follow_the_bucket(self):
        self.db.bucket = ""
        self.db["k"] = 2
        self.assertEqual(self.db["k"], 2)

    def test_a_put_builds_no_options(self):
        self.assertEqual(self.calls_of(lambda: self.db.set("k", 2, ttl=60)), ["put"])
        self.assertEqual(self.calls_of(lambda: self.store.put("k", b"v")), ["put", "flat_receipt", "receipt_free"])

    def test_a_key_of_a_batch_or_a_scan_needs_few_calls(self):
        items = {str(number): b"1" for number in range(200)}
        for most, function in ((2, lambda: self.db.update(dict.fromkeys(items, 1))), (2, lambda: dict(self.db.items())),
                               (4, lambda: self.store.put_many(items)), (3, lambda: self.store.get_many(items)),
                               (2, lambda: list(self.store.scan()))):
            self.assertLess(len(self.calls_of(function)), most * len(items) + 30)

    def test_cached_options_let_no_wrong_type_pass(self):
        self.store.get("k", r=1)
        for wrong in (True, 1.0, [1]):
            self.assertRaisesRegex(TypeError, "r must be int", self.store.get, "k", r=wrong)

    def test_values_of_any_size_come_back(self):
        for size in (0, *range(BYTES_MAX - 40, BYTES_MAX + 2), 1 << 20):
            value = (bytes(range(256)) * (size // 256 + 1))[:size]
            receipt = self.store.put("k", value, bucket="dict", ttl=600)
            found, scanned = self.store.get("k", bucket="dict"), next(self.store.scan(bucket="dict"))
            self.assertEqual((found.values, found.revision, found.context),
                             ([value], receipt.revision, receipt.context))
            self.assertEqual((scanned.key, scanned.values, scanned.expires_at), (b"k", [value], found.expires_at))

    def test_a_call_between_two_steps_of_another_changes_nothing(self):
        self.db["other"] = 2
        real = lib.ringkv_flat_get

        def interrupted(*arguments):
            outcome = real(*arguments)
            with mock.patch.object(lib, "ringkv_flat_get", real):
                self.assertEqual(self.db["other"], 2)
            return outcome
        with mock.patch.object(lib, "ringkv_flat_get", interrupted):
            self.assertEqual(self.db["k"], 1)


if __name__ == "__main__":
    unittest.main()
