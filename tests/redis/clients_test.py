"""Real Redis clients work unchanged. Rows of docs/redis.md whose client Debian and npm lack are replayed."""
import contextlib
import os
import pty
import select
import subprocess
import time
import unittest

import django.conf
import redis

from connections import Connection, encode
from processes import DONE, NODE_MODULES, ROOT, WAIT_S, Node

servers = contextlib.ExitStack()
node = cross_key_node = None


def setUpModule():
    global node, cross_key_node
    unittest.addModuleCleanup(servers.close)
    node = servers.enter_context(Node(resp=True))
    cross_key_node = servers.enter_context(Node("--resp-cross-key", resp=True))
    assert node.kvctl("bucket", "create", "db3").returncode == DONE
    assert node.kvctl("bucket", "create", "db5", "--conflict", "consistent").returncode == DONE


def url_of(server, path=""):
    return f"redis://{server.resp_address}{path}"


class ClientTest(unittest.TestCase):
    def setUp(self):
        self.connection, self.cross_key = (self.enterContext(Connection(one.resp_port))
                                           for one in (node, cross_key_node))
        self.assertEqual([self.connection.call("FLUSHALL"), self.cross_key.call("FLUSHALL")], ["OK", "OK"])

    def output_of(self, *command, stdin=b""):
        answer = subprocess.run(list(map(str, command)), input=stdin, capture_output=True, timeout=WAIT_S,
                                env={**os.environ, "NODE_PATH": str(NODE_MODULES)})
        output = (answer.stdout + answer.stderr).decode()
        self.assertEqual(answer.returncode, 0, output)
        return output


class Slowlog(ClientTest):
    def test_redis_py_and_redis_cli_parse_its_entries(self):
        with Node("--slow-after", "1h", resp=True) as own, redis.Redis(port=own.resp_port, host="127.0.0.1") as client:
            for number in range(12):
                own.kvctl("get", b"\xff%d" % number, "--r", "9")
            self.assertEqual([len(client.slowlog_get(count)) for count in (None, 0, 2, -1)], [10, 0, 2, 12])
            newest, = client.slowlog_get(1)
            self.assertEqual((newest["id"], client.slowlog_len()), (11, 12))
            self.assertRegex(newest["command"], rb"^GET \\xff11 code=INVALID_ARGUMENT port=client .* queue_us=\d+ ")
            self.assertIn("\n127.0.0.1:", self.output_of("redis-cli", "-3", "-p", own.resp_port, "slowlog", "get"))
            self.assertRaisesRegex(redis.ResponseError, "count should be", client.slowlog_get, -2)
            self.assertEqual((client.slowlog_reset(), client.slowlog_len()), (True, 0))


class RedisCli(ClientTest):
    def cli(self, *words, stdin=b""):
        return self.output_of("redis-cli", "-p", node.resp_port, *words, stdin=stdin)

    def test_commands_from_arguments_and_from_a_pipe(self):
        self.assertEqual(self.cli("set", "greeting", "hello"), "OK\n")
        self.assertEqual(self.cli(stdin=b"get greeting\nincr hits\n"), "hello\n1\n")
        self.assertEqual(self.cli("-n", 3, "hset", "cart", "milk", 1), "1\n")
        self.assertEqual(self.cli("-n", 3, "-3", "--no-raw", "hgetall", "cart"), '1# "milk" => "1"\n')

    def test_pipe_loads_keys_and_scan_lists_them(self):
        keys = [f"key:{i}" for i in range(1000)]
        self.assertIn("errors: 0, replies: 1000", self.cli("--pipe", stdin=b"".join(encode("SET", k, 1) for k in keys)))
        self.assertCountEqual(self.cli("--scan").split(), keys)
        self.assertCountEqual(self.cli("--scan", "--pattern", "key:99?").split(), keys[990:])

    def test_bigkeys_finds_the_largest_of_each_type(self):
        self.connection.pipeline([("MSET", "short", "x", "long", "x" * 50), ("HSET", "cart", "a", 1, "b", 2),
                                  ("SADD", "tags", 1, 2, 3)])
        self.assertRegex(output := self.cli("--bigkeys"), r"Biggest string found .*long.* has 50 bytes")
        self.assertRegex(output, r"Biggest +hash found .*cart.* has 2 fields")
        self.assertRegex(output, r"Biggest +set found .*tags.* has 3 members")

    def test_on_a_terminal_it_reads_the_command_docs_and_prompts(self):
        terminal, other_end = pty.openpty()
        self.addCleanup(os.close, terminal)
        process = subprocess.Popen(["redis-cli", "-p", str(node.resp_port)], stdin=other_end, stdout=other_end,
                                   stderr=other_end,
                                   env={**os.environ, "TERM": "dumb", "REDISCLI_HISTFILE": os.devnull})
        os.close(other_end)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        for typed, expected in ((b"", b"> "), (b"incr hits\n", b"(integer) 1"), (b"help hincrby\n", b"summary:"),
                                (b"lpush queue a\n", b"(error) ERR unsupported command")):
            os.write(terminal, typed)
            shown = b""
            while expected not in shown:
                self.assertTrue(select.select([terminal], [], [], WAIT_S)[0], shown)
                shown += os.read(terminal, 4096)
        os.write(terminal, b"quit\n")
        self.assertEqual(process.wait(WAIT_S), 0)


