"""Several processes open one directory with shared=True."""
import asyncio
import json
import os
import re
import shutil
import signal
import threading
import unittest
import urllib.request

from sharing import AS_NOBODY, MEMBER, NOBODY, Sharing, needs_root
from support import WAIT_S, free_ports, kvctl, ringkv, wait_until

import ringkv.aio


class Opening(Sharing):
    def test_processes_that_start_together_found_one_lone_store(self):
        members = [self.start_script(MEMBER, "{}") for _ in range(6)]
        self.assertEqual([member.stdout.readline() for member in members], ["open\n"] * 6)
        self.assertEqual([self.ask(member, "db.increment('n')") for member in members], list("123456"))
        self.assertIn(b"is healthy", kvctl("--data", self.data, "health").stdout)

    def test_a_socket_exists_only_while_the_store_is_shared(self):
        with ringkv.open(self.data, shared=True):
            self.assertEqual((self.data / "SOCKET").stat().st_mode & 0o777, 0o600)
        self.assertFalse((self.data / "SOCKET").exists())
        member = self.start_member()
        member.kill()
        member.wait()
        self.assertTrue((self.data / "SOCKET").is_socket())
        with ringkv.open(self.data):
            self.assertFalse((self.data / "SOCKET").exists())

    def test_a_long_path_works(self):
        self.data = self.folder / ("long" * 50) / ("path" * 50)
        self.open_shared().put("k", b"v")
        self.assertEqual(self.open_shared().get("k").values, [b"v"])
        self.assertEqual(kvctl("--data", self.data, "get", "k").stdout, b"v")

    def test_other_options_are_refused_by_name_until_all_have_closed(self):
        member = self.start_member(rack="a")
        for options, words in (({"durability": "buffered"}, "`durability` is 'buffered' here and 'synced' there"),
                               ({"tls": True}, "tls=True is 'on' here"), ({"rack": "b"}, "`rack` is 'b' here"),
                               ({"peer_address": "127.0.0.1:0"}, "`peer_address` is '127.0.0.1:0' here and not set"),
                               ({"name": "other"}, "belongs to node")):
            with self.subTest(options), self.assert_fails(ringkv.Code.INVALID_ARGUMENT, words):
                self.open_shared(**options)
        ringkv.open(self.data, shared=True, memory_bytes=64 << 20).close()
        self.end(member)
        self.open_shared(durability="buffered")

    def test_a_store_is_shared_by_all_or_by_none(self):
        with self.open_peer(), self.assert_fails(ringkv.Code.FORBIDDEN, f"in use by process {os.getpid()}.*`shared`"):
            self.open_shared()
        self.open_shared()
        with self.assert_fails(ringkv.Code.FORBIDDEN, "in use by process"):
            self.open_peer()
        with self.assert_fails(ringkv.Code.INVALID_ARGUMENT, "leave out shared=True"):
            ringkv.open(in_memory=True, shared=True)

    def test_the_failure_of_the_holder_ends_an_open(self):
        self.start_member()
        (self.data / "db").rename(self.data / "moved")
        wait_until(lambda: not self.opens(join_timeout=0.1), "the holder notices")
        with self.assert_fails(ringkv.Code.UNAVAILABLE, "disk failure"):
            self.open_shared(join_timeout=1)

    def opens(self, **options):
        try:
            ringkv.open(self.data, shared=True, **options).close()
        except ringkv.Error:
            return False
        return True

    def test_a_label_may_be_left_out_by_the_first_process_too(self):
        ringkv.open(self.data, shared=True, rack="a").close()
        self.open_shared()
        self.assertTrue(self.opens(rack="a"))

    def test_an_ignored_option_is_named_in_each_process(self):
        self.start_member()
        with self.assertLogs("ringkv.options", "WARNING") as log:
            ringkv.open(self.data, shared=True, replicas=3).close()
        self.assertIn("kvctl plan replicas 3", log.output[0])

    def test_each_process_knows_the_ports(self):
        member = self.start_member(client_address="127.0.0.1:0")
        db = self.open_shared(client_address="127.0.0.1:0")
        self.assertEqual(db.client_address, self.ask(member, "db.client_address"))
        self.assertEqual(kvctl("--node", db.client_address, "put", "k", "v").returncode, 0)

    def test_asyncio(self):
        self.start_member()

        async def count():
            async with await ringkv.aio.open(self.data, shared=True) as db:
                return await db.increment("n")
        self.assertEqual(asyncio.run(count()), 1)

    def test_a_store_with_tls_needs_no_token(self):
        self.start_member(tls=True)
        db = self.open_shared(tls=True)
        db.put("k", b"v")
        self.assertTrue(db.create_join_token().startswith("rkj1."))
        self.assertIn(b"the store's user", kvctl("--data", self.data, "whoami").stdout)


