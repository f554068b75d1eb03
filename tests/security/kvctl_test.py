"""kvctl and kvbench against clusters with TLS: ways to log in, the verbs for tokens and TLS, and bad files."""
import json
import pathlib
import re
import tempfile
import unittest

from processes import DONE, FAILED, FORBIDDEN, NOT_FOUND, UNKNOWN, WRONG_USE, Cluster, Node, kvctl, run, wait_until
from support import Pki


class KvctlCase(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="ringkv-test-")))

    def file(self, name, content):
        path = self.folder / name
        path.write_bytes(content if isinstance(content, bytes) else content.encode())
        return path

    def done(self, answer):
        self.assertEqual(answer.returncode, DONE, answer.stderr)
        return answer.stdout.decode()

    def refused(self, answer, code, *words):
        self.assertEqual(answer.returncode, code, answer.stderr)
        for word in words:
            self.assertIn(str(word), answer.stderr.decode())


class Secured(KvctlCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(3, flags=("--anti-entropy-interval", "1s"), tls=True))
        cls.node = cls.cluster["n1"]
        for words in (("wait", "joined"), ("bucket", "create", "carts")):
            assert cls.node.kvctl(*words).returncode == DONE

    def credentials(self, name, *roles):
        path = self.folder / f"{name}.json"
        self.done(self.node.kvctl("token", "create", name, "--role", *roles, "--out", path))
        for node in self.cluster.live():
            wait_until(lambda: kvctl("--credentials", path, "--node", node.address, "whoami").returncode == DONE,
                       f"{node.name} to know the token")
        return path

    def who(self, *flags, **variables):
        environment = {f"RINGKV_{name}": str(value) for name, value in variables.items()}
        return json.loads(self.done(run("kvctl", "--json", "whoami", *flags, env=environment)))["name"]

    def test_flags_win_over_variables_and_single_parts_over_a_credentials_file(self):
        path = self.credentials("other", "read")
        token = json.loads(path.read_text())["token"]
        token_file, admin, ca = self.file("token", token), self.cluster.credentials, self.cluster.ca_file

        self.assertEqual(self.who(CREDENTIALS=path), "other")
        self.assertEqual(self.who("--credentials", path, CREDENTIALS=admin, TOKEN=self.cluster.token), "other")
        self.assertEqual(self.who(CREDENTIALS=admin, TOKEN=token), "other")
        self.assertEqual(self.who("--token-file", token_file, CREDENTIALS=admin, TOKEN=self.cluster.token), "other")
        self.assertEqual(self.who(NODE=self.node.address, CA=ca, TOKEN=token), "other")
        self.assertEqual(self.who("--node", self.node.address, "--ca", ca, "--token-file", token_file), "other")
        self.assertNotEqual(self.who("--data", self.node.data, CREDENTIALS=path, NODE="127.0.0.1:1"), "other")
        self.done(run("kvctl", "--credentials", "/dev/stdin", "whoami", stdin=path.read_bytes()))
        self.refused(run("kvctl", "--node", self.node.address, "--ca", ca, "whoami",
                         env={"RINGKV_CREDENTIALS": str(admin)}), FORBIDDEN, "token")

    def test_the_given_node_wins_over_the_files_nodes(self):
        stale = {**json.loads(self.cluster.credentials.read_text()), "nodes": ["127.0.0.1:1"]}
        path = self.file("stale.json", json.dumps(stale))
        self.assertEqual(self.who("--credentials", path, "--node", self.node.address), "admin")
        self.assertEqual(self.who("--credentials", path, NODE=self.node.address), "admin")

    def test_contradicting_flags_are_refused(self):
        self.refused(kvctl("--data", self.node.data, "--node", self.node.address, "whoami"), WRONG_USE, "--node")
        self.refused(kvctl("--data", self.node.data, "--ca", self.cluster.ca_file, "whoami"), WRONG_USE, "--ca")
        self.refused(kvctl("--data", self.folder, "whoami"), WRONG_USE, self.folder)
        self.refused(kvctl("--credentials", "", "whoami"), WRONG_USE, "empty")
        self.refused(run("kvctl", "--node", self.node.address, "whoami", env={"RINGKV_TOKEN": self.cluster.token}),
                     WRONG_USE, "RINGKV_TOKEN needs --ca")

    def test_a_refused_login_ends_even_a_long_wait(self):
        nodes = ("--node", ",".join(node.address for node in self.cluster.live()))
        wrong = self.file("token", self.cluster.token[:-64] + "0" * 64)
        with Pki() as pki:
            for flags, cause in (((), "TLS"), (("--ca", self.cluster.ca_file, "--token-file", wrong), "token"),
                                 (("--ca", pki.root().file), "certificate")):
                self.refused(kvctl(*nodes, *flags, "wait", "joined", "--timeout", "1h"), FORBIDDEN, cause)
        self.refused(kvctl("--credentials", self.credentials("waiter", "read"), "wait", "joined", "--timeout", "1h"),
                     FORBIDDEN, "monitor")

    def test_every_verb_for_keys_needs_only_a_role_for_its_bucket(self):
        writer = ("--credentials", self.credentials("writer", "write:carts"), "--bucket", "carts")
        reader = ("--credentials", self.credentials("reader", "read:carts"), "--bucket", "carts")
        self.done(kvctl(*writer, "put", "a:1", "milk", "--w", "all"))
        self.assertEqual(self.done(kvctl(*reader, "get", "a:1", "--r", "all")).strip(), "milk")
        self.assertEqual(self.done(kvctl(*reader, "scan")), "a:1\n")
        for words in (("exists", "a:1", "--r", "quorum"), ("explain", "a:1"), ("local-get", "n2", "a:1")):
            self.done(kvctl(*reader, *words))
        dump = self.file("dump", self.done(kvctl(*reader, "dump")))
        for words, stdin in ((("del", "a:1"), b""), (("del", "--prefix", "a:", "--yes"), b""),
                             (("del", "--stdin"), b"a:1\n")):
            self.done(kvctl(*writer, *words, "--w", "all", stdin=stdin))
            self.assertEqual(kvctl(*reader, "get", "a:1").returncode, NOT_FOUND)
            self.done(kvctl(*writer, "load", dump))
            self.done(kvctl(*reader, "get", "a:1"))
        audit = "".join((node.data / "audit.log").read_text() for node in self.cluster.live())
        self.assertEqual([line for line in audit.splitlines() if "needs the role" in line
                          and json.loads(line)["who"] in ("reader", "writer")], [])

        self.refused(kvctl(*reader, "put", "a:1", "eggs"), FORBIDDEN, "reader", "carts")
        self.refused(kvctl(*reader, "load", dump), FORBIDDEN, "reader")
        self.refused(kvctl(*writer[:2], "dump"), FORBIDDEN, "writer")

    def test_the_verbs_that_watch_need_only_monitor(self):
        path = self.credentials("watcher", "monitor")
        for verb in ("status", "health", "ring --owners", "stats n2", "hints", "lag", "transfers", "plan show",
                     "bucket list", "tls status", "tls ca", "wait joined", "wait hints-drained", "wait converged"):
            with self.subTest(verb):
                self.done(kvctl("--credentials", path, *verb.split()))
        self.refused(kvctl("--credentials", path, "token", "list"), FORBIDDEN, "admin")

    def test_faults_reach_each_member_with_the_credentials(self):
        self.done(self.node.kvctl("fault", "delay", "n2", "n3", "1"))
        self.done(self.node.kvctl("fault", "heal"))
        self.refused(kvctl("--data", self.node.data, "fault", "heal"), FORBIDDEN, "n2", "--credentials")

    def test_a_token_is_printed_listed_and_revoked(self):
        token = self.done(self.node.kvctl("token", "create", "--role", "read,monitor", "short", "--ttl", "1h"))
        self.assertRegex(token, r"\Arkt1\.[0-9a-f]{16}\.[0-9a-f]{64}\n\Z")
        listed = self.done(self.node.kvctl("token", "list"))
        self.assertRegex(listed, rf"short +{token.split('.')[1]} +read, monitor ")
        self.assertNotIn(token[-65:-1], listed)
        login = ("--token-file", self.file("token", token))
        self.assertRegex(self.done(self.node.kvctl(*login, "whoami")), r"name: +short\nroles: +read, monitor\n")
        receipt = json.loads(self.done(self.node.kvctl("--json", "put", "k", "v")))

        self.assertEqual(self.node.json("token", "revoke", "short"), {"unconfirmed": []})
        self.refused(self.node.kvctl(*login, "whoami"), FORBIDDEN)
        self.refused(self.node.kvctl(*login, "put", "k", "v", "--op-id", receipt["operation_id"]), UNKNOWN)
        self.refused(self.node.kvctl("token", "revoke", "short"), NOT_FOUND, "short")

    def test_a_role_for_a_missing_bucket_gets_a_warning(self):
        answer = self.node.kvctl("token", "create", "typo", "--role", "read:cart,write:cart,write:carts,read:*,read")
        self.assertRegex(self.done(answer), r"\Arkt1\.\S+\n\Z")
        self.assertEqual(re.findall(r"warning: there is no bucket (.*?);", answer.stderr.decode()),
                         ["cart (did you mean carts?)"])

    def test_wait_joined_counts_the_members(self):
        self.done(self.node.kvctl("wait", "joined", "--members", "3"))
        self.refused(self.node.kvctl("wait", "joined", "--members", "4", "--timeout", "2s"), NOT_FOUND,
                     "the ring has 3 of 4 members")
        for count in ("0", "-1", "1001", "4294967297", "3x", ""):
            self.refused(self.node.kvctl("wait", "joined", "--members", count), WRONG_USE, "--members")

    def test_no_token_is_made_unless_its_file_can_be_written(self):
        def create(*flags):
            return self.node.kvctl("token", "create", "filed", "--role", "read", "--out", *flags)

        kept = self.file("kept.json", "precious")
        self.refused(create(kept), WRONG_USE, kept, "--overwrite")
        self.refused(create(self.folder / "missing/file"), WRONG_USE, "No such file")
        self.refused(create(self.folder, "--overwrite"), WRONG_USE, "not a regular file")
        self.refused(create(kept, "--overwrite", "--role", "root"), WRONG_USE, "no role")
        self.assertEqual(kept.read_text(), "precious")
        self.assertNotIn("filed", self.done(self.node.kvctl("token", "list")))

        self.assertEqual(self.done(create(kept, "--overwrite")), "")
        self.assertEqual(kept.stat().st_mode & 0o777, 0o600)
        self.assertEqual(list(self.folder.iterdir()), [kept])
        self.assertCountEqual(json.loads(kept.read_text())["nodes"], [node.address for node in self.cluster.live()])

    def test_a_join_token_is_printed_listed_and_revoked(self):
        token = self.done(self.node.kvctl("join-token", "create", "--ttl", "5m"))
        self.assertRegex(token, r"\Arkj1\.[0-9a-f]{64}\.[0-9a-f]{16}\.[0-9a-f]{64}\n\Z")
        number = token.split(".")[2]
        self.assertIn(number, self.done(self.node.kvctl("join-token", "list")))
        self.done(self.node.kvctl("join-token", "revoke", number))
        self.assertNotIn(number, self.done(self.node.kvctl("--json", "join-token", "list")))

    def test_files_from_windows_are_read(self):
        credentials = json.dumps(json.loads(self.cluster.credentials.read_text()), indent=2)
        for encoding in ("utf-8-sig", "utf-16"):
            def saved(name, text):
                return self.file(name, (text + "\n").replace("\n", "\r\n").encode(encoding))

            self.assertEqual(self.who("--credentials", saved("credentials", credentials)), "admin")
            self.assertEqual(self.who("--node", self.node.address, "--token-file", saved("token", self.cluster.token),
                                      "--ca", saved("ca", self.cluster.ca_file.read_text())), "admin")

    def test_a_bad_file_is_named_with_its_fault_and_no_secret(self):
        text, ca, token = self.cluster.credentials.read_text(), self.cluster.ca_file.read_text(), self.cluster.token

        def changed(**fields):
            return json.dumps({**json.loads(text), **fields})

        cases = [("--credentials", text[:-4], "cut off"), ("--credentials", text + "x", "not valid JSON (line 2)"),
                 ("--credentials", token, "only a token"), ("--credentials", "[" * 100_000, "cut off"),
                 ("--credentials", changed(ca=None), "no `ca`"), ("--credentials", changed(ca=token), "no PEM"),
                 ("--credentials", changed(token=token[:-1]), "cut off"),
                 ("--credentials", changed(nodes=[token]), "entry 1 of `nodes`"),
                 ("--credentials", changed(nodes="h:1"), "list of strings"),
                 ("--ca", text, "holds JSON"), ("--ca", token, "no PEM"), ("--ca", ca[:200], "certificate"),
                 ("--token-file", text, "holds JSON"), ("--token-file", token * 2, "damaged"),
                 ("--token-file", self.cluster.join_token_file.read_text(), "join token")]
        flags = ("--credentials", "--ca", "--token-file")
        cases += [(flag, *case) for flag in flags for case in (("\n", "empty"), (token * 20_000, "larger than 1 MiB"))]
        for flag, content, fault in cases:
            with self.subTest(flag=flag, fault=fault):
                answer = self.node.kvctl(flag, self.file("bad", content), "whoami")
                self.refused(answer, WRONG_USE, self.folder / "bad", fault)
                self.assertNotIn(token[-60:-30], answer.stderr.decode())
        for flag in flags:
            self.refused(self.node.kvctl(flag, self.folder / "none", "whoami"), WRONG_USE, "none", "No such file")
            self.refused(self.node.kvctl(flag, self.folder, "whoami"), WRONG_USE, "Is a directory")

    def test_a_token_that_is_typed_in_the_wrong_place_is_not_repeated(self):
        token = self.cluster.token
        for words in (("--token-file", token, "whoami"), ("--credentials", token, "whoami"), ("token", "revoke", token),
                      ("--token", token, "whoami"), (f"--token={token}", "whoami"), ("join-token", "revoke", token),
                      ("whoami", token)):
            answer = self.node.kvctl(*words)
            self.refused(answer, WRONG_USE)
            self.assertNotIn(token[-60:-30], answer.stderr.decode())

    def test_kvbench_takes_the_same_credentials(self):
        load = ("--keys", "10", "--duration", "100ms", "--connections", "1", "--depth", "1", "--json")
        path = self.credentials("bench", "write")
        figures = json.loads(self.done(run("kvbench", "--credentials", path, "--w", "all", *load)))
        self.assertEqual((figures["errors"], figures["w"]), (0, 3))
        self.assertIn(b"FORBIDDEN", run("kvbench", "--node", self.node.address, *load).stderr)
        for flags in (("--http", "https://127.0.0.1:1"), ("--http", "127.0.0.1:1", "--credentials", path)):
            self.refused(run("kvbench", *flags), WRONG_USE, "without TLS")


