"""A write whose request or reply is lost is applied at most once, and its error tells the truth."""
import contextlib
import itertools
import re
import threading
import unittest

from harness import CLIENTS, HTTP_CLIENTS, Driver, TestCase, with_each
from processes import LONG, WAIT_S, wait_until
from projects import ROOT
from proxy import MARK, Proxy, lose_reply, lose_request, refuse, replace_reply

NUMBERS = itertools.count()
BRIEF_MS = 1500  # the timeout of a call that may stay unknown


def new_key():
    return b"key-%d" % next(NUMBERS)


def writes(client):
    """Yields each kind of write, with a new key. It leaves MARK there, and would fail or leave more if it ran twice."""
    append = [{"op": "append", "value": MARK}]
    for bucket, call, arguments in (
            (client, "put", {"value": MARK, "if_revision": 0}), (client, "update", {"operations": append}),
            (f"{client}-siblings", "update", {"operations": append}),
            (client, "modify", {"value": MARK, "attempts": 5}), (f"{client}-siblings", "modify", {"value": MARK})):
        key = new_key()
        yield call, key, {"key": key, "bucket": bucket, **arguments}
    keys = [new_key(), new_key()]
    yield "atomic", keys[0], {"bucket": client,
                              "entries": [{"op": "update", "key": key, "operations": append} for key in keys]}
    keys = [new_key(), new_key()]
    yield "transact", keys[0], {"bucket": client, "keys": keys, "value": MARK}


class ProxyTestCase(TestCase):
    @contextlib.contextmanager
    def proxied(self, client, nodes=None):
        """Yields a proxy, and a driver that has learnt a boot through it."""
        with Proxy(client, nodes or self.nodes[:1]) as proxy, Driver(client) as db:
            db.connect([proxy], route=False)
            db("get", key=b"k")
            yield proxy, db

    def assert_at_most_once(self, error, values):
        allowed = {None: [[MARK]], "failed": [[]], "unknown": [[], [MARK]]}
        self.assertIn(values, allowed[error and error.outcome], error)


