"""What the tests of keys, batches, the protocol and the guards share: a test case with a node, and raw connections."""
import base64
import http.client
import os
import signal
import socket
import unittest
from contextlib import contextmanager

from processes import WAIT_S, Node
from support import Response, request

MIB = 1 << 20
NO_CONTEXT = {"Ringkv-Context": "none"}


def b64(data):
    return base64.b64encode(data).decode()


def values_of(document):
    return sorted(map(base64.b64decode, document["values"]))


def message(method, target, body=b"", headers=None, version="1.1"):
    """The bytes of a request. A header whose value is None is left out."""
    fields = {"Host": "localhost", "Content-Length": len(body) or None, **(headers or {})}
    lines = "".join(f"{name}: {value}\r\n" for name, value in fields.items() if value is not None)
    return f"{method} {target} HTTP/{version}\r\n{lines}\r\n".encode() + body


@contextmanager
def frozen(*nodes):
    for node in nodes:
        node.freeze()
        os.waitpid(node.process.pid, os.WUNTRACED)
    try:
        yield
    finally:
        for node in nodes:
            node.process.send_signal(signal.SIGCONT)


class RawConnection:
    """Sends any bytes, and reads one response after another."""

    def __init__(self, node):
        host, port = node.url.removeprefix("http://").rsplit(":", 1)
        self.socket = socket.create_connection((host, int(port)), WAIT_S)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.input = self.socket.makefile("rb")

    def send(self, data):
        self.socket.sendall(data)
        return self

    def receive(self, method="GET"):
        received = http.client.HTTPResponse(self.socket, method=method)
        received.fp.close()
        received.fp = Borrowed(self.input)
        received.begin()
        return Response(received)

    def has_ended(self):
        """Waits for the next byte, or for the end."""
        try:
            return self.input.read(1) == b""
        except ConnectionResetError:
            return True

    def close(self):
        self.input.close()
        self.socket.close()


class Borrowed:
    """http.client closes its file after each response. The buffer may hold the next response by then."""

    def __init__(self, file):
        self.read, self.readline = file.read, file.readline
        self.close = self.flush = lambda: None


class HttpTest(unittest.TestCase):
    def connect(self, node=None):
        connection = RawConnection(node or self.node)
        self.addCleanup(connection.close)
        return connection

    def get(self, key, headers=None):
        return request(self.node, "GET", f"/v1/kv/{key}", headers=headers)

    def put(self, key, value, headers=None):
        return request(self.node, "PUT", f"/v1/kv/{key}", value, headers)

    def ok(self, answer):
        self.assertEqual(answer.status, 200, answer)
        return answer

    def assert_error(self, answer, status, code, *words):
        """Checks the form that all errors have, and that the message has these words."""
        self.assertEqual((answer.status, answer.headers["Content-Type"]), (status, "application/json"), answer)
        error = answer.json["error"]
        self.assertEqual((error["code"], error["outcome"]), (code, "unknown" if status == 504 else "failed"), answer)
        for word in words:
            self.assertIn(word, error["message"])
        self.assertEqual("Retry-After" in answer.headers, status in (429, 503))


class OneNodeTest(HttpTest):
    """The tests of a class share a node, so each uses its own keys."""
    flags = ()

    @classmethod
    def setUpClass(cls):
        cls.node = cls.enterClassContext(Node("--enable-faults", *cls.flags, http=True))
