"""Callers give up early. The client must still leave a hung node, tell the truth, and leave nothing behind."""
import concurrent.futures
import itertools
import random
import time
import unittest
from typing import Any

from harness import PATIENT_MS, CallError, Driver, TestCase, items_of, waits_at
from processes import LONG, WAIT_S, wait_until

SHORT_MS = 300
SHORT_MS_MAX = 2000  # A client's own limit for a try is longer, so the caller still gives up first.
CALLERS_MAX = 4
ROUNDS = 200 if LONG else 20
HOUR_MS = 3_600_000
FEEDS = ("watch", "follow")
WRITES = ("put", "delete", "increment", "update", "modify", "atomic", "transact", "put_many")
KINDS = (*WRITES, *FEEDS, "get", "get_many", "scan", "mirror", "lock")


def start(db: Driver, call: str, key: bytes, **limit: float | None) -> Any:
    """Starts a call of this kind. A write other than a delete stores "1", and most would store more if run twice."""
    append, handle = [{"op": "append", "value": b"1"}], key.decode()
    arguments = {
        "put": {"key": key, "value": b"1"}, "modify": {"key": key, "value": b"1"},
        "update": {"key": key, "operations": append}, "transact": {"keys": [key], "value": b"1"},
        "atomic": {"entries": [{"op": "update", "key": each, "operations": append} for each in (key, key + b"+")]},
        "put_many": {"items": [{"key": key, "value": b"1"}]}, "get_many": {"keys": [key, key + b"+"]},
        "scan": {"prefix": key}, "mirror": {"handle": handle, "prefix": key},
        "watch": {"handle": handle, "key": key}, "follow": {"handle": handle, "prefix": b"present/"},
        "lock": {"handle": handle, "name": handle, "lease_ms": HOUR_MS},
    }.get(call, {"key": key})
    if call not in FEEDS:
        return db.start(call, **arguments, **limit)
    db(call, **arguments, **{**limit, "cancel_ms": None})
    return db.start("next", handle=handle, **limit)


def outcome_of(future: Any) -> str:
    """A cancelled asyncio task has no outcome, which counts as unknown."""
    try:
        result = future.result(WAIT_S)
    except CallError as caught:
        result = [{"error": caught.fields}]
    for error in (each["error"] for each in (result if isinstance(result, list) else ()) if "error" in each):
        assert error["code"] in ("CANCELLED", "UNAVAILABLE", "UNKNOWN_OUTCOME"), error
        return str(error.get("outcome", "unknown"))
    return "done"


class DeadlineTestCase(TestCase):
    def setUp(self) -> None:
        for db in self.drivers():
            db("put", key=b"present/0", value=b"")


class HungNode(DeadlineTestCase):
    def test_every_way_to_give_up_leaves_the_node(self) -> None:
        """Each driver makes only one kind of call, so that no other call can notice the fault for it."""
        cases = [("get", "cancel"), ("get", "timeout_ms"), ("next", "cancel"), ("next", "cancel_ms")]
        cases += [(call, "cancel_ms") for call in (KINDS if LONG else ("get", "put", "lock"))]
        runs = [(db, *case) for case in cases for db in self.drivers(route=False)]
        cursors, numbers = {}, itertools.count()
        for db, _, _ in runs:
            db("watch", handle="w", key=b"news")
            cursors[db] = db("next", handle="w")["cursor"]
        for db in self.drivers():
            db("put", key=b"news", value=b"1")

        def succeeds(db: Driver, call: str, way: str, limit_ms: int) -> bool:
            limit = {"timeout_ms": None} | ({} if way == "cancel" else {way: limit_ms})
            if call != "next":
                future = start(db, call, b"hung/%d" % next(numbers), **limit)
            else:
                if db.client != "go":  # Only Go's watch goes on after a cancelled wait.
                    db("watch", handle="w", key=b"news", after=cursors[db], timeout_ms=None)
                future = db.start("next", handle="w", **limit)
            if way == "cancel":
                concurrent.futures.wait([future], limit_ms / 1000)
                db("cancel", request=future.id)
            return outcome_of(future) == "done"

        def keep_calling(db: Driver, call: str, way: str) -> None:
            """The limit grows, because a client that misses it at every healthy node comes back to the frozen one."""
            limits = (min(max(SHORT_MS, 100 * n), SHORT_MS_MAX) for n in itertools.count())
            wait_until(lambda: succeeds(db, call, way, next(limits)), "a success", WAIT_S)

        with self.frozen(self.nodes[0]), concurrent.futures.ThreadPoolExecutor(CALLERS_MAX) as pool:
            for (db, call, way), future in [(run, pool.submit(keep_calling, *run)) for run in runs]:
                with self.subTest(db.client, call=call, way=way):
                    future.result()


