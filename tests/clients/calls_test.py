"""Every call of every client, in a cluster that requires TLS and tokens."""
import contextlib
import time
import unittest

from harness import CLIENTS, HTTP_CLIENTS, CallError, Driver, TestCase, bytes_in, done, items_of, values_of, with_each
from processes import WAIT_S, Cluster, wait_until

ALL_BYTES = bytes(range(256))
HOUR_MS = 3_600_000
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
    def test_a_context_hides_no_update(self, db):
        where = {"key": b"counted", "bucket": f"{db.client}-siblings"}
        db("put", value=b"5", **where)
        stale = db("get", **where)["context"]
        db("increment", amount="1", **where)
        with self.assert_error("CONDITION_FAILED", outcome="failed"):
            db("put", value=b"50", context=stale, **where)
        with self.assert_error("CONDITION_FAILED", outcome="failed"):
            db("delete", context=stale, **where)
        self.assertEqual(db.values(**where), [b"6"])

    @with_each(CLIENTS)
    def test_modify_and_concurrent_appends_end_with_all_changes(self, db):
        where = {"key": b"appended", "bucket": f"{db.client}-siblings"}
        for _ in range(30):
            calls = [db.start("modify", value=b"m", **where),
                     db.start("update", operations=[{"op": "append", "value": b"a"}], **where)]
            for call in calls:
                call.result(WAIT_S)
        self.assertEqual([bytes(sorted(value)) for value in db.values(**where)], [b"a" * 30 + b"m" * 30])

    @with_each(CLIENTS)
    def test_a_bucket_and_a_prefix_are_counted(self, db):
        bucket = f"{db.client}-counted"
        done(self.nodes[0], "bucket", "create", bucket)
        db("put_many", items=[{"key": key, "value": b""} for key in (b"\xffa", b"\xffb", b"c")], bucket=bucket)
        self.assertEqual([db("count", bucket=bucket), db("count", prefix=b"\xff", bucket=bucket)], [3, 2])
        with self.assert_error("INVALID_ARGUMENT", outcome="failed", reason="NO_SUCH_BUCKET"):
            db("count", bucket="none")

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
    def test_a_get_returns_only_the_named_fields(self, db):
        db("update", key=b"some", operations=[{"op": "hash_set", "field": name, "value": b"v"}
                                              for name in (ALL_BYTES, b"", b"other")])
        self.assertEqual(db("get", key=b"some", names=[b"", b"absent", ALL_BYTES])["fields"],
                         {"": "76", ALL_BYTES.hex(): "76"})
        entry = db("get", key=b"some", names=[b"absent"])
        self.assertEqual((entry["type"], values_of(entry)), ("hash", [b"{}"]))
        with self.assert_error("INVALID_ARGUMENT", outcome="failed"):
            db("get", key=b"some", names=[])
        db("put", key=b"some", value=b"v")
        with self.assert_error("INVALID_ARGUMENT", "WRONG_TYPE", outcome="failed"):
            db("get", key=b"some", names=[b"a"])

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
        def hours_left():
            return round((db("get", key=b"session")["expires_at_ms"] - 1000 * time.time()) / HOUR_MS)

        db("put", key=b"session", value=b"v", ttl_ms=HOUR_MS)
        self.assertEqual(hours_left(), 1)
        db("update", key=b"session", operations=[{"op": "expire", "ttl_ms": 1000 * HOUR_MS}])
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
    def test_modify_keeps_the_expiry_unless_the_call_or_the_bucket_has_a_ttl(self, db):
        def expiry_of(**where):
            return db("get", **where)["expires_at_ms"]

        def hours_left(**where):
            return round((expiry_of(**where) - 1000 * time.time()) / HOUR_MS)

        for bucket in (db.client, f"{db.client}-siblings"):
            where = {"key": b"kept", "bucket": bucket}
            db("put", value=b"a", ttl_ms=HOUR_MS, **where)
            before = expiry_of(**where)
            db("modify", value=b"b", **where)
            self.assertEqual((db.values(**where), expiry_of(**where)), ([b"ab"], before))
            db("modify", value=b"c", ttl_ms=5 * HOUR_MS, **where)
            self.assertEqual(hours_left(**where), 5)

        where = {"key": b"kept", "bucket": f"{db.client}-expiring"}
        db("create_bucket", name=where["bucket"], ttl_ms=3 * HOUR_MS)
        db("put", value=b"a", ttl_ms=HOUR_MS, **where)
        db("modify", value=b"b", **where)
        self.assertEqual(hours_left(**where), 3)

    @with_each(CLIENTS)
    def test_modify_keeps_the_latest_expiry_of_siblings(self, db):
        for ttls_ms, hours in (((HOUR_MS, 3 * HOUR_MS, 2 * HOUR_MS), 3), ((HOUR_MS, None, 2 * HOUR_MS), None)):
            where = {"key": f"latest {hours}".encode(), "bucket": f"{db.client}-siblings"}
            absent = db("get", **where)["context"]
            for value, ttl_ms in zip((b"a", b"b", b"c"), ttls_ms):
                db("put", value=value, context=absent, ttl_ms=ttl_ms, **where)
            db("modify", value=b"d", **where)
            self.assertEqual([bytes(sorted(value)) for value in db.values(**where)], [b"abcd"])
            expiry_ms = db("get", **where).get("expires_at_ms")
            self.assertEqual(round((expiry_ms - 1000 * time.time()) / HOUR_MS) if expiry_ms else None, hours)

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
                 for call, arguments in (("modify", {"key": b"m"}), ("transact", {"keys": [b"t1", b"t2"]}))]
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

    @with_each(HTTP_CLIENTS)
    def test_a_scan_ends_at_its_limit_and_resumes_at_its_cursor(self, db):
        for options in ({"bucket": db.client}, {"bucket": db.client, "reverse": True},
                        {"bucket": f"{db.client}-siblings"}):
            db("put_many", items=[{"key": b"part/%d" % n, "value": b""} for n in range(8)], bucket=options["bucket"])
            expected, cursor = items_of(db("scan", prefix=b"part/", **options)), None
            for start in (0, 3, 6):
                part = db("scan_part", prefix=b"part/", limit=3, page_size=2, after=cursor, **options)
                cursor = part.get("cursor")
                self.assertEqual((items_of(part["entries"]), bool(cursor)), (expected[start:start + 3], start < 6))
        with self.assert_error("INVALID_ARGUMENT"):
            db("scan_part", prefix=b"part/", limit=0)

    @with_each(HTTP_CLIENTS)
    def test_a_scan_that_is_left_within_a_page_resumes_behind_its_last_key(self, db):
        for options in ({"bucket": db.client}, {"bucket": db.client, "reverse": True},
                        {"bucket": f"{db.client}-siblings"}):
            items = [{"key": b"left/\xfb\xff%d" % n, "value": b""} for n in range(10)]
            db("put_many", items=items, bucket=options["bucket"])
            expected, cursor = items_of(db("scan", prefix=b"left/", **options)), None
            for start in (0, 3, 6, 9):
                part = db("scan_part", prefix=b"left/", leave_after=3, after=cursor, **options)
                cursor = part.get("cursor")
                self.assertEqual((items_of(part["entries"]), bool(cursor)), (expected[start:start + 3], start < 9))

    @with_each(HTTP_CLIENTS)
    def test_a_scan_that_is_left_at_a_long_key_resumes_and_skips_none(self, db):
        bucket = f"{db.client}-left"
        db("create_bucket", name=bucket, bucket=None)
        for size, repeated in ((8192, 0), (24_000, 1)):
            where = {"prefix": b"%d/" % size, "bucket": bucket}
            for filler in (b"a", b"b"):
                db("put", key=where["prefix"].ljust(size, filler), value=b"", bucket=bucket)
            cursor = db("scan_part", leave_after=1, **where)["cursor"]
            self.assertEqual(len(db("scan_part", after=cursor, **where)["entries"]), 1 + repeated)

    @with_each(CLIENTS)
    def test_a_scan_follows_its_range(self, db):
        keys = [b"log/%d" % n for n in range(4)]
        db("put_many", items=[{"key": key, "value": b""} for key in keys])
        db("follow", handle="f", prefix=b"log/", start=keys[1], page_size=2)
        self.assertEqual(bytes_in(db("next", handle="f")["key"] for _ in keys[1:]), keys[1:])
        for key in (keys[-1] + b"\0", b"log/\xff"):
            waiting = db.start("next", handle="f")
            db("put", key=key, value=b"new")
            self.assertEqual(items_of([waiting.result(WAIT_S)]), [(key, b"new")])
        with self.assert_error("INVALID_ARGUMENT"):
            db("follow", handle="no group", prefix=b"log")
            db("next", handle="no group")

    @with_each(CLIENTS)
    def test_a_batch_has_a_result_for_each_key(self, db):
        keys = [b"batch\xff%d" % n for n in range(70)]
        receipts = db("put_many", items=[{"key": key, "value": key} for key in keys], ttl_ms=3_600_000)
        absent, *entries = db("get_many", keys=[b"absent", *keys])
        self.assertEqual([values_of(entry) for entry in (absent, *entries)], [[], *([key] for key in keys)])
        self.assertEqual([entry["revision"] for entry in entries], [receipt["revision"] for receipt in receipts])
        self.assertTrue(all(entry["expires_at_ms"] for entry in entries))
        self.assertFalse(db("get_many", keys=[]) or db("put_many", items=[]))
        bad, good = db("put_many", items=[{"key": key, "value": b""} for key in (b"", keys[0])])
        self.assertEqual((bad["error"]["code"], good.get("error")), ("INVALID_ARGUMENT", None))

    @with_each(HTTP_CLIENTS)
    def test_updates_and_atomic_writes_carry_the_longest_keys(self, db):
        key, bucket = b"k" * 65_535, f"{db.client}-longest"
        db("create_bucket", name=bucket, conflict="consistent", bucket=None)
        db("atomic", entries=[{"op": "put", "key": key, "value": b"1"}], bucket=bucket)
        self.assertEqual(db("increment", key=key, amount=1, bucket=bucket), "2")
        db("atomic", entries=[{"op": "update", "key": key, "operations": [{"op": "increment", "amount": 1}]}],
           bucket=bucket)
        self.assertEqual(values_of(db("atomic", entries=[{"op": "get", "key": key}], bucket=bucket)[0]), [b"3"])
        self.assertEqual(db("update", key=key, operations=[{"op": "delete"}], bucket=bucket), ["1"])
        with self.assert_error("TOO_LARGE", outcome="failed"):
            db("put", key=key[:24_471], value=b"", bucket=bucket)

    @with_each(HTTP_CLIENTS)
    def test_the_longest_key_that_a_put_stores_can_be_read_and_deleted(self, db):
        bucket = f"{db.client}-edge"
        db("create_bucket", name=bucket, bucket=None)
        keys = [b"k" * length for length in range(24_300, 24_471)]
        receipts = db("put_many", items=[{"key": key, "value": b"a"} for key in keys], bucket=bucket)
        self.assertEqual({receipt.get("error", {}).get("code") for receipt in receipts}, {None, "TOO_LARGE"})
        longest = max(key for key, receipt in zip(keys, receipts) if not receipt.get("error"))
        self.assertEqual(db.values(key=longest, bucket=bucket), [b"a"])
        db("delete", key=longest, bucket=bucket)
        self.assertEqual(db.values(key=longest, bucket=bucket), [])

    @with_each(CLIENTS)
    def test_a_client_uses_long_keys_and_refuses_those_above_the_limit(self, db):
        key = b"long/".ljust(24_000 if db.client in HTTP_CLIENTS else 65_535, b"\xff")
        too_long = key.ljust(65_536, b"!")
        unordered = f"{db.client}-long"  # An ordered bucket has a lower limit.
        db("create_bucket", name=unordered, conflict="consistent", bucket=None)
        for call, arguments in (("put", {"key": too_long, "value": b""}), ("increment", {"key": too_long}),
                                ("atomic", {"entries": [{"op": "put", "key": too_long, "value": b""}]})):
            with self.assert_error("TOO_LARGE", outcome="failed"):
                db(call, bucket=unordered, **arguments)
        plain = {"key": b"k" * 24_300, "bucket": unordered}  # It leaves little room for a cursor or a context.
        db("put", value=b"a", **plain)
        self.assertEqual(db.values(**plain), [b"a"])
        db("delete", **plain)
        for bucket in (unordered, f"{db.client}-siblings"):
            where = {"key": key, "bucket": bucket}
            db("increment", key=key[:-1], bucket=bucket)
            db("put", value=b"a", **where)
            db("watch", handle=bucket, **where)
            db("next", handle=bucket)
            db("modify", value=b"b", **where)
            self.assertEqual(values_of(db("next", handle=bucket)), [b"ab"])
            self.assertEqual(len(db("scan", prefix=b"long/", page_size=1, bucket=bucket)), 2)
            db("delete", **where)
            self.assertEqual(db.values(**where), [])

    @with_each(CLIENTS)
    def test_a_bucket_is_changed_and_dropped_and_errors_have_reasons(self, db):
        name = f"{db.client}-brief"
        bucket, where = {"name": name, "bucket": None}, {"key": b"k", "bucket": name}
        db("create_bucket", **bucket)
        with self.assert_error("INVALID_ARGUMENT", reason="BUCKET_EXISTS"):
            db("create_bucket", **bucket)
        for ttl_ms in (3_600_000, None):
            db("create_bucket", ttl_ms=ttl_ms, change_existing=True, **bucket)
        db("update_bucket", max_bytes=1, **bucket)
        with self.assert_error("TOO_LARGE", outcome="failed", reason="BUCKET_FULL"):
            wait_until(lambda: not db("put", key=b"%f" % time.time(), value=ALL_BYTES, bucket=name), "a full bucket")
        db("update_bucket", max_bytes=0, **bucket)
        for ttl_ms, expires in ((None, True), (0, False)) if db.client in HTTP_CLIENTS else ((None, True),):
            db("update", operations=[{"op": "set", "value": b"v", "ttl_ms": ttl_ms}], **where)
            self.assertEqual(bool(db("get", **where).get("expires_at_ms")), expires)
        with self.assert_error("INVALID_ARGUMENT"):
            db("drop_bucket", name=f"{name}?", bucket=None)
        db("drop_bucket", **bucket)
        with self.assert_error("INVALID_ARGUMENT", reason="NO_SUCH_BUCKET"):
            db("get", **where)
        with self.assert_error("TOO_LARGE", reason="ATOMIC_TOO_LARGE"):
            db("atomic", entries=[{"op": "delete", "key": b"%d" % n} for n in range(101)])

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
            with self.assert_error("FORBIDDEN", outcome="failed"):
                db("drop_bucket", name=db.client, bucket=None)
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
