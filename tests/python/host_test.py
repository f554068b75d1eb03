"""What a program may do to its process and its directory while it has a store open."""
import logging
import shutil
import sys
import unittest

from support import TestCase, kvctl, ringkv, wait_until


class Host(TestCase):
    def test_it_may_change_its_working_directory(self):
        self.assert_script_prints("""
            import os, ringkv
            with ringkv.open("data", bootstrap=True, replicas=1, memory_bytes=32 << 20, tls=True) as db:
                os.mkdir("elsewhere")
                os.chdir("elsewhere")
                for number in range(16): db.put(str(number), bytes(1 << 20), timeout=30)
            print(os.listdir())
        """, "[]\n")

    def test_it_may_run_out_of_descriptors(self):
        self.assert_script_prints("""
            import contextlib, os, resource, time, ringkv
            resource.setrlimit(resource.RLIMIT_NOFILE, (256, 256))
            with ringkv.open("data", bootstrap=True, replicas=1, memory_bytes=32 << 20) as db:
                db.put("first", b"x")
                files = []
                with contextlib.suppress(OSError):
                    while True: files.append(os.dup(1))
                try:
                    for number in range(16): db.put(str(number), bytes(1 << 20))
                except ringkv.Error: print("refused")
                for file in files: os.close(file)
                while True:
                    try: print(db.get("first").values); break
                    except ringkv.Error: time.sleep(0.1)
        """, "refused\n[b'x']\n")

    def is_served(self, db):
        try:
            return db.get("first").values == [b"x"]
        except ringkv.Error:
            return False

    def test_no_synced_write_is_acknowledged_once_the_directory_is_gone(self):
        db = ringkv.open(self.folder / "data", bootstrap=True, replicas=1)
        db.put("first", b"x")
        while (self.folder / "data").exists():  # A compaction may add and remove files meanwhile.
            shutil.rmtree(self.folder / "data", ignore_errors=True)
        with self.assertRaisesRegex(ringkv.Error, "was deleted"):
            db.put("second", b"x")
        with self.assertRaisesRegex(ringkv.Error, "was deleted"):
            db.delete("first")
        self.assertFalse((self.folder / "data").exists())
        with self.assertRaises(ringkv.Error):
            db.close()

    def test_an_idle_store_notices_a_move_and_takes_no_copy_for_its_own(self):
        db = self.open_peer(client_address="127.0.0.1:0")
        db.put("first", b"x")
        moved = (self.folder / "data").rename(self.folder / "moved")
        wait_until(lambda: kvctl("--node", db.client_address, "health").returncode != 0, "the health check fails")
        with self.assertLogs("ringkv", logging.ERROR) as log:
            shutil.copytree(moved, self.folder / "data")
            wait_until(lambda: sum("moved or replaced" in line for line in log.output) >= 3, "reopening fails")
        shutil.rmtree(self.folder / "data")
        moved.rename(self.folder / "data")
        wait_until(lambda: self.is_served(db), "the store serves again")

    def test_it_leaves_alone_a_store_that_has_taken_its_place(self):
        self.open_peer().close()
        shutil.copytree(self.folder / "data", self.folder / "copy")
        first = ringkv.open(self.folder / "data")
        first.put("unflushed", b"x")
        (self.folder / "data").rename(self.folder / "old")
        (self.folder / "copy").rename(self.folder / "data")
        files = {path: path.read_bytes() for path in (self.folder / "data/db").iterdir()}
        with self.assertRaisesRegex(ringkv.Error, "replaced"):
            first.close()
        self.assertEqual({path: path.read_bytes() for path in (self.folder / "data/db").iterdir()}, files)
        with ringkv.open(self.folder / "old") as db:
            self.assertEqual(db.get("unflushed").values, [b"x"])

    def test_short_runs_keep_contexts_short(self):
        for run in range(60):
            with self.open_peer() as db:
                db.modify("state", lambda values: b"x")
                self.assertEqual(db.increment("runs"), run + 1)
                self.assertLess(len(db.get("state").context), 400)


class Growing(TestCase):
    def test_each_ignored_founding_option_is_named_with_its_command(self):
        self.open_peer().close()
        with self.assertLogs("ringkv", logging.WARNING) as log:
            self.open_peer(replicas=3, partitions=64, placer="hashed", tls=True).close()
        for line, words in zip(log.output, ("`replicas` is 3.*`kvctl plan replicas 3`", "`partitions` is 64.*has 16",
                                            "`placer` is ignored", "tls=True .*`kvctl tls enable`"), strict=True):
            self.assertRegex(line, words)
        with self.assertNoLogs("ringkv", logging.WARNING):
            self.open_peer().close()

    def test_such_a_warning_needs_no_logging_setup(self):
        self.open_peer().close()
        answer = self.run_program(sys.executable, "-c", "import ringkv; ringkv.open('data', replicas=3)")
        self.assertRegex(answer.stderr, "^ringkv: data: `replicas` is 3.*\\n$")

    def test_a_founder_with_a_peer_port_serves_keys_once_a_second_peer_has_joined(self):
        founder = self.open_peer(replicas=None, peer_address="127.0.0.1:0")
        for call in (lambda: founder.put("k", b"v"), lambda: founder.get("k"), lambda: founder.get("k", r=1)):
            with self.assert_fails(ringkv.Code.UNAVAILABLE, "serves no keys yet.*replicas"):
                call()
        with ringkv.open(self.folder / "second", name="n2", peer_address="127.0.0.1:0", join=founder.peer_address):
            founder.put("k", b"v")

    def test_errors_name_keywords(self):
        for options, words in (({}, "Use bootstrap=True to create a cluster, or `join` with"),
                               ({"join": "127.0.0.1:1"}, "set `peer_address`$"),
                               ({"memory_bytes": 1}, "^INVALID_ARGUMENT: `memory_bytes` must be"),
                               ({"tls_cert": "a"}, "missing: `tls_key`, `tls_ca`, `tls_domain`")):
            with self.subTest(options), self.assert_fails(ringkv.Code.INVALID_ARGUMENT, words):
                ringkv.open(self.folder / "data", **options)


if __name__ == "__main__":
    unittest.main()
