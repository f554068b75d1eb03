"""Revisions and conditions in consistent buckets, through a peer, through a client, and in races across three nodes."""
import itertools
import pickle
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor

from support import WAIT_S, Cluster, TestCase, ringkv, wait_until, waits_at

Code, Operation = ringkv.Code, ringkv.Operation
IN = {"bucket": "exact"}


class Conditions:
    def set_up_peer(self):
        self.peer = self.open_peer(client_address="127.0.0.1:0")
        self.peer.create_bucket("exact", conflict="consistent")

    def assert_condition_fails(self, revision, write, *arguments, **options):
        with self.assertRaises(ringkv.ConditionFailedError) as caught:
            write(*arguments, **IN, **options)
        self.assertEqual((caught.exception.code, caught.exception.revision), (Code.CONDITION_FAILED, revision))
        return caught.exception

    def state(self, key):
        read = self.db.get(key, **IN)
        return read.values, read.revision

    def test_a_put_needs_the_present_revision(self):
        self.assertEqual(self.state("k"), ([], 0))
        self.assert_condition_fails(0, self.db.put, "k", b"no", if_revision=1)
        first = self.db.put("k", b"one", if_revision=0, **IN).revision
        for wrong in (0, first - 1, first + 1):
            self.assert_condition_fails(first, self.db.put, "k", b"no", if_revision=wrong)
        self.assertEqual(self.state("k"), ([b"one"], first))
        second = self.db.put("k", b"one", if_revision=first, **IN).revision
        self.assertGreater(second, first)
        self.assertEqual(self.state("k"), ([b"one"], second))

    def test_revisions_rise_across_a_delete(self):
        first = self.db.put("k", b"one", **IN).revision
        self.assert_condition_fails(first, self.db.delete, "k", if_revision=0)
        self.assertEqual(self.db.delete("k", if_revision=first, **IN).revision, 0)
        self.assertEqual((self.state("k"), self.db.exists("k", **IN), list(self.db.scan(**IN))), (([], 0), False, []))
        self.assert_condition_fails(0, self.db.put, "k", b"no", if_revision=first)
        self.assertGreater(self.db.put("k", b"two", if_revision=0, **IN).revision, first)

    def test_an_expired_key_is_absent(self):
        first = self.db.put("k", b"one", ttl=0.05, **IN).revision
        wait_until(lambda: not self.db.get("k", **IN), "the key to expire")
        self.assert_condition_fails(0, self.db.put, "k", b"no", if_revision=first)
        self.assertGreater(self.db.put("k", b"two", if_revision=0, **IN).revision, first)

    def test_updates_take_conditions(self):
        self.assertEqual(self.db.increment("n", 5, if_revision=0, **IN), 5)
        counted = self.state("n")[1]
        self.assert_condition_fails(counted, self.db.increment, "n", if_revision=0)
        self.assertEqual(self.db.increment("n", if_revision=counted, **IN), 6)

        add = [Operation.set_add("red")]
        added = self.db.update("colours", add, if_revision=0, **IN).receipt.revision
        self.assert_condition_fails(added, self.db.update, "colours", [Operation.set_add("blue")], if_revision=0)
        unchanged = self.db.update("colours", [Operation.set_remove("blue")], if_revision=added, **IN)
        self.assertEqual((unchanged.written, unchanged.receipt.revision), (False, added))
        read = self.db.get("colours", **IN)
        self.assertEqual((read.members, read.revision), ({b"red"}, added))

    def test_a_context_is_a_condition(self):
        absent = self.db.get("k", **IN).context
        created = self.db.put("k", b"one", context=absent, **IN)
        self.assert_condition_fails(created.revision, self.db.put, "k", b"no", context=absent)
        replaced = self.db.put("k", b"two", context=created.context, **IN)
        self.assert_condition_fails(replaced.revision, self.db.delete, "k", context=created.context)

        taken, free = self.db.put_many([("k", b"no", b""), ("other", b"new", b"")], **IN)
        self.assertIsInstance(taken, ringkv.ConditionFailedError)
        self.assertEqual([read.revision for read in self.db.get_many(["k", "other"], **IN)],
                         [taken.revision, free.revision])

    def test_a_repeated_write_succeeds_although_its_condition_is_now_false(self):
        first = self.db.put("k", b"one", if_revision=0, **IN)
        again = self.db.put("k", b"one", if_revision=0, operation_id=first.operation_id, **IN)
        self.assertEqual((again.revision, self.state("k")[1]), (first.revision, first.revision))

    def test_modify_begins_again_until_its_attempts_are_used_up(self):
        seen = []

        def lose_four_times(values):
            seen.append(values)
            if len(seen) <= 4:
                self.peer.put("k", b"%d" % len(seen), **IN)
            return b"mine"

        for attempts in (1, 2):
            with self.assertRaises(ringkv.ConditionFailedError) as caught:
                self.db.modify("k", lose_four_times, attempts=attempts, timeout=WAIT_S, **IN)
            self.assertEqual(caught.exception.revision, self.state("k")[1])
        self.assertEqual(len(seen), 3)
        receipt = self.db.modify("k", lose_four_times, timeout=WAIT_S, **IN)
        self.assertEqual(seen, [[], [b"1"], [b"2"], [b"3"], [b"4"]])
        self.assertEqual(self.state("k"), ([b"mine"], receipt.revision))
        self.assertEqual(self.db.modify("k", lambda _: ringkv.KEEP, **IN).revision, receipt.revision)

    def test_an_exception_of_a_later_attempt_passes_through_modify(self):
        def give_up_once_taken(values):
            if values:
                raise LookupError("taken")
            self.peer.put("k", b"theirs", **IN)
            return b"mine"

        self.assertRaises(LookupError, self.db.modify, "k", give_up_once_taken, attempts=5, **IN)
        self.assertEqual(self.state("k")[0], [b"theirs"])

    def test_a_watch_sees_each_revision_and_no_false_condition(self):
        with ThreadPoolExecutor() as pool, self.db.watch("k", **IN) as watch:
            self.assertEqual(next(watch).revision, 0)
            revision = 0
            for write in (lambda: self.peer.put("k", b"same", **IN), lambda: self.peer.put("k", b"same", **IN),
                          lambda: self.peer.delete("k", **IN)):
                cursor = next(self.db.watch("k", **IN)).cursor
                waiting = pool.submit(next, watch)
                wait_until(lambda: waits_at(self.peer.client_address) == 1, "the watch to wait")
                self.assert_condition_fails(revision, self.peer.put, "k", b"no", if_revision=revision + 1)
                self.assertEqual(list(self.db.watch("k", after=cursor, wait=0.05, **IN)), [])
                revision = write().revision
                self.assertEqual(waiting.result(WAIT_S).revision, revision)

    def test_the_scan_of_a_group_has_revisions(self):
        self.peer.create_bucket("seats", conflict="consistent", separator="/")
        seats = {"bucket": "seats"}
        revisions = {key: self.db.put(key, b"free", **seats).revision for key in (b"a/3", b"a/1", b"a/2")}
        self.db.delete("a/2", **seats)
        entries = list(self.db.scan("a/", **seats))
        self.assertEqual([(entry.key, entry.revision) for entry in entries],
                         [(key, revisions[key]) for key in (b"a/1", b"a/3")])
        self.db.put("a/1", b"taken", if_revision=entries[0].revision, **seats)
        self.assertRaises(ringkv.ConditionFailedError, self.db.put, "a/1", b"no", context=entries[0].context, **seats)

        with self.db.scan("a/", start="a/4", follow=True, **seats) as feed:
            self.assertRaises(ringkv.ConditionFailedError, self.db.put, "a/4", b"no", if_revision=1, **seats)
            added = self.db.put("a/5", b"free", **seats)
            entry = next(feed)
        self.assertEqual((entry.key, entry.revision), (b"a/5", added.revision))

    def test_other_buckets_refuse_conditions(self):
        self.assertEqual((self.db.put("n", b"1").revision, self.db.get("n").revision), (0, 0))
        for write in (lambda **options: self.db.put("n", b"2", **options),
                      lambda **options: self.db.delete("n", **options),
                      lambda **options: self.db.increment("n", **options)):
            with self.assert_fails(Code.INVALID_ARGUMENT, "consistent"):
                write(if_revision=0)
        self.assertEqual(self.db.get("n").values, [b"1"])

    def test_a_consistent_bucket_refuses_quorums_and_buffered_writes(self):
        for call in (lambda: self.db.get("k", r=1, **IN), lambda: self.db.put("k", b"v", w=1, **IN),
                     lambda: self.db.put("k", b"v", durability="buffered", **IN),
                     lambda: self.db.create_bucket("other", conflict="consistent", w=1),
                     lambda: self.db.create_bucket("exact", conflict="lww", exist_ok=True)):
            with self.assert_fails(Code.INVALID_ARGUMENT, "consistent"):
                call()
        self.db.create_bucket("exact", conflict="consistent", exist_ok=True)
        self.assertEqual(self.state("k"), ([], 0))


