"""load, dump and del exit with 0 only if they have done all of their work in one bucket."""
import subprocess
import unittest

from file_cases import FileCase, json_lines
from processes import (BIN, DONE, FAILED, HINTS_OFF, NOT_FOUND, ROUNDS_OFF, WAIT_S, WRONG_USE, Cluster,
                       clean_environment, cut_off, heal, parse_dump, wait_joined, wait_until)

LARGE = "x" * 100_000  # Forty of these fill several pages, and any pipe.


def rows_of(count, value="v", prefix="k"):
    return json_lines(*({"key": f"{prefix}{number}", "value": value} for number in range(count))).encode()


class ChangingBucket(FileCase):
    def launch(self, *words):
        process = subprocess.Popen([BIN / "kvctl", "--node", self.node.address, "--bucket", self.bucket, *words],
                                   stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE, bufsize=0,
                                   env=clean_environment())
        self.enterContext(process)
        self.addCleanup(process.kill)
        return process

    def finish(self, process, code, stdin=b""):
        out, said = process.communicate(stdin, WAIT_S)
        self.said = said.decode()
        self.assertEqual(process.returncode, code, self.said)
        return out

    def create_again(self):
        self.kvctl("bucket", "drop", self.bucket, "--yes")
        self.kvctl("bucket", "create", self.bucket)

    def start_load(self):
        self.new_bucket()
        loading = self.launch("load", "-", "--format", "jsonl")
        loading.stdin.write(rows_of(1, LARGE))
        wait_until(self.stored, "the first row")
        return loading

    def start_dump(self, *flags):
        """Returns a dump that waits for its reader, and the first byte of its output."""
        self.kvctl("load", "-", stdin=rows_of(40, LARGE))
        dumping = self.launch("dump", *flags)
        return dumping, dumping.stdout.read(1)

    def test_a_running_load_fails_if_its_bucket_is_created_again(self):
        loading = self.start_load()
        self.create_again()
        self.finish(loading, WRONG_USE, rows_of(3, prefix="later"))
        self.assert_said("dropped and created again", "must begin again")

    def test_a_load_takes_a_dropped_bucket_for_no_fault_of_its_rows(self):
        loading = self.start_load()
        self.kvctl("bucket", "drop", self.bucket, "--yes")
        self.finish(loading, WRONG_USE, rows_of(3, prefix="later"))
        self.assert_said("must begin again")
        self.assertNotIn("refused", self.said)

    def test_a_load_resumes_only_in_the_bucket_that_has_its_rows(self):
        self.new_bucket()
        self.create_again()
        path = self.write("rows.jsonl", rows_of(3) + b"{}\n")
        self.kvctl("load", path, "--stop-on-error", code=WRONG_USE)
        self.kvctl("load", path, "--stop-on-error", "--resume", code=WRONG_USE)
        self.assert_said("resuming after line 3")
        path.write_bytes(rows_of(4))
        self.create_again()

        self.kvctl("load", path, "--resume", code=WRONG_USE)

        self.assert_said("which was dropped", "without --resume")
        self.assertEqual(self.stored(), {})

    def test_a_dump_fails_if_its_bucket_is_created_again(self):
        self.new_bucket()
        dumping, _ = self.start_dump()
        self.create_again()
        self.finish(dumping, WRONG_USE)
        self.assert_said("dropped and created again")

    def test_a_list_of_keys_is_not_deleted_in_a_new_bucket(self):
        self.new_bucket()
        self.kvctl("put", "old", "v")
        deleting = self.launch("del", "--stdin")
        deleting.stdin.write(b"old\n" + b"".join(b"%0100d\n" % number for number in range(2000)))  # over one batch
        wait_until(lambda: not self.stored(), "the first delete")
        self.create_again()
        self.kvctl("put", "new", "v")

        self.finish(deleting, WRONG_USE, b"new\n")

        self.assertEqual(self.stored(), {"new": "v"})

    def test_a_dump_of_a_consistent_bucket_is_of_one_moment_unless_that_is_turned_off(self):
        for flags, values in ((), {LARGE}), (("--no-moment",), {LARGE, "later"}):
            with self.subTest(flags):
                self.new_bucket("--conflict", "consistent")
                dumping, first_byte = self.start_dump(*flags)
                self.kvctl("load", "-", stdin=rows_of(40, "later"))
                dumped = parse_dump(first_byte + self.finish(dumping, DONE))
                self.assertEqual(len(dumped), 40)
                self.assertTrue(set().union(*dumped.values()) == values)
                self.assertNotIn("moment", self.said)


