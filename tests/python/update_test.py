"""Counters, hashes and sets, on an embedded peer and on a client of a kvnode."""
import concurrent.futures
import socket
import unittest
from datetime import datetime, timedelta, timezone

from support import WAIT_S, Node, TestCase, ringkv

Code, Fault, Op = ringkv.Code, ringkv.Fault, ringkv.Operation


class Updates:
    def test_each_of_many_concurrent_increments_counts_once(self):
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            numbers = list(pool.map(self.db.increment, ["hits"] * 200))
        self.assertEqual(sorted(numbers), list(range(1, 201)))
        self.assertEqual(self.db.increment("hits", -2**63), 200 - 2**63)
        self.db.put("hits", b"5")  # It replaces the increments, although it has read nothing.
        self.assertEqual(self.db.increment("hits"), 6)
        read = self.db.get("hits")
        self.assertEqual((read.type, read.values), ("string", [b"6"]))

    def test_hashes_and_sets_hold_any_bytes(self):
        updated = self.db.update("h", [Op.hash_set({"a": b"1", b"\xff\0": b"\0", "gone": b""}), Op.hash_delete("gone"),
                                       Op.hash_increment("a", 4), Op.hash_set({"a": b"no"}, if_absent=True)])
        self.assertEqual((updated.numbers, updated.written, updated.receipt.acks), ([3, 1, 5, 0], True, ["n1"]))
        self.assertEqual(self.db.update("s", [Op.set_add("x", b"\xfe", "y"), Op.set_remove("y", "z")]).numbers, [3, 1])
        expected = [("hash", {b"a": b"5", b"\xff\0": b"\0"}, set()), ("set", {}, {b"x", b"\xfe"})]
        for reads in (map(self.db.get, "hs"), self.db.get_many(["h", "s"]),
                      sorted(self.db.scan(), key=lambda entry: entry.key),
                      [self.db.update(key, [Op.read()]).results[0].value for key in "hs"]):
            self.assertEqual([(read.type, read.fields, read.members) for read in reads], expected)
        self.assertCountEqual([entry.type for entry in self.db.scan(keys_only=True)], ["hash", "set"])
        with self.assert_fails(Code.INVALID_ARGUMENT, "holds a set"):
            self.db.modify("s", lambda values: values[0])

    def test_conditions_and_expiry(self):
        self.assertFalse(self.db.update("k", [Op.set(b"a", if_present=True)]).written)
        noon = datetime(2100, 1, 1, 12, tzinfo=timezone.utc)
        updated = self.db.update("k", [Op.set(b"a", if_absent=True), Op.append(b"bc"), Op.expire(noon),
                                       Op.expire(timedelta(hours=1), if_later=True),
                                       Op.set(b"d", keep_ttl=True, get=True)])
        self.assertEqual(updated.numbers, [1, 3, 1, 0, 1])
        self.assertEqual((updated.results[4].value.string, self.db.get("k").expires_at), (b"abc", noon))
        self.assertEqual(self.db.update("k", [Op.persist(), Op.persist(), Op.delete(), Op.read()]).numbers,
                         [1, 0, 1, 0])

    def test_a_fault_fails_the_update_unless_it_keeps_going(self):
        operations = [Op.increment(2**63 - 1), Op.increment(), Op.set_add("a"), Op.increment(-1)]
        with self.assert_fails(Code.INVALID_ARGUMENT, "operation 2: .*64 bits"):
            self.db.update("k", operations)
        self.assertFalse(self.db.exists("k"))
        results = self.db.update("k", operations, keep_going=True).results
        self.assertEqual([result.fault for result in results], [None, Fault.OVERFLOW, Fault.WRONG_TYPE, None])
        self.assertEqual(self.db.get("k").values, [b"%d" % (2**63 - 2)])

    def test_an_update_is_limited(self):
        for operations, code, words in (([], Code.INVALID_ARGUMENT, "operation"),
                                        ([Op.set_add()], Code.INVALID_ARGUMENT, "needs an entry"),
                                        ([Op.increment()] * 65_537, Code.INVALID_ARGUMENT, "1 to 65536"),
                                        ([Op.append(bytes(9 << 20))] * 2, Code.TOO_LARGE, "limit")):
            with self.subTest(words), self.assert_fails(code, words):
                self.db.update("k", operations)
        self.assertFalse(self.db.exists("k"))


class Peer(Updates, TestCase):
    def setUp(self):
        super().setUp()
        self.db = self.open_peer(resp_address="127.0.0.1:0")

    def test_an_expiry_from_a_redis_client_may_lie_beyond_any_datetime(self):
        self.db.increment("k")
        host, port = self.db.resp_address.split(":")
        with socket.create_connection((host, int(port)), WAIT_S) as connection, connection.makefile("rb") as replies:
            connection.sendall(b"PEXPIREAT k %d\r\n" % 2**62)
            self.assertEqual(replies.readline(), b":1\r\n")
        self.assertEqual(self.db.get("k").expires_at.year, 9999)

    def test_wrong_arguments_are_refused(self):
        for call in (lambda: self.db.increment("k", 1.5), lambda: self.db.update("k", ["incr"]),
                     lambda: Op.hash_set(["ab"]), lambda: Op.set_add(["a"]), lambda: Op.delete(get="yes")):
            self.assertRaises(TypeError, call)
        for call in (lambda: self.db.increment("k", 2**63), lambda: Op.hash_increment("f", -2**63 - 1),
                     lambda: Op.expire(datetime(2100, 1, 1)), lambda: Op.set(b"", ttl=1, keep_ttl=True)):
            self.assertRaises(ValueError, call)


class Client(Updates, TestCase):
    def setUp(self):
        super().setUp()
        node = self.resources.enter_context(Node("--partitions", "16"))
        self.db = self.resources.enter_context(ringkv.connect([node.address]))


class Outcomes(TestCase):
    def test_an_increment_without_an_answer_is_unknown_and_can_be_repeated(self):
        peer, relay, client = self.connect_through_relay()
        client.increment("k")
        relay.replies_pass.clear()
        with self.assertRaises(ringkv.UnknownOutcomeError) as caught:
            client.increment("k", timeout=0.3)
        relay.replies_pass.set()
        self.assertEqual(client.increment("k", operation_id=caught.exception.operation_id, timeout=WAIT_S), 2)
        self.assertEqual(peer.get("k").values, [b"2"])


if __name__ == "__main__":
    unittest.main()
