"""Getting rid of data: dropped buckets, bulk deletes, and the disk space that comes back."""
import json
import os
import signal
import subprocess
import unittest

from processes import (BIN, DONE, FAILED, FORBIDDEN, LONG, NOT_FOUND, WRONG_USE, Cluster, Node, cut_off, heal,
                       statistic, wait_converged, wait_until)
from single_node_test import WithNode, b64, line_of

AWKWARD_KEYS = ["café".encode(), b"two\nlines", b"back\\x41slash", b" space ", b"\xff\r"]


def lines_of(keys, value=b"v"):
    return b"".join(line_of(key, value) for key in keys)


def table_bytes(node):
    """The size of RocksDB's table files, blob files and logs."""
    sizes = []
    for path in (node.data / "db").iterdir():
        if path.suffix in (".sst", ".blob", ".log"):
            try:
                sizes.append(path.stat().st_size)
            except FileNotFoundError:
                pass  # a compaction has just removed it
    return sum(sizes)


class ManyKeys(WithNode):
    def load(self, keys, *flags):
        self.ctl(*flags, "load", "-", stdin=lines_of(keys))

    def scan(self, prefix, *flags):
        return sorted(self.ctl(*flags, "scan", "-0", "--prefix", prefix).split(b"\0")[:-1])

    def test_a_prefix_is_deleted_only_with_yes(self):
        self.load([b"tmp:%d" % i for i in range(600)] + [b"tmp:" + key for key in AWKWARD_KEYS] + [b"tmp", b"tmq:"])
        self.assertIn("--yes to delete", self.complaint("del", "--prefix", "tmp:", code=NOT_FOUND))
        self.assertEqual(len(self.scan("tmp:")), 605)

        self.assertEqual(json.loads(self.ctl("--json", "del", "--prefix", "tmp:", "--yes")), {"deleted": 605})

        self.assertEqual(self.scan("tm"), [b"tmp", b"tmq:"])

    def test_a_prefix_is_deleted_in_one_bucket(self):
        self.ctl("bucket", "create", "one")
        self.load([b"both"])
        self.load([b"both"], "--bucket", "one")
        self.ctl("--bucket", "one", "del", "--prefix", "bo", "--yes", "--w", "all")
        self.assertEqual((self.scan("bo"), self.scan("bo", "--bucket", "one")), ([b"both"], []))

    def test_what_scan_prints_can_be_piped_into_del(self):
        for scan_flags, del_flags in [((), ()), (("-0",), ()), (("-0",), ("-0",)), (("--null",), ("--null",))]:
            with self.subTest(scan=scan_flags, delete=del_flags):
                keys = sorted(b"pipe:" + key for key in AWKWARD_KEYS)
                self.load(keys)
                self.assertEqual(self.scan("pipe:"), keys)
                self.ctl("del", "--stdin", *del_flags, stdin=self.ctl("scan", "--prefix", "pipe:", *scan_flags))
                self.assertEqual(self.scan("pipe:"), [])

    def test_a_key_with_a_zero_byte_is_named_instead_of_printed_raw(self):
        self.load([b"nul:a\0b", b"nul:c"])
        answer = self.node.kvctl("scan", "--prefix", "nul:", "-0")
        self.assertEqual((answer.returncode, answer.stdout), (WRONG_USE, b"nul:c\0"))
        self.assertIn(b"nul:a\\x00b", answer.stderr)
        self.ctl("del", "--stdin", stdin=self.ctl("scan", "--prefix", "nul:"))
        self.assertEqual(self.scan("nul:"), [])

    def test_del_fails_for_a_key_as_scan_prints_it(self):
        self.assertEqual(self.complaint("del", r"n\xc3\xa9", code=DONE), "")
        self.ctl("put", "né", "v")
        self.assertIn(f"--key-b64 {b64('né'.encode())}", self.complaint("del", r"n\xc3\xa9", code=WRONG_USE))
        self.ctl("del", "--key-b64", b64(rb"n\xc3\xa9"))
        self.ctl("exists", "né")
        self.ctl("put", r"n\xc3\xa9", "v")
        self.assertEqual(self.complaint("del", r"n\xc3\xa9", code=DONE), "")
        self.assertEqual(self.complaint("del", "absent", code=DONE), "")

    def test_minus_zero_is_still_a_key_and_a_value(self):
        self.ctl("put", "-0", "-0")
        self.assertEqual(self.ctl("get", "-0"), b"-0")
        self.ctl("del", "-0")
        self.ctl("exists", "-0", code=NOT_FOUND)

    def test_wrong_uses_are_named(self):
        for words, cause in [(("del",), "KEY"), (("del", "--prefix", "", "--yes"), "empty"),
                             (("del", "k", "--prefix", "p"), "place of KEY"), (("del", "k", "--stdin"), "place of KEY"),
                             (("del", "--stdin", "--op-id", "1.1@1"), "one key"), (("scan", "-0", "--json"), "--json"),
                             (("--bucket", "none", "del", "--stdin"), "no bucket"), (("compact", "n9"), "n9"),
                             (("bucket", "drop", "none", "--yes"), "no bucket"),
                             (("bucket", "drop", "none"), "no bucket"),
                             (("bucket", "drop", "", "--yes"), "default bucket")]:
            with self.subTest(words=words):
                self.assertIn(cause, self.complaint(*words, code=WRONG_USE))

    def test_dump_says_what_it_leaves_out(self):
        self.ctl("bucket", "create", "users", "--conflict", "lww")
        self.ctl("put", "session", "token", "--ttl", "1h")
        said = self.complaint("dump", code=DONE)
        self.assertIn("bucket 'users'", said)
        self.assertNotIn("expiry", said)
        self.assertIn("expiry times (ttl) of 1 key", self.complaint("dump", "--format", "csv", "--prefix", "session",
                                                                    "--drop-expiry", code=DONE))
        self.assertIn("--conflict lww", self.complaint("--bucket", "users", "dump", code=DONE))


