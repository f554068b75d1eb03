"""The calls of a Store, on an embedded peer and on a client of a kvnode, and the checks of their arguments."""
import copy
import ctypes
import http.client
import pickle
import re
import socket
import unittest
from datetime import datetime, timedelta, timezone

from support import LIBRARY, ROOT, WAIT_S, Node, TestCase, free_ports, ringkv, wait_until

Code = ringkv.Code


class Calls:
    def test_keys_and_values_hold_any_bytes(self):
        receipt = self.db.put(b"a\0\xff", b"x\0y")
        self.assertEqual(receipt.acks, ["n1"])
        self.assertEqual(self.db.get(b"a\0\xff").values, [b"x\0y"])
        self.assertFalse(self.db.exists(b"a"))
        self.db.put("grüße", memoryview(bytearray()))
        self.assertEqual(self.db.get("grüße".encode()).values, [b""])
        self.assertTrue(self.db.exists("grüße"))
        self.db.delete("grüße")
        self.assertFalse(self.db.get("grüße"))

    def test_a_context_replaces_the_siblings_that_it_covers(self):
        self.db.put("cart", b"milk")
        self.db.put("cart", b"eggs", context=b"")
        read = self.db.get("cart")
        self.assertCountEqual(read.values, [b"milk", b"eggs"])
        self.db.put("cart", b"tea", context=b"")
        self.db.put("cart", b"both", context=read.context)
        self.assertCountEqual(self.db.get("cart").values, [b"both", b"tea"])

    def test_get_and_scan_report_the_expiry(self):
        earliest = datetime.now(timezone.utc) + timedelta(hours=1, seconds=-1)
        self.db.put_many({"seconds": b""}, ttl=3600)
        self.db.put("timedelta", b"", ttl=timedelta(hours=1))
        self.db.put("never", b"")
        expiries = {entry.key.decode(): entry.expires_at for entry in self.db.scan()}
        self.assertEqual(expiries, {key: self.db.get(key).expires_at for key in ("seconds", "timedelta", "never")})
        self.assertIsNone(expiries.pop("never"))
        for expiry in expiries.values():
            self.assertTrue(earliest <= expiry <= datetime.now(timezone.utc) + timedelta(hours=1, seconds=1), expiry)

    def test_modify_puts_keeps_and_deletes(self):
        self.db.modify("k", lambda siblings: repr(siblings).encode())
        self.db.put("k", b"sibling", context=b"")
        self.db.modify("k", lambda siblings: b"+".join(sorted(siblings)))
        self.assertEqual(self.db.modify("k", lambda _: ringkv.KEEP).acks, [])
        self.assertEqual(self.db.get("k").values, [b"[]+sibling"])
        self.db.modify("k", lambda _: ringkv.DELETE)
        self.assertFalse(self.db.exists("k"))

    def test_modify_keeps_the_latest_expiry_of_what_it_has_read(self):
        self.db.put("k", b"a", ttl=7200)
        latest = self.db.get("k").expires_at
        self.db.put("k", b"b", context=b"", ttl=3600)
        for _ in range(2):
            self.db.modify("k", b"".join)
            self.assertEqual(self.db.get("k").expires_at, latest)
        self.db.modify("k", b"".join, ttl=60)
        self.assertLess(self.db.get("k").expires_at, latest - timedelta(hours=1))
        self.db.put("k", b"permanent", context=b"")
        self.db.modify("k", b"".join)
        self.assertIsNone(self.db.get("k").expires_at)

    def test_modify_does_not_revive_a_value_that_expires_while_its_function_runs(self):
        def outlast(values):
            wait_until(lambda: not self.db.exists("k"), "the value to expire")
            return b"late" if values else ringkv.KEEP

        self.db.put("k", b"v", ttl=0.5)
        self.db.modify("k", outlast)
        self.assertFalse(self.db.exists("k"))

    def test_modify_writes_nothing_if_its_function_fails(self):
        self.db.put("k", b"old")
        for exception in (KeyError("mine"), StopIteration(), SystemExit(3)):
            def fail(_):
                raise exception
            with self.assertRaises(type(exception)) as caught:
                self.db.modify("k", fail)
            self.assertIs(caught.exception, exception)
        with self.assertRaisesRegex(TypeError, "ringkv.DELETE or ringkv.KEEP, not NoneType"):
            self.db.modify("k", lambda _: None)
        self.assertEqual(self.db.get("k").values, [b"old"])

    def test_many_keys_have_a_result_or_an_error_each(self):
        self.db.put("b", b"old")
        first, refused, last = self.db.put_many([("a\0", b"1"), ("", b"2"), ("b", b"3", b"")])
        self.assertEqual((first.acks, last.acks), (["n1"], ["n1"]))
        self.assertEqual((type(refused), refused.code), (ringkv.FailedError, Code.INVALID_ARGUMENT))
        a, missing, refused, b = self.db.get_many(iter(["a\0", "a", "", b"b"]))
        self.assertEqual((a.values, missing.values, sorted(b.values)), ([b"1"], [], [b"3", b"old"]))
        self.assertIs(refused.code, Code.INVALID_ARGUMENT)
        self.assertEqual((self.db.get_many([]), self.db.put_many({})), ([], []))

    def test_a_scan_walks_all_pages(self):
        items = {b"user:%d" % number: b"%d" % number for number in range(50)}
        self.db.put_many({**items, b"other": b""})
        self.assertCountEqual([(entry.key, entry.values) for entry in self.db.scan("user:", page_size=7)],
                              [(key, [value]) for key, value in items.items()])
        self.assertEqual([(entry.key, entry.values) for entry in self.db.scan("user:7", keys_only=True)],
                         [(b"user:7", [])])

    def test_a_wait_returns_or_names_what_is_missing(self):
        self.db.wait_until_joined(member="n1")
        self.db.wait_until_hints_drained()
        self.db.wait_until_converged(members=1)
        with self.assert_fails(Code.UNAVAILABLE, "not joined"):
            self.db.wait_until_joined(members=2, timeout=0)

    def test_options_reach_the_node(self):
        with self.assert_fails(Code.TOO_LARGE):
            self.db.put("k", bytes((16 << 20) + 1))
        for request in (lambda **options: self.db.get("k", **options), lambda **options: list(self.db.scan(**options)),
                        lambda **options: self.db.modify("k", lambda _: b"", **options)):
            with self.assertRaisesRegex(ringkv.FailedError, "nowhere"):
                request(bucket="nowhere")
        with self.assert_fails(Code.INVALID_ARGUMENT):
            self.db.get("k", r=2)
        with self.assert_fails(Code.INVALID_ARGUMENT):
            self.db.put("k", b"", w=2)

    def test_every_call_fails_after_close(self):
        self.db.put_many({"a": b"", "b": b""})
        scan = self.db.scan()
        next(scan)
        self.db.close()
        self.db.close()
        db = self.db
        for call in (lambda: db.get("k"), lambda: db.put("k", b""), lambda: db.delete("k"), lambda: db.exists("k"),
                     lambda: db.modify("k", bytes), lambda: db.get_many(["k"]), lambda: db.put_many({"k": b""}),
                     db.scan, lambda: next(scan), db.wait_until_joined):
            with self.assert_fails(Code.CLOSED):
                call()

    def test_the_function_of_modify_may_close_the_store(self):
        with self.assert_fails(Code.CLOSED):
            self.db.modify("k", lambda _: self.db.close() or b"late")


