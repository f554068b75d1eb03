"""kvnode's handling of join tokens, of addresses that others can reach, and of SIGHUP."""
import pathlib
import signal
import tempfile
import unittest

from processes import DONE, WRONG_USE, Cluster, Node, kvctl, run, wait_until

MADE_UP_SECRET = "5e" * 32
MADE_UP_TOKEN = f"rkj1.{'ab' * 32}.{'12' * 8}.{MADE_UP_SECRET}"


class JoinTokenInput(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def refusal(self, *flags, **variables):
        answer = run("kvnode", "--data", self.folder / "data", "--peer", "127.0.0.1:0", "--client", "127.0.0.1:0",
                     "--join", "127.0.0.1:1", *flags, env=variables)
        self.assertEqual(answer.returncode, WRONG_USE, answer.stderr)
        self.assertNotIn(MADE_UP_SECRET[:32].encode(), answer.stdout + answer.stderr)
        return answer.stderr.decode()

    def test_a_bad_file_is_named_with_its_fault(self):
        file = self.folder / "token"
        self.assertIn(f"{file}: can't be read: No such file", self.refusal("--join-token-file", file))
        self.assertIn("Is a directory", self.refusal("--join-token-file", self.folder))
        for content, fault in ((b" \r\n", "is empty"), (MADE_UP_TOKEN.encode("utf-16"), "UTF-16"),
                               (b"x" * 4097, "at most 4 KiB"), (MADE_UP_TOKEN[:-1].encode(), "cut off"),
                               (b"hello", "not a join token"),
                               (f"rkt1.{'12' * 8}.{MADE_UP_SECRET}".encode(), "an API token")):
            file.write_bytes(content)
            self.assertRegex(self.refusal("--join-token-file", file), f"{file}: .*{fault}")

    def test_a_bad_variable_is_named(self):
        self.assertRegex(self.refusal(RINGKV_JOIN_TOKEN=MADE_UP_TOKEN[:-1]), "RINGKV_JOIN_TOKEN: .*cut off")
        self.assertIn("give only one", self.refusal("--join-token-file", "f", RINGKV_JOIN_TOKEN=MADE_UP_TOKEN))

    def test_a_token_in_place_of_a_setting_is_refused_and_not_repeated(self):
        for flags in (("--join-token", MADE_UP_TOKEN), (f"--join-token-file={MADE_UP_TOKEN}",), (MADE_UP_TOKEN,)):
            self.assertIn("--join-token-file", self.refusal(*flags))
        self.refusal("--print-config", RINGKV_JOIN_TOKEN_FILE=MADE_UP_TOKEN)
        config = self.folder / "kvnode.toml"
        for key in ("join-token", "join-token-file"):
            config.write_text(f'{key} = "{MADE_UP_TOKEN}"\n')
            self.assertIn("kvnode.toml:1", self.refusal("--config", config, "--print-config"))

    def test_print_config_shows_no_secret_and_accepts_the_variables_of_clients(self):
        answer = run("kvnode", "--print-config", env=dict.fromkeys(
            ("RINGKV_JOIN_TOKEN", "RINGKV_TOKEN", "RINGKV_CREDENTIALS", "RINGKV_CA"), MADE_UP_TOKEN))
        self.assertEqual((answer.returncode, answer.stderr), (DONE, b""))
        self.assertNotIn(MADE_UP_SECRET.encode(), answer.stdout)


class Joining(unittest.TestCase):
    def test_the_token_may_come_from_a_windows_file_or_the_variable_and_is_needed_only_once(self):
        with Cluster(1, tls=True) as cluster:
            token = cluster.join_token_file.read_text().strip()
            cluster.join_token_file.write_bytes(f"\ufeff{token}\r\n".encode())
            from_file = cluster.add(2).start()
            from_variable = cluster.add(3)
            from_variable.origin = ("--join", cluster["n1"].peer)
            from_variable.variables["RINGKV_JOIN_TOKEN"] = token
            from_variable.start()

            cluster.join_token_file.unlink()
            self.assertEqual(from_file.end(), DONE)
            from_file.start()
            cluster.wait_all_up()
            for node in cluster.live():
                self.assertNotIn(token.split(".")[-1], node.err())


class ReachableAddress(unittest.TestCase):
    """The HTTP port on 0.0.0.0 stands for any address that other machines can reach."""

    def node(self, *flags):
        node = self.enterContext(Node(*flags))
        self.assertEqual(node.end(), DONE)
        node.flags = ()
        return node

    def test_a_node_of_a_cluster_that_requires_tls_needs_no_flag_for_it(self):
        node = self.node("--tls").start("--http", "0.0.0.0:0")
        self.assertNotIn("--insecure-network", node.err())
        self.assertEqual(node.end(), DONE)
        node.start("--insecure-network")
        wait_until(lambda: "--insecure-network has no effect" in node.err(), "the warning")
        self.assertNotEqual(node.kvctl("put", "k", "v").returncode, DONE)

    def test_a_key_is_not_enough_while_the_cluster_admits_plain_clients(self):
        node = self.node()
        code, said = node.refused("--http", "0.0.0.0:0")
        self.assertEqual(code, WRONG_USE)
        self.assertRegex(said, "--tls.*--insecure-network")

        for mode in ("off", "optional"):
            code, said = node.refused("--http", "0.0.0.0:0", "--tls")
            self.assertEqual(code, WRONG_USE, mode)
            self.assertIn("--insecure-network", said)
            node.start("--tls", "--insecure-network")
            if mode == "off":
                self.assertEqual(node.kvctl("tls", "enable").returncode, DONE)
            self.assertEqual(node.end(), DONE)
        self.assertNotIn("has no effect", node.err())


class ExistingCluster(unittest.TestCase):
    def test_a_setting_that_asks_for_tls_opens_no_plain_port_on_loopback(self):
        node = self.enterContext(Node())
        self.assertEqual(node.end(), DONE)
        for flags, token in ((("--tls",), ""), (("--join-token-file", "deleted.token"), ""), ((), MADE_UP_TOKEN)):
            with self.subTest(flags=flags):
                node.variables["RINGKV_JOIN_TOKEN"] = token
                code, said = node.refused(*flags)
                self.assertEqual(code, WRONG_USE)
                self.assertRegex(said, "TLS mode is off.*--insecure-network.*`kvctl tls require`")

    def test_an_audit_setting_needs_no_tls(self):
        with Node("--audit-data") as node:
            self.assertEqual(node.kvctl("put", "card", "4111").returncode, DONE)
            self.assertEqual(node.end(), DONE)
            self.assertRegex((node.data / "audit.log").read_text(), '"who":"anonymous".*"action":"put".*card')


class HangUp(unittest.TestCase):
    def test_it_reopens_the_audit_log(self):
        with Node("--tls") as node:
            log = node.data / "audit.log"
            wait_until(log.exists, "the audit log")
            log.rename(node.directory / "audit.old")
            node.process.send_signal(signal.SIGHUP)
            wait_until(log.exists, "a new audit log")
            self.assertEqual(kvctl("--data", node.data, "token", "create", "late", "--role", "read").returncode, DONE)
            wait_until(lambda: "late" in log.read_text(), "the entry")


if __name__ == "__main__":
    unittest.main()
