"""Mirrors of a peer and of a client: what they show, and how they get through errors and end."""
import signal
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor

from support import LONG, WAIT_S, Cluster, TestCase, free_ports, ringkv, wait_until, waits_at
from processes import kvctl

Code = ringkv.Code


def values_in(mirror):
    return {key.decode(): sorted(entry.values) for key, entry in mirror.items()}


class MirrorCase(TestCase):
    def start_peer(self, address="127.0.0.1:0"):
        self.db = self.peer = self.open_peer(client_address=address)
        self.address = self.peer.client_address
        self.peer.create_bucket("b", separator="/", exist_ok=True)

    def connect(self):
        self.db = self.resources.enter_context(ringkv.connect(self.address))

    def mirror(self, prefix="g/", bucket="b"):
        return self.db.mirror(prefix, bucket=bucket, timeout=WAIT_S)

    def follow_until(self, mirror, expected):
        """Returns the keys that were reported on the way."""
        reported = set()
        while values_in(mirror) != expected:
            keys = mirror.changes(WAIT_S)
            self.assertTrue(keys, mirror.error())
            reported |= keys
        return reported | mirror.changes(0)


class Mirrors:
    def test_it_follows_new_changed_deleted_and_expired_keys(self):
        for bucket in ("siblings", "lww", "consistent"):
            self.db.create_bucket(bucket, separator="/", conflict=bucket)
            self.db.put_many({key: b"1" for key in ("g/d", "g/c", "g/b", "h/a")}, bucket=bucket)
            mirror = self.mirror(bucket=bucket)
            self.assertEqual((list(mirror), len(mirror), mirror.changes(0)), ([b"g/b", b"g/c", b"g/d"], 3, set()))
            self.assertNotIn("h/a", mirror)
            self.db.put("g/a", b"", bucket=bucket)
            self.db.put("g/b", b"2", bucket=bucket, context=mirror["g/b"].context)
            self.db.delete("g/c", bucket=bucket)
            self.db.put("g/d", b"2", bucket=bucket, ttl=0.3)
            self.assertEqual(self.follow_until(mirror, {"g/a": [b""], "g/b": [b"2"]}), {b"g/a", b"g/b", b"g/c", b"g/d"})

    def test_it_shows_siblings_typed_values_and_atomic_writes(self):
        self.db.create_bucket("c", separator="/", conflict="consistent")
        mirror, consistent = self.mirror(), self.mirror(bucket="c")
        for value in (b"1", b"2"):
            self.db.put("g/a", value, bucket="b", context=b"")
        self.db.increment("g/n", 7, bucket="b")
        self.db.update("g/h", [ringkv.Operation.hash_set({"f": b"\xff"})], bucket="b")
        self.db.atomic([ringkv.Put("g/x", b"1"), ringkv.Put("g/y", b"2")], bucket="c")
        self.follow_until(mirror, {"g/a": [b"1", b"2"], "g/n": [b"7"], "g/h": self.db.get("g/h", bucket="b").values})
        self.assertEqual(mirror["g/h"].fields, {b"f": b"\xff"})
        self.follow_until(consistent, {"g/x": [b"1"], "g/y": [b"2"]})
        self.assertEqual(consistent["g/x"].revision, self.db.get("g/x", bucket="c").revision)

    def test_it_opens_with_all_of_several_answers(self):
        keys = [f"g/{number}" for number in range(100)]
        self.db.put_many({key: bytes(40_000) for key in keys}, bucket="b")
        self.assertEqual(values_in(self.mirror()), {key: [bytes(40_000)] for key in keys})

    def test_mistakes_are_refused(self):
        with self.assert_fails(Code.INVALID_ARGUMENT, "separator"):
            self.mirror("g")
        with self.assert_fails(Code.INVALID_ARGUMENT, "missing"):
            self.mirror(bucket="missing")
        with self.assert_fails(Code.INVALID_ARGUMENT, "wait"):
            self.mirror().changes(601)

    def test_it_keeps_the_keys_of_a_dropped_bucket(self):
        self.db.put("g/a", b"1", bucket="b")
        mirror = self.mirror()
        kvctl("--node", self.address, "bucket", "drop", "b", "--yes").check_returncode()
        wait_until(mirror.error, "an error")
        self.assertEqual((mirror.error().code, values_in(mirror)), (Code.INVALID_ARGUMENT, {"g/a": [b"1"]}))
        self.db.create_bucket("b", separator="/")
        self.assertEqual((self.follow_until(mirror, {}), mirror.error()), ({b"g/a"}, None))

    @unittest.skipUnless(LONG, "a node waits for 5 s before it reads the group again")
    def test_it_keeps_its_keys_while_the_group_is_too_large(self):
        self.db.put("g/a", b"1", bucket="b")
        mirror, large = self.mirror(), ("g/x", "g/y", "g/z")
        for key in large:
            self.db.put(key, bytes(11 << 20), bucket="b", timeout=WAIT_S)
        wait_until(mirror.error, "an error")
        self.assertEqual((mirror.error().code, mirror["g/a"].values), (Code.TOO_LARGE, [b"1"]))
        for key in large:
            self.db.delete(key, bucket="b")
        wait_until(lambda: mirror.error() is None, "the error to end")
        self.assertNotIn(b"g/a", self.follow_until(mirror, {"g/a": [b"1"]}))

    def test_closing_it_or_its_store_ends_the_waits_and_keeps_the_keys(self):
        self.db.put("g/a", b"1", bucket="b")
        self.mirror("unused/")
        first, second = self.mirror(), self.mirror("g/a")
        for waits, mirror, closed in ((2, first, first), (1, second, self.db)):
            with ThreadPoolExecutor() as pool, closed:
                changes = pool.submit(mirror.changes)
                wait_until(lambda: waits_at(self.address) == waits, "one wait for each open mirror")
            self.assertEqual((changes.exception().code, mirror.error().code), (Code.CLOSED, Code.CLOSED))
            self.assertEqual(values_in(mirror), {"g/a": [b"1"]})