class Peer(Calls, TestCase):
    def setUp(self):
        super().setUp()
        self.db = self.open_peer()


class Client(Calls, TestCase):
    def setUp(self):
        super().setUp()
        node = self.resources.enter_context(Node("--partitions", "16"))
        self.db = self.resources.enter_context(ringkv.connect([node.address]))


class Outcomes(TestCase):
    def test_a_write_without_an_answer_is_unknown_and_can_be_repeated(self):
        peer, relay, client = self.connect_through_relay()
        relay.replies_pass.clear()
        with self.assertRaises(ringkv.UnknownOutcomeError) as caught:
            client.put("k", b"v", context=b"", timeout=0.3)
        relay.replies_pass.set()
        error = caught.exception
        self.assertIs(error.code, Code.UNKNOWN_OUTCOME)
        self.assertIn(f"operation id {error.operation_id}", error.message)
        receipt = client.put("k", b"v", context=b"", operation_id=error.operation_id, timeout=WAIT_S)
        self.assertEqual(receipt.operation_id, error.operation_id)
        self.assertEqual(peer.get("k").values, [b"v"])

        client.close()  # The first try has happened, so a repeat must not say that nothing was written.
        with self.assertRaises(ringkv.UnknownOutcomeError) as caught:
            client.put("k", b"v", context=b"", operation_id=error.operation_id)
        self.assertEqual(caught.exception.operation_id, error.operation_id)

    def test_connect_fails_if_no_node_answers(self):
        address = f"127.0.0.1:{free_ports(1)[0]}"
        with self.assert_fails(Code.UNAVAILABLE, address):
            ringkv.connect(address)

    def test_exceptions_pickle(self):
        for error in (ringkv.FailedError(Code.OVERLOADED, "slow down"),
                      ringkv.UnknownOutcomeError(Code.UNKNOWN_OUTCOME, "no answer", "1.2@3")):
            again = pickle.loads(pickle.dumps(error))
            self.assertEqual((type(again), vars(again), str(again)), (type(error), vars(error), str(error)))


