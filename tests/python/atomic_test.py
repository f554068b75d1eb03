"""Atomic writes and transactions, through a peer, through a client, and in races across several nodes."""
import pickle
import unittest
from concurrent.futures import ThreadPoolExecutor

from support import WAIT_S, Cluster, TestCase, ringkv

Check, Delete, Get, Put, Update = ringkv.Check, ringkv.Delete, ringkv.Get, ringkv.Put, ringkv.Update
Code, Operation, Reason = ringkv.Code, ringkv.Operation, ringkv.Reason
IN = {"bucket": "shop", "timeout": WAIT_S}
TAKE_ONE = [Operation.increment(-1), Operation.at_least(0)]


class OnPeer(TestCase):
    def setUp(self):
        super().setUp()
        self.db = self.peer = self.open_peer(client_address="127.0.0.1:0")
        self.peer.create_bucket("shop", conflict="consistent")

    def values(self, *keys):
        return [b"".join(self.db.get(key, **IN).values) for key in keys]

    def failure_of(self, call, *arguments, **options):
        with self.assertRaises(ringkv.FailedError) as caught:
            call(*arguments, **{**IN, **options})
        return pickle.loads(pickle.dumps(caught.exception))

    def test_each_entry_has_the_result_of_its_single_call(self):
        self.peer.create_bucket("orders", conflict="consistent")
        *_, kept = self.db.atomic([Put("stock", b"2"), Put("old", b"x"), Put("text", b"t", ttl=3600),
                                   Update("hash", [Operation.hash_set({"f": b"\xff"})]), Put("kept", b"k")], **IN)
        put, update, delete, check, *gets = self.db.atomic(
            [Put("stock", b"\0", bucket="orders", if_revision=0),
             Update("stock", iter([*TAKE_ONE, Operation.set_add("m")]), keep_going=True), Delete("old"),
             Check("kept", if_revision=kept.revision), Get("text"), Get("hash"), Get("absent")], **IN)
        order = self.db.get("stock", bucket="orders")
        self.assertEqual((order.values, order.revision, order.context), ([b"\0"], put.revision, put.context))
        self.assertEqual((update.numbers, update.revision), ([1, 1, 0], self.db.get("stock", **IN).revision))
        self.assertEqual((update.written, update.results[2].fault), (True, ringkv.Fault.WRONG_TYPE))
        self.assertEqual((delete.revision, check.revision, self.values("old")), (0, kept.revision, [b""]))
        self.assertEqual(gets, [self.db.get(key, **IN) for key in ("text", "hash", "absent")])
        self.assertIsNotNone(gets[0].expires_at)
        self.assertEqual(self.db.atomic([Get("text"), Get("hash")], **IN), gets[:2])

    def test_a_false_condition_or_bound_writes_nothing(self):
        revision = self.db.put("stock", b"0", **IN).revision
        for entry, reason in ((Check("stock", 0), None), (Update("stock", TAKE_ONE), Reason.OUT_OF_BOUNDS)):
            error = self.failure_of(self.db.atomic, [Put("order", b"paid"), entry])
            self.assertEqual((error.index, error.reason, error.revision), (1, reason, revision))
        self.assertEqual(self.values("order", "stock"), [b"", b"0"])

        add = [Operation.hash_increment("", 2), Operation.at_most(2, field="")]
        self.assertEqual(self.db.update("hash", add, **IN).numbers, [2, 2])
        error = self.failure_of(self.db.update, "hash", add, keep_going=True)
        self.assertEqual((error.index, error.reason), (None, Reason.OUT_OF_BOUNDS))

    def test_bad_input_names_the_entry(self):
        self.peer.create_bucket("plain")
        first = Put("first", b"x")
        for entry, words in ((Get("first"), "only once"), (Get(""), "key"), (Get("k", bucket="plain"), "consistent"),
                             (Get("k", bucket="missing"), "missing"), (Check("k", None), "if_revision"),
                             (Update("k", []), "operation"), (Put("k", b"", ttl=0), "ttl")):
            error = self.failure_of(self.db.atomic, [first, entry])
            self.assertRegex(error.message, f"entry 1: .*{words}")
            self.assertEqual(error.index, 1)
        for entry, kind in (("k", TypeError), (Put("k", "text"), TypeError), (Check("k", -1), ValueError)):
            self.assertRaisesRegex(kind, "^entry 1: ", self.db.atomic, [first, entry], **IN)
        error = self.failure_of(self.db.atomic, [first, *(Get(str(number)) for number in range(100))])
        self.assertEqual((error.code, error.index), (Code.TOO_LARGE, 100))
        self.assertIsNone(self.failure_of(self.db.atomic, []).index)
        self.assertEqual(self.values("first"), [b""])

    def test_changes_of_one_key_apply_in_order(self):
        def change(tx):
            tx.put("a", b"no")
            tx.put("a", b"5", ttl=3600)
            tx.delete("b")
            seen = tx.get("a").values, tx.get("b").values
            for key in "aabc":
                tx.update(key, [Operation.increment()])
            with self.assert_fails(Code.INVALID_ARGUMENT, "after updating"):
                tx.get("c")
            tx.put("c", b"last")
            return seen

        self.db.put("b", b"40", **IN)
        self.assertEqual(self.db.transact(change, **IN), ([b"5"], []))
        self.assertEqual(self.values("a", "b", "c"), [b"7", b"1", b"last"])
        self.assertIsNotNone(self.db.get("a", **IN).expires_at)

    def test_a_transaction_that_is_refused_writes_nothing(self):
        for function, words in (
                (lambda tx: (tx.update("k", TAKE_ONE), tx.put("k", b"x")), "at least 0"),
                (lambda tx: (tx.get("k"), tx.put("k", b"x", if_revision=7)), "revision 0, not 7$"),
                (lambda tx: (tx.delete("k", if_revision=7), tx.put("k", b"x")), "revision"),
                (lambda tx: (tx.delete("k", if_revision=7), tx.put("k", b"x", if_revision=0)), "agree on if_revision"),
                (lambda tx: (tx.update("k", TAKE_ONE), tx.update("k", TAKE_ONE, keep_going=True)), "agree on keep"),
                (lambda tx: [tx.put("k" * size, b"x") for size in range(1, 102)], "at most 100 keys"),
                (lambda tx: (tx.put("k", b"x"), tx.get("k", bucket="missing")), "missing"),
                (lambda tx: (tx.put("k", b"x"), tx.delete("k", bucket="missing")), "missing")):
            self.assertRegex(self.failure_of(self.db.transact, function).message, words)
        self.assertEqual(self.values("k"), [b""])
        self.assertRaisesRegex(ValueError, "has ended", self.db.transact(lambda tx: tx, **IN).get, "k")

    def test_a_function_that_fails_on_a_stale_view_runs_again(self):
        views = []

        def compare(tx):
            tx.get("a")
            if not views:
                self.peer.atomic([Put("a", b"1"), Put("b", b"1")], **IN)
            views.append((tx.get("a").values, tx.get("b").values))
            tx.put(f"run{len(views)}", b"x")
            self.assertEqual(*views[-1])
            return len(views)

        self.assertEqual(self.db.transact(compare, **IN), 2)
        self.assertEqual(views, [([], [b"1"]), ([b"1"], [b"1"])])
        self.assertEqual(self.values("run1", "run2"), [b"", b"x"])

    def test_an_exception_passes_through(self):
        def fail(tx):
            runs.append(tx.get("read"))
            tx.put("k", b"x")
            if len(runs) == 1:
                self.peer.increment("read", **IN)
            raise exception

        unknown = ringkv.UnknownOutcomeError(Code.UNKNOWN_OUTCOME, "of another write")
        for exception, expected in ((KeyError(), 2), (StopIteration(), 2), (KeyboardInterrupt(), 1), (unknown, 1)):
            runs = []
            with self.assertRaises(type(exception)) as caught:
                self.db.transact(fail, **IN)
            self.assertEqual((caught.exception, len(runs), self.values("k")), (exception, expected, [b""]))

    def test_the_timeout_ends_a_transaction_that_always_loses(self):
        error = self.failure_of(self.db.transact, lambda tx: (tx.get("k"), self.peer.increment("k", **IN)), timeout=0.3)
        self.assertIn(error.code, (Code.CONDITION_FAILED, Code.UNAVAILABLE))

    def test_a_store_that_is_closed_meanwhile_does_not_commit(self):
        self.assertIs(self.failure_of(self.db.transact, lambda tx: (tx.put("k", b""), self.db.close())).code,
                      Code.CLOSED)


