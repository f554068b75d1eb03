"""ringkv.open_dict and Store.as_dict."""
import datetime
import json
import math
import pickle
import sys
import time
import unittest
from collections.abc import MutableMapping
from concurrent.futures import ThreadPoolExecutor

from support import ROOT, WAIT_S, Relay, TestCase, code_blocks, free_ports, kvctl, ringkv, wait_until


class DictCase(TestCase):
    def open_dict(self, **options):
        return self.resources.enter_context(ringkv.open_dict(self.folder / "data", partitions=16, **options))


class Mapping(DictCase):
    def test_it_behaves_like_a_dict(self):
        db, model = self.open_dict(), {}
        self.assertIsInstance(db, MutableMapping)
        calls = [lambda d: bool(d), lambda d: d.update({"a": 1, "é": None}, b=[1, {"c": 2.5}]), lambda d: bool(d),
                 lambda d: d.update([("a", 2), ("a", 3)]), lambda d: d["é"], lambda d: d["x"], lambda d: d[""],
                 lambda d: d.get("x", 4), lambda d: ("a" in d, "x" in d, "" in d, 1 in d), lambda d: len(d),
                 lambda d: d.setdefault("é", 5), lambda d: d.setdefault("n", {}), lambda d: sorted(d),
                 lambda d: (("a", 3) in d.items(), 3 in d.values(), 4 in d.values(), d.keys() & {"a", "x"}),
                 lambda d: d.pop("é"), lambda d: d.pop("é"), lambda d: d.pop("é", None), lambda d: d.pop("", 1),
                 lambda d: d.__delitem__("n"), lambda d: d.__delitem__("n"), lambda d: d.clear(),
                 lambda d: d.popitem(), lambda d: d.__setitem__("z", 10**30), lambda d: d.popitem()]

        def outcome(call, mapping):
            try:
                return call(mapping)
            except KeyError:
                return KeyError
        for number, call in enumerate(calls):
            self.assertEqual(outcome(call, db), outcome(call, model), number)
            self.assertEqual(db, model, number)

    def test_what_json_cannot_hold_is_refused_and_nothing_is_written(self):
        db, circle, deep = self.open_dict(), [], []
        circle.append(circle)
        for _ in range(100_000):
            deep = [deep]
        db["k"] = "old"
        for value in (b"bytes", {1}, object(), math.nan, [math.inf], {1: 2}, [{"a": {None: 1}}], "\ud800",
                      circle, deep):
            for write in (lambda: db.set("k", value), lambda: db.update(k=value), lambda: db.setdefault("new", value),
                          lambda: db.modify("k", lambda _: value)):
                self.assertRaises((TypeError, ValueError), write)
        self.assertRaises(TypeError, db.set, b"k", 1)
        self.assertRaises(TypeError, pickle.dumps, db)
        self.assertEqual(db, {"k": "old"})

    def test_many_keys_go_in_batches_and_come_in_scans(self):
        db, model = self.open_dict(), {f"k{number}": number for number in range(2500)}

        def gets():
            return json.loads(kvctl("--data", self.folder / "data", "--json", "stats").stdout)["get.count"]
        before = gets()
        db.update(model)
        self.assertEqual((dict(db.items()), sum(db.values())), (model, sum(model.values())))
        self.assertEqual(gets(), before)

    def test_update_writes_large_values_before_it_takes_many_more(self):
        db, unwritten = self.open_dict(timeout=WAIT_S), []

        def documents():
            for number in range(40):
                unwritten.append(number - len(db))
                yield str(number), "x" * (1 << 20)
        db.update(documents())
        self.assertEqual((max(unwritten), len(db)), (15, 40))

    def test_clear_shares_commits_between_its_deletes(self):
        db = self.open_dict()
        db.update({f"k{number}": number for number in range(2500)})

        def commits():
            return json.loads(kvctl("--data", self.folder / "data", "--json", "stats").stdout)["store.commits"]
        before = commits()
        db.clear()
        self.assertEqual(len(db), 0)
        self.assertLess(commits() - before, 1250)

    def test_update_raises_the_error_of_a_key(self):
        with self.assert_fails(ringkv.Code.TOO_LARGE):
            self.open_dict().update({"a": 1, "k" * 100_000: 2})

    def test_others_see_plain_json(self):
        db = self.open_dict()
        db.store.change_bucket("dict", indexes={"by-n": ["n:number"]})
        db["ada"] = {"n": 1}
        db.modify("ada", lambda user: {"n": 2, "name": "Adä"})
        self.assertEqual(kvctl("--data", self.folder / "data", "get", "ada", "--bucket", "dict").stdout.decode(),
                         '{"n":2,"name":"Adä"}')
        wait_until(lambda: self.rows(db) == [b"ada"], "the index has the key")

    def rows(self, db):
        try:
            return [row.key for row in db.store.scan(bucket="dict", index="by-n", equal=[2])]
        except ringkv.FailedError:
            return None

    def test_it_reads_every_form_of_json_and_nothing_else(self):
        db = self.open_dict()
        for stored in (b' [1] \n', "[1]".encode("utf-16"), "[1]".encode("utf-8-sig"), b"[1" + b" " * 100_000 + b"]"):
            db.store.put("k", stored, bucket="dict")
            self.assertEqual((db["k"], dict(db.items())), ([1], {"k": [1]}))
        for stored in (b"", b"[1]x", b"1\0\0"):
            db.store.put("k", stored, bucket="dict")
            self.assertRaisesRegex(ValueError, "is not JSON", db.get, "k")

    def test_what_others_have_written_is_named_and_can_be_deleted(self):
        db = self.open_dict()
        db.store.put(b"\xff", b"not json", bucket="dict")
        key, = db
        for read in (lambda: db[key], lambda: db.pop(key), lambda: list(db.values())):
            self.assertRaisesRegex(ValueError, "udcff.* is not JSON", read)
        del db[key]
        self.assertEqual(len(db), 0)


