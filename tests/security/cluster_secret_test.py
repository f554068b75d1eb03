"""`kvctl secret create`, and clusters of equal nodes that are founded from its files."""
import base64
import itertools
import json
import pathlib
import re
import shutil
import signal
import stat
import tempfile
import time
import unittest

from checks import SecurityCase, local, stop, succeed, tls_status
from processes import (FAILED, FORBIDDEN, LONG, WRONG_USE, Node, dump, free_ports, kvctl, load, run, statistic,
                       wait_converged, wait_until)
from support import Load, http_request, kvctl_turn, tls_context

FILES = ["cluster.secret", "ca.crt", "admin.token", "monitor.token", "backup.token"]
PAIRS = [(f"key{number}", f"value{number}") for number in range(50)]
GIVES_UP_SOON = ("--join-timeout", "500ms", "--bootstrap-timeout", "500ms")
UNPROVED = "has not proved that it has the same cluster secret"


def pem_blocks(file, kind):
    return re.findall(rf"-----BEGIN {kind}-----\n(.*?)\n-----END", file.read_text(), re.DOTALL)


def forms_of_keys(file):
    """Returns each private key of a secret as its raw number, and as the line of PEM that holds most of it."""
    forms = []
    for block in pem_blocks(file, "PRIVATE KEY"):
        number = re.search(rb"\x02\x01\x01\x04\x20(.{32})", base64.b64decode(block), re.DOTALL)[1]
        forms += [number, number.hex().encode(), block.splitlines()[1].encode()]
    assert forms
    return forms


def contents(directory):
    return {file.name: file.read_bytes() for file in directory.iterdir()}


class EqualNode(Node):
    """A node with a copy of the secret of its own. Its kvctl logs in with the files of the secret's directory."""

    def __init__(self, secret, *flags, **settings):
        super().__init__(*flags, http=True, **settings)
        self.secret = secret
        self.secret_file = self.directory / "cluster.secret"
        self.variables["RINGKV_CLUSTER_SECRET_FILE"] = str(self.secret_file)
        self.give(secret)

    def give(self, secret):
        shutil.copy(secret / "cluster.secret", self.directory / "draft")
        (self.directory / "draft").rename(self.secret_file)

    def reread(self, secret):
        times = self.err().count("reread the cluster secret")
        self.give(secret)
        self.process.send_signal(signal.SIGHUP)
        wait_until(lambda: self.err().count("reread the cluster secret") > times, f"{self.name} to reread the secret")

    def wipe(self):
        self.end(signal.SIGKILL)
        shutil.rmtree(self.data)

    def login(self, token="admin"):
        return "--node", self.address, "--ca", self.secret / "ca.crt", "--token-file", self.secret / f"{token}.token"

    def kvctl(self, *words, token="admin", **settings):
        return kvctl(*self.login(token), *words, **settings)


class SecretCase(SecurityCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="ringkv-test-")))
        self.secret = self.new_secret("secret")

    def new_secret(self, name):
        succeed(kvctl("secret", "create", "--out", self.folder / name))
        return self.folder / name

    def change_secret(self, flag):
        succeed(kvctl("secret", "create", "--out", self.secret, flag))

    def kept(self, node):
        self.addCleanup(node.__exit__)
        return node

    def node(self, name, *origin, secret=None, **settings):
        """Returns a node that is not started."""
        peer, client = free_ports(2)
        return self.kept(EqualNode(secret or self.secret, "--partitions", "16", name=name, origin=origin,
                                   **{"peer": peer, "client": client, **settings}))

    def equal_nodes(self, count=3):
        """Returns nodes that differ only in their names and addresses. They are not started."""
        ports = free_ports(count)
        origin = ("--bootstrap-expect", str(count), "--join", ",".join(f"127.0.0.1:{port}" for port in ports))
        return [self.node(f"n{number}", *origin, peer=port) for number, port in enumerate(ports, 1)]

    def cluster(self):
        nodes = [node.launch() for node in self.equal_nodes()]
        self.assert_one_cluster(nodes)
        return nodes

    def assert_one_cluster(self, nodes):
        for node in nodes:
            node.wait_ready()
        succeed(nodes[0].kvctl("wait", "joined", "--members", str(len(nodes)), "--timeout", "50s"))
        self.assertEqual(len({node.identity()["cluster"] for node in nodes}), 1)
        status = tls_status(nodes[-1])
        self.assertEqual(status["mode"], "required")
        self.assertCountEqual([member["name"] for member in status["members"]], [node.name for node in nodes])

    def assert_has_no_cluster(self, node):
        self.assertEqual(node.out(), b"")
        if (node.data / "IDENTITY").exists():
            self.assertNotEqual(node.identity().get("founded"), "yes")

    def assert_not_admitted(self, node, pattern, code=FAILED):
        self.assert_start_refused(node, pattern, *GIVES_UP_SOON, code=code)
        self.assert_has_no_cluster(node)

    def assert_keys_are_not_stored(self, nodes, forms):
        for node in nodes:
            self.assertFalse((node.data / "tls/ca.key").exists())
            files = [file for file in node.directory.rglob("*") if file.is_file()]
            holders = [file for file in files if any(form in file.read_bytes() for form in forms)]
            self.assertEqual(holders, [node.secret_file])


