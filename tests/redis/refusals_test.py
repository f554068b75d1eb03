"""What an application may hide reaches the operator, and ordinary configurations need no preparation."""
import json
import unittest
from concurrent.futures import ThreadPoolExecutor

from connections import Connection, Error
from processes import DONE, Cluster, Node, wait_until


def warnings_of(node):
    answer = node.kvctl("--json", "health")
    assert answer.returncode == DONE, answer.stderr
    return "\n".join(json.loads(answer.stdout)["warnings"])


def fill_hash(connection, key, fields):
    """Returns the last reply. A command has too few arguments for a whole large hash."""
    for first in range(0, fields, 25_000):
        part = range(first, min(first + 25_000, fields))
        reply = connection.call("HSET", key, *(word for field in part for word in (field, 0)))
    return reply


class WithNode(unittest.TestCase):
    def setUp(self):
        self.node = self.enterContext(Node("--slow-after", "1h", resp=True))
        self.connection = self.enterContext(Connection(self.node.resp_port))

    def kvctl(self, *words):
        answer = self.node.kvctl(*words)
        self.assertEqual(answer.returncode, DONE, answer.stderr)

    def send(self, commands):
        return self.connection.pipeline(command.split() for command in commands.split(";"))


class Refusals(WithNode):
    def test_health_and_the_log_name_each_kind_with_its_count_client_and_remedy(self):
        self.connection.pipeline([("LPUSH", "history", "row")] * 200)
        self.send("MULTI; INCR a; INCR b; INCR c; EXEC; NOSUCH x; GET; SET k v; HGET k f")
        lines = warnings_of(self.node).splitlines()
        self.assertEqual(len(lines), 3, lines)
        self.assertRegex(lines[0], "n1 has refused LPUSH in the default bucket 200 times .* 127.0.0.1: .* no lists")
        self.assertRegex(lines[1], "refused INCR .* 2 times .*--resp-cross-key")
        self.assertRegex(lines[2], r"refused a command \('NOSUCH'\)")
        wait_until(lambda: "refused LPUSH in the default bucket 200 times" in self.node.err(), "the line in the log")
        self.assertLessEqual(self.node.err().count("refused LPUSH"), 2)

    def test_the_probes_of_client_libraries_are_refused_without_a_report(self):
        for reply in self.send("CLIENT MAINT_NOTIFICATIONS ON; CLIENT CAPA redirect; CLUSTER NODES; cluster info;"
                               "LATENCY LATEST; LATENCY HISTOGRAM; MODULE LIST; SUBSCRIBE __Booksleeve_MasterChanged"):
            self.assertRegex(reply, "^ERR (unknown|unsupported)")
        self.assertEqual((warnings_of(self.node), self.node.json("slow", "--failed")["requests"]), ("", []))
        self.send("CLUSTER SLOTS")
        self.assertIn("refused CLUSTER", warnings_of(self.node))

    def test_refusals_inside_scripts_count_even_if_the_script_catches_them(self):
        self.kvctl("bucket", "create", "db1", "--conflict", "consistent")
        for script in ("return redis.call('zadd', KEYS[1], 1, 'a')", "redis.pcall('lpush', KEYS[1], 1) return 1",
                       "return cmsgpack.pack(1)", "return redis.call('get', 'other')", "error('its own')",
                       "return redis.error_reply(redis.pcall('zadd', KEYS[1], 1, 'a').err .. ' private')"):
            self.connection.call("EVAL", script, 1, "k")
        self.send("SELECT 1")
        self.connection.call("EVAL", "return redis.call('xadd', KEYS[2], '*', 'a', 1)", 2, "a", "b")
        warnings = warnings_of(self.node)
        for words in ("ZADD in a script in the default bucket 2 times", "LPUSH in a script once", "('cmsgpack')",
                      "('other')", "XADD in a script in bucket db1"):
            self.assertIn(words, warnings)
        self.assertEqual(len(warnings.splitlines()), 5, warnings)
        self.assertEqual(self.node.json("stats")["resp.refused.zadd"], 2)
        self.assertNotIn("private", warnings)

    def test_a_hash_warns_from_80_percent_and_a_write_to_a_full_one_counts(self):
        self.kvctl("bucket", "create", "db1", "--conflict", "consistent")
        fill_hash(self.connection, "names", 79_999)
        self.assertEqual(warnings_of(self.node), "")
        fill_hash(self.connection, "names", 80_000)
        self.send("SELECT 1")
        self.connection.call("SADD", "blobs", *(str(number).zfill(1000) for number in range(9000)))
        self.assertRegex(warnings_of(self.node), r"in the default bucket \('names'\) at 80%")
        self.assertRegex(warnings_of(self.node), r"in bucket db1 \('blobs'\) at 8\d%")
        self.assertIsInstance(fill_hash(self.connection, "full", 100_001), Error)
        self.assertRegex(warnings_of(self.node), r"refused HSET \('full'\) in bucket db1 once .*split the key")
        entry = self.node.json("slow", "--failed")["requests"][0]
        self.assertEqual((entry["operation"], entry["key"]), ("hset", "full"))


