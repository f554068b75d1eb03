"""A stalled node must not begin the writes of a client that has hung up meanwhile, on any of its ports."""
import json
import socket
import ssl
import struct
import time
import unittest

from connections import Connection, encode, plain
from late_writes_test import paused
from network_test import HELLO, REPLY, REQUEST, WELCOME, crc32c, field, frame, varint
from processes import DONE, Cluster, statistic, wait_until

LONG_STALL_S = 0.5  # A stall may last longer, but never less than HangUpWatch::kPatience.
DROPPED = b"the client closed its connection while this write waited; nothing was written"
REST_DROPPED = b"the client closed its connection while its commands waited"
LONG_PIPELINE = 500  # The node runs 128 commands of a connection at once, and the others wait unparsed.
CONSISTENT = "db1"


def close(connection):
    connection.__exit__()


def reset(connection):
    connection.socket.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    close(connection)


def half_close(connection):
    # The method of an SSLSocket would end TLS too.
    socket.socket.shutdown(connection.socket, socket.SHUT_WR)


def native_put(key, value):
    message = b"\x08" + varint(60_000_000) + field(2, field(2, key))
    rest = struct.pack("<IIQQ", REQUEST, len(message), 1, 0) + message + value
    return struct.pack("<II", 4 + len(rest), crc32c(rest)) + rest


def native_frame(connection):
    """Returns the type and the content of the next welcome or reply."""
    while True:
        rest = connection.input.read(struct.unpack("<I", connection.input.read(4))[0])
        if rest[4] in (WELCOME, REPLY):
            return rest[4], rest[28:]