class Files(SecretCase):
    def test_the_files_are_private_and_the_output_has_no_secret(self):
        for name, flags in (("plain", ()), ("json", ("--json",))):
            directory = self.folder / name / "secret"
            # A pod has these variables before the files exist.
            answer = run("kvctl", "secret", "create", "--out", directory, *flags,
                         env={"RINGKV_CA": str(directory / "ca.crt"), "RINGKV_NODE": f"127.0.0.1:{free_ports(1)[0]}"})
            printed = succeed(answer)
            self.assertEqual({file.name: stat.S_IMODE(file.stat().st_mode) for file in directory.iterdir()},
                             dict.fromkeys(FILES, 0o600))
            self.assertEqual(stat.S_IMODE(directory.stat().st_mode), 0o700)
            said = answer.stdout + answer.stderr
            self.assertIn(f"--cluster-secret-file {directory}/cluster.secret".encode(), said)
            self.assertNotRegex(said, rb"rkt1\.|PRIVATE KEY")
            self.assertEqual(json.loads(printed)["files"] if flags else printed, FILES if flags else "")
            for file in directory.glob("*.token"):
                self.assertRegex(file.read_text(), r"\Arkt1\.\S+\Z")
                self.assertNotIn(file.read_text().rpartition(".")[2], (directory / "cluster.secret").read_text())

    def test_append_and_prune_change_only_the_cas(self):
        before = contents(self.secret)
        for count in (2, 3, 4):
            self.change_secret("--append")
            certificates = pem_blocks(self.secret / "ca.crt", "CERTIFICATE")
            self.assertEqual(len(set(certificates)), count)
            self.assertEqual(pem_blocks(self.secret / "cluster.secret", "CERTIFICATE"), certificates)
        self.assert_refused(kvctl("secret", "create", "--out", self.secret, "--append"), "limit.*--prune", WRONG_USE)
        self.change_secret("--prune")
        for file in ("ca.crt", "cluster.secret"):
            self.assertEqual(pem_blocks(self.secret / file, "CERTIFICATE"), certificates[-1:])
        self.assertEqual({name for name, text in contents(self.secret).items() if text != before[name]},
                         {"ca.crt", "cluster.secret"})

    def test_wrong_uses_change_nothing(self):
        before = contents(self.secret)
        for words, pattern in (((), "--out is required"), (("--out", ""), "empty"),
                               (("--out", self.secret), "exists already"),
                               (("--out", self.secret / "ca.crt"), "ca.crt is not a directory"),
                               (("--out", self.secret, "--append", "--prune"), "only one"),
                               (("--out", self.folder / "none", "--append"), "none/cluster.secret: No such file"),
                               (("--out", self.folder / "none", "--prune"), "none/cluster.secret: No such file")):
            with self.subTest(words):
                self.assert_refused(kvctl("secret", "create", *words), pattern, WRONG_USE)
        self.assertEqual(contents(self.secret), before)
        self.assertFalse((self.folder / "none").exists())

    def test_a_failed_attempt_leaves_no_file_that_blocks_the_next(self):
        directory = self.folder / "new"
        (directory / "cluster.secret.new").mkdir(parents=True)
        self.assert_refused(kvctl("secret", "create", "--out", directory), "cluster.secret.new", FAILED)
        (directory / "cluster.secret.new").rmdir()
        self.assertCountEqual(contents(self.new_secret("new")), FILES)