class MissedWrites(unittest.TestCase):
    def ctl(self, node, *words, code=DONE, stdin=b""):
        answer = node.kvctl("--bucket", "b", *words, stdin=stdin)
        self.assertEqual(answer.returncode, code, (words, answer.stderr))
        return answer

    def start(self, nodes, *settings, flags=()):
        cluster = self.enterContext(Cluster(nodes, flags=("--partitions", "16", *flags), spare=0))
        wait_joined(cluster["n1"])
        self.ctl(cluster["n1"], "bucket", "create", "b", *settings)
        wait_until(lambda: len(cluster.ring_digests()) == 1, "all nodes to know the bucket")
        return cluster

    def stop(self, cluster, name):
        cluster[name].end()
        cluster.wait_for({**{node.name: "up" for node in cluster.live()}, name: "down"})

    def test_hints_that_counted_give_exit_code_3_until_they_can_be_delivered(self):
        cluster = self.start(4, "--w", "3")
        n1 = cluster["n1"]
        self.ctl(n1, "bucket", "create", "exact", "--conflict", "consistent")
        self.stop(cluster, "n4")
        self.assertIn(b"n4 was down", self.ctl(n1, "dump").stderr)
        self.ctl(n1, "load", "-", stdin=rows_of(50) + rows_of(5, prefix="tmp"))

        dump = self.ctl(n1, "dump", code=FAILED)
        self.assertEqual(len(parse_dump(dump.stdout)), 55)
        self.assertRegex(dump.stderr, rb"counted towards W.*--no-strict")
        self.assertIn(b"counted towards W", self.ctl(n1, "dump", "--no-strict").stderr)
        self.ctl(n1, "dump", "--moment", code=FAILED)
        self.assertEqual(n1.kvctl("--bucket", "exact", "dump").returncode, DONE)
        self.assertIn(b"deleted 5 keys", self.ctl(n1, "del", "--prefix", "tmp", "--yes", code=FAILED).stderr)
        self.ctl(n1, "del", "--prefix", "tmp", "--yes", "--no-strict")

        cluster["n4"].start()
        cluster.wait_all_up()
        self.assertEqual(len(parse_dump(self.ctl(n1, "dump").stdout)), 50)

    def test_a_write_that_only_one_owner_has_is_dumped_and_deleted(self):
        cluster = self.start(3, "--r", "1", "--w", "1", flags=(*HINTS_OFF, *ROUNDS_OFF))
        n1, _, n3 = cluster.live()
        self.ctl(n1, "put", "last", "v", "--w", "3")
        self.ctl(n3, "put", "last", "v", "--w", "3")
        cut_off(cluster, "n3")
        for number in range(10):
            self.ctl(n3, "put", f"k{number}", "v", "--context", "")
        heal(n1)
        cluster.wait_all_up()

        self.assertEqual(len(parse_dump(self.ctl(n1, "dump").stdout)), 11)
        self.ctl(n1, "del", "--prefix", "k", "--yes", "--w", "3")
        for number in range(10):
            self.ctl(n1, "get", f"k{number}", "--r", "3", code=NOT_FOUND)

        self.stop(cluster, "n3")
        self.assertIn(b"read from 2 owners", self.ctl(n1, "dump", code=FAILED).stderr)
        self.assertIn(b"deleted 1 key", self.ctl(n1, "del", "--prefix", "la", "--yes", code=FAILED).stderr)


if __name__ == "__main__":
    unittest.main()