class RandomMoments(DeadlineTestCase):
    def cancel_calls(self, db: Driver, call: str) -> dict[bytes, str]:
        """Returns each key's outcome. The moments adapt, so that about half of the calls end in time."""
        outcomes, usual_ms = {}, 0.0
        for key in (f"{call}/{n}".encode() for n in range(ROUNDS)):
            if call == "delete":
                db("put", key=key, value=b"1")
            began = time.monotonic()
            outcomes[key] = outcome_of(start(db, call, key, cancel_ms=random.uniform(0, 2 * usual_ms) or None))
            is_done = outcomes[key] == "done"
            usual_ms = (usual_ms or 1000 * (time.monotonic() - began)) * (0.7 if is_done else 1.3)
            if is_done:
                self.cancel_wait_after(db, call, key.decode(), random.uniform(0.01, 5))
        return outcomes

    def cancel_wait_after(self, db: Driver, call: str, handle: str, cancel_ms: float) -> None:
        wait = {"watch": "next", "follow": "next", "mirror": "changes", "lock": "lock"}.get(call)
        if wait:
            arguments = {"name": handle, "handle": "second"} if call == "lock" else {"handle": handle}
            with self.assert_error("CANCELLED", "UNAVAILABLE"):
                db(wait, cancel_ms=cancel_ms, **arguments)
        if call in ("mirror", "lock"):
            db("release", handle=handle)

    def check(self, db: Driver) -> None:
        tasks = db("tasks")
        outcomes = {call: self.cancel_calls(db, call) for call in KINDS}
        wait_until(lambda: db("tasks") <= tasks, "the end of the client's tasks")
        wait_until(lambda: not db("scan", prefix=b"lock/"), "the release of all locks")
        for call in WRITES:
            held = {key: values for key, *values in items_of(db("scan", prefix=f"{call}/".encode()))}
            before, after = ([b"1"], None) if call == "delete" else (None, [b"1"])
            allowed = {"done": [after], "failed": [before], "unknown": [before, after]}
            for key, outcome in outcomes[call].items():
                self.assertIn(held.get(key), allowed[outcome], (key, outcome))

    def test_cancelled_calls_tell_the_truth_and_leave_nothing_behind(self) -> None:
        self.at_once(self.check, self.drivers(timeout_ms=PATIENT_MS))
        wait_until(lambda: waits_at(self.nodes) == 0, "the end of the waits at the nodes")

    def test_a_cancelled_change_of_a_bucket_tells_the_truth(self) -> None:
        for db in self.drivers():
            for call, settings in (("create_bucket", {}), ("update_bucket", {"ttl_ms": HOUR_MS}), ("drop_bucket", {})):
                name = f"{db.client}-{call}"
                if call != "create_bucket":
                    db("create_bucket", name=name, bucket=None)
                before = self.bucket_named(name)
                outcome = outcome_of(db.start(call, name=name, bucket=None, cancel_ms=10 ** random.uniform(-2, 3),
                                              **settings))
                self.assertIn(outcome, ("unknown", "failed" if self.bucket_named(name) == before else "done"), name)

    def bucket_named(self, name: str) -> list[int]:
        return [bucket["ttl_ms"] for bucket in self.nodes[0].json("bucket", "list") if bucket["name"] == name]


if __name__ == "__main__":
    unittest.main()