class RedisBenchmark(ClientTest):
    def test_it_runs_without_warnings_and_every_increment_counts(self):
        for pipeline in 1, 10:
            output = self.output_of("redis-benchmark", "-p", node.resp_port, "-t", "ping,set,get,incr,sadd,hset,mset",
                                    "-n", 100, "-c", 5, "-P", pipeline, "--csv")
            self.assertEqual([line.split(",")[0].strip('"') for line in output.splitlines()],
                             ["test", "PING_INLINE", "PING_MBULK", "SET", "GET", "INCR", "SADD", "HSET",
                              "MSET (10 keys)"])
            if pipeline == 1:
                self.assertEqual(self.connection.call("GET", "counter:__rand_int__"), b"100")


class PythonRedis(ClientTest):
    def client(self, server=None, **options):
        client = redis.Redis.from_url(url_of(server or node), socket_timeout=WAIT_S, **options)
        self.addCleanup(client.connection_pool.disconnect)
        return client

    def test_strings_counters_hashes_and_sets(self):
        client = self.client(db=3, client_name="shop", decode_responses=True)
        self.assertEqual([client.set("k", "grüß", nx=True, ex=5000), client.set("k", 2, nx=True), client.get("k")],
                         [True, None, "grüß"])
        self.assertEqual([client.incr("hits"), client.decr("hits", 3)], [1, -2])
        client.hset("cart", mapping={"milk": 1, "eggs": 6})
        client.sadd("tags", "a", "b")
        self.assertEqual(client.hgetall("cart"), {"milk": "1", "eggs": "6"})
        self.assertEqual(set(client.sscan_iter("tags")), {"a", "b"})
        self.assertCountEqual(client.scan_iter(count=1), ["k", "hits", "cart", "tags"])
        self.assertEqual((client.client_getname(), self.connection.call("DBSIZE")), ("shop", 0))

    def test_it_parses_info_and_command(self):
        client = self.client()
        self.assertLessEqual({"redis_version": "7.0.0", "redis_mode": "standalone", "role": "master", "loading": 0,
                              "server_name": "ringkv"}.items(), client.info().items())
        self.assertEqual(len(client.command()), client.command_count())

    def test_a_pipeline_is_a_transaction_unless_told_otherwise(self):
        client = self.client()
        self.assertEqual(client.pipeline().incr("rate").expire("rate", 5000, nx=True).execute(), [1, True])
        with self.assertRaisesRegex(redis.ResponseError, "--resp-cross-key"):
            client.pipeline().incr("a").incr("b").execute()
        self.assertEqual(client.pipeline(transaction=False).incr("a").incr("b").execute(), [1, 1])
        self.assertEqual(self.client(cross_key_node).pipeline().incr("a").incr("b").execute(), [1, 1])


