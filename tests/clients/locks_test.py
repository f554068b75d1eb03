"""A lock excludes holders in all languages. kvctl stands for the C++ library."""
import signal
import subprocess
import unittest

from harness import CLIENTS, Driver, TestCase, done, waits_at, with_each
from processes import BIN, WAIT_S, wait_until

SHARED = {"bucket": CLIENTS[0], "handle": "l", "lease_ms": 600_000}


class Locks(TestCase):
    def assert_busy(self, drivers, name):
        for db in drivers:
            with self.assert_error("CONDITION_FAILED", outcome="failed"):
                db("lock", name=name, wait_ms=0, **{**SHARED, "handle": "refused"})
        answer = self.nodes[0].kvctl("--bucket", CLIENTS[0], "lock", name, "--wait", "0", "--", "true")
        self.assertEqual(answer.returncode, 1, answer.stderr)

    def test_each_holder_excludes_all_others_and_gets_a_higher_token(self):
        drivers, name = self.drivers(), "report é"
        command = [BIN / "kvctl", "--node", self.nodes[0].address, "--bucket", CLIENTS[0], "lock", name,
                   "--lease", "10m", "--", "sh", "-c", "echo $RINGKV_LOCK_TOKEN; cat"]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as holder:
            token = int(holder.stdout.readline())
            self.assert_busy(drivers, name)
            waiting = {db: db.start("lock", name=name, owner=db.client, **SHARED) for db in drivers}
        while waiting:
            wait_until(lambda: any(call.done() for call in waiting.values()), "the next holder")
            self.assert_busy(drivers, name)
            [db] = [db for db, call in waiting.items() if call.done()]
            earlier, token = token, int(waiting.pop(db).result())
            self.assertGreater(token, earlier)
            self.assertRegex(db.values(name.encode(), bucket=CLIENTS[0])[0].decode(), rf"^[0-9a-f]+ {db.client}$")
            self.assertTrue(db("held", handle="l"))
            db("release", handle="l")
            self.assertFalse(db("held", handle="l"))
        done(self.nodes[0], "--bucket", CLIENTS[0], "put", name, "free", "--if-absent")

    @with_each(CLIENTS)
    def test_a_holder_renews_its_lease_and_loses_it_while_frozen(self, db):
        with Driver(db.client) as holder:
            self.connect(holder)
            token = None

            def renewed():
                nonlocal token
                if not token or not holder("held", handle="l"):  # A slow machine can lose so short a lease.
                    token = holder("lock", handle="l", name="frozen", lease_ms=2000, owner="first")
                return b"".join(db.values(b"frozen")).endswith(f" token={token} first".encode())

            wait_until(renewed, "a renewal")
            holder.process.send_signal(signal.SIGSTOP)
            self.assertGreater(int(db("lock", handle="l", name="frozen", owner="second")), int(token))
            held = holder.start("held", handle="l")
            holder.process.send_signal(signal.SIGCONT)
            self.assertFalse(held.result(WAIT_S))
            holder.start("release", handle="l").exception(WAIT_S)
        self.assertRegex(db.values(b"frozen")[0], b" second$")

    def test_nobody_waits_for_a_key_that_never_expires(self):
        drivers, kvctl = self.drivers(), ("--bucket", CLIENTS[0])
        done(self.nodes[0], *kvctl, "put", "ordinary", "v", "--ttl", "1h")
        waiting = [db.start("lock", name="ordinary", **SHARED) for db in drivers]
        wait_until(lambda: waits_at(self.nodes) >= len(drivers), "the waits")
        done(self.nodes[0], *kvctl, "put", "ordinary", "permanent")
        for db, call in zip(drivers, waiting):
            with self.assert_error("INVALID_ARGUMENT", outcome="failed"):
                call.result(WAIT_S)
            with self.assert_error("INVALID_ARGUMENT", outcome="failed"):
                db("lock", name="ordinary", **SHARED)
        answer = self.nodes[0].kvctl(*kvctl, "lock", "ordinary", "--", "true")
        self.assertEqual(answer.returncode, 2, answer.stderr)
        self.assertIn(b"never expires", answer.stderr)
        self.assertEqual(drivers[0].values(b"ordinary", bucket=CLIENTS[0]), [b"permanent"])

    def test_a_cancelled_wait_does_not_take_the_lock(self):
        drivers = self.drivers()
        drivers[0]("lock", name="cancelled", **SHARED)
        waiting = {db: db.start("lock", name="cancelled", **{**SHARED, "handle": "waiting"}) for db in drivers}
        wait_until(lambda: waits_at(self.nodes) >= len(drivers), "the waits")
        for db, call in waiting.items():
            db("cancel", request=call.id)
            with self.assert_error("CANCELLED"):
                call.result(WAIT_S)
        wait_until(lambda: waits_at(self.nodes) == 0, "the end of the waits")
        drivers[0]("release", handle="l")
        drivers[-1]("lock", name="cancelled", wait_ms=0, **SHARED)


if __name__ == "__main__":
    unittest.main()
