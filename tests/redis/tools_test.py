"""The Redis port in kvnode's settings, tools/cluster and kvbench."""
import re
import subprocess
import tomllib
import unittest

from benching import bench_until_some
from processes import WAIT_S, WRONG_USE, ClusterTool, Node, clean_environment, run


def redis_cli(url, *words, **variables):
    return subprocess.run(["redis-cli", "-u", url, *words], capture_output=True, text=True, timeout=WAIT_S,
                          env=clean_environment() | variables).stdout.strip()


class Settings(unittest.TestCase):
    def test_the_variables_are_read_and_the_exported_url_is_not_warned_about(self):
        answer = run("kvnode", "--print-config", env={"RINGKV_RESP": "localhost", "RINGKV_RESP_CROSS_KEY": "yes",
                                                      "RINGKV_REDIS_URL": "redis://127.0.0.1:1"})
        settings = tomllib.loads(answer.stdout.decode())
        self.assertEqual([settings["resp"], settings["resp-cross-key"], answer.stderr], ["localhost:7402", True, b""])

    def test_an_address_that_others_can_reach_needs_tls_or_consent(self):
        node = Node("--resp", "0.0.0.0:0")
        self.addCleanup(node.__exit__)
        code, said = node.refused()
        self.assertEqual(code, WRONG_USE)
        self.assertRegex(said, "--resp 0.0.0.0:0 can be reached by other machines.*--insecure-network")


class Tool(ClusterTool):
    def url(self):
        return re.search(r"^export RINGKV_REDIS_URL=(.*)$", self.tool("env").stdout, re.MULTILINE)[1]

    def test_every_node_has_the_port_and_env_names_one_that_runs(self):
        urls = [f"redis://127.0.0.1:{self.base + 10 * i + 2}" for i in (1, 2, 3)]
        self.up("--nodes", "3")
        self.assertEqual(self.url(), urls[0])
        self.ctl("put", "k", "v")
        self.assertEqual([redis_cli(url, "get", "k") for url in urls], ["v"] * 3)

        self.tool("kill", "n1")
        self.assertEqual(self.url(), urls[1])

    def test_with_tls_a_client_needs_the_ca_and_a_token(self):
        self.up("--nodes", "1", "--replicas", "1", "--tls")
        url = self.url()
        self.assertEqual(url, f"rediss://127.0.0.1:{self.base + 12}")
        command = ("--cacert", self.directory / "tls/ca.pem", "incr", "k")
        token = (self.directory / "tls/admin.token").read_text().strip()

        self.assertRegex(redis_cli(url, *command), "^NOAUTH ")
        self.assertEqual(redis_cli(url, *command, REDISCLI_AUTH=token), "1")


class Bench(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.node = cls.enterClassContext(Node(resp=True))

    def figures(self, *words):
        return bench_until_some("ops", "--connections", "2", "--depth", "2", "--duration", "0.2", "--json", *words)

    def test_it_stores_the_keys_and_then_reads_and_writes_them(self):
        figures = self.figures("--resp", f"redis://{self.node.resp_address}", "--workload", "mixed", "--keys", "50",
                               "--value-size", "7000")
        self.assertEqual([figures[name] for name in ("protocol", "node", "errors", "unknown", "misses")],
                         ["resp", [self.node.resp_address], 0, 0, 0])
        self.assertEqual(len(self.node.kvctl("get", "bench:49").stdout), 7000)

    def test_native_puts_can_read_first(self):
        figures = self.figures("--node", self.node.address, "--read-first", "--keys", "10")
        self.assertEqual([figures[name] for name in ("protocol", "read_first", "errors")], ["native", True, 0])

    def test_what_it_cannot_measure_on_this_port_is_refused(self):
        address = self.node.resp_address
        for words in ((address, "--workload", "ycsb-a"), (address, "--rate", "5"), (address, "--w", "1"),
                      (address, "--durability", "synced"), (address, "--read-first"), (address, "--compare"),
                      (address, "--http", address), (f"rediss://{address}",)):
            answer = run("kvbench", "--resp", *words)
            self.assertEqual(answer.returncode, WRONG_USE, words)
            self.assertIn(b"--resp", answer.stderr)


if __name__ == "__main__":
    unittest.main()