class OnClient(OnPeer):
    def setUp(self):
        super().setUp()
        self.db = self.resources.enter_context(ringkv.connect(self.peer.client_address))


class LostReply(TestCase):
    def test_a_repetition_applies_the_write_once(self):
        peer, relay, db = self.connect_through_relay()
        peer.create_bucket("shop", conflict="consistent")
        entries = [Update(key, [Operation.increment()]) for key in "ab"]
        db.atomic(entries, **IN)
        relay.replies_pass.clear()
        with self.assertRaises(ringkv.UnknownOutcomeError) as caught:
            db.atomic(entries, bucket="shop", timeout=1)
        relay.replies_pass.set()
        repeated = db.atomic(entries, operation_id=caught.exception.operation_id, **IN)
        self.assertEqual(([result.numbers for result in repeated], peer.get("a", **IN).values), ([[2], [2]], [b"2"]))


class Races(TestCase):
    def test_concurrent_transfers_keep_the_sum_and_lose_no_write(self):
        cluster = self.resources.enter_context(Cluster(3, flags=("--partitions", "16")))
        addresses = [node.address for node in cluster.live()]
        clients = [ringkv.connect(addresses), *(ringkv.connect(address, route=False) for address in addresses)]
        stores = list(map(self.resources.enter_context, clients))
        stores[0].create_bucket("shop", conflict="consistent", timeout=WAIT_S)
        stores[0].atomic([Put("from", b"80"), Put("to", b"0")], **IN)

        def transfer(tx):
            left, moved = (int(tx.get(key).values[0]) for key in ("from", "to"))
            self.assertEqual(left + moved, 80)
            tx.put("from", b"%d" % (left - 1))
            tx.put("to", b"%d" % (moved + 1))
            return moved + 1

        def race(db):
            entries = [Update("to", [Operation.increment()]), Update("from", TAKE_ONE)]
            return [db.transact(transfer, **IN) if turn % 2 else db.atomic(entries, **IN)[0].numbers[0]
                    for turn in range(20)]

        with ThreadPoolExecutor(len(stores)) as pool:
            self.assertEqual(sorted(sum(pool.map(race, stores), [])), list(range(1, 81)))


if __name__ == "__main__":
    unittest.main()