class Peer(Conditions, TestCase):
    def setUp(self):
        super().setUp()
        self.set_up_peer()
        self.db = self.peer

    def test_what_is_no_revision_or_count_is_refused(self):
        for wrong, exception in ((-1, ValueError), (2**64, ValueError), (False, TypeError), (True, TypeError),
                                 (1.0, TypeError), ("1", TypeError)):
            with self.subTest(wrong):
                self.assertRaisesRegex(exception, "if_revision", self.db.put, "k", b"v", if_revision=wrong, **IN)
                self.assertRaisesRegex(exception, "attempts", self.db.modify, "k", bytes, attempts=wrong, **IN)
        with self.assert_fails(Code.INVALID_ARGUMENT, "at least 1 attempt"):
            self.db.modify("k", bytes, attempts=0, **IN)
        self.assertEqual(self.state("k"), ([], 0))

    def test_the_error_is_a_failure_that_survives_pickling(self):
        revision = self.db.put("k", b"v", **IN).revision
        error = self.assert_condition_fails(revision, self.db.delete, "k", if_revision=0)
        copy = pickle.loads(pickle.dumps(error))
        self.assertIsInstance(copy, ringkv.FailedError)
        self.assertEqual((type(copy), copy.revision, str(copy)), (type(error), revision, str(error)))

    def test_a_reopened_peer_goes_on_from_its_revisions(self):
        first = self.db.put("k", b"one", **IN).revision
        self.db.close()
        self.db = self.open_peer()
        self.assertEqual(self.state("k"), ([b"one"], first))
        self.assertGreater(self.db.put("k", b"two", if_revision=first, **IN).revision, first)


