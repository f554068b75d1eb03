"""kvctl --data and --open on the store of a program."""
import fcntl
import os
import pathlib
import shutil
import subprocess
import unittest

from support import BIN, WAIT_S, TestCase, free_ports, kvctl, ringkv, wait_until


def children_of(pid):
    return pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text().split()


def tcp_sockets_of(pid):
    own = {os.readlink(path) for path in pathlib.Path(f"/proc/{pid}/fd").iterdir()}
    tables = [pathlib.Path("/proc/net", name) for name in ("tcp", "tcp6")]
    rows = [row.split() for table in tables if table.exists() for row in table.read_text().splitlines()[1:]]
    return [row for row in rows if f"socket:[{row[9]}]" in own]


class Kvctl(TestCase):
    def setUp(self):
        super().setUp()
        self.data = self.folder / "data"

    def assert_refuses(self, exit_code, words, *command):
        answer = kvctl(*command)
        self.assertEqual(answer.returncode, exit_code, answer.stderr)
        self.assertRegex(answer.stderr.decode(), words)

    def test_a_store_without_socket_and_port_is_told_both_ways(self):
        with self.open_peer():
            self.assert_refuses(2, "`shared`.*--open", "--data", self.data, "get", "k")
            self.assert_refuses(5, "in use by process.*`shared`", "--open", self.data, "get", "k")
        self.assert_refuses(2, "`shared`.*--open", "--data", self.data, "get", "k")

    def test_a_copy_does_not_lead_to_the_original(self):
        for options in ({"client_address": f"127.0.0.1:{free_ports(1)[0]}"}, {"shared": True}):
            with self.subTest(options), self.open_peer(**options) as db:
                db.put("order", b"paid")
                copy = self.folder / f"copy-{next(iter(options))}"
                subprocess.run(["cp", "-a", self.data, copy], check=True, stderr=subprocess.DEVNULL)
                self.assertNotEqual(kvctl("--data", copy, "del", "order").returncode, 0)
                self.assertEqual(db.get("order").values, [b"paid"])
                self.assertEqual(kvctl("--data", self.data, "get", "order").stdout, b"paid")
                self.assertEqual(kvctl("--open", self.data, "get", "order").stdout, b"paid")

    def test_the_look_at_a_stopped_node_takes_no_lock(self):
        self.open_peer(client_address="127.0.0.1:0").close()
        trace = self.folder / "trace"
        answer = self.run_program("strace", "-f", "-o", trace, "-e", "flock,fcntl", BIN.resolve() / "kvctl", "--data",
                                  "data", "get", "k")
        self.assertEqual(answer.returncode, 3)
        self.assertIn("no node runs in data", answer.stderr)
        self.assertIn("F_OFD_GETLK", trace.read_text())
        self.assertNotRegex(trace.read_text(), "flock|SETLK")

    def test_open_reads_writes_and_backs_up_a_stopped_store(self):
        with self.open_peer(tls=True) as db:
            db.put("greeting", b"hello")
        self.assertEqual(kvctl("--open", self.data, "get", "greeting").stdout, b"hello")
        self.assertEqual(kvctl("--open", self.data, "put", "k", "v").returncode, 0)
        self.assertEqual(kvctl("--open", self.data, "get", "absent").returncode, 1)
        self.assertEqual(kvctl("--open", self.data, "backup", "create", self.folder / "backups").returncode, 0)
        self.assertEqual(self.open_peer().get("k").values, [b"v"])
        with ringkv.open(in_memory=True) as other:
            self.assertEqual(other.restore_backup(self.folder / "backups").written, 2)

    def test_open_has_no_tcp_port_and_its_node_ends_with_kvctl(self):
        self.open_peer().close()
        environment = {**os.environ, "RINGKV_HTTP": "127.0.0.1:0", "RINGKV_CLIENT": "127.0.0.1:0"}
        with subprocess.Popen([BIN / "kvctl", "--open", self.data, "--json", "watch", "k"], stdout=subprocess.PIPE,
                              env=environment) as watch:
            self.addCleanup(watch.kill)
            watch.stdout.readline()
            node, = children_of(watch.pid)
            self.assertEqual(tcp_sockets_of(node), [])
            self.assertEqual(kvctl("--open", self.data, "put", "k", "v").returncode, 0)
            watch.kill()
            watch.wait(WAIT_S)
        with open(self.data / "LOCK") as lock:
            wait_until(lambda: not (self.data / "SOCKET").exists(), "the node closes")
            fcntl.flock(lock, fcntl.LOCK_EX)

    def test_open_creates_no_store(self):
        self.assert_refuses(2, "holds no store", "--open", self.data, "put", "k", "v")
        self.assertFalse(self.data.exists())
        self.data.mkdir()
        self.assert_refuses(2, "holds no store", "--open", self.data, "put", "k", "v")
        self.assertEqual(list(self.data.iterdir()), [])
        self.open_peer().close()
        shutil.rmtree(self.data / "db")
        self.assert_refuses(3, "CURRENT file is gone", "--open", self.data, "put", "k", "v")

    def test_open_refuses_a_member_of_a_larger_cluster(self):
        with self.open_peer(peer_address="127.0.0.1:0") as db:
            with ringkv.open(self.folder / "n2", name="n2", peer_address="127.0.0.1:0", join=db.peer_address):
                db.wait_until_joined(members=2)
        self.assert_refuses(2, "cluster with other members", "--open", self.data, "get", "k")

    def test_open_excludes_other_ways_to_a_node(self):
        for flags in (("--data", "other"), ("--node", "127.0.0.1:1"), ("--ca", "ca.crt")):
            self.assert_refuses(2, "--open", "--open", self.data, *flags, "get", "k")


if __name__ == "__main__":
    unittest.main()