class Django(ClientTest):
    """Debian's Django is older than Django's own Redis backend, so this uses django-redis."""

    @classmethod
    def setUpClass(cls):
        django.conf.settings.configure(SECRET_KEY="test", CACHES={
            name: {"BACKEND": "django_redis.cache.RedisCache", "LOCATION": url_of(*place)}
            for name, *place in (("default", node), ("cross_key", cross_key_node), ("consistent", node, "/5"))})
        django.setup()
        from django.core.cache import caches
        cls.caches = caches

    def test_the_cache(self):
        cache = self.caches["default"]
        self.assertEqual([cache.add("user", {"name": "Ada"}, 5000), cache.add("user", "other")], [True, False])
        self.assertEqual(cache.get_many(["user", "nothing"]), {"user": {"name": "Ada"}})
        self.assertEqual([cache.touch("user", 9000), cache.persist("user"), cache.ttl("user")], [True, True, None])
        self.assertEqual([cache.delete("user"), "user" in cache], [True, False])
        cache.set("page", "text")
        cache.clear()
        self.assertIsNone(cache.get("page"))

    def test_set_many_needs_cross_key_or_a_consistent_bucket(self):
        with self.assertRaisesRegex(redis.ResponseError, "--resp-cross-key"):
            self.caches["default"].set_many({"a": 1, "b": 2})
        for name in "cross_key", "consistent":
            self.caches[name].set_many({"a": 1, "b": 2})
            self.assertEqual(self.caches[name].get_many(["a", "b"]), {"a": 1, "b": 2})

    def test_sessions(self):
        from django.contrib.sessions.backends.cache import SessionStore
        session = SessionStore()
        session["user"] = "Ada"
        session.save()
        session.cycle_key()
        key = session.session_key
        self.assertEqual(SessionStore(key)["user"], "Ada")
        session.flush()
        self.assertNotIn("user", SessionStore(key))


class Ruby(ClientTest):
    def test_the_cache_of_rails(self):
        program = ROOT / "tests/redis/clients/rails_cache.rb"
        self.assertIn("done", self.output_of("/usr/bin/ruby", program, url_of(node)))


class Npm(ClientTest):
    def use(self, client, server, path=""):
        program = ROOT / "tests/redis/clients/node_clients.cjs"
        self.assertIn("done", self.output_of("node", program, client, url_of(server, path)))

    def test_redis(self):
        self.use("nodeRedis", node)

    def test_ioredis(self):
        self.use("ioredis", node)

    def test_connect_redis(self):
        self.use("connectRedis", node)

    def test_keyv(self):
        self.use("keyv", node)

    def test_keyv_with_many_keys_at_once(self):
        self.use("keyvMany", cross_key_node)
        self.use("keyvMany", node, "/5")


class Replayed(ClientTest):
    def replay(self, connection, *steps):
        for *command, expected in steps:
            self.assertEqual(connection.call(*command), expected, command)

    def test_the_backend_of_django_4(self):
        self.replay(self.connection, ("SET", ":1:s", b"\x80\x05}", "EX", 5000, "NX", "OK"), ("EXISTS", ":1:s", 1),
                    ("SET", ":1:n", 1, "EX", 300, "OK"), ("INCRBY", ":1:n", 4, 5), ("PERSIST", ":1:n", 1),
                    ("MGET", ":1:s", ":1:n", [b"\x80\x05}", b"5"]), ("EXPIRE", ":1:s", 0, 1), ("FLUSHDB", "OK"))
        self.replay(self.cross_key, ("MULTI", "OK"), ("MSET", "a", 1, "b", 2, "QUEUED"), ("EXPIRE", "a", 300, "QUEUED"),
                    ("EXPIRE", "b", 300, "QUEUED"), ("EXEC", ["OK", 1, 1]))

    def test_spring_session(self):
        expiry = (int(time.time()) + 5000) * 1000
        self.replay(self.cross_key, ("HMSET", "old", "sessionAttr:user", b"\xac\xed\x00\x05", "OK"),
                    ("PEXPIREAT", "old", expiry, 1), ("RENAME", "old", "new", "OK"), ("EXISTS", "old", 0),
                    ("HGETALL", "new", [b"sessionAttr:user", b"\xac\xed\x00\x05"]), ("PEXPIRETIME", "new", expiry),
                    ("DEL", "new", 1))


if __name__ == "__main__":
    unittest.main()