class Starts(SecretCase):
    def test_the_setting_is_a_flag_a_variable_and_a_key(self):
        (self.folder / "config").write_text('cluster-secret-file = "/a/b"\n')
        for answer in (run("kvnode", "--print-config", "--cluster-secret-file", "/a/b"),
                       run("kvnode", "--print-config", env={"RINGKV_CLUSTER_SECRET_FILE": "/a/b"}),
                       run("kvnode", "--print-config", "--config", self.folder / "config")):
            self.assertIn("\ncluster-secret-file = '/a/b'\n", succeed(answer))

    def test_a_secret_in_place_of_a_path_is_not_printed(self):
        text = (self.secret / "cluster.secret").read_text()
        for given in (text, base64.b64encode(text.encode()).decode()):
            answer = run("kvnode", "--print-config", env={"RINGKV_CLUSTER_SECRET_FILE": given})
            self.assert_refused(answer, r"\A[^\n]*give the path of its file\n\Z", WRONG_USE)
            self.assertEqual(answer.stdout, b"")
        token = (self.secret / "admin.token").read_text()
        answer = run("kvctl", "--node", f"127.0.0.1:{free_ports(1)[0]}", "whoami",
                     env={"RINGKV_CA": str(self.secret / "ca.crt"), "RINGKV_TOKEN_FILE": token})
        self.assertEqual(answer.returncode, WRONG_USE)
        self.assertNotIn(token.rpartition(".")[2].encode(), answer.stderr)

    def test_a_file_that_cannot_be_used_stops_the_start(self):
        node = self.node("n1", "--bootstrap")
        text = node.secret_file.read_text()
        own_key, other_key = (pem_blocks(secret / "cluster.secret", "PRIVATE KEY")[0]
                              for secret in (self.secret, self.new_secret("other")))
        for damaged, pattern in (("", "is not the cluster.secret"),
                                 ((self.secret / "ca.crt").read_text(), "is not the cluster.secret"),
                                 (text.replace("secret 1", "secret 2"), "format"),
                                 (text.replace("secret 1", "secret 1\x1b[0m"), "damaged"),
                                 (text.replace("token admin", "token root"), "damaged"),
                                 (text.replace(own_key, other_key), "damaged"),
                                 (text[:-60], "damaged|private key")):
            with self.subTest(pattern):
                node.secret_file.write_text(damaged)
                said = self.assert_start_refused(node, pattern, code=WRONG_USE)
                self.assertIn(str(node.secret_file), said)
        node.secret_file.write_text(text)
        node.secret_file.chmod(0o644)
        self.assert_start_refused(node, "other users can read.*chmod", code=WRONG_USE)
        node.secret_file.unlink()
        self.assert_start_refused(node, "--cluster-secret-file.*No such file", code=WRONG_USE)
        self.assert_has_no_cluster(node)

        # Kubernetes lets the pod's group read the file, and an editor may have changed its line ends.
        node.secret_file.write_text("\ufeff" + text.replace("\n", "\r\n"))
        node.secret_file.chmod(0o440)
        succeed(node.start().kvctl("whoami"))

    def test_one_node_founds_and_another_joins_and_every_start_needs_the_file(self):
        first = self.node("n1", "--bootstrap", "--replicas", "2").start()
        second = self.node("n2", "--join", first.peer)
        self.assert_start_refused(second, "--bootstrap creates.*--join joins", "--bootstrap", code=WRONG_USE)
        self.assert_one_cluster([first, second.launch()])
        self.assertFalse((first.data / "join.token").exists())
        self.assert_refused(first.kvctl("join-token", "create"), "no join tokens", WRONG_USE)

        stop(second)
        self.assert_start_refused(second, "every start needs --cluster-secret-file", "--cluster-secret-file", "",
                                  code=WRONG_USE)
        second.give(self.new_secret("other"))
        second.start()
        self.assertRegex(" ".join(tls_status(first)["warnings"]), "n2 has a cluster secret that lacks a CA")
        second.reread(self.secret)
        self.assertEqual(tls_status(first)["warnings"], [])

    def test_a_cluster_that_was_founded_otherwise_takes_no_secret(self):
        for flags in (("--tls",), ()):
            with self.subTest(flags):
                member = self.kept(Node(*flags, peer=free_ports(1)[0])).start()
                self.assert_not_admitted(self.node("n2", "--join", member.peer), f"{UNPROVED}|TLS")
                stop(member)
                self.assert_start_refused(member, "not founded from a cluster secret", "--cluster-secret-file",
                                          self.secret / "cluster.secret", code=WRONG_USE)
                succeed(local(member.start(), "status"))


