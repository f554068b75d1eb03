"""How kvnode and tools/cluster open the HTTP port, and how kvbench measures through it."""
import json
import pathlib
import socket
import subprocess
import tempfile
import unittest

from benching import bench_once, bench_until_some
from processes import BIN, FAILED, WAIT_S, WRONG_USE, ClusterTool, Node, clean_environment, run
from support import request


class Flags(unittest.TestCase):
    def test_the_port_is_closed_unless_it_is_asked_for(self):
        with Node() as node:
            self.assertNotIn(b"http", node.out())

    def test_a_port_that_was_asked_for_and_is_taken_ends_the_start(self):
        with socket.create_server(("127.0.0.1", 0)) as taken:
            node = Node("--dev", http=taken.getsockname()[1])
            self.addCleanup(node.__exit__)
            code, said = node.refused()
        self.assertEqual(code, FAILED)
        self.assertIn(f"can't listen on {node.http}", said)

    def test_a_host_name_with_a_port_is_refused(self):
        node = Node("--http-host", "kv.example.com:7403", http=True)
        self.addCleanup(node.__exit__)
        code, said = node.refused()
        self.assertEqual(code, WRONG_USE)
        self.assertIn("--http-host", said)


class Dev(unittest.TestCase):
    """--dev uses fixed ports, so each node here runs in a network namespace of its own."""

    ALONE = ("unshare", "--net", "--map-root-user")
    # Brings the loopback interface up, takes the port in argv[1] unless that is 0, and runs the rest.
    PREPARE = """
import fcntl, os, socket, struct, sys
fcntl.ioctl(socket.socket(), 0x8914, struct.pack("16sH22x", b"lo", 1))  # SIOCSIFFLAGS, IFF_UP
taken = socket.create_server(("127.0.0.1", int(sys.argv[1])))
taken.set_inheritable(True)
os.execv(sys.argv[2], sys.argv[2:])
"""

    def setUp(self):
        if subprocess.run([*self.ALONE, "true"], capture_output=True).returncode != 0:
            self.skipTest("needs a network namespace")

    def start(self, taken_port):
        """Returns the ready line and the log."""
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        command = [*self.ALONE, "python3", "-c", self.PREPARE, str(taken_port), BIN.resolve() / "kvnode", "--dev"]
        with subprocess.Popen(command, cwd=folder, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
                              env=clean_environment()) as node:
            ready = node.stdout.readline()
            node.terminate()
            return ready, node.communicate(timeout=WAIT_S)[1]

    def test_it_opens_ports_7402_and_7403(self):
        ready, log = self.start(taken_port=0)
        self.assertRegex(ready, r" client=127.0.0.1:7401 epoch=\d+ http=127.0.0.1:7403 resp=127.0.0.1:7402\n$", log)

    def test_it_starts_without_http_if_that_port_is_taken(self):
        ready, log = self.start(taken_port=7403)
        self.assertRegex(ready, r" client=127.0.0.1:7401 epoch=\d+ resp=127.0.0.1:7402\n$", log)
        self.assertRegex(log, "starting without HTTP.*port 7403 is in use")

    def test_it_starts_without_the_redis_port_if_that_port_is_taken(self):
        ready, log = self.start(taken_port=7402)
        self.assertRegex(ready, r" client=127.0.0.1:7401 epoch=\d+ http=127.0.0.1:7403\n$", log)
        self.assertRegex(log, "starting without the Redis port.*port 7402 is in use")


class Tool(ClusterTool):
    def test_every_node_serves_http_and_env_names_one_that_runs(self):
        urls = [f"http://127.0.0.1:{self.base + 10 * i + 3}" for i in (1, 2, 3)]
        self.assertIn(f"the console is at {urls[0]}/\n", self.up("--nodes", "3").stderr)
        self.assertEqual(self.tool("env").stdout,
                         f"export RINGKV_NODE={self.nodes()}\nexport RINGKV_URL={urls[0]}\n"
                         f"export RINGKV_REDIS_URL=redis://127.0.0.1:{self.base + 12}\n")
        self.ctl("put", "k", "v")
        self.assertEqual([request(url, "GET", "/v1/kv/k").body for url in urls], [b"v"] * 3)

        self.tool("kill", "n1")
        self.assertIn(f"RINGKV_URL={urls[1]}\n", self.tool("env").stdout)
        self.assertIn(f"the console is at {urls[1]}/\n", self.tool("status").stderr)
        self.assertEqual(json.loads(self.tool("status", "--json").stdout)["url"], urls[1])

        self.tool("start", "n1")
        self.assertEqual(request(urls[0], "GET", "/v1/kv/k").body, b"v")

    def test_the_programs_do_not_warn_about_the_exported_variables(self):
        for program, flag in (("kvnode", "--print-config"), ("kvctl", "--version")):
            self.assertEqual(run(program, flag, env={"RINGKV_URL": "http://127.0.0.1:1"}).stderr, b"")


class Bench(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.node = cls.enterClassContext(Node(http=True))

    def flags(self, url=None):
        return "--http", url or self.node.url, "--connections", "2", "--depth", "2", "--duration", "0.2", "--json"

    def kvbench(self, *words, url=None):
        return run("kvbench", *self.flags(url), *words)

    def test_it_stores_the_keys_and_then_reads_and_writes_them(self):
        figures = bench_until_some("ops", *self.flags(), "--workload", "mixed", "--keys", "50", "--value-size", "70000",
                                   "--w", "1", "--r", "1", "--durability", "buffered")
        self.assertEqual([figures[name] for name in ("protocol", "errors", "unknown", "misses")], ["http", 0, 0, 0])
        self.assertEqual(len(self.node.kvctl("scan").stdout.splitlines()), 50)
        self.assertEqual(len(self.node.kvctl("get", "bench:49").stdout), 70000)

    def test_absent_keys_are_misses_and_refusals_are_errors(self):
        bench_until_some("misses", *self.flags(), "--workload", "get", "--no-load", "--keys", "1000000")
        refused = bench_once(*self.flags(), "--workload", "put", "--w", "9")
        self.assertEqual(refused["ops"], 0)
        self.assertGreater(refused["errors"], 0)

    def test_a_client_port_is_named(self):
        answer = self.kvbench("--workload", "get", "--keys", "5", url=self.node.address)
        self.assertEqual(answer.returncode, FAILED)
        self.assertIn(b"this is a client port", answer.stderr)

    def test_what_it_cannot_measure_over_http_is_refused(self):
        for words in (("--workload", "ycsb-a"), ("--rate", "5"), ("--distribution", "zipfian"), ("--w", "all"),
                      ("--compare",)):
            answer = self.kvbench(*words)
            self.assertEqual(answer.returncode, WRONG_USE, words)
            self.assertIn(b"--http", answer.stderr)


if __name__ == "__main__":
    unittest.main()
