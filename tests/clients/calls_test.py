"""Every call of every client, in a cluster that requires TLS and tokens."""
import contextlib
import time
import unittest

from harness import CLIENTS, HTTP_CLIENTS, CallError, Driver, TestCase, bytes_in, done, items_of, values_of, with_each
from processes import WAIT_S, Cluster, wait_until

ALL_BYTES = bytes(range(256))
REFUSED = ("UNAUTHENTICATED", "FORBIDDEN")


class Calls(TestCase):
    @staticmethod
    def new_cluster():
        return Cluster(3, ("--partitions", "16"), spare=0, http=True, tls=True)

    @with_each(CLIENTS)
    def test_keys_and_values_keep_their_bytes(self, db):
        bucket = f"{db.client}-siblings"
        pairs = {b"bytes" + ALL_BYTES: ALL_BYTES, b"bytes/../a//b": b"", b"bytes +%2F?&#": ALL_BYTES * 1024,
                 "bytes é😀".encode(): b"\xef\xbb\xbf", b"bytes\xfb\xff\xfe": b"1", b"bytes\xfb\xff\xfd": b"2"}
        for key, value in pairs.items():
            db("put", key=key, value=value, bucket=bucket)
        self.assertEqual(dict(items_of(db("scan", prefix=b"bytes", page_size=2, bucket=bucket))), pairs)
        self.assertEqual(done(self.nodes[0], "--bucket", bucket, "get", "bytes é😀").strip(), b"\xef\xbb\xbf")
        for key, value in pairs.items():
            self.assertEqual(db.values(key, bucket=bucket), [value])
            db("delete", key=key, bucket=bucket)
            self.assertEqual(db.values(key, bucket=bucket), [])

    @with_each(CLIENTS)
    def test_a_context_replaces_what_was_read_and_modify_merges_siblings(self, db):
        cart = {"key": b"cart", "bucket": f"{db.client}-siblings"}
        absent = db("get", **cart)["context"]
        db("put", value=b"a", context=absent, **cart)
        first = db("get", **cart)["context"]
        db("put", value=b"b", context=absent, **cart)
        self.assertCountEqual(db.values(**cart), [b"a", b"b"])
        db("put", value=b"c", context=first, **cart)
        db("delete", context=first, **cart)
        db("modify", value=b"d", **cart)
        self.assertIn(db.values(**cart), ([b"bcd"], [b"cbd"]))

    @with_each(CLIENTS)
    def test_a_false_condition_names_the_revision(self, db):
        revision = db("put", key=b"name", value=b"a", if_revision=0)["revision"]
        self.assertEqual(db("get", key=b"name")["revision"], revision)
        self.assertEqual(str(self.nodes[0].json("--bucket", db.client, "get", "name")["revision"]), revision)
        for wrong in (0, int(revision) + 1):
            with self.assert_error("CONDITION_FAILED", outcome="failed", revision=revision):
                db("put", key=b"name", value=b"b", if_revision=wrong)
            with self.assert_error("CONDITION_FAILED", outcome="failed", revision=revision):
                db("delete", key=b"name", if_revision=wrong)
        db("delete", key=b"name", if_revision=revision)
        self.assertEqual(db("get", key=b"name")["revision"], "0")

    @with_each(CLIENTS)
    def test_counters_have_64_bits(self, db):
        for amount, total in ((2**53 + 1, 2**53 + 1), (0, 2**53 + 1), (2**63 - 2**53 - 2, 2**63 - 1)):
            self.assertEqual(db("increment", key=b"wide", amount=amount), str(total))
        with self.assert_error("INVALID_ARGUMENT", "WRONG_TYPE", outcome="failed"):
            db("increment", key=b"wide", amount=1)
        with self.assert_error("CONDITION_FAILED", outcome="failed", reason="OUT_OF_BOUNDS"):
            db("update", key=b"wide", operations=[{"op": "at_most", "amount": 2**63 - 2}])
        self.assertEqual(db("increment", key=b"negative", amount=1 - 2**63), str(1 - 2**63))

    @with_each(CLIENTS)
    def test_updates_change_strings_hashes_and_sets(self, db):
        self.assertEqual(db("update", key=b"hash", operations=[
            {"op": "hash_set", "field": b"__proto__", "value": ALL_BYTES},
            {"op": "hash_set", "field": b"gone", "value": b""}, {"op": "hash_delete", "field": b"gone"},
            {"op": "hash_increment", "field": b"\xff", "amount": 7}]), ["1", "1", "1", "7"])
        entry = db("get", key=b"hash")
        self.assertEqual((entry["type"], entry["fields"]), ("hash", {b"__proto__".hex(): ALL_BYTES.hex(), "ff": "37"}))
        db("update", key=b"set", operations=[{"op": "set_add", "member": ALL_BYTES}, {"op": "set_add", "member": b"a"},
                                             {"op": "set_remove", "member": b"a"}])
        entry = db("get", key=b"set")
        self.assertEqual((entry["type"], bytes_in(entry["members"])), ("set", [ALL_BYTES]))
        with self.assert_error("INVALID_ARGUMENT", "WRONG_TYPE", outcome="failed"):
            db("increment", key=b"set", amount=1)
        db("update", key=b"set", operations=[{"op": "delete"}, {"op": "set", "value": b"\xff"},
                                             {"op": "append", "value": b"\0"}])
        self.assertEqual(db.values(b"set"), [b"\xff\0"])

    @with_each(CLIENTS)
    def test_an_expiry_can_be_set_and_removed(self, db):
        hour_ms = 3_600_000

        def hours_left():
            return round((db("get", key=b"session")["expires_at_ms"] - 1000 * time.time()) / hour_ms)

        db("put", key=b"session", value=b"v", ttl_ms=hour_ms)
        self.assertEqual(hours_left(), 1)
        db("update", key=b"session", operations=[{"op": "expire", "ttl_ms": 1000 * hour_ms}])
        self.assertEqual(hours_left(), 1000)
        db("update", key=b"session", operations=[{"op": "persist"}])
        self.assertFalse(db("get", key=b"session").get("expires_at_ms"))

    @with_each(CLIENTS)
    def test_an_atomic_write_changes_all_keys_or_none(self, db):
        other = f"{db.client}-orders"
        db("create_bucket", name=other, conflict="consistent", ordered_by=":", bucket=None)
        for key in (b"stock", b"basket", b"price"):
            db("put", key=key, value=b"1")
        take = {"op": "update", "key": b"stock",
                "operations": [{"op": "increment", "amount": -1}, {"op": "at_least", "amount": 0}]}
        order = {"op": "put", "key": b"a:\xff", "value": ALL_BYTES, "bucket": other, "if_revision": 0}
        results = db("atomic", entries=[order, take, {"op": "get", "key": b"price"}, {"op": "delete", "key": b"basket"},
                                        {"op": "check", "key": b"closed", "if_revision": 0}])
        self.assertEqual(results[0]["revision"], db("get", key=b"a:\xff", bucket=other)["revision"])
        self.assertEqual((results[1]["numbers"][0], values_of(results[2]), db.values(b"basket")), ("0", [b"1"], []))
        with self.assert_error("CONDITION_FAILED", outcome="failed", index=1, reason="OUT_OF_BOUNDS"):
            db("atomic", entries=[{**order, "key": b"a:2"}, take])
        with self.assert_error("CONDITION_FAILED", outcome="failed", index=0):
            db("atomic", entries=[order])
        self.assertEqual(items_of(db("scan", prefix=b"a:", reverse=True, bucket=other)), [(b"a:\xff", ALL_BYTES)])

    @with_each(CLIENTS)
    def test_a_function_may_write_keep_delete_or_throw(self, db):
        for call, arguments in (("modify", {"key": b"f"}), ("transact", {"keys": [b"f", b"g"]})):
            db(call, value=b"a", **arguments)
            db(call, value=b"b", action="keep", **arguments)
            with self.assert_error("FOREIGN"):
                db(call, value=b"c", action="throw", **arguments)
            db(call, value=b"d", **arguments)
            self.assertEqual(db.values(b"f"), [b"ad"])
            db(call, value=b"e", action="delete", **arguments)
            self.assertEqual(db.values(b"f"), [])

    def test_functions_that_compete_lose_no_write(self):
        drivers, shared = self.drivers(), {"bucket": CLIENTS[0]}
        calls = [db.start(call, value=b"x", **arguments, **shared) for _ in range(3) for db in drivers
                 for call, arguments in (("modify", {"key": b"m", "attempts": 1000}),
                                         ("transact", {"keys": [b"t1", b"t2"]}))]
        for call in calls:
            call.result(WAIT_S)
        for key in (b"m", b"t1", b"t2"):
            self.assertEqual(drivers[0].values(key, **shared), [b"xxx" * len(drivers)])

    @with_each(CLIENTS)
    def test_a_scan_reads_a_range_in_pages(self, db):
        keys = [b"\xfe/" + bytes([last]) for last in (0, 43, 127, 128, 255)]
        items = [(key, key) for key in keys]
        db("atomic", entries=[{"op": "put", "key": key, "value": key} for key in keys])
        for options, expected in (({}, items), ({"reverse": True}, items[::-1]),
                                  ({"start": keys[1], "until": keys[4]}, items[1:4]),
                                  ({"keys_only": True}, [(key,) for key in keys])):
            self.assertEqual(items_of(db("scan", prefix=b"\xfe/", page_size=2, **options)), expected, options)

    @with_each(CLIENTS)
    def test_a_watch_shows_each_state_and_resumes_after_a_cursor(self, db):
        key = b"watched\xff/../"
        db("watch", handle="w", key=key)
        self.assertEqual(values_of(db("next", handle="w")), [])
        waiting = db.start("next", handle="w")
        revision = db("put", key=key, value=ALL_BYTES)["revision"]
        state = waiting.result(WAIT_S)
        self.assertEqual((values_of(state), state["revision"]), ([ALL_BYTES], revision))
        db("watch", handle="resumed", key=key, after=state["cursor"])
        waiting = db.start("next", handle="resumed")
        db("delete", key=key)
        self.assertEqual(values_of(waiting.result(WAIT_S)), [])

    @with_each(CLIENTS)
    def test_a_mirror_follows_its_keys_in_order(self, db):
        for key in (b"m/\xff", b"m/\xfe", b"n/a"):
            db("put", key=key, value=b"1")
        db("mirror", handle="m", prefix=b"m/")
        self.assertEqual(items_of(db("entries", handle="m")), [(b"m/\xfe", b"1"), (b"m/\xff", b"1")])
        db("put", key=b"m/a", value=b"2")
        self.assertEqual(bytes_in(db("changes", handle="m")), [b"m/a"])
        db("delete", key=b"m/\xfe")
        self.assertEqual(bytes_in(db("changes", handle="m")), [b"m/\xfe"])
        db("release", handle="m")
        self.assertEqual(items_of(db("entries", handle="m")), [(b"m/a", b"2"), (b"m/\xff", b"1")])

    @with_each(CLIENTS)
    def test_closing_ends_all_waits_and_refuses_later_calls(self, db):
        db("watch", handle="w", key=b"quiet/a")
        db("next", handle="w")
        db("mirror", handle="m", prefix=b"quiet/")
        db("lock", handle="held", name="closing")
        waits = [db.start("next", handle="w"), db.start("changes", handle="m"),
                 db.start("lock", handle="waiting", name="closing")]
        db("get", key=b"k")
        db("close", bucket=None, timeout_ms=None)
        for wait in waits:
            with contextlib.suppress(CallError):
                wait.result(WAIT_S)
        wait_until(lambda: not db("held", handle="held"), "the end of the lock")
        with self.assert_error("CLOSED", outcome="failed"):
            db("put", key=b"k", value=b"v")

    @with_each(CLIENTS)
    def test_bad_input_is_refused_without_waiting_for_the_timeout(self, db):
        put, siblings = {"key": b"bad", "value": b"v"}, f"{db.client}-siblings"
        for call, arguments in (
                ("get", {"key": b""}), ("get", {"key": b"k", "bucket": "missing"}),
                ("put", {**put, "bucket": f"{db.client}&ttl=1h"}), ("put", {**put, "ttl_ms": -1}),
                ("put", {**put, "if_revision": 0, "bucket": siblings}), ("put", {**put, "operation_id": "no\nid"}),
                ("put", {**put, "key": b"k" * 100_000}), ("put", {**put, "value": b"v" * (2**24 + 1)}),
                ("atomic", {"entries": [{"op": "put", **put}] * 2}),
                ("transact", {"keys": [b"bad"], "value": b"v", "bucket": siblings}),
                ("scan", {"prefix": b"a", "reverse": True}), ("mirror", {"handle": "m", "prefix": b"no separator"}),
                ("lock", {"handle": "l", "name": "bad", "lease_ms": 1}),
                ("lock", {"handle": "l", "name": "bad", "bucket": siblings}),
                ("create_bucket", {"name": "no name", "bucket": None})):
            what = f"{call} {str(arguments)[:100]}"
            error = db.start(call, timeout_ms=2000 * WAIT_S, **arguments).exception(WAIT_S)
            self.assertIsInstance(error, CallError, what)
            self.assertIn(error.code, ("INVALID_ARGUMENT", "TOO_LARGE"), (what, error))
        with self.assert_error("INVALID_ARGUMENT"):
            db("watch", handle="w", key=b"k", bucket="missing")
            db("next", handle="w")
        self.assertEqual(db.values(b"bad") + db.values(b"bad", bucket=siblings), [])

    def test_a_token_has_its_role_until_it_is_revoked(self):
        token = done(self.nodes[0], "token", "create", "reader", "--role", "read:*").decode().strip()
        wait_until(lambda: len(self.cluster.ring_digests()) == 1, "the token at all nodes")
        drivers, waits = self.drivers(token=token), {}
        for db in drivers:
            with self.assert_error("FORBIDDEN", outcome="failed"):
                db("put", key=b"secret", value=b"v")
            db("watch", handle="w", key=b"secret")
            db("next", handle="w")
            waits[db] = db.start("next", handle="w")
        done(self.nodes[0], "token", "revoke", "reader")

        def check(db):
            with self.assert_error(*REFUSED):
                waits[db].result(WAIT_S)
            with self.assert_error(*REFUSED, outcome="failed"):
                wait_until(lambda: db.values(b"secret"), "a refusal")
        self.at_once(check, drivers)

    def test_a_node_with_an_unknown_certificate_gets_no_write(self):
        def check(client):
            with Driver(client) as db:
                self.connect(db, ca_file=None)
                error = db.start("put", key=b"untrusted", value=b"v", timeout_ms=1000).exception(WAIT_S)
                self.assertEqual(error.outcome, "failed", error)
        self.at_once(check, HTTP_CLIENTS)


if __name__ == "__main__":
    unittest.main()