class GetsOfTheHolder(Sharing):
    def gets_by_port(self, db):
        with urllib.request.urlopen(f"http://{db.http_address}/metrics", timeout=WAIT_S) as answer:
            rows = re.findall(r'^ringkv_requests_total{door="(\w+)",op="get",outcome="ok"} (\d+)',
                              answer.read().decode(), re.MULTILINE)
        return {port: int(count) for port, count in rows if int(count)}

    def test_they_skip_the_socket_from_the_takeover_until_the_close(self):
        holder = self.start_member(http_address="127.0.0.1:0")
        db = self.open_shared(http_address="127.0.0.1:0")
        db.create_bucket("exact", conflict="consistent")
        self.ask(holder, "db.put('k', b'old', bucket='exact')")
        self.assertEqual((db.get("k", bucket="exact").value, self.gets_by_port(db)), (b"old", {"client": 1}))

        self.end(holder)
        db.put("plain", b"v", timeout=WAIT_S)
        self.assertEqual(db.get("k", bucket="exact").value, b"old")
        revision = self.ask(self.start_member(http_address="127.0.0.1:0"),
                            "db.put('k', b'new', bucket='exact').revision")
        found = db.get("k", bucket="exact")
        self.assertEqual((found.value, found.revision, db.exists("plain")), (b"new", int(revision), True))
        with ringkv.open(self.data, shared=True, http_address="127.0.0.1:0") as with_new_address:
            wait_until(lambda: self.gets_by_port(with_new_address) == {"embedded": 3}, "the gets are counted")

        db.close()
        with self.assert_fails(ringkv.Code.CLOSED):
            db.get("plain")

    def test_they_are_audited(self):
        entries = []
        db = self.open_shared(tls=True, audit_data=True, audit=lambda line: entries.append(json.loads(line)))
        db.put("written", b"v")
        db.get("read")

        def entry_of(key):
            return next((entry for entry in entries if key in entry["target"]), None)
        wait_until(lambda: entry_of("read"), "the get is audited")
        self.assertEqual(entry_of("read")["who"], entry_of("written")["who"])

    def test_a_child_does_not_read_the_stale_copy_of_its_parent(self):
        self.assert_script_prints("""
            import os, ringkv
            db = ringkv.open_dict("data", partitions=16)
            db["k"] = 1
            changed, tell = os.pipe()
            if os.fork() == 0:
                os.read(changed, 1)
                print(db["k"])
            else:
                db["k"] = 2
                os.write(tell, b"x")
                os.wait()
        """, "2\n")


