"""A pipeline of large reads gets all of its values."""
import unittest

from connections import Connection, encode, plain
from processes import DONE, Node

KEYS = range(45)


def value_of(key):
    return b"%04d" % key * 1_000_000


class LargeReads(unittest.TestCase):
    def test_all_values_arrive_and_later_writes_of_their_keys_wait(self):
        # With the values in memory, a busy disk can't make a read time out.
        node = self.enterContext(Node("--memory", "2GiB", resp=True))
        client = self.enterContext(Connection(node.resp_port))
        for key in KEYS:
            self.assertEqual(client.call("SET", key, value_of(key)), "OK")

        # The gets wait behind the first two commands, and then all start at once.
        commands = [("SET", "gate", 1), ("EXISTS", "gate", *KEYS), *(("GET", key) for key in KEYS),
                    *(("SET", key, "new") for key in KEYS)]
        client.send(b"".join(encode(*command) for command in commands))

        self.assertEqual([client.read().value, client.read().value], [b"OK", len(KEYS) + 1])
        for key in KEYS:
            reply = client.read()
            self.assertTrue(reply.value == value_of(key), (key, reply.value[:100]))
        self.assertEqual([client.read().value for _ in KEYS], [b"OK"] * len(KEYS))

    def test_all_values_of_atomic_reads_arrive(self):
        node = self.enterContext(Node("--memory", "2GiB", resp=True))
        self.assertEqual(node.kvctl("bucket", "create", "db1", "--conflict", "consistent").returncode, DONE)
        client = self.enterContext(Connection(node.resp_port))
        self.assertEqual(client.call("SELECT", 1), "OK")
        for key in KEYS:
            self.assertEqual(client.call("MSET", key, value_of(key), f"small {key}", "v"), "OK")

        commands = [("SET", "gate", 1), ("PING",), *(("MGET", key, f"small {key}") for key in KEYS)]
        client.send(b"".join(encode(*command) for command in commands))

        self.assertEqual([client.read().value, client.read().value], [b"OK", b"PONG"])
        for key in KEYS:
            reply = plain(client.read())
            self.assertTrue(reply == [value_of(key), b"v"], (key, str(reply)[:100]))


if __name__ == "__main__":
    unittest.main()