class AllPorts:
    """The tests that run both with and without TLS."""

    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(1, resp=True, http=True, tls=cls.TLS))
        cls.node = cls.cluster["n1"]
        cls.tls = ssl.create_default_context(cafile=cls.cluster.ca_file) if cls.TLS else None
        answer = cls.node.kvctl("bucket", "create", CONSISTENT, "--conflict", "consistent")
        assert answer.returncode == DONE, answer.stderr

    def connect(self, address):
        return self.enterContext(Connection(int(address.rpartition(":")[2]), self.tls))

    def redis(self, database=0):
        connection = self.connect(self.node.resp_address)
        if self.TLS:
            self.assertEqual(connection.call("AUTH", self.cluster.token), "OK")
        self.assertEqual(connection.call("SELECT", database), "OK")
        return connection

    def native(self):
        connection = self.connect(self.node.address)
        token = field(3, self.cluster.token.encode()) if self.TLS else b""
        connection.send(frame(HELLO, b"\x08\x02" + token + field(4, b"0.9.0")))
        self.assertEqual(native_frame(connection)[0], WELCOME)
        return connection

    def http_request(self, line, body):
        login = f"Authorization: Bearer {self.cluster.token}\r\n" if self.TLS else ""
        return (f"{line} HTTP/1.1\r\nHost: 127.0.0.1\r\n{login}Content-Type: application/json\r\n"
                f"Content-Length: {len(body)}\r\n\r\n{body}").encode()

    def http(self):
        connection = self.connect(self.node.url)
        connection.send(self.http_request("HEAD /healthz", ""))
        while connection.input.readline().strip():
            pass
        return connection

    def abandon(self, connect, request, writes=1):
        """Sends the request three times in a stall, and hangs up in three ways. Returns the half-closed connection."""
        connections = {hang_up: connect() for hang_up in (close, reset, half_close)}
        expected = self.dropped() + len(connections) * writes
        with paused(self.node):
            for hang_up, connection in connections.items():
                connection.send(request)
                hang_up(connection)
            time.sleep(LONG_STALL_S)
        wait_until(lambda: self.dropped() == expected, "the writes to be dropped")
        return connections[half_close]

    def dropped(self):
        return statistic(self.node, self.node, "admission.abandoned")

    def test_a_redis_pipeline_is_dropped(self):
        pipeline = encode("SET", "a", "late") + encode("APPEND", "a", "r") + encode("INCR", "b")
        connection = self.abandon(self.redis, pipeline, 3)

        self.assertEqual([reply.value for reply in connection.read_until_closed()], [b"UNAVAILABLE " + DROPPED] * 3)
        self.assertEqual(self.redis().call("EXISTS", "a", "b"), 0)

    def test_redis_transactions_scripts_and_atomic_writes_are_dropped(self):
        for commands in ([["MULTI"], ["SET", "c", "late"], ["SET", "d", "late"], ["EXEC"]],
                         [["EVAL", "return redis.call('SET', KEYS[1], 'late')", 1, "c"]],
                         [["MSET", "c", "late", "d", "late"]]):
            with self.subTest(commands[0][0]):
                connection = self.abandon(lambda: self.redis(1), b"".join(encode(*command) for command in commands))

                self.assertEqual(connection.read_until_closed()[-1].value, b"UNAVAILABLE " + DROPPED)
                self.assertEqual(self.redis(1).call("EXISTS", "c", "d"), 0)

    def test_an_http_put_is_dropped(self):
        connection = self.abandon(self.http, self.http_request("PUT /v1/kv/e", "late"))

        self.assertRegex(connection.input.read(), b"(?s)^HTTP/1.1 503 .*" + DROPPED)
        self.assertIsNone(self.redis().call("GET", "e"))

    def test_an_http_batch_is_dropped(self):
        batch = json.dumps({"ops": [{"op": "put", "key": "f", "value": "late"}] * 2})
        connection = self.abandon(self.http, self.http_request("POST /v1/batch?timeout=60s", batch), 2)

        self.assertEqual(connection.input.read().count(DROPPED), 2)
        self.assertIsNone(self.redis().call("GET", "f"))

    def test_a_native_put_is_dropped(self):
        connection = self.abandon(self.native, native_put(b"g", b"late"))

        self.assertIn(DROPPED, native_frame(connection)[1])
        self.assertIsNone(self.redis().call("GET", "g"))

    def test_a_client_that_stays_keeps_its_write(self):
        connection = self.native()
        with paused(self.node):
            connection.send(native_put(b"i", b"kept"))
            time.sleep(LONG_STALL_S)

        self.assertEqual(native_frame(connection)[0], REPLY)
        self.assertEqual(self.redis().call("GET", "i"), b"kept")

    def test_a_client_that_half_closes_learns_the_outcome_of_each_write(self):
        connection = self.redis()
        connection.send(encode("INCR", "j") * 20)
        half_close(connection)

        # A busy machine can stall the node, so some of the replies may be errors.
        replies = connection.read_until_closed()
        self.assertEqual(len(replies), 20)
        applied = [plain(reply) for reply in replies if reply.kind == ":"]
        self.assertEqual(applied, list(range(1, int(self.redis().call("GET", "j") or 0) + 1)))

    def count(self, key):
        return int(self.redis().call("GET", key) or 0)

    def test_a_long_pipeline_is_served_and_answered_after_a_half_close(self):
        connection = self.redis()
        connection.send(encode("INCR", "l") + encode("GET", "l") * LONG_PIPELINE + encode("INCR", "l"))
        half_close(connection)

        # A busy machine can stall the node, which must then say that it has dropped the rest.
        replies = connection.read_until_closed()
        if replies[-1].kind == "-" and REST_DROPPED in replies[-1].value:
            self.assertLess(self.count("l"), 2)
        else:
            self.assertEqual(len(replies), LONG_PIPELINE + 2)
            self.assertEqual(self.count("l"), sum(reply.kind == ":" for reply in replies))

    def test_a_long_pipeline_is_served_after_a_close(self):
        for hang_up in (close, reset):
            with self.subTest(hang_up.__name__):
                keys = [f"{hang_up.__name__}{number}" for number in range(LONG_PIPELINE)]
                observer, connection = self.redis(), self.redis()
                dropped = self.dropped()
                connection.send(b"".join(encode("INCR", key) for key in keys))
                hang_up(connection)

                # A busy machine can stall the node, which then counts the writes that it drops.
                wait_until(lambda: observer.call("EXISTS", *keys) == len(keys) or self.dropped() > dropped,
                           "all writes to be applied")

    def test_a_write_that_waits_unparsed_behind_a_read_is_dropped(self):
        connection = self.redis()
        with paused(self.node):
            connection.send(encode("KEYS", "*") + encode("SET", "m", "late"))
            half_close(connection)
            time.sleep(LONG_STALL_S)

        self.assertIn(REST_DROPPED, connection.read_until_closed()[-1].value)
        self.assertIsNone(self.redis().call("GET", "m"))


class PlainPorts(AllPorts, unittest.TestCase):
    TLS = False

    def test_a_connection_that_is_accepted_after_the_stall_is_no_exception(self):
        expected = self.dropped() + 2
        with paused(self.node):
            for address, request in ((self.node.resp_address, encode("SET", "h", "late")),
                                     (self.node.url, self.http_request("PUT /v1/kv/h", "late"))):
                with self.connect(address) as connection:
                    connection.send(request)
            time.sleep(LONG_STALL_S)

        wait_until(lambda: self.dropped() == expected, "the writes to be dropped")
        self.assertIsNone(self.redis().call("GET", "h"))


class TlsPorts(AllPorts, unittest.TestCase):
    TLS = True

    def test_the_end_of_tls_is_a_hang_up_and_hides_no_wait(self):
        connection = self.redis()
        expected = self.dropped() + 1
        with paused(self.node):
            connection.send(encode("SET", "k", "late"))
            time.sleep(LONG_STALL_S)
            connection.socket.setblocking(False)
            self.assertRaises(ssl.SSLWantReadError, connection.socket.unwrap)

        wait_until(lambda: self.dropped() == expected, "the write to be dropped")
        self.assertIsNone(self.redis().call("GET", "k"))


if __name__ == "__main__":
    unittest.main()