class Dropping(unittest.TestCase):
    def ctl(self, node, *words, stdin=b"", code=DONE):
        answer = node.kvctl(*words, stdin=stdin)
        self.assertEqual(answer.returncode, code, (words, answer.stderr))
        return answer

    def test_a_bucket_made_again_is_empty_after_an_absent_node_returns(self):
        with Cluster(3, flags=("--partitions", "64")) as cluster:
            n1, n2, n3 = cluster.live()
            self.ctl(n1, "bucket", "create", "b")
            self.ctl(n1, "put", "bystander", "v", "--w", "3")
            self.ctl(n1, "--bucket", "b", "load", "-", stdin=lines_of(b"k%d" % i for i in range(200)))
            wait_until(lambda: statistic(n2, n2, "store.keys") == 201, "all copies on n2")
            cut_off(cluster, "n3")
            self.ctl(n3, "--bucket", "b", "put", "only-on-n3", "v", "--w", "1", "--context", "")
            n3.end(signal.SIGKILL)
            heal(n1)
            self.ctl(n1, "--bucket", "b", "put", "hinted", "v")
            self.ctl(n1, "bucket", "drop", "b", code=NOT_FOUND)
            self.ctl(n1, "--bucket", "b", "exists", "k1")

            dropped = json.loads(self.ctl(n1, "--json", "bucket", "drop", "b", "--yes").stdout)

            self.assertEqual((dropped["erased"], dropped["working"], dropped["unknown"]), (402, [], ["n3"]))
            self.ctl(n2, "bucket", "drop", "b", "--yes")
            self.ctl(n2, "bucket", "create", "b", "--conflict", "lww", "--force")
            self.ctl(n2, "--bucket", "b", "put", "k1", "new")
            n3.start()
            wait_converged(n1)
            for node in cluster.live():
                self.assertEqual(self.ctl(node, "--bucket", "b", "scan").stdout, b"k1\n")
                self.assertEqual(self.ctl(node, "--bucket", "b", "get", "k1", "--r", "3").stdout, b"new")
                self.assertEqual(statistic(node, node, "store.keys"), 2)
            self.assertFalse(n1.json("compact")["partial"])

            n2.end()
            n3.end()
            cluster.wait_for({"n1": "up", "n2": "down", "n3": "down"})
            self.assertIn(b"majority", self.ctl(n1, "bucket", "drop", "b", "--yes", code=FAILED).stderr)

    def test_a_dropped_name_is_reused_only_when_every_member_knows_of_the_drop(self):
        with Cluster(3, flags=("--partitions", "64")) as cluster:
            n1, n2, n3 = cluster.live()
            self.ctl(n1, "bucket", "create", "b")
            self.ctl(n1, "bucket", "drop", "b", "--yes")
            self.ctl(n2, "bucket", "create", "b")
            self.ctl(n1, "--bucket", "b", "put", "old", "v", "--w", "3")
            backups = n1.directory / "backups"
            self.ctl(n1, "backup", "create", backups)
            cut_off(cluster, "n3")
            cluster.wait_for({"n1": "up", "n2": "up", "n3": "down"}, [n1, n2])
            self.ctl(n1, "bucket", "drop", "b", "--yes")

            for words in (("bucket", "create", "b"), ("bucket", "create", "b", "--if-missing"),
                          ("restore", backups, "--bucket", "b")):
                self.assertRegex(self.ctl(n2, *words, code=FORBIDDEN).stderr, rb": n3 may not know .* --force")

            heal(n1)
            heal(n3)
            cluster.wait_all_up()
            self.ctl(n2, "bucket", "create", "b")
            self.ctl(n3, "--bucket", "b", "put", "new", "v")
            self.assertEqual(self.ctl(n1, "--bucket", "b", "scan").stdout, b"new\n")


