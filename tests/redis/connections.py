"""A small RESP client that keeps the type of every reply, and Debian's redis-server to compare with."""
import collections
import pathlib
import shutil
import socket
import subprocess
import tempfile

from processes import WAIT_S, free_ports, wait_until

# `kind` is the reply's first byte. `value` is None for a null, and a map's is a list of keys and values in turn.
Reply = collections.namedtuple("Reply", "kind value")
AGGREGATES = "*~%>"


class Error(str):
    """The text of an error reply."""


def as_bytes(word):
    return word if isinstance(word, bytes) else str(word).encode()


def encode(*words):
    return b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word) for word in map(as_bytes, words))


def pairs(items):
    return list(zip(items[::2], items[1::2]))


def plain(reply):
    """A reply as a Python value. A status is a str, and a bulk string is bytes."""
    if reply.kind in "+-":
        return (str if reply.kind == "+" else Error)(reply.value.decode(errors="replace"))
    if reply.kind not in AGGREGATES or reply.value is None:
        return reply.value
    items = [plain(item) for item in reply.value]
    return dict(pairs(items)) if reply.kind == "%" else set(items) if reply.kind == "~" else items


class Connection:
    """A connection to a Redis port; a context manager. `tls` is an SSLContext, which checks for the host `name`."""

    def __init__(self, port, tls=None, timeout=WAIT_S, ip="127.0.0.1", name="127.0.0.1", source=None):
        self.socket = socket.create_connection((ip, port), timeout, source and (source, 0))
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_hostname=name)
        self.input = self.socket.makefile("rb")

    def send(self, data):
        self.socket.sendall(data)

    def read(self):
        line = self.input.readline()
        if not line.endswith(b"\r\n"):
            raise ConnectionError(f"the connection ended after {line!r}")
        kind, text = chr(line[0]), line[1:-2]
        if kind in "+-,#(":  # Doubles, booleans and big numbers stay text.
            return Reply(kind, text)
        if kind == "_" or (kind in "$*" and text == b"-1"):
            return Reply(kind, None)
        number = int(text)
        if kind == ":":
            return Reply(kind, number)
        if kind in AGGREGATES:
            return Reply(kind, [self.read() for _ in range(2 * number if kind == "%" else number)])
        assert kind in "$=", line
        data = self.input.read(number + 2)
        if len(data) < number + 2:
            raise ConnectionError("the connection ended within a bulk string")
        assert data.endswith(b"\r\n"), data[-20:]
        return Reply(kind, data[:-2])

    def read_until_closed(self):
        """The remaining replies. A server that closes with unread input resets the connection."""
        replies = []
        try:
            while self.input.peek(1):
                replies.append(self.read())
        except ConnectionResetError:
            pass
        return replies

    def exchange(self, commands):
        """Sends all the commands at once, and returns their replies."""
        self.send(b"".join(encode(*command) for command in commands))
        return [self.read() for _ in commands]

    def pipeline(self, commands):
        return [plain(reply) for reply in self.exchange(list(commands))]

    def call(self, *words):
        return self.pipeline([words])[0]

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.input.close()
        self.socket.close()


class RedisServer:
    """A redis-server on loopback that stores nothing; a context manager."""

    def __enter__(self):
        # Debian's redis-server is a link to redis-check-rdb, which looks at the name that it was started by.
        program = shutil.which("redis-check-rdb")
        assert program, "Debian's redis-tools is missing: run tools/install-packages tests"
        self.resp_port = free_ports(1)[0]
        self.scratch = tempfile.TemporaryDirectory(prefix="ringkv-test-")
        log = pathlib.Path(self.scratch.name) / "log"
        log.touch()
        self.process = subprocess.Popen(
            ["redis-server", "--bind", "127.0.0.1", "--port", str(self.resp_port), "--save", "", "--logfile", log],
            executable=program, cwd=self.scratch.name, stdin=subprocess.DEVNULL)
        try:
            wait_until(lambda: "Ready to accept" in log.read_text() or self.process.poll() is not None, "redis-server")
            assert self.process.poll() is None, log.read_text()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait(WAIT_S)
        self.scratch.cleanup()