class Arguments(TestCase):
    def test_what_ctypes_would_truncate_is_refused(self):
        db = self.open_peer()
        for name, value in [("w", 2**32 + 1), ("w", -1), ("bucket", "default\0x"), ("operation_id", "\0"),
                            ("ttl", -1), ("ttl", 2**64), ("timeout", float("nan")), ("durability", "fast")]:
            with self.subTest(name=name, value=value), self.assertRaisesRegex(ValueError, name):
                db.put("k", b"v", **{name: value})
        self.assertFalse(db.exists("k"))
        for options in ({"memory_bytes": 2**64}, {"name": "a\0b"}, {"join": ["a\0b"]}):
            with self.subTest(options=options), self.assertRaises(ValueError):
                ringkv.open(self.folder / "other", **options)
        with self.assertRaisesRegex(ValueError, "NUL"):
            ringkv.open(f"{self.folder}/other\0x", bootstrap=True)

    def test_wrong_types_are_refused(self):
        db = self.open_peer()
        for call in (lambda: db.put("k", "text"), lambda: db.put("k", 5), lambda: db.get(5), lambda: db.get("k", r=1.0),
                     lambda: db.put("k", b"", ttl="1h"), lambda: db.put("k", b"", primary="no"),
                     lambda: db.get_many("key"), lambda: db.put_many([("k", b"v"), "ab"]), lambda: copy.copy(db)):
            with self.assertRaises(TypeError):
                call()
        self.assertFalse(db.exists("k"))

    def test_open_takes_every_option(self):
        db = self.open_peer(
            rack="a", weight=2, placer="hashed", peer_address="127.0.0.1:0", client_address="127.0.0.1:0",
            advertised_peer_address="", advertised_client_address="127.0.0.1:9", join_timeout=5, bootstrap=False,
            bootstrap_expect=1, bootstrap_timeout=30, bootstrap_wait=0, durability="buffered", memory_bytes=64 << 20,
            disk_reserve_bytes=1, hint_budget_bytes=0, round_interval=0, scrub_interval=timedelta(days=1), drop_grace=0,
            queue_delay=0.05, slow_after=1,
            auto_remove_after=0, log=False)
        self.assertEqual((db.name, db.client_address), ("n1", "127.0.0.1:9"))
        self.assertRegex(db.peer_address, r"^127\.0\.0\.1:[1-9]")
        self.assertEqual(db.http_address, "")

    def test_a_peer_takes_the_options_of_the_redis_port(self):
        (port,) = free_ports(1)
        self.open_peer(resp_address=f"127.0.0.1:{port}", advertised_resp_address="kv.test:9")
        with socket.create_connection(("127.0.0.1", port), WAIT_S) as connection, connection.makefile("rb") as replies:
            connection.sendall(b"SENTINEL GET-MASTER-ADDR-BY-NAME ringkv\r\n"
                               b"CLIENT SETINFO LIB-NAME ioredis\r\nSELECT names\r\nQUIT\r\n")
            self.assertIn(b"kv.test\r\n$1\r\n9\r\n+OK\r\n-ERR ioredis forgets", replies.read())

    def test_a_peer_serves_http_under_the_given_names(self):
        db = self.open_peer(http_address="127.0.0.1:0", http_hosts=["kv.example.com"])
        db.put("k", b"v")
        connection = http.client.HTTPConnection(db.http_address, timeout=WAIT_S)
        self.addCleanup(connection.close)

        connection.request("GET", "/v1/kv/k", headers={"Host": "kv.example.com"})
        self.assertEqual(connection.getresponse().read(), b"v")
        connection.request("GET", "/v1/kv/k", headers={"Host": "other.example.com"})
        self.assertEqual(connection.getresponse().status, 403)