class Modify(DictCase):
    def test_a_missing_key_needs_a_default(self):
        db, default = self.open_dict(), []
        self.assertRaises(KeyError, db.modify, "k", lambda value: 1)
        self.assertEqual(db.modify("k", lambda items: items.append(1) or items, default=default), [1])
        self.assertEqual((db["k"], default), ([1], []))
        self.assertRaises(ZeroDivisionError, db.modify, "k", lambda value: 1 / 0)
        self.assertRaisesRegex(TypeError, "returned None", db.modify, "k", lambda items: items.append(2))
        self.assertEqual(db["k"], [1])
        self.assertEqual(db.modify("none", lambda value: [value], default=None), [None])

    def test_a_change_is_one_read_and_one_write(self):
        db = self.open_dict()
        db["k"] = 1

        def counts():
            stats = json.loads(kvctl("--data", self.folder / "data", "--json", "stats").stdout)
            return stats["get.count"], stats["put.count"], stats["atomic.attempts"]
        gets, puts, atomic_writes = counts()
        self.assertEqual((db.modify("k", lambda number: number + 1), db.setdefault("new", 3), db.pop("k")), (2, 3, 2))
        self.assertEqual(counts(), (gets + 3, puts + 3, atomic_writes))

    def test_none_replaces_no_dict_or_list(self):
        db = self.open_dict()
        for value, function in (({"on": True}, lambda user: user.update(on=True)), ([1, 2], list.sort),
                                ({}, dict.clear), ([], list.clear)):
            db["k"] = value
            self.assertRaisesRegex(TypeError, "returned None", db.modify, "k", function)
            self.assertRaisesRegex(TypeError, "returned None", db.modify, "missing", function, default=value)
            self.assertEqual(dict(db.items()), {"k": value})
        db["k"] = 1
        self.assertEqual((db.modify("k", lambda number: None), db["k"]), (None, None))

    def test_it_keeps_the_expiry(self):
        db = self.open_dict()

        def expiry(key):
            return db.store.get(key, bucket="dict").expires_at
        db["lasting"] = 1
        db.store.change_bucket("dict", ttl=7200)
        db.set("k", 1, ttl=datetime.timedelta(hours=1))
        before = expiry("k")
        time.sleep(0.01)
        for key in ("k", "lasting", "new"):
            db.modify(key, lambda number: number + 1, default=0)
        self.assertEqual((expiry("k"), expiry("lasting")), (before, None))
        self.assertGreater(expiry("new"), before)
        db.set("brief", 1, ttl=0.05)
        wait_until(lambda: "brief" not in db, "the key expires")

    def test_threads_lose_no_change_and_pop_each_key_once(self):
        db = self.open_dict(timeout=WAIT_S)
        db.update({f"job{number}": number for number in range(40)})

        def work(thread):
            for _ in range(25):
                db.modify("n", lambda number: number + 1, default=0)
            return db.setdefault("first", thread), [db.pop(f"job{number}", None) for number in range(40)]
        with ThreadPoolExecutor(4) as pool:
            firsts, jobs = zip(*pool.map(work, range(4)))
        self.assertEqual((db["n"], set(firsts)), (100, {db["first"]}))
        self.assertEqual(sorted(job for some in jobs for job in some if job is not None), list(range(40)))

    def test_conflicts_end_at_the_timeout(self):
        db = self.open_dict()
        db["k"] = 0
        with self.assertRaises(ringkv.ConditionFailedError):
            db.store.as_dict("dict", timeout=1).modify("k", lambda number: db.set("k", number + 1))
        self.assertGreater(db["k"], 1)

    def test_an_unknown_outcome_is_raised_and_the_function_does_not_run_again(self):
        peer, relay, client = self.connect_through_relay()
        peer.create_bucket("b", conflict="consistent")
        db, calls = client.as_dict("b", timeout=1), []

        def lose_the_answers(number):
            calls.append(number)
            relay.replies_pass.clear()
            return number + 1
        self.assertRaises(ringkv.UnknownOutcomeError, db.modify, "k", lose_the_answers, default=0)
        self.assertEqual((calls, peer.as_dict("b")["k"]), ([0], 1))

    def test_a_restarted_node_confirms_a_change_whose_answer_was_lost(self):
        address = f"127.0.0.1:{free_ports(1)[0]}"
        peer = self.open_peer(client_address=address)
        peer.create_bucket("b", conflict="consistent")
        relay = self.resources.enter_context(Relay(address))
        client = self.resources.enter_context(ringkv.connect(relay.address, route=False))

        def restart_instead_of_answering():
            if "k" in peer.as_dict("b"):
                relay.before_reply = lambda: None
                peer.close()
                self.open_peer(client_address=address)
                relay.hang_up()
        relay.before_reply = restart_instead_of_answering
        db = client.as_dict("b", timeout=WAIT_S)
        self.assertEqual((db.modify("k", lambda number: number + 1, default=0), db["k"]), (1, 1))