class OfPeer(Mirrors, MirrorCase):
    def setUp(self):
        super().setUp()
        self.start_peer()


class OfClient(Mirrors, MirrorCase):
    def setUp(self):
        super().setUp()
        self.start_peer()
        self.connect()


class Interruptions(MirrorCase):
    def test_after_an_outage_only_the_keys_that_differ_are_reported(self):
        address = f"127.0.0.1:{free_ports(1)[0]}"
        self.start_peer(address)
        self.connect()
        expected = {f"g/{number}": [b"1"] for number in range(500)}
        self.db.put_many({key: b"1" for key in expected}, bucket="b")
        mirror = self.mirror()
        self.peer.close()
        with self.open_peer() as unreachable:
            unreachable.delete("g/1", bucket="b")
            unreachable.put("g/2", b"2", bucket="b")
        self.assertEqual((mirror.changes(0.1), values_in(mirror)), (set(), expected))
        self.assertGreaterEqual(mirror.age(), 0.1)
        self.start_peer(address)
        del expected["g/1"]
        self.assertEqual(self.follow_until(mirror, {**expected, "g/2": [b"2"]}), {b"g/1", b"g/2"})

    @unittest.skipUnless(LONG, "it restarts three nodes")
    def test_it_goes_on_at_another_node(self):
        cluster = self.resources.enter_context(Cluster(3, flags=("--partitions", "16")))
        self.address = [node.address for node in cluster.live()]
        self.connect()
        self.db.create_bucket("b", separator="/", conflict="lww", timeout=WAIT_S)
        mirror = self.mirror()
        for node in cluster.live():
            node.end()
            self.db.put("g/a", node.name.encode(), bucket="b", timeout=WAIT_S)
            self.follow_until(mirror, {"g/a": [node.name.encode()]})
            node.start()
            cluster.wait_all_up()

    def test_ctrl_c_ends_a_wait_and_the_mirror_goes_on(self):
        self.start_peer()
        mirror = self.mirror()
        self.addCleanup(signal.signal, signal.SIGINT, signal.signal(signal.SIGINT, signal.default_int_handler))
        with self.assertRaises(KeyboardInterrupt):
            threading.Timer(0.1, signal.pthread_kill, (threading.get_ident(), signal.SIGINT)).start()
            mirror.changes()
        self.db.put("g/a", b"1", bucket="b")
        self.assertEqual(mirror.changes(WAIT_S), {b"g/a"})

    def test_a_child_of_fork_has_the_last_keys_and_both_exit_with_an_open_mirror(self):
        self.assert_script_prints("""
            import os, sys, ringkv
            db = ringkv.open("data", bootstrap=True, replicas=1, partitions=16)
            db.create_bucket("b", separator="/")
            db.put("g/a", b"1", bucket="b")
            mirror = db.mirror("g/", bucket="b")
            if os.fork() == 0:
                for call in (mirror.changes, lambda: db.mirror("g/", bucket="b")):
                    try:
                        call()
                    except ringkv.FailedError as error:
                        print(error.code.name, mirror.error().code.name, list(mirror))
                mirror.close()
                sys.exit()
            status = os.wait()[1]
            db.delete("g/a", bucket="b")
            print(status, mirror.changes())
            """, 2 * "FORBIDDEN FORBIDDEN [b'g/a']\n" + "0 {b'g/a'}\n")


if __name__ == "__main__":
    unittest.main()