class MemberDown(KvctlCase):
    def test_a_revocation_fails_unless_every_member_confirms_it(self):
        with Cluster(3, tls=True) as cluster:
            n1 = cluster["n1"]
            for name in ("first", "second"):
                self.done(n1.kvctl("token", "create", name, "--role", "read"))
            join_token_id = self.done(n1.kvctl("join-token", "create")).split(".")[2]
            cluster["n3"].end()
            cluster.wait_for({"n1": "up", "n2": "up", "n3": "down"})

            for words in (("token", "revoke", "first"), ("join-token", "revoke", join_token_id)):
                answer = n1.kvctl(*words)
                self.assertEqual(answer.returncode, FAILED, answer.stderr)
                self.assertRegex(answer.stderr, rb"(?s)is revoked.*no confirmation from n3.*--no-strict")
            self.done(n1.kvctl("token", "revoke", "second", "--no-strict"))
            self.assertNotRegex(self.done(n1.kvctl("token", "list")), "first|second")


class Steps(KvctlCase):
    def test_a_node_goes_from_plain_to_required_and_rotates_its_ca(self):
        node = self.enterContext(Node())
        local = ("--data", node.data)
        self.done(kvctl(*local, "put", "k", "v"))
        self.assertRegex(self.done(node.kvctl("tls", "status")), r"mode: off\n(.|\n)*n1 +no key")
        with Pki() as pki:
            self.refused(node.kvctl("--ca", pki.root().file, "get", "k"), FORBIDDEN, "TLS")
        node.end()
        self.refused(kvctl(*local, "status"), FAILED, "is it running?")
        node.start("--tls", "--insecure-network")

        enabled = self.done(node.kvctl("tls", "enable"))
        self.assertIn("mode: optional", enabled)
        self.assertIn(re.search(r"n1 +([0-9a-f]{64}) ", enabled)[1], node.err())
        self.done(node.kvctl("token", "create", "shop", "--role", "write", "--out", self.folder / "shop.json"))
        self.done(node.kvctl("get", "k"))
        early = node.kvctl("tls", "require")
        self.assertNotEqual(early.returncode, DONE)
        self.assertRegex(early.stderr.decode(), r"(?s)shop.*--force")
        self.assertRegex(self.done(node.kvctl("tls", "require", "--force")), r"(?s)shop.*mode: required")
        self.refused(node.kvctl("get", "k"), FORBIDDEN, "TLS")
        self.done(kvctl("--credentials", self.folder / "shop.json", "get", "k"))

        self.assertIn("a rotation is under way", self.done(kvctl(*local, "tls", "rotate-ca")))
        self.assertEqual(json.loads(self.done(kvctl(*local, "--json", "tls", "ca")))["ca"].count("BEGIN"), 2)
        self.assertFalse(json.loads(self.done(kvctl(*local, "--json", "tls", "rotate-ca", "--finish")))["rotating"])


if __name__ == "__main__":
    unittest.main()
