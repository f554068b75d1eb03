"""After a failed SELECT a connection acts on no other bucket, and a node that doesn't serve says so."""
import os
import signal
import subprocess
import unittest

from connections import Connection, Error
from processes import DONE, NODE_MODULES, ROOT, WAIT_S, Node, dump, free_ports, wait_until

NO_BUCKET = "^ERR .*last SELECT failed"
NAME = "CLIENT SETNAME bucket=names"
IOREDIS = "CLIENT SETINFO LIB-NAME ioredis"
ADVICE = 'connectionName: "bucket=names"'


def create_bucket(node, name):
    answer = node.kvctl("bucket", "create", name)
    assert answer.returncode == DONE, answer.stderr


def run_all(connection, commands):
    return connection.pipeline(command.split() for command in commands.split(";"))


class FailedSelect(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.node = cls.enterClassContext(Node("--resp-cross-key", resp=True))
        create_bucket(cls.node, "db3")
        create_bucket(cls.node, "db5")  # A dropped database stays missing.
        assert cls.node.kvctl("bucket", "drop", "db5", "--yes").returncode == DONE

    def setUp(self):
        self.assertEqual(self.run_all("FLUSHALL; SET k zero; SELECT 3; SET k three"), ["OK"] * 4)

    def run_all(self, commands):
        with Connection(self.node.resp_port) as connection:
            return run_all(connection, commands)

    def assert_untouched(self):
        self.assertEqual(self.run_all("KEYS *; GET k; SELECT 3; KEYS *; GET k"),
                         [[b"k"], b"zero", "OK", [b"k"], b"three"])

    def test_no_command_on_keys_runs(self):
        special = {"scan": "0", "flushdb": "", "flushall": "", "rename": "k other"}
        special |= {name: "return 1 k" for name in ("eval", "eval_ro")}
        special |= {name: f"{'0' * 40} 1 k" for name in ("evalsha", "evalsha_ro")}
        commands = [f"{name.decode()} {special.get(name.decode(), 'k ' * (abs(arity) - 1))}"
                    for name, arity, flags, *_ in self.run_all("COMMAND")[0] if {"readonly", "write"} & set(flags)]
        self.assertGreater(len(commands), 50)
        for command, reply in zip(commands, self.run_all(";".join(["SELECT nosuch", *commands]))[1:]):
            self.assertRegex(str(reply), NO_BUCKET, command)
        self.assert_untouched()

    def test_every_kind_of_failure_takes_the_bucket_away(self):
        for failure in ("SELECT nosuch", "SELECT 16", "SELECT -1", "SELECT 99999999999999999999", "SELECT a/b",
                        "SELECT", "SELECT 3 4", "SELECT 16; HELLO 3; AUTH x", "MULTI; SELECT nosuch; SET k x; EXEC",
                        "MULTI; SELECT 16; SET k x; FLUSHDB; EXEC", "MULTI; SELECT; DISCARD",
                        "MULTI; SELECT 3; NOSUCH; EXEC", "MULTI; NOSUCH; SELECT 3; EXEC", "MULTI; SELECT 3; EXEC now",
                        "SELECT 5; MULTI; GET k; SELECT 3; EXEC", "SELECT 16; MULTI; SET k x; EXEC"):
            for start in "PING", "SELECT 3":
                with self.subTest(failure=failure, start=start):
                    self.assertRegex(str(self.run_all(f"{start}; {failure}; SET k x")[-1]), NO_BUCKET)
        self.assert_untouched()

    def test_the_commands_before_it_in_a_pipeline_keep_their_bucket(self):
        for number, failure in enumerate(("SELECT", "SELECT 16", "SELECT nosuch")):
            replies = self.run_all(f"SELECT 3; {f'INCR n{number};' * 20} {failure}")
            self.assertEqual(replies[1:-1], list(range(1, 21)))

    def test_select_and_reset_give_a_bucket_again(self):
        for commands, expected in (("SELECT nosuch; SELECT 3", b"three"), ("SELECT 3; SELECT 16; RESET", b"zero"),
                                   ("SELECT 16; MULTI; SELECT 3; GET k; EXEC", b"three"),
                                   ("MULTI; SELECT 3; DISCARD", b"zero")):
            self.assertEqual(self.run_all(f"{commands}; GET k")[-1], expected, commands)

    def test_a_missing_name_tells_how_to_create_it(self):
        self.assertRegex(self.run_all("SELECT nosuch")[0], "^ERR .*kvctl bucket create nosuch")

    def test_a_database_can_be_selected_but_does_not_come_back_after_a_drop(self):
        def expect_missing():
            for reply in run_all(connection, "GET k; SET k x; DEL k; RENAME k x; SCAN 0; KEYS *; DBSIZE; FLUSHDB"):
                self.assertRegex(str(reply), "^ERR .*no bucket 'db7'")

        connection = self.enterContext(Connection(self.node.resp_port))
        self.assertEqual(connection.call("SELECT", 7), "OK")
        self.assertEqual(run_all(connection, "GET k; SET k seven; GET k"), [None, "OK", b"seven"])
        answer = self.node.kvctl("bucket", "drop", "db7", "--yes")
        self.assertEqual(answer.returncode, DONE, answer.stderr)
        expect_missing()
        self.assert_untouched()

    def test_nan_is_explained(self):
        with Connection(self.node.resp_port) as connection:
            self.assertIn("takes only a number", str(connection.call("SELECT", "NaN")))

    def test_redis_cli_does_not_flush_the_default_bucket(self):
        for database, error in ("5", "no bucket 'db5'"), ("16", "last SELECT failed"):
            answer = subprocess.run(["redis-cli", "-p", str(self.node.resp_port), "-n", database, "flushdb"],
                                    capture_output=True, text=True, timeout=WAIT_S)
            self.assert_untouched()
            self.assertIn(error, answer.stdout)


class ClientNames(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.node = cls.enterClassContext(Node(resp=True))
        for bucket in "names", "db3":
            create_bucket(cls.node, bucket)
        assert cls.run_all("SET k zero; SELECT 3; SET k three; SELECT names; SET k named") == ["OK"] * 5

    @classmethod
    def run_all(cls, commands):
        with Connection(cls.node.resp_port) as connection:
            return run_all(connection, commands)

    def test_the_name_selects_a_bucket_until_another_is_chosen(self):
        for commands, expected in (
                (NAME, b"named"), ("HELLO 2 SETNAME bucket=names", b"named"),
                ("HELLO 3 SETNAME bucket=names", b"named"), ("HELLO 3 AUTH a b SETNAME bucket=names", b"named"),
                (f"SELECT 3; {NAME}", b"named"), (f"SELECT 16; {NAME}", b"named"), (f"{NAME}; SELECT 3", b"three"),
                (f"{NAME}; CLIENT SETNAME web", b"named"), (f"{NAME}; RESET", b"zero"),
                ("CLIENT SETNAME names", b"zero")):
            self.assertEqual(self.run_all(f"{commands}; GET k")[-1], expected, commands)
        self.assertEqual(self.run_all(f"GET k; GET k; {NAME}; CLIENT GETNAME"),
                         [b"zero", b"zero", "OK", b"bucket=names"])

    def test_database_0_is_the_bucket_of_the_name(self):
        for commands, expected in ((NAME, b"named"), (f"{NAME}; SELECT 3", b"named"), (f"{NAME}; SELECT 16", b"named"),
                                   (f"{NAME}; CLIENT SETNAME web", b"zero"), ("SELECT names", b"zero")):
            self.assertEqual(self.run_all(f"{commands}; SELECT 0; GET k")[-2:], ["OK", expected], commands)
        for reply in self.run_all("CLIENT SETNAME bucket=a/b; SELECT 0; GET k"):
            self.assertRegex(str(reply), "^ERR this connection has no bucket")

    def test_a_missing_bucket_works_once_it_is_created(self):
        with Connection(self.node.resp_port) as connection:
            self.assertEqual(connection.call("CLIENT", "SETNAME", "bucket=later"), "OK")
            self.assertRegex(connection.call("SET", "k", "x"), "^ERR .*no bucket 'later'")
            create_bucket(self.node, "later")
            self.assertIsNone(connection.call("GET", "k"))

    def test_a_refused_name_leaves_no_bucket(self):
        for setter in "CLIENT SETNAME bucket=", "HELLO 2 SETNAME bucket=":
            for commands in (setter, setter + "a/b", setter + "x" * 2000, f"MULTI; {setter}names; EXEC",
                             f"SUBSCRIBE +sdown; {setter}names; UNSUBSCRIBE"):
                with self.subTest(commands[:70]):
                    self.assertRegex(str(self.run_all(f"{commands}; GET k")[-1]), "^ERR this connection has no bucket")

    def test_strict_select_refuses_what_ioredis_would_forget(self):
        for before in "PING", "CLIENT SETNAME bucket=db3", f"{NAME}; CLIENT SETNAME web":
            *_, refusal, read = self.run_all(f"{IOREDIS}; {before}; SELECT names; GET k")
            self.assertRegex(refusal, f"^ERR .*{ADVICE}.*--resp-strict-select=false")
            self.assertRegex(read, NO_BUCKET)

    def test_strict_select_allows_what_lasts(self):
        for commands in (f"{IOREDIS}; SELECT 3", f"{IOREDIS}; {NAME}; SELECT names",
                         f"{IOREDIS}; {NAME}; CLIENT SETNAME invälid; SELECT names",
                         "CLIENT SETINFO LIB-NAME redis-py; SELECT names"):
            self.assertEqual(self.run_all(commands)[-1], "OK", commands)

    def test_without_strict_select_the_node_only_warns(self):
        with Node("--resp-strict-select=false", resp=True) as node, Connection(node.resp_port) as connection:
            create_bucket(node, "names")
            self.assertEqual(run_all(connection, f"{IOREDIS}; SELECT names; SELECT names; SET k v"), ["OK"] * 4)
            self.assertEqual(dump(node, "--bucket", "names"), {"k": {"v"}})
            node.end()
            self.assertEqual(node.err().count(ADVICE), 1)


class OtherNodes(unittest.TestCase):
    def test_a_transaction_without_cross_key_refuses_select(self):
        with Node(resp=True) as node, Connection(node.resp_port) as connection:
            replies = run_all(connection, "MULTI; SELECT 3; EXEC; SET k v")
        self.assertRegex(replies[1], "--resp-cross-key")
        self.assertRegex(replies[3], NO_BUCKET)

    def test_a_joining_node_is_not_ready_but_keeps_the_selection(self):
        founder = self.enterContext(Node())
        create_bucket(founder, "db3")
        founder.freeze()
        joiner = Node(name="n2", origin=("--join", founder.peer_address), resp=free_ports(1)[0]).launch()
        self.addCleanup(joiner.__exit__)
        wait_until(lambda: "is joining" in joiner.err(), "the join to begin")
        by_number, by_name = (self.enterContext(Connection(joiner.resp_port)) for _ in range(2))

        self.assertEqual(by_number.call("SELECT", 3), "OK")
        self.assertIsInstance(by_name.call("SELECT", "db3"), Error)
        for reply in run_all(by_number, "PING; PING hello; SET k v"):
            self.assertRegex(reply, "^UNAVAILABLE n2 is joining")
        self.assertIn(b"loading:1", by_number.call("INFO"))

        founder.process.send_signal(signal.SIGCONT)
        joiner.wait_ready()
        self.assertIn(b"loading:0", by_number.call("INFO"))
        self.assertEqual(run_all(by_number, "PING; SET k v"), ["PONG", "OK"])
        self.assertRegex(by_name.call("SET", "k", "v"), NO_BUCKET)
        self.assertEqual((dump(founder), dump(founder, "--bucket", "db3")), ({}, {"k": {"v"}}))

    def test_ioredis_stays_in_its_database_across_a_restart(self):
        node = self.enterContext(Node(resp=free_ports(1)[0]))
        create_bucket(node, "db3")
        clients = self.enterContext(subprocess.Popen(
            ["node", ROOT / "tests/redis/clients/ioredis_restart.cjs", str(node.resp_port)], stdout=subprocess.PIPE,
            env={**os.environ, "NODE_PATH": str(NODE_MODULES)}))
        self.addCleanup(clients.kill)
        self.assertEqual(clients.stdout.readline(), b"connected\n")

        node.end()
        node.start()

        self.assertEqual(clients.wait(WAIT_S), 0)
        self.assertEqual((dump(node), len(dump(node, "--bucket", "db3"))), ({}, 10))


if __name__ == "__main__":
    unittest.main()
