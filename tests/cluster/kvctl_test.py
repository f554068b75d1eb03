"""kvctl where its input, its link or its operator is less than perfect."""
import gzip
import os
import socket
import subprocess
import tempfile
import threading
import time
import unittest

from processes import BIN, WAIT_S, Cluster, Node, clean_environment, kvctl
from single_node_test import WithNode, line_of


class Resuming(WithNode):
    def file_of(self, name, *lines):
        path = self.node.directory / name
        path.write_bytes(b"".join(lines))
        return str(path)

    def stopped_load(self, name, *lines, bucket=()):
        """Loads the lines, and stops at a bad one behind them."""
        path = self.file_of(name, *lines, b"bad\n")
        self.complaint(*bucket, "load", "--stop-on-error", path, code=2)
        return path

    def test_goes_on_behind_what_was_loaded_and_says_so(self):
        self.stopped_load("grows", line_of(b"g1", b"old"))
        self.ctl("put", "g1", "new")
        path = self.file_of("grows", line_of(b"g1", b"old"), line_of(b"g2", b"v"))
        self.assertIn("after line 1", self.complaint("load", "--resume", path, code=0))
        self.assertEqual((self.ctl("get", "g1"), self.ctl("get", "g2")), (b"new", b"v"))

    def test_is_refused_for_other_lines_of_the_same_length(self):
        self.stopped_load("replaced", line_of(b"r1", b"v"))
        path = self.file_of("replaced", line_of(b"r2", b"v"))
        self.assertIn("does not match", self.complaint("load", "--resume", path, code=2))

    def test_is_refused_for_another_bucket(self):
        self.ctl("bucket", "create", "first")
        path = self.stopped_load("bucket", line_of(b"b", b"v"), bucket=("--bucket", "first"))
        self.assertIn("--bucket first", self.complaint("load", "--resume", path, code=2))

    def test_is_refused_for_another_cluster(self):
        path = self.stopped_load("drill", line_of(b"d", b"v"))
        with Node() as other:
            answer = other.kvctl("load", "--resume", path)
        self.assertEqual(answer.returncode, 2)
        self.assertIn(b"another cluster", answer.stderr)

    def test_remembers_that_lines_were_refused(self):
        whole = gzip.compress(b"no JSON\n" + line_of(b"f", b"v"))
        self.complaint("load", self.file_of("flawed", whole[:-4]), code=2)
        path = self.file_of("flawed", whole)
        self.assertIn("0 stored, 1 refused", self.complaint("load", "--resume", path, code=2))

    def test_lines_for_a_bucket_that_is_missing_are_not_done(self):
        path = self.file_of("early", line_of(b"e", b"v"))
        self.assertIn("no bucket 'later'", self.complaint("--bucket", "later", "load", path, code=2))
        self.ctl("bucket", "create", "later")
        self.ctl("--bucket", "later", "load", "--resume", path)
        self.assertEqual(self.ctl("--bucket", "later", "get", "e"), b"v")

    def test_a_load_needs_no_place_for_its_progress(self):
        self.assertIn("can't be resumed", self.complaint("load", "/dev/fd/0", stdin=line_of(b"p", b"v"), code=0))
        self.assertEqual(self.ctl("get", "p"), b"v")

    def test_a_key_with_too_many_siblings_does_not_end_it(self):
        lines = line_of(b"many", *(b"%d" % i for i in range(1001))) + line_of(b"behind", b"v")
        complaint = self.complaint("load", "-", stdin=lines, code=2)
        self.assertIn("it has 1001 siblings", complaint)
        self.assertIn("1 stored, 1 refused", complaint)


class Dumping(unittest.TestCase):
    def test_warns_while_a_member_is_down(self):
        with Cluster(3) as cluster:
            cluster["n1"].kvctl("put", "k", "v", "--w", "3")
            self.assertNotIn(b"warning", cluster["n1"].kvctl("dump").stderr)
            cluster["n3"].end()
            cluster.wait_for({"n1": "up", "n2": "up", "n3": "down"})
            answer = cluster["n1"].kvctl("dump")
        self.assertEqual((answer.returncode, len(answer.stdout.splitlines())), (0, 1))
        self.assertRegex(answer.stderr, b"warning: .*n3")


