"""A batch of gets needs few requests in TypeScript and Go, and gives exactly what single gets give."""
import contextlib
import json
import threading
import unittest
from collections.abc import Iterator
from typing import Any

from harness import HTTP_CLIENTS, CallError, Driver, TestCase, done, values_of, with_each
from processes import WAIT_S, Cluster, wait_until
from proxy import Proxy, http_answer, lose_reply, refuse, replace_reply

HOUR_MS = 3_600_000
COMPARISONS_MAX = 20


class CountingProxy(Proxy):
    """The base class takes a request to /v1/batch for a write, so it lists those and applies the faults to them."""

    def plan(self, *faults: Any, **options: Any) -> None:
        super().plan(*faults, **options)
        self.single_gets: list[bytes] = []

    def _fault_for(self, request: bytes) -> Any:
        if request.startswith(b"GET /v1/kv"):
            self.single_gets.append(request)
        return super()._fault_for(request)

    def counts(self) -> tuple[int, int]:
        return len(self.writes), len(self.single_gets)


def fill(db: Driver, prefix: bytes, count: int, value: bytes = b"v", **options: Any) -> list[bytes]:
    keys = [b"%s%d" % (prefix, n) for n in range(count)]
    receipts = db("put_many", items=[{"key": key, "value": value} for key in keys], **options)
    assert not any("error" in receipt for receipt in receipts), receipts
    return keys


def single_get(db: Driver, key: bytes, **options: Any) -> Any:
    try:
        return db("get", key=key, **options)
    except CallError as error:
        return {"error": error.fields}


def fail_first_key(status: int) -> Any:
    def fault(send: Any) -> bytes:
        document = json.loads(send().partition(b"\r\n\r\n")[2])
        document["results"][0] = {"status": status, "error": {"code": "UNAVAILABLE", "outcome": "failed"}}
        return http_answer(200, json.dumps(document))
    return fault


class Results(TestCase):
    @staticmethod
    def new_cluster() -> Cluster:
        return Cluster(3, ("--partitions", "16"), spare=0, http=True, tls=True)

    def compare(self, db: Driver, keys: list[bytes], **options: Any) -> Any:
        """The nodes' background work can change a context between two reads, so a difference must last."""
        for _ in range(COMPARISONS_MAX):
            results = db("get_many", keys=keys, **options)
            singles = [single_get(db, key, **options) for key in keys]
            if results == singles:
                break
        self.assertEqual(results, singles, options)
        return results

    @with_each(HTTP_CLIENTS)
    def test_a_batch_equals_single_gets(self, db: Driver) -> None:
        binary, long, too_long = bytes(range(256)), b"l" * 5000, b"t" * 30_000
        keys = [b"absent", b"deleted", binary, b"empty", b"large", b"hash", b"set", b"counter", b"cart", b"", long,
                too_long, binary]
        for bucket in (db.client, f"{db.client}-siblings"):
            for key, value in {b"deleted": b"v", b"empty": b"", b"large": binary * 1024}.items():
                db("put", key=key, value=value, bucket=bucket)
            db("put", key=binary, value=binary, ttl_ms=HOUR_MS, bucket=bucket)
            db("delete", key=b"deleted", bucket=bucket)
            db("update", key=b"hash", operations=[{"op": "hash_set", "field": b"\xff", "value": b"1"}], bucket=bucket)
            db("update", key=b"set", operations=[{"op": "set_add", "member": b"\xff"}], bucket=bucket)
            db("increment", key=b"counter", amount=7, bucket=bucket)
        db("put", key=long, value=b"v", bucket=bucket)
        for value in (b"milk", b"eggs"):
            db("put", key=b"cart", value=value, context="none", bucket=bucket)
        self.compare(db, keys, bucket=bucket, r=3)  # This repairs the copies, so that any one of them has all keys.

        self.compare(db, keys)
        self.compare(db, keys, bucket=bucket, names=[b"\xff", b"other"])
        self.compare(db, keys, bucket=bucket, scope="global")
        self.assertEqual(len(self.compare(db, keys, bucket=bucket)[keys.index(b"cart")]["values"]), 2)
        absent, _, present = self.compare(db, keys, bucket=bucket, r=1)[:3]
        self.assertEqual((absent["unconfirmed"], present["unconfirmed"]), (True, True))
        for options in ({"bucket": "missing"}, {"bucket": bucket, "r": 4}, {"r": 999}, {"scope": "wrong"}):
            self.assertTrue(all("error" in result for result in self.compare(db, keys, **options)), options)

    def test_a_batch_has_the_role_of_its_token(self) -> None:
        for client in HTTP_CLIENTS:
            token = done(self.nodes[0], "token", "create", client, "--role", f"read:{client}").decode().strip()
            wait_until(lambda: len(self.cluster.ring_digests()) == 1, "the token at all nodes")
            with Driver(client) as db:
                self.connect(db, token=token)
                self.assertEqual([entry["revision"] for entry in self.compare(db, [b"a", b"b"])], ["0", "0"])
                refused = self.compare(db, [b"a", b"b"], bucket=f"{client}-siblings")
                self.assertEqual([result["error"]["code"] for result in refused], ["FORBIDDEN"] * 2)