class Header(unittest.TestCase):
    """ctypes cannot read ringkv/c.h, so the module repeats parts of it."""

    text = re.sub(r"//.*", "", (ROOT / "include/ringkv/c.h").read_text())

    def test_the_codes_are_those_of_the_header(self):
        library = ctypes.CDLL(LIBRARY)
        library.ringkv_code_name.restype = ctypes.c_char_p
        named = {library.ringkv_code_name(number).decode(): number for number in range(1, 256)}
        del named["?"]
        self.assertEqual({code.name: code.value for code in Code}, named)
        for name, number in named.items():
            self.assertRegex(self.text, rf"RINGKV_{name} = {number}\b")

    def test_the_constants_of_updates_are_those_of_the_header(self):
        operations = ringkv._operations
        for prefix, constants in (("OP", operations.Kind), ("EXPIRY", operations.Expiry), ("FLAG", operations.Flag),
                                  ("FAULT", ringkv.Fault), ("REASON", ringkv.Reason)):
            declared = re.findall(rf"RINGKV_{prefix}_(?!NONE)(\w+) = (\d+)", self.text)
            self.assertEqual([(constant.name, str(constant.value)) for constant in constants], declared)

    def test_a_flat_result_is_that_of_the_header(self):
        flat = ringkv._flat
        self.assertIn(f"char bytes[{flat.BYTES_MAX}];", self.text)
        for name in ("NO_VALUE", "UNFIT", "FAILED"):
            self.assertIn(f"RINGKV_FLAT_{name} = {getattr(flat, name)}", self.text)

    def test_the_signatures_are_those_of_the_header(self):
        scalars = {"void": None, "int": ctypes.c_int, "ringkv_code_t": ctypes.c_int, "double": ctypes.c_double,
                   "size_t": ctypes.c_size_t, "uint32_t": ctypes.c_uint32, "uint64_t": ctypes.c_uint64,
                   "int64_t": ctypes.c_int64}
        declared = {name: [result, *(each.rsplit(None, 1)[0] for each in parameters.split(",") if each != "void")]
                    for result, name, parameters in re.findall(r"^(\w[\w *]*) ringkv_(\w+)\((.*?)\);", self.text,
                                                               re.MULTILINE | re.DOTALL)}
        for name, signature in ringkv._library.SIGNATURES.items():
            with self.subTest(name):
                self.assertEqual([scalars.get(each.strip(), "pointer") for each in declared[name]],
                                 [each if each in scalars.values() else "pointer" for each in signature])


if __name__ == "__main__":
    unittest.main()