class Opening(DictCase):
    def test_the_first_program_of_the_manual_runs_in_many_processes_at_once(self):
        programs = [self.start_script(code_blocks(ROOT / "docs/python.md", "python")[0]) for _ in range(6)]
        for program in programs:
            self.assertRegex(program.stdout.read(), r"^\{'visits': [1-7]\} 1 False\n$")
            self.assertEqual(program.wait(WAIT_S), 0)

    def test_the_pool_of_the_manual_counts(self):
        (self.folder / "pool.py").write_text(code_blocks(ROOT / "docs/python.md", "py")[0])
        answer = self.run_program(sys.executable, "pool.py")
        self.assertEqual((answer.stdout, answer.stderr), ("2\n", ""))

    def test_a_bucket_must_be_consistent(self):
        with ringkv.open(self.folder / "data", shared=True, partitions=16) as store:
            store.create_bucket("dict", conflict="lww")
            store.create_bucket("ordered", conflict="consistent", separator="/")
            for attempt in (self.open_dict, lambda: store.as_dict("dict"), lambda: store.as_dict("")):
                with self.assert_fails(ringkv.Code.INVALID_ARGUMENT, r': a dict needs .*`create_bucket\(NAME, conf'):
                    attempt()
            with self.assert_fails(ringkv.Code.INVALID_ARGUMENT, "no bucket 'other'; `create_bucket` creates"):
                store.as_dict("other")
        self.assertFalse((self.folder / "data/SOCKET").exists())
        self.assertEqual(self.open_dict(bucket="ordered").setdefault("a/b", 1), 1)

    def test_it_creates_a_store_that_is_not_shared(self):
        for number in (1, 2):
            with ringkv.open_dict(self.folder / "data", shared=False, partitions=16) as db:
                self.assertEqual(db.modify("n", lambda n: n + 1, default=0), number)

    def test_only_the_dict_that_has_opened_a_store_closes_it(self):
        with ringkv.open_dict(in_memory=True) as db:
            with db.store.as_dict("dict") as view:
                view["k"] = 1
            self.assertEqual(db["k"], 1)
        with self.assert_fails(ringkv.Code.CLOSED):
            db.get("k")

    def test_a_token_needs_only_the_right_to_its_bucket(self):
        db = self.open_dict(tls=True, client_address="127.0.0.1:0")
        for role in ("write:dict", "read:dict"):
            token = db.store.create_token(role[:4], role)
            with ringkv.connect(db.store.client_address, ca_pem=token.ca_pem, token=token.token) as client:
                remote = client.as_dict("dict")
                if role == "write:dict":
                    remote.modify("k", lambda number: number + 1, default=0)
                self.assertEqual(remote, {"k": 1})


if __name__ == "__main__":
    unittest.main()
