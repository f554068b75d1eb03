"""Changing and dropping buckets, their limits, and the reasons of errors."""
import re
import unittest

from support import ROOT, WAIT_S, TestCase, ringkv, wait_until

from ringkv import Code, Operation, Reason

IN = {"bucket": "b", "timeout": WAIT_S}


def reason_of(call, *arguments, **options):
    try:
        call(*arguments, **options)
    except ringkv.Error as error:
        return error.reason


class Buckets(TestCase):
    def setUp(self):
        super().setUp()
        peer = self.open_peer(client_address="127.0.0.1:0")
        self.db = self.resources.enter_context(ringkv.connect(peer.client_address))

    def new_keys_expire(self):
        self.db.put("k", b"v", **IN)
        return self.db.get("k", **IN).expires_at is not None

    def test_only_the_given_settings_change(self):
        create, change = self.db.create_bucket, self.db.change_bucket
        for call, options, expires in ((create, {"change_existing": True}, False),
                                       (create, {"ttl": 3600, "exist_ok": True}, False),
                                       (create, {"ttl": 3600, "change_existing": True}, True),
                                       (create, {"change_existing": True}, True),
                                       (change, {"r": 1}, True), (change, {"ttl": 0}, False)):
            call("b", timeout=WAIT_S, **options)
            self.assertEqual(self.new_keys_expire(), expires, options)
        with self.assert_fails(Code.INVALID_ARGUMENT, "conflict rule"):
            create("b", conflict="lww", ttl=3600, change_existing=True)
        self.assertFalse(self.new_keys_expire())

    def test_a_dropped_bucket_loses_its_keys(self):
        self.db.create_bucket("b")
        self.db.put("k", b"v", **IN)
        self.db.drop_bucket("b", timeout=WAIT_S)
        self.assertIs(reason_of(self.db.get, "k", **IN), Reason.NO_SUCH_BUCKET)
        self.db.create_bucket("b")
        self.assertFalse(self.db.exists("k", **IN))

    def test_errors_have_their_reasons(self):
        self.db.create_bucket("b", max_bytes=100)
        self.db.put("k", b"v" * 99, **IN)
        self.assertIs(reason_of(self.db.create_bucket, "b"), Reason.BUCKET_EXISTS)
        self.assertIs(reason_of(self.db.update, "k", [Operation.set_add("m")], **IN), Reason.WRONG_TYPE)
        grow = [Operation.append(b"v")]
        wait_until(lambda: reason_of(self.db.update, "k", grow, **IN) is Reason.BUCKET_FULL, "a full bucket")
        self.db.close()
        self.assertIs(reason_of(self.db.get, "k"), Reason.STORE_CLOSED)

    def test_only_an_update_takes_a_ttl_of_zero(self):
        self.db.create_bucket("b", ttl=3600)
        self.db.update("k", [Operation.set(b"v", ttl=0)], **IN)
        self.assertIsNone(self.db.get("k", **IN).expires_at)
        with self.assert_fails(Code.INVALID_ARGUMENT, "longer than 0"):
            self.db.put("k", b"v", ttl=0, **IN)

    def test_every_call_takes_the_longest_key(self):
        for bucket, separator, size in (("plain", None, 65535), ("ordered", "/", 1024)):
            self.db.create_bucket(bucket, conflict="consistent", separator=separator)
            key, options = b"g/".ljust(size, b"\xff"), {**IN, "bucket": bucket}
            self.db.increment(key, **options)
            self.db.transact(lambda tx: tx.put(key, tx.get(key).values[0] + b"0"), **options)
            self.assertEqual(next(self.db.watch(key, **options)).values, [b"10"])
            follow = {"follow": True, "wait": 0.01} if separator else {}
            self.assertEqual([entry.key for entry in self.db.scan("g/", page_size=1, **follow, **options)], [key])
            self.db.delete(key, **options)
            self.assertFalse(self.db.get(key, **options))
            self.assertRaises(ringkv.FailedError, self.db.increment, key + b"x", **options)


class Reasons(unittest.TestCase):
    def test_c_and_python_know_every_reason(self):
        status, c_api = ((ROOT / "include/ringkv" / name).read_text() for name in ("status.h", "c.h"))
        listed = re.findall(r"^  k(\w+)(?: = (\d+))?", status.split("enum class StatusReason")[1].split("};")[0], re.M)
        expected = {re.sub(r"\B([A-Z])", r"_\1", name).upper(): number for name, number in listed}
        self.assertEqual(dict(re.findall(r"RINGKV_REASON_(\w+) = (\d+)", c_api)), expected)
        self.assertEqual({"NONE": "0", **{reason.name: str(reason.value) for reason in Reason}}, expected)


if __name__ == "__main__":
    unittest.main()