class Clusters(SecretCase):
    def test_clients_need_only_the_files_of_the_directory(self):
        n1, n2, _ = nodes = self.cluster()
        load(n1, PAIRS)
        self.assert_refused(kvctl("--node", n1.address, "get", "key1"), "TLS")
        variables = {"RINGKV_NODE": n2.address, "RINGKV_CA": str(self.secret / "ca.crt")}
        for name, roles in (("admin", ["admin"]), ("monitor", ["monitor"]), ("backup", ["read:*"])):
            variables["RINGKV_TOKEN_FILE"] = str(self.secret / f"{name}.token")
            caller = json.loads(succeed(run("kvctl", "--json", "whoami", env=variables)))
            self.assertEqual((caller["name"], caller["roles"]), (name, roles))
        variables["RINGKV_TOKEN"] = (self.secret / "admin.token").read_text()
        self.assertEqual(json.loads(succeed(run("kvctl", "--json", "whoami", env=variables)))["name"], "admin")

        succeed(n1.kvctl("bucket", "create", "carts"))
        succeed(n1.kvctl("--bucket", "carts", "put", "cart", "socks"))
        succeed(n1.kvctl("backup", "create", self.folder / "backups", "--keep", "2", "--moment", "require",
                         token="backup"))
        self.assertIn(f"{len(PAIRS) + 1} keys", succeed(kvctl("backup", "verify", self.folder / "backups")))
        self.assert_refused(n1.kvctl("put", "key1", "other", token="backup"), "write")
        self.assert_refused(n1.kvctl("get", "key1", token="monitor"), "read")
        for token, expected in (((self.secret / "monitor.token").read_text(), 200), (None, 401)):
            status, body = http_request(n1.url, "GET", "/metrics", token=token,
                                        context=tls_context(ca=self.secret / "ca.crt"))
            self.assertEqual((status, b"# TYPE ringkv_" in body), (expected, expected == 200))
        self.assert_keys_are_not_stored(nodes, forms_of_keys(self.secret / "cluster.secret"))

    @unittest.skipUnless(LONG, "for --long")
    def test_nodes_may_start_in_any_order(self):
        for order in itertools.permutations(range(3)):
            with self.subTest(order):
                nodes = self.equal_nodes()
                for position in order[:-1]:
                    node = nodes[position].launch()
                    self.assert_logged(node, "waits to found or join")
                    self.assert_has_no_cluster(node)
                nodes[order[-1]].launch()
                self.assert_one_cluster(nodes)
                for node in nodes:
                    node.end(signal.SIGKILL)

    def test_a_wiped_node_rejoins_also_at_another_port(self):
        n1, n2, n3 = nodes = self.cluster()
        load(n1, PAIRS)
        at_the_same_port = [(n1, n2, None)] if LONG else []
        for wiped, witness, port in (*at_the_same_port, (n3, n1, free_ports(1)[0])):
            wait_converged(witness)
            disk = wiped.identity()["disk"]
            wiped.wipe()
            if port:
                wiped.peer = f"127.0.0.1:{port}"
            wiped.start()
            self.assert_one_cluster(nodes)
            self.assertNotEqual(wiped.identity()["disk"], disk)
            wait_until(lambda: statistic(witness, wiped, "store.keys") == len(PAIRS), "the keys to come back")
        self.assertEqual(dump(n3), {key: {value} for key, value in PAIRS})
        self.assertEqual(tls_status(n2)["warnings"], [])
        self.assert_keys_are_not_stored(nodes, forms_of_keys(self.secret / "cluster.secret"))

    def test_a_wiped_member_with_a_wrong_secret_is_told_so_and_rejoins_with_the_right_one(self):
        *_, n3 = nodes = self.cluster()
        n3.wipe()
        n3.give(self.new_secret("other"))
        n3.launch()
        self.assert_logged(n3, "expects its member n3 .* refuses: .*give it the members' cluster.secret")

        n3.give(self.secret)
        self.assert_one_cluster(nodes)

    def test_a_node_without_the_secret_is_refused_and_founds_nothing(self):
        member = self.node("n1", "--bootstrap").start()
        other = self.new_secret("other")
        with Node("--tls") as foreign:
            shutil.copy(foreign.data / "join.token", self.folder)
        token = ("--join-token-file", self.folder / "join.token")
        # With --bootstrap-expect, a node keeps waiting for another answer.
        for expect, code in (((), FORBIDDEN), (("--bootstrap-expect", "2"), FAILED)):
            with self.subTest(expect):
                origin = (*expect, "--join", member.peer)
                self.assert_not_admitted(self.node("n2", *origin, secret=other), "secret")
                self.assert_not_admitted(self.kept(Node(name="n2", origin=origin)), "--cluster-secret-file", code)
                self.assert_not_admitted(self.kept(Node(*token, name="n2", origin=origin)), "another cluster",
                                         FORBIDDEN)
                self.assert_not_admitted(self.node("n2", *origin, *token), "replaces the join token", WRONG_USE)
        self.assert_one_cluster([member])

    @unittest.skipUnless(LONG, "for --long")
    def test_a_node_with_seeds_of_two_clusters_joins_that_of_its_secret(self):
        secrets = [self.secret, self.new_secret("other")]
        founders = [self.node("n1", "--bootstrap", secret=secret).launch() for secret in secrets]
        seeds = ",".join(founder.wait_ready().peer for founder in founders)
        joiners = [self.node("n2", "--join", seeds, secret=secret).launch() for secret in secrets]
        for pair in zip(founders, joiners):
            self.assert_one_cluster(pair)
        self.assertNotEqual(*(node.identity()["cluster"] for node in joiners))

    @unittest.skipUnless(LONG, "for --long")
    def test_empty_nodes_with_two_secrets_found_nothing_until_they_agree(self):
        *_, n3 = nodes = self.equal_nodes()
        n3.give(self.new_secret("other"))
        for node in nodes:
            node.launch()
        for node in nodes:
            self.assert_logged(node, UNPROVED)
            self.assert_has_no_cluster(node)
        n3.give(self.secret)
        self.assert_one_cluster(nodes)