class Outage(unittest.TestCase):
    def test_a_delete_by_prefix_repeats_its_scan_for_twice_the_timeout(self):
        with Cluster(3, flags=("--partitions", "64")) as cluster:
            n1, n2, n3 = cluster.live()
            self.assertEqual(n1.kvctl("put", "old", "v", "--w", "3").returncode, DONE)
            n2.end()
            n3.end()
            cluster.wait_for({"n1": "up", "n2": "down", "n3": "down"})
            words = ("del", "--prefix", "old", "--yes")
            self.assertEqual(n1.kvctl("--timeout", "500ms", *words).returncode, FAILED)

            with subprocess.Popen([BIN / "kvctl", "--node", n1.address, "--json", "--timeout", "20s", *words],
                                  stdout=subprocess.PIPE, stderr=subprocess.PIPE) as deleting:
                with self.assertRaises(subprocess.TimeoutExpired):
                    deleting.wait(2)
                n2.start()
                out, said = deleting.communicate()

            self.assertEqual((deleting.returncode, out), (DONE, b'{"deleted":1}\n'), said)
            self.assertEqual(n1.kvctl("get", "old").returncode, NOT_FOUND)


class DiskSpace(unittest.TestCase):
    def fill(self, node, *flags):
        lines = b"".join(line_of(b"k%d" % i, os.urandom(1 << 20)) for i in range(12))
        self.assertEqual(node.kvctl(*flags, "load", "-", stdin=lines).returncode, DONE)
        self.assertEqual(node.kvctl("put", "stays", "v").returncode, DONE)
        self.assertGreater(table_bytes(node), 12 << 20)

    def test_compact_frees_what_was_deleted(self):
        with Node("--partitions", "64") as node:
            self.fill(node)
            self.assertEqual(node.kvctl("compact").returncode, DONE)
            self.assertEqual(node.kvctl("del", "--prefix", "k", "--yes").returncode, DONE)

            report = node.json("compact", "n1")

            self.assertLess(report["bytes_after"], 1 << 20)
            wait_until(lambda: table_bytes(node) < 1 << 20, "the old files to go", 10)
            self.assertEqual(node.kvctl("get", "stays").stdout, b"v")

    @unittest.skipUnless(LONG, "waits for half a minute")
    def test_an_idle_node_frees_what_has_expired(self):
        with Node() as node:
            self.assertEqual(node.kvctl("bucket", "create", "cache", "--ttl", "10s").returncode, DONE)
            self.fill(node, "--bucket", "cache")
            wait_until(lambda: table_bytes(node) < 1 << 20, "the disk space to come back", 180)
            self.assertEqual(node.kvctl("get", "stays").stdout, b"v")


if __name__ == "__main__":
    unittest.main()