class Repetitions(ProxyTestCase):
    def assert_applied_once(self, direct, *faults):
        with self.proxied(direct.client) as (proxy, db):
            for call, key, arguments in writes(db.client):
                proxy.plan(*faults)
                self.assertIsNone(db.start(call, **arguments).exception(WAIT_S), (call, arguments))
                self.assertEqual(direct.values(key, bucket=arguments["bucket"]), [MARK], call)
                self.assertGreater(len(proxy.writes), len(faults), call)
                if db.client in HTTP_CLIENTS:
                    first, *later = [write.operation_id for write in proxy.writes]
                    self.assertEqual({f"new {each}" for each in later}, {first}, call)
            self.assertEqual(int(db("runs")), 3)

    @with_each(CLIENTS)
    def test_the_connection_breaks_before_the_write_arrives(self, direct):
        self.assert_applied_once(direct, lose_request)

    @with_each(CLIENTS)
    def test_the_connection_breaks_after_the_write_has_arrived(self, direct):
        self.assert_applied_once(direct, lose_reply)

    @with_each(HTTP_CLIENTS)
    def test_a_proxy_answers_503_after_the_write(self, direct):
        self.assert_applied_once(direct, replace_reply(503), replace_reply(502), refuse(503))

    @with_each(CLIENTS)
    def test_a_repeated_delete_spares_a_later_value(self, direct):
        where = {"key": MARK + new_key()}

        def write_meanwhile(send):
            send()
            direct("put", value=b"later", **where)

        direct("put", value=b"earlier", **where)
        with self.proxied(direct.client) as (proxy, db):
            proxy.plan(write_meanwhile)
            db("delete", **where)
        self.assertEqual(direct.values(**where), [b"later"])

    @with_each(CLIENTS)
    def test_a_repetition_overtakes_its_first_try(self, direct):
        with self.proxied(direct.client) as (proxy, db):
            for call, key, arguments in writes(db.client):
                delayed = []
                proxy.plan(delayed.append)
                db(call, **arguments)
                try:
                    delayed[0]()
                except ConnectionError:  # The client port closes the older connection of a client that reconnects.
                    self.assertEqual(db.client, "aio")
                self.assertEqual(direct.values(key, bucket=arguments["bucket"]), [MARK], call)

    @with_each(HTTP_CLIENTS)
    def test_the_connection_breaks_behind_a_round_robin_proxy(self, direct):
        with self.proxied(direct.client, self.nodes) as (proxy, db):
            db("put", key=new_key(), value=b"v")
            self.assertRegex(proxy.writes[-1].operation_id, "^new .*@f{16}$")
            for fault in (lose_reply, lose_request):
                kinds = list(writes(db.client))
                proxy.plan(*[fault] * len(kinds))
                calls = [db.start(call, timeout_ms=BRIEF_MS, **arguments) for call, _, arguments in kinds]
                for call, (_, key, arguments) in zip(calls, kinds):
                    self.assert_at_most_once(call.exception(WAIT_S), direct.values(key, bucket=arguments["bucket"]))

    @with_each(CLIENTS)
    def test_a_write_whose_repetitions_are_refused_stays_unknown(self, direct):
        faults = [refuse(429), refuse(503)] if direct.client in HTTP_CLIENTS else [lose_request]
        kinds = [kind for kind in writes(direct.client) if LONG or kind[0] in ("put", "transact")]
        with self.proxied(direct.client) as (proxy, db):
            for (call, key, arguments), fault in zip(kinds, itertools.cycle(faults)):
                proxy.plan(lose_reply, then=fault)
                runs = int(db("runs"))
                error = db.start(call, timeout_ms=BRIEF_MS, **arguments).exception(WAIT_S)
                self.assertIsNotNone(error, call)
                self.assertLessEqual(int(db("runs")), runs + 1, call)
                self.assert_at_most_once(error, direct.values(key, bucket=arguments["bucket"]))

    @with_each(CLIENTS)
    def test_the_caller_can_repeat_an_unknown_write_with_its_id(self, direct):
        increment = {"key": MARK + new_key(), "amount": 1}
        with self.proxied(direct.client) as (proxy, db):
            proxy.plan(then=lose_reply)
            errors = []

            def unknown():  # On a slow machine, a call can time out before it has sent anything.
                errors.append(db.start("increment", timeout_ms=BRIEF_MS, **increment).exception(WAIT_S))
                return errors[-1].outcome == "unknown"

            wait_until(unknown, "an unknown outcome")
            self.assertEqual(errors[-1].code, "UNKNOWN_OUTCOME")
            proxy.plan()
            self.assertEqual(db("increment", operation_id=errors[-1].fields["operation_id"], **increment), "1")
        self.assertEqual(direct.values(increment["key"]), [b"1"])

    @with_each(HTTP_CLIENTS)
    def test_a_write_that_is_cancelled_on_its_way_has_not_failed(self, direct):
        over = threading.Event()
        self.addCleanup(over.set)
        with self.proxied(direct.client) as (proxy, db):
            proxy.plan(then=lambda send: over.wait() and None)
            call = db.start("put", key=new_key(), value=MARK)
            wait_until(lambda: proxy.writes, "the write")
            db("cancel", request=call.id)
            with self.assert_error("CANCELLED", "UNKNOWN_OUTCOME", outcome="unknown"):
                call.result(WAIT_S)

    @with_each(CLIENTS)
    def test_a_lock_that_is_cancelled_during_its_write_is_released(self, direct):
        key, cancelled, written = new_key(), threading.Event(), threading.Event()
        self.addCleanup(cancelled.set)

        def delay(send):
            cancelled.wait()
            reply = send()
            written.set()
            return reply

        with self.proxied(direct.client) as (proxy, db):
            proxy.plan(delay)
            call = db.start("lock", handle="l", name=key.decode(), owner=MARK.decode(), lease_ms=3_600_000)
            wait_until(lambda: proxy.writes, "the write")
            db("cancel", request=call.id)
            self.assertNotEqual(call.exception(WAIT_S).outcome, "failed")
            cancelled.set()
            self.assertTrue(written.wait(WAIT_S))
        self.assertEqual(direct.values(key), [], "closing must wait for the release")

    @with_each(HTTP_CLIENTS)
    def test_every_reason_reaches_the_caller(self, direct):
        listed = re.search(r"enum class StatusReason.*?};", (ROOT / "include/ringkv/status.h").read_text(), re.DOTALL)
        names = re.findall(r"k(\w+) = [1-9]", listed[0])
        self.assertIn("BucketFull", names)
        with self.proxied(direct.client) as (proxy, db):
            for reason in (re.sub(r"\B(?=[A-Z])", "_", name).upper() for name in names):
                proxy.plan(refuse(403, code="FORBIDDEN", reason=reason))
                with self.assert_error("FORBIDDEN", reason=reason):
                    db("put", key=b"k", value=MARK)

    @with_each(HTTP_CLIENTS)
    def test_a_refused_first_try_begins_anew(self, direct):
        with self.proxied(direct.client) as (proxy, db):
            proxy.plan(refuse(408), refuse(503), refuse(429))
            self.assertEqual(db("increment", key=new_key(), amount=1), "1")
            self.assertEqual(len({each.operation_id for each in proxy.writes if "new " in each.operation_id}), 4)
            self.assertGreaterEqual(proxy.writes[3].time - proxy.writes[2].time, 0.5, "Retry-After was ignored")

    @with_each(HTTP_CLIENTS)
    def test_a_client_backs_off_while_it_is_refused(self, direct):
        with self.proxied(direct.client) as (proxy, db):
            for status, tries_max in ((429, 4), (503, 20)):  # A slow machine only makes the tries fewer.
                proxy.plan(then=refuse(status))
                self.assertIsNotNone(db.start("put", key=new_key(), value=MARK, timeout_ms=BRIEF_MS).exception(WAIT_S))
                self.assertLessEqual(len(proxy.writes), tries_max, status)


if __name__ == "__main__":
    unittest.main()