class Takeover(Sharing):
    def count_through(self, end_holder, times):
        """Threads count while holders end. Returns how many increments succeeded, the errors, and the counter."""
        members = {member.pid: member for member in [self.start_member() for _ in range(times)]}
        db = ringkv.open(self.data, shared=True)
        db.create_bucket("exact", conflict="consistent")
        done, errors, stop = [], [], threading.Event()

        def count(bucket):
            while not stop.is_set():
                try:
                    done.append(db.increment("n", bucket=bucket, timeout=WAIT_S))
                    db.put(f"{threading.get_ident()}", bytes(100_000), timeout=WAIT_S)
                except ringkv.Error as error:
                    errors.append(error)
        threads = [threading.Thread(target=count, args=(bucket,)) for bucket in ("", "", "exact", "exact")]
        for thread in threads:
            thread.start()
        try:
            while self.holder() in members:
                before = len(done)
                wait_until(lambda: len(done) > before + 20, "the counting goes on")
                ended = self.holder()
                end_holder(members.pop(ended))
                wait_until(lambda: self.holder() not in (0, ended), "another process takes over")
        finally:
            stop.set()
            for thread in threads:
                thread.join()
        with db:
            return len(done), errors, sum(db.increment("n", 0, bucket=bucket) for bucket in ("", "exact"))

    def test_clean_exits_fail_no_call(self):
        for _ in range(4):
            shutil.rmtree(self.data, ignore_errors=True)
            done, errors, counter = self.count_through(self.end, times=4)
            self.assertEqual((errors, counter), ([], done))

    def test_kills_leave_only_the_writes_under_way_unknown(self):
        done, errors, counter = self.count_through(lambda member: member.kill(), times=4)
        self.assertEqual([error for error in errors if not isinstance(error, ringkv.UnknownOutcomeError)], [])
        self.assertIn(counter, range(done, done + len(errors) + 1))

    def test_an_idle_process_takes_over_with_the_ports(self):
        address = f"127.0.0.1:{free_ports(1)[0]}"
        first, second = self.start_member(client_address=address), self.start_member(client_address=address)
        first.kill()
        wait_until(lambda: kvctl("--node", address, "put", "k", "v").returncode == 0, "the port serves again")
        self.assertEqual(self.holder(), second.pid)

    def test_locks_watches_and_mirrors_go_on(self):
        for end_holder in (self.end, lambda member: member.kill()):
            shutil.rmtree(self.data, ignore_errors=True)
            holder = self.start_member()
            with ringkv.open(self.data, shared=True) as db:
                db.create_bucket("locks", conflict="consistent")
                db.create_bucket("groups", separator="/")
                with db.lock("job", bucket="locks", lease=6) as lock, db.mirror("g/", bucket="groups") as mirror:
                    feed = db.watch("k", timeout=WAIT_S)
                    self.assertEqual(next(feed).values, [])
                    seen = []
                    watcher = threading.Thread(target=lambda: seen.extend(next(feed).values))
                    watcher.start()
                    end_holder(holder)
                    wait_until(lambda: self.holder() == os.getpid(), "this process takes over")
                    db.put("k", b"after")
                    db.put("g/k", b"after", bucket="groups")
                    watcher.join(WAIT_S)
                    self.assertEqual(seen, [b"after"])
                    wait_until(lambda: len(mirror) == 1, "the mirror has the key")
                    self.assertFalse(lock.wait_lost(6))

    def test_a_frozen_holder_is_named_and_keeps_the_store(self):
        holder = self.start_member()
        db = self.open_shared()
        holder.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, holder.pid, os.WSTOPPED | os.WNOWAIT)
        with self.assert_fails(ringkv.Code.UNAVAILABLE, f"process {holder.pid} runs the node .* frozen"):
            db.get("k")
        with self.assert_fails(ringkv.Code.UNAVAILABLE, f"process {holder.pid} runs the node .* frozen"):
            self.open_shared()
        holder.send_signal(signal.SIGCONT)
        self.assertEqual((db.get("k").values, self.holder()), ([], holder.pid))

    def test_a_frozen_holder_drops_the_write_of_a_process_that_has_ended(self):
        holder, other = self.start_member(), self.start_member()
        self.ask(other, "db.put('k', b'first')")
        holder.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, holder.pid, os.WSTOPPED | os.WNOWAIT)
        self.assertIn("may have been written", self.ask(other, "db.put('k', b'late', timeout=1)"))
        other.kill()
        other.wait()
        holder.send_signal(signal.SIGCONT)
        wait_until(lambda: json.loads(kvctl("--data", self.data, "--json", "stats").stdout)["admission.abandoned"] == 1,
                   "the write to be dropped")
        self.assertEqual(self.ask(holder, "db.get('k').values"), "[b'first']")

    def test_a_takeover_founds_no_store_and_opens_no_other(self):
        holder, other = self.start_member(bootstrap=True), self.start_member(bootstrap=True)
        other.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, other.pid, os.WSTOPPED | os.WNOWAIT)
        self.end(holder)
        moved = self.data.rename(self.folder / "moved")
        other.send_signal(signal.SIGCONT)
        self.assertIn("no longer holds the store", self.ask(other, "db.get('k', timeout=2)"))
        self.assertFalse(self.data.exists())
        self.open_peer().close()
        self.assertIn("no longer holds the store", self.ask(other, "db.get('k', timeout=3)"))
        shutil.rmtree(self.data)
        moved.rename(self.data)
        self.assertEqual(self.ask(other, "db.increment('n', timeout=30)"), "1")

    def test_a_peer_of_a_cluster_stays_a_member(self):
        ports = free_ports(2)
        options = {"name": "n2", "peer_address": f"127.0.0.1:{ports[1]}", "join": f"127.0.0.1:{ports[0]}"}
        with ringkv.open(self.folder / "n1", bootstrap=True, name="n1", replicas=2, partitions=16,
                         peer_address=options["join"]) as founder:
            first, second = self.start_member(**options), self.start_member(**options)
            founder.wait_until_joined(members=2)
            self.assertEqual(self.ask(second, "db.increment('n', w=2)"), "1")
            self.end(first)
            self.assertEqual(self.ask(second, "db.increment('n', w=2, timeout=30)"), "2")
            self.assertEqual(founder.get("n", r=2).values, [b"2"])