class Databases(WithNode):
    def buckets(self):
        return {bucket.pop("name"): bucket for bucket in self.node.json("bucket", "list")}

    def test_the_first_write_creates_a_database_with_the_default_settings(self):
        self.kvctl("bucket", "set", "", "--ttl", "1h", "--r", "1")
        expected = self.buckets()[""]
        self.kvctl("bucket", "set", "", "--max-size", "1GiB")
        self.kvctl("index", "create", "", "by-f", "--field", "f")
        self.assertEqual(self.send("SELECT 3; GET k; EXISTS k; HGETALL k; MGET a b; TTL k; SCAN 0; KEYS *; DBSIZE"),
                         ["OK", None, 0, [], [None, None], -2, [b"0", []], [], 0])
        self.assertEqual(list(self.buckets()), [""])
        self.assertEqual(self.send("SET a 1; INCR b; INCR b; GET a; SELECT 4; SET a 2; DBSIZE"),
                         ["OK", 1, 2, b"1", "OK", "OK", 1])
        self.assertEqual((self.buckets()["db3"], self.buckets()["db4"]), (expected, expected))
        wait_until(lambda: "created the bucket db3 for the first write" in self.node.err(), "the line in the log")

    def test_a_miss_in_an_empty_database_is_no_failure(self):
        self.kvctl("bucket", "create", "db5")
        self.kvctl("bucket", "drop", "db5", "--yes")
        self.send("SELECT 3; GET k; EXISTS k; MGET a b; SCAN 0; DBSIZE; SELECT 5; GET dropped")
        self.assertEqual([entry.get("key") for entry in self.node.json("slow", "--failed")["requests"]], ["dropped"])

    def test_a_dropped_database_is_not_created_again(self):
        self.kvctl("bucket", "create", "db5", "--conflict", "consistent")
        self.kvctl("bucket", "drop", "db5", "--yes")
        self.assertRegex(self.send("SELECT 5; SET k v")[1], "^ERR .*no bucket 'db5'")
        self.assertIn("`kvctl bucket create` creates it", warnings_of(self.node))

    def test_a_refused_command_creates_no_database(self):
        for command in "INCRBYFLOAT k 1.5", "HINCRBYFLOAT k f 1.5", "SPOP k", "MSETNX a 1 b 2", "WATCH k", "RENAME a b":
            for commands in command, f"MULTI; {command}; EXEC":
                with self.subTest(commands):
                    self.assertIn("ERR", str(self.send(f"RESET; SELECT 2; {commands}")))
                    self.assertEqual(list(self.buckets()), [""])
        refused = self.connection.call("EVAL", "return redis.call('INCRBYFLOAT', KEYS[1], 1)", 1, "k")
        self.assertIn("consistent", refused)
        self.assertEqual(self.connection.call("EVAL", "return redis.call('DEL', KEYS[1])", 1, "k"), 0)
        self.assertEqual(list(self.buckets()), [""])
        self.kvctl("bucket", "create", "db2", "--conflict", "consistent")
        self.assertEqual(self.send("INCRBYFLOAT k 1.5"), [b"1.5"])

    def test_info_has_what_programs_and_exporters_read(self):
        self.send("SET k v; GET k; GET absent; EXISTS absent; NOSUCH")
        lines = self.connection.call("INFO").decode().splitlines()
        info = dict(line.split(":", 1) for line in lines if ":" in line)
        self.assertGreater(int(info["used_memory"]), 10 << 20)
        self.assertGreater(float(info["used_cpu_user"]) + float(info["used_cpu_sys"]), 0)
        self.assertEqual([int(info[name]) for name in ("process_id", "total_commands_processed", "keyspace_hits",
                                                       "keyspace_misses", "total_error_replies")],
                         [self.node.process.pid, 6, 1, 2, 1])
        self.assertFalse({"used_memory_lua", "maxmemory_policy"} & set(info))


class InACluster(unittest.TestCase):
    def test_clients_of_all_nodes_create_one_database_and_any_node_tells_of_their_refusals(self):
        with Cluster(3, resp=True) as cluster:
            def count(number):
                with Connection(cluster[f"n{number % 3 + 1}"].resp_port) as connection:
                    writes = [("SET", f"{number}/{key}", 1) for key in range(20)]
                    replies = connection.pipeline([("SELECT", 9), *writes])
                    connection.call("ZADD", "z", 1, "a")
                    return replies
            with ThreadPoolExecutor(9) as pool:
                self.assertEqual(list(pool.map(count, range(9))), [["OK"] * 21] * 9)
            for name in ("n1", "n2", "n3"):
                self.assertIn(f"{name} has refused ZADD in bucket db9 3 times", warnings_of(cluster["n1"]))


if __name__ == "__main__":
    unittest.main()
