"""TLS, AUTH, roles and revocation on the Redis port."""
import contextlib
import json
import os
import ssl
import subprocess
import unittest

import redis

from connections import Connection, Error
from processes import DONE, WAIT_S, Cluster, Node, wait_until


class Tokens(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(1, resp=True, tls=True))
        cls.node = cls.cluster["n1"]
        cls.tls = ssl.create_default_context(cafile=cls.cluster.ca_file)
        assert cls.node.kvctl("bucket", "create", "db3").returncode == DONE

    def token(self, name, *roles):
        file = self.cluster.secrets / f"{name}.json"
        answer = self.node.kvctl("token", "create", name, *(f"--role={role}" for role in roles), "--out", file)
        self.assertEqual(answer.returncode, DONE, answer.stderr)
        return json.loads(file.read_text())["token"]

    def connect(self, token=None):
        connection = self.enterContext(Connection(self.node.resp_port, self.tls))
        if token:
            self.assertEqual(connection.call("AUTH", token), "OK")
        return connection

    def expect_error(self, code, connection, *commands):
        for command in commands:
            reply = connection.call(*command.split())
            self.assertTrue(isinstance(reply, Error) and reply.startswith(code + " "), (command, reply))

    def test_health_names_no_key_and_only_an_administrator_creates_a_database(self):
        writer = self.connect(self.token("maker", "write:*"))
        writer.call("HSET", "secret-key", "field", b"v" * (11 << 20))
        for first in 0, 45_000:
            writer.call("SADD", "secret-set", *range(first, first + 45_000))
        writer.call("secret-word")
        self.assertEqual(writer.call("SELECT", 12), "OK")
        self.expect_error("ERR", writer, "SET k v", "GET k")
        warnings = " ".join(self.node.json("health")["warnings"])
        self.assertRegex(warnings, r"refused HSET \(its log has the name\) .* client maker")
        self.assertIn("at 90%", warnings)
        self.assertNotIn("secret", warnings)
        self.assertEqual(self.connect(self.cluster.token).pipeline([["SELECT", 12], ["SET", "k", "v"]]), ["OK", "OK"])

    def test_nothing_works_before_auth(self):
        connection = self.connect()
        self.expect_error("NOAUTH", connection, "GET k", "SET k v", "PING", "INFO", "SELECT 3", "KEYS *", "MULTI",
                          "HELLO 3", "COMMAND", "CONFIG GET save", "FLUSHALL")
        self.assertEqual(connection.call("QUIT"), "OK")

    def test_each_form_of_auth_takes_a_token(self):
        token = self.cluster.token
        for login in (["AUTH", token], ["AUTH", "admin", token], ["AUTH", "default", token],
                      ["HELLO", 3, "AUTH", "default", token]):
            self.assertEqual(self.connect().pipeline([login, ["GET", "nothing"], ["PING"]])[1:], [None, "PONG"])

    def test_a_wrong_token_or_name_is_refused_and_never_logged(self):
        token = self.cluster.token
        wrong = token[:-5] + ("AAAAA" if not token.endswith("AAAAA") else "BBBBB")
        for login in "AUTH nonsense", f"AUTH {wrong}", f"AUTH other {token}", f"HELLO 3 AUTH default {wrong}":
            connection = self.connect()
            self.expect_error("WRONGPASS", connection, login)
            self.expect_error("NOAUTH", connection, "GET k")
        self.assertNotIn(token[-20:-5], self.node.err())

    def test_slowlog_follows_the_roles(self):
        self.node.kvctl("get", "private", "--r", "9")
        admin, monitor = self.connect(self.cluster.token), self.connect(self.token("slow-monitor", "monitor"))
        self.expect_error("NOAUTH", self.connect(), "SLOWLOG GET")
        self.expect_error("NOPERM", monitor, "SLOWLOG RESET")
        self.assertEqual([one.call("SLOWLOG", "GET")[0][3][1] for one in (admin, monitor)], [b"private", b"(hidden)"])
        self.assertEqual(self.connect(self.token("slow-reader", "read")).call("SLOWLOG", "LEN"), 0)

    def test_reset_logs_out(self):
        connection = self.connect(self.cluster.token)
        self.assertEqual(connection.call("RESET"), "RESET")
        self.expect_error("NOAUTH", connection, "GET k")

    def test_a_reader_can_only_read_several_keys_atomically(self):
        self.assertEqual(self.node.kvctl("bucket", "create", "exact", "--conflict", "consistent").returncode, DONE)
        admin, reader = self.connect(self.cluster.token), self.connect(self.token("exact-reader", "read:exact"))
        self.assertEqual(admin.pipeline([["SELECT", "exact"], ["MSET", "a", 1, "b", 2]]), ["OK", "OK"])
        self.assertEqual(reader.call("SELECT", "exact"), "OK")
        self.expect_error("NOPERM", reader, "DEL a b", "RENAME a b", "MSETNX c 1 d 2",
                          "EVAL redis.call('DEL',KEYS[2]) 2 a b")
        self.assertEqual(reader.call("EVAL", "return redis.call('MGET', unpack(KEYS))", 2, "a", "c"), [b"1", None])

    def test_a_reader_cannot_write(self):
        self.connect(self.cluster.token).call("SET", "kept", "v")
        reader = self.connect(self.token("reader", "read"))
        self.assertEqual(reader.pipeline([["GET", "kept"], ["KEYS", "kept"], ["TTL", "kept"], ["MULTI"],
                                          ["GET", "kept"], ["STRLEN", "kept"], ["EXEC"]]),
                         [b"v", [b"kept"], -1, "OK", "QUEUED", "QUEUED", [b"v", 1]])
        self.expect_error("NOPERM", reader, "SET kept w", "INCR n", "DEL kept", "GETDEL kept", "EXPIRE kept 0",
                          "SADD s a", "MSET a 1 b 2", "FLUSHDB", "FLUSHALL")
        self.assertIn("NOPERM", str(reader.pipeline([["MULTI"], ["DEL", "kept"], ["EXEC"]])))
        self.assertEqual(reader.call("GET", "kept"), b"v")

    def test_a_role_holds_for_its_bucket_only(self):
        writer = self.connect(self.token("shop", "write:db3"))
        self.assertEqual(writer.call("SELECT", 4), "OK")
        self.expect_error("NOPERM", writer, "GET k", "SET k v", "SCAN 0", "DBSIZE", "FLUSHDB")
        self.assertEqual(writer.pipeline([["SELECT", 3], ["INCR", "k"], ["FLUSHDB"]]), ["OK", 1, "OK"])

    def test_a_connection_starts_in_the_only_bucket_of_its_token(self):
        self.connect(self.cluster.token).pipeline([["SET", "place", "default"], ["SELECT", 3], ["SET", "place", "db3"]])
        for number, (roles, expected) in enumerate((
                (["write:db3"], b"db3"), (["monitor", "read:db3", "write:db3"], b"db3"), (["read"], b"default"),
                (["write:db3", "read"], b"default"), (["write:db3", "read:*"], b"default"),
                (["write:db3", "admin"], b"default"))):
            token = self.token(f"starter{number}", *roles)
            for login in ["AUTH", token], ["HELLO", 3, "AUTH", "default", token]:
                self.assertEqual(self.connect().pipeline([login, ["GET", "place"]])[1], expected, roles)

    def test_the_bucket_follows_the_token_only_until_a_select(self):
        self.connect(self.cluster.token).pipeline([["SET", "place", "default"], ["SELECT", 3], ["SET", "place", "db3"]])
        admin, shop = ["AUTH", self.cluster.token], ["AUTH", self.token("mover", "write:db3")]
        for commands, expected in (([shop, admin], b"default"), ([admin, shop], b"db3"),
                                   ([shop, ["AUTH", "wrong"]], b"db3"), ([["AUTH", "wrong"], shop], b"db3"),
                                   ([shop, ["SELECT", 3], admin], b"db3"),
                                   ([shop, ["SELECT", 4], ["SELECT", 0]], b"db3"),
                                   ([admin, ["SELECT", 0], shop], b"db3"),
                                   ([admin, ["SELECT", 0], ["RESET"], shop], b"db3")):
            self.assertEqual(self.connect().pipeline([*commands, ["GET", "place"]])[-1], expected, commands)

    def test_a_login_does_not_undo_a_failed_select(self):
        token = self.token("narrow", "write:db3")
        for commands in ([["SELECT", 3], ["AUTH", self.cluster.token]],
                         [["AUTH", token], ["SELECT", "forbidden"], ["HELLO", 2, "AUTH", "default", token]]):
            connection = self.connect()
            connection.pipeline(commands)
            self.assertRegex(connection.call("SET", "k", "v"), "^ERR .*last SELECT failed")

    def test_flushall_needs_admin(self):
        writer = self.connect(self.token("writer", "write:*"))
        writer.call("SET", "k", "v")
        self.expect_error("NOPERM", writer, "FLUSHALL")
        self.assertEqual(writer.call("GET", "k"), b"v")
        self.assertEqual(self.connect(self.cluster.token).call("FLUSHALL"), "OK")
        self.assertIsNone(writer.call("GET", "k"))

    def test_a_monitor_sees_no_keys(self):
        self.expect_error("NOPERM", self.connect(self.token("monitor", "monitor")), "GET k", "KEYS *", "TYPE k")

    def test_revoking_a_token_stops_its_open_connections(self):
        token = self.token("brief", "write")
        connection = self.connect(token)
        self.assertEqual(connection.call("SET", "k", "v"), "OK")
        self.assertEqual(self.node.kvctl("token", "revoke", "brief").returncode, DONE)

        def is_stopped():
            with contextlib.suppress(ConnectionError):
                return str(connection.call("GET", "k")).startswith(("NOAUTH ", "WRONGPASS "))
            return True

        wait_until(is_stopped, "the revocation")
        self.expect_error("WRONGPASS", self.connect(), f"AUTH {token}")

    def test_a_command_before_auth_takes_4_kib(self):
        connection = self.connect()
        connection.send(b"*2\r\n$4\r\nAUTH\r\n$5000\r\n")
        self.assertRegex(connection.read().value, b"^ERR Protocol error")
        self.assertEqual(self.connect().pipeline([["AUTH", self.cluster.token], ["SET", "k", "v" * 5000]]),
                         ["OK", "OK"])

    def test_plain_text_is_not_served(self):
        with Connection(self.node.resp_port) as connection:
            for reply in connection.pipeline([["AUTH", self.cluster.token], ["SET", "plain", "v"]]):
                self.assertIsInstance(reply, Error)
                self.assertIn("TLS", reply)
        self.assertIsNone(self.connect(self.cluster.token).call("GET", "plain"))

    def test_tls_1_2_is_refused(self):
        old = ssl.create_default_context(cafile=self.cluster.ca_file)
        old.maximum_version = ssl.TLSVersion.TLSv1_2
        self.assertRaises((ssl.SSLError, ConnectionError), Connection, self.node.resp_port, old)

    def test_redis_cli_with_tls_and_a_token(self):
        answer = subprocess.run(["redis-cli", "-p", str(self.node.resp_port), "--tls", "--cacert", self.cluster.ca_file,
                                 "incr", "by-cli"], capture_output=True, timeout=WAIT_S,
                                env={**os.environ, "REDISCLI_AUTH": self.cluster.token})
        self.assertEqual(answer.stdout, b"1\n", answer.stderr)

    def test_python_redis_with_tls_and_a_token_in_the_url(self):
        client = redis.Redis.from_url(f"rediss://:{self.cluster.token}@{self.node.resp_address}/3",
                                      ssl_ca_certs=self.cluster.ca_file, ssl_check_hostname=True)
        self.addCleanup(client.connection_pool.disconnect)
        self.assertEqual(client.incr("by-python"), 1)


class OptionalTokens(unittest.TestCase):
    def test_after_a_failed_auth_a_connection_does_not_act_on_the_default_bucket(self):
        node = self.enterContext(Node(resp=True))
        node.end()
        node.start("--tls", "--insecure-network")
        with Connection(node.resp_port) as connection:
            self.assertEqual(connection.pipeline([["AUTH", "unused"], ["SET", "k", "v"]])[1], "OK")
        answer = node.kvctl("tls", "enable")
        self.assertEqual(answer.returncode, DONE, answer.stderr)
        with Connection(node.resp_port) as connection:
            replies = connection.pipeline([["AUTH", "wrong"], ["FLUSHDB"], ["SELECT", 0], ["FLUSHDB"], ["RESET"],
                                           ["GET", "k"]])
        for reply in replies[1:3]:
            self.assertRegex(reply, "^ERR .*AUTH failed")
        self.assertEqual(replies[-1], b"v")


if __name__ == "__main__":
    unittest.main()