class Requests(TestCase):
    @contextlib.contextmanager
    def proxied(self, client: str) -> Iterator[tuple[CountingProxy, CountingProxy, Driver]]:
        nodes = self.nodes[:1]
        with CountingProxy(client, nodes) as first, CountingProxy(client, nodes) as second, Driver(client) as db:
            yield first, second, db.connect([first, second])

    def assert_read(self, db: Driver, keys: list[bytes], values: list[bytes], **options: Any) -> None:
        entries = db("get_many", keys=keys, **options)
        self.assertEqual([(entry.get("key"), values_of(entry)) for entry in entries],
                         [(key.hex(), values) for key in keys])

    @with_each(HTTP_CLIENTS)
    def test_many_keys_take_few_requests(self, direct: Driver) -> None:
        keys = fill(direct, b"few/", 100)
        with self.proxied(direct.client) as (proxy, _, db):
            for wanted, counts in ((keys[:1], (0, 1)), (keys[:16], (1, 0)), (keys, (4, 0)), (keys * 25, (7, 0))):
                proxy.plan()
                self.assert_read(db, wanted, [b"v"])
                self.assertEqual(proxy.counts(), counts, len(wanted))
            proxy.plan()
            self.assert_read(db, [key + b"-absent" for key in keys], [])
            self.assertEqual(proxy.counts(), (4, 0))

    @with_each(HTTP_CLIENTS)
    def test_single_gets_take_over_where_the_route_does_not_pay(self, direct: Driver) -> None:
        bucket, large = f"{direct.client}-siblings", b"v" * 20_000
        keys = fill(direct, b"large/", 100, large, bucket=bucket)
        with self.proxied(direct.client) as (proxy, _, db):
            for wanted, values in ((keys, [large]), ([key + b"-absent" for key in keys], [])):
                proxy.plan()
                self.assert_read(db, wanted, values, bucket=bucket)
                self.assertIn(len(proxy.writes), (1, 2))

    @with_each(HTTP_CLIENTS)
    def test_a_failed_request_or_key_is_read_at_the_next_url(self, direct: Driver) -> None:
        keys = fill(direct, b"failed/", 10)
        for fault, left in ((lose_reply, 10), (refuse(503), 10), (replace_reply(502), 10), (fail_first_key(503), 1)):
            with self.proxied(direct.client) as (first, second, db):
                first.plan(fault)
                self.assert_read(db, keys, [b"v"])
                self.assertEqual((first.counts(), second.counts()), ((1, 0), (0, left)))

    @with_each(HTTP_CLIENTS)
    def test_single_gets_read_what_the_route_refuses(self, direct: Driver) -> None:
        keys = fill(direct, b"refused/", 10)
        for fault, left in ((fail_first_key(413), 1), (refuse(403, code="FORBIDDEN"), 10),
                            (lambda send: http_answer(200, '{"results": []}'), 10)):
            with self.proxied(direct.client) as (first, _, db):
                first.plan(fault)
                self.assert_read(db, keys, [b"v"])
                self.assertEqual(first.counts(), (1, left))

    @with_each(HTTP_CLIENTS)
    def test_a_cancelled_batch_sends_nothing_more(self, direct: Driver) -> None:
        with self.proxied(direct.client) as (first, second, db):
            ended = threading.Event()
            first.plan(then=lambda send: ended.wait(WAIT_S) and None)
            batch = db.start("get_many", keys=[b"k"] * 100)
            wait_until(lambda: len(first.writes) == 2, "the first parts")
            db("cancel", request=batch.id)
            self.assertEqual([result["error"]["code"] for result in batch.result(WAIT_S)], ["CANCELLED"] * 100)
            ended.set()
            self.assertEqual((first.counts(), second.counts()), ((2, 0), (0, 0)))


if __name__ == "__main__":
    unittest.main()