class Rotation(SecretCase):
    @unittest.skipUnless(LONG, "for --long")
    def test_the_ca_is_replaced_under_load_and_the_old_secret_admits_nobody(self):
        n1, n2, n3 = nodes = self.cluster()
        old = shutil.copytree(self.secret, self.folder / "old")
        self.assert_refused(n1.kvctl("tls", "rotate-ca"), "no newer CA.*--append", WRONG_USE)

        with Load(kvctl_turn(*n2.login()), pause=0.1) as clients:
            self.change_secret("--append")
            forms = forms_of_keys(self.secret / "cluster.secret")
            new = shutil.copytree(self.secret, self.folder / "new")
            succeed(kvctl("secret", "create", "--out", new, "--prune"))
            n1.reread(self.secret)
            n2.reread(self.secret)
            succeed(n1.kvctl("tls", "rotate-ca", "--timeout", "2s"))
            self.assert_refused(n1.kvctl("tls", "rotate-ca", "--finish"), "cluster.secret of n3 lacks", FAILED)
            self.assert_not_admitted(self.node("n4", "--join", n1.peer, secret=new), "secret")

            n3.give(self.secret)  # It gets no signal.
            self.assert_logged(n3, "reread the cluster secret")
            succeed(n1.kvctl("tls", "rotate-ca", "--finish"))
            clients.wait_for_more(2)
            self.change_secret("--prune")
            for node in nodes:
                node.reread(self.secret)
            clients.wait_for_more(2)

        self.assertEqual(succeed(n3.kvctl("tls", "ca")), (self.secret / "ca.crt").read_text())
        self.assert_refused(kvctl("--node", n3.address, "--ca", old / "ca.crt", "whoami"), "certificate")
        self.assert_not_admitted(self.node("n4", "--join", n1.peer, secret=old), "secret")
        nodes.append(self.node("n4", "--join", n1.peer).start())
        self.assert_one_cluster(nodes)
        self.assert_keys_are_not_stored(nodes, forms)

    def test_a_rotation_finishes_although_the_secret_was_pruned_too_early(self):
        member = self.node("n1", "--bootstrap").start()
        # A node tells the newer CA by its dates, which count whole seconds.
        next_second = int(time.time()) + 1
        wait_until(lambda: time.time() >= next_second, "the next second")
        self.change_secret("--append")
        self.change_secret("--prune")
        member.reread(self.secret)
        succeed(local(member, "tls", "rotate-ca"))
        succeed(local(member, "tls", "rotate-ca", "--finish"))
        self.assert_one_cluster([member, self.node("n2", "--join", member.peer).launch()])

    @unittest.skipUnless(LONG, "for --long")
    def test_a_running_node_keeps_its_secret_if_the_new_file_is_damaged(self):
        member = self.node("n1", "--bootstrap").start()
        member.secret_file.write_text("ringkv cluster secret 1\n")
        member.process.send_signal(signal.SIGHUP)
        self.assert_logged(member, "cluster.secret is damaged")
        self.assert_one_cluster([member, self.node("n2", "--join", member.peer).launch()])


if __name__ == "__main__":
    unittest.main()