class Client(Conditions, TestCase):
    def setUp(self):
        super().setUp()
        self.set_up_peer()
        self.db = self.resources.enter_context(ringkv.connect(self.peer.client_address))


class Races(TestCase):
    """Each racer has another way into the cluster: a client of one node, a routing client, or an embedded peer."""

    def setUp(self):
        super().setUp()
        cluster = self.resources.enter_context(Cluster(3, flags=("--partitions", "16")))
        addresses = [node.address for node in cluster.live()]
        peer = self.open_peer(name="embedded", bootstrap=False, replicas=None, partitions=None, join=cluster.peers(),
                              peer_address="127.0.0.1:0")
        peer.wait_until_joined(members=4)
        peer.create_bucket("exact", conflict="consistent", timeout=WAIT_S)
        clients = [ringkv.connect(addresses), *(ringkv.connect(address, route=False) for address in addresses)]
        self.stores = [peer, *map(self.resources.enter_context, clients)]

    def race(self, racer):
        with ThreadPoolExecutor(len(self.stores)) as pool:
            return list(pool.map(racer, itertools.count(), self.stores))

    def test_each_name_has_one_winner_whom_all_losers_are_told_of(self):
        names = [f"name{number}" for number in range(40)]
        start = threading.Barrier(len(self.stores), timeout=WAIT_S)

        def claim(number, db, name):
            start.wait()
            try:
                return number, db.put(name, b"%d" % number, if_revision=0, timeout=WAIT_S, **IN).revision
            except ringkv.ConditionFailedError as error:
                return None, error.revision

        outcomes = self.race(lambda number, db: [claim(number, db, name) for name in names])
        for name, claims in zip(names, zip(*outcomes)):
            read = self.stores[0].get(name, **IN)
            self.assertEqual([b"%d" % number for number, _ in claims if number is not None], read.values)
            self.assertEqual({revision for _, revision in claims}, {read.revision})

    def test_concurrent_modifies_lose_no_write(self):
        def add_one(values):
            return b"%d" % (int(values[0]) + 1 if values else 1)

        revisions = self.race(lambda _, db: [db.modify("n", add_one, timeout=WAIT_S, **IN).revision
                                             for _ in range(20)])
        read = self.stores[0].get("n", **IN)
        self.assertEqual((read.values, read.revision), ([b"100"], max(map(max, revisions))))
        self.assertEqual(len(set(itertools.chain(*revisions))), 100)


if __name__ == "__main__":
    unittest.main()