class Input(WithNode):
    def test_a_read_that_fails_is_not_the_end_of_the_input(self):
        for words, begun in ((("put", "cut", "-"), b"half"), (("load", "-"), line_of(b"whole", b"v"))):
            reader, writer = os.pipe()
            os.set_blocking(reader, False)
            os.write(writer, begun)
            answer = subprocess.run([BIN / "kvctl", "--node", self.node.address, *words], stdin=reader,
                                    capture_output=True, timeout=WAIT_S)
            os.close(reader)
            os.close(writer)
            self.assertEqual(answer.returncode, 2, (words, answer.stderr))
        self.ctl("get", "cut", code=1)


class Repeating(unittest.TestCase):
    def test_where_no_node_answers_the_outcome_stays_unknown(self):
        self.assertEqual(kvctl("--node", "127.0.0.1:1", "put", "k", "v").returncode, 3)
        self.assertEqual(kvctl("--node", "127.0.0.1:1", "put", "k", "v", "--op-id", "ab.1@cd").returncode, 4)

    def test_a_key_is_not_taken_for_the_operation_id(self):
        with Node() as node:
            answer = node.kvctl("put", "bob.1990@acme.com", "v", "--op-id", "ab.1@cd")
            self.assertEqual(answer.returncode, 4, answer.stderr)
            self.assertRegex(answer.stderr, rb"--op-id 0*ab\.1@0*cd ")


class SlowLink:
    """Passes one connection on to a node, whose bytes it lets go there at this rate."""

    def __init__(self, to, bytes_a_second):
        self.door = socket.create_server(("127.0.0.1", 0))
        self.address = f"127.0.0.1:{self.door.getsockname()[1]}"
        threading.Thread(target=self.serve, args=(to.rsplit(":", 1), bytes_a_second), daemon=True).start()

    def serve(self, to, bytes_a_second):
        with self.door:
            client = self.door.accept()[0]
        with client, socket.create_connection((to[0], int(to[1]))) as node:
            threading.Thread(target=self.carry, args=(node, client, float("inf")), daemon=True).start()
            self.carry(client, node, bytes_a_second)

    @staticmethod
    def carry(source, sink, bytes_a_second):
        try:
            while data := source.recv(16 << 10):
                sink.sendall(data)
                time.sleep(len(data) / bytes_a_second)
        except OSError:
            pass  # the other direction has ended


class Uploads(WithNode):
    def test_a_put_that_takes_seconds_to_arrive_is_stored(self):
        value = os.urandom(3 << 20)
        link = SlowLink(self.node.address, 1 << 20)
        answer = kvctl("--node", link.address, "--timeout", "20s", "put", "slow", "-", stdin=value)
        self.assertEqual(answer.returncode, 0, answer.stderr)
        self.assertEqual(self.ctl("get", "slow"), value)


class Arguments(WithNode):
    def test_a_url_is_no_path(self):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        verbs = ("backup create", "backup list", "restore", "load", "load - --rejected", "dump --out", "put k --file",
                 "secret create --out", "status --credentials")
        commands = [["kvctl", "--node", self.node.address, *verb.split()] for verb in verbs]
        commands += [["kvnode", flag] for flag in ("--data", "--config", "--log-file")]
        for program, *words in commands:
            with self.subTest(words):
                answer = subprocess.run([BIN.resolve() / program, *words, "s3://backups/x"], cwd=folder, input="",
                                        capture_output=True, text=True, timeout=WAIT_S, env=clean_environment())
                self.assertIn("not a URL", answer.stderr)
                self.assertEqual((answer.returncode, os.listdir(folder)), (2, []))

    def test_if_missing_takes_only_a_bucket_of_the_same_kind(self):
        create, kind = ("bucket", "create", "mail"), ("--conflict", "lww", "--separator", "/")
        self.ctl(*create, *kind, "--if-missing")
        listed = self.ctl("bucket", "list")
        self.ctl(*create, *kind, "--if-missing", "--ttl", "1h")
        self.assertEqual(self.ctl("bucket", "list"), listed)
        self.assertIn("exists already", self.complaint(*create, *kind, code=2))
        for other in kind[:2], kind[2:]:
            self.assertIn("exists with the separator '/'", self.complaint(*create, *other, "--if-missing", code=2))


if __name__ == "__main__":
    unittest.main()
