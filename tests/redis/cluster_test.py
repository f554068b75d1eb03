"""The Redis ports of three nodes: the order of commands, conditions, transactions, cursors, and lost quorums."""
import signal
import unittest

from connections import Connection, Error, encode, plain
from processes import DONE, Cluster


class Healthy(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(3, resp=True))

    def setUp(self):
        self.connections = self.connect(3)
        self.assertEqual(self.connections[0].call("FLUSHALL"), "OK")

    def connect(self, count):
        return [self.enterContext(Connection(self.cluster[f"n{i % 3 + 1}"].resp_port)) for i in range(count)]

    def at_once(self, connections, commands_of):
        """Sends on all the connections before it reads from any. Returns the replies of each."""
        batches = [commands_of(i) for i in range(len(connections))]
        for connection, batch in zip(connections, batches):
            connection.send(b"".join(encode(*command) for command in batch))
        return [[plain(connection.read()) for _ in batch] for connection, batch in zip(connections, batches)]

    def test_exactly_one_of_50_concurrent_set_nx_wins(self):
        connections = self.connect(50)
        for key in range(5):
            replies = self.at_once(connections, lambda i: [["SET", key, i, "NX"], ["GET", key]])
            [winner] = [i for i, (reply, _) in enumerate(replies) if reply is not None]
            self.assertEqual(replies, [["OK" if i == winner else None, b"%d" % winner] for i in range(50)])

    def test_concurrent_increments_get_distinct_replies(self):
        replies = self.at_once(self.connect(9), lambda _: [["INCR", "n"]] * 50)
        self.assertEqual(replies, [sorted(own) for own in replies])
        self.assertEqual(sorted(sum(replies, [])), list(range(1, 451)))

    def test_no_other_client_sees_half_of_a_transaction(self):
        transaction = [["MULTI"], ["HINCRBY", "h", "a", 1], ["HINCRBY", "h", "b", 1], ["EXEC"]]
        replies = self.at_once(self.connect(6), lambda _: [*transaction, ["HMGET", "h", "a", "b"]] * 20)
        pairs = [reply for own in replies for reply in own if isinstance(reply, list)]
        self.assertEqual((len(pairs), [pair for pair in pairs if pair[0] != pair[1]]), (240, []))
        self.assertEqual(self.connections[0].call("HGET", "h", "b"), b"120")

    def test_a_pipeline_keeps_the_order_of_replies_and_of_each_key(self):
        steps = [step for i in range(400) for step in (
            (["SET", i % 150, i], "OK"), (["INCR", i % 150], i + 1),
            (["MGET", "no", i % 150], [None, b"%d" % (i + 1)]))]
        self.assertEqual(self.connections[0].pipeline(command for command, _ in steps), [reply for _, reply in steps])

    def test_a_command_without_a_key_waits_for_those_before_it_and_holds_back_the_rest(self):
        writes = [["SET", i, "v"] for i in range(200)]
        replies = self.connections[0].pipeline([*writes, ["DBSIZE"], ["FLUSHDB"], *writes[:50], ["DBSIZE"]])
        self.assertEqual([reply for reply in replies if reply != "OK"], [200, 50])

    def test_a_cursor_works_at_any_node_and_no_key_comes_twice(self):
        keys = [b"key:%d" % i for i in range(300)]
        self.connections[0].pipeline(["SET", key, "v"] for key in keys)
        cursor, pages = 0, []
        while cursor != 0 or not pages:
            text, page = self.connections[len(pages) % 3].call("SCAN", cursor, "COUNT", 7)
            pages.append(page)
            cursor = int(text)
            self.assertLess(cursor, 2**53)
        self.assertGreater(len(pages), 20)
        self.assertCountEqual(sum(pages, []), keys)


class MemberDown(unittest.TestCase):
    def test_the_first_writes_of_a_cluster_work_at_a_node_that_has_restarted_since(self):
        with Cluster(3, resp=True) as cluster:
            n1 = cluster["n1"]
            self.assertEqual(n1.kvctl("bucket", "create", "db1", "--conflict", "consistent").returncode, DONE)
            cluster["n3"].end()
            n1.end()
            n1.start()
            cluster.wait_for({"n1": "up", "n2": "up", "n3": "down"})

            with Connection(n1.resp_port) as connection:
                replies = connection.pipeline([["SET", "k", "v"], ["SELECT", 1], ["MSETNX", "a", 1, "b", 2]])

            self.assertEqual(replies, ["OK", "OK", 1])


class WithoutQuorum(unittest.TestCase):
    def test_a_failure_is_an_error_and_never_an_empty_answer(self):
        with Cluster(3, resp=True) as cluster, Connection(cluster["n1"].resp_port) as connection:
            self.assertEqual(connection.pipeline([["SET", "k", "v"], ["SADD", "t", "a"]]), ["OK", 1])
            for name in "n2", "n3":
                cluster[name].end(signal.SIGKILL)
            cluster.wait_for({"n1": "up", "n2": "down", "n3": "down"})

            for command in ("GET k", "MGET k no", "EXISTS k no", "SMEMBERS t", "TTL k", "SCAN 0", "KEYS *", "DBSIZE",
                            "SET k w", "INCR n", "MSET a 1 b 2", "DEL k", "FLUSHDB"):
                with self.subTest(command):
                    reply = connection.call(*command.split())
                    self.assertIsInstance(reply, Error)
                    self.assertRegex(reply, "^UNAVAILABLE ")
            self.assertEqual(connection.call("PING"), "PONG")


if __name__ == "__main__":
    unittest.main()