class Forks(Sharing):
    def test_the_child_of_a_holder_connects_and_keeps_no_lock(self):
        parent = self.start_script("""
            import os, sys, ringkv
            db = ringkv.open("data", shared=True, partitions=16)
            if os.fork() == 0:
                db = ringkv.open("data", shared=True)
                for line in sys.stdin: print(db.increment("n", timeout=30))
            else:
                os.wait()
        """)
        self.assertEqual(self.ask(parent, ""), "1")
        parent.kill()
        parent.wait()
        self.assertEqual(self.open_shared().increment("n"), 2)
        self.assertEqual(self.ask(parent, ""), "3")

    def test_the_child_of_another_member_can_take_over(self):
        holder = self.start_member()
        parent = self.start_script("""
            import os, sys, ringkv
            db = ringkv.open("data", shared=True)
            if os.fork() != 0: os._exit(0)
            db = ringkv.open("data", shared=True)
            for line in sys.stdin: print(db.increment("n", timeout=30))
        """)
        self.assertEqual(self.ask(parent, ""), "1")
        self.end(holder)
        self.assertEqual(self.ask(parent, ""), "2")
        parent.stdin.close()
        self.assertEqual(parent.stdout.read(), "")

    def test_a_child_that_is_alone_is_told_why_it_cannot_open(self):
        self.assert_script_prints("""
            import os, ringkv
            other = ringkv.open(in_memory=True)
            if os.fork() == 0:
                try: ringkv.open("data", shared=True)
                except ringkv.Error as error: print(error.code.name, "spawn or forkserver" in error.message)
            else:
                os.wait()
        """, "FORBIDDEN True\n")


@needs_root
class Users(Sharing):
    def setUp(self):
        super().setUp()
        self.folder.chmod(0o777)

    def test_the_node_refuses_another_user_even_if_the_files_let_it_in(self):
        self.open_shared()
        for path in (self.data, self.data / "SOCKET", self.data / "SHARED"):
            path.chmod(0o777)
        stranger = self.start_script(AS_NOBODY + """
    try: ringkv.open("data", shared=True)
    except ringkv.Error as error: print(error.code.name)
    with socket.socket(socket.AF_UNIX) as raw:
        raw.settimeout(5)
        raw.connect("data/SOCKET")
        print(raw.recv(1))
""")
        self.assertEqual(stranger.stdout.read(), "FORBIDDEN\nb''\n")

    def test_root_does_not_follow_the_links_of_another_user(self):
        ringkv.open(self.folder / "own", shared=True).close()
        precious = self.folder / "precious"
        precious.write_text("kept")
        self.data.mkdir()
        os.chown(self.data, NOBODY, NOBODY)
        (self.data / "IDENTITY").symlink_to(self.folder / "own/IDENTITY")
        (self.data / "SHARED").symlink_to(precious)
        self.assertIn(b"not a regular file", kvctl("--open", self.data, "get", "k").stderr)
        with self.assertRaisesRegex(ringkv.Error, "SHARED"):
            self.open_shared()
        self.assertEqual((precious.read_text(), len(list(self.data.iterdir()))), ("kept", 2))

    def test_root_connects_but_never_takes_over(self):
        owner = self.start_member(AS_NOBODY)
        db = self.open_shared()
        self.assertEqual(db.increment("n"), 1)
        self.end(owner)
        with self.assert_fails(ringkv.Code.UNAVAILABLE, "no process runs the node"):
            db.get("n", timeout=1)
        owner = self.start_member(AS_NOBODY)
        self.assertEqual(db.increment("n"), 2)
        db.close()
        self.end(owner)
        with self.assert_fails(ringkv.Code.FORBIDDEN, f"only user {NOBODY} may run its node"):
            self.open_shared()
        self.assertEqual(kvctl("--open", self.data, "incr", "n").stdout, b"3\n")
        self.assertEqual({path.stat().st_uid for path in self.data.rglob("*")}, {NOBODY})


if __name__ == "__main__":
    unittest.main()
