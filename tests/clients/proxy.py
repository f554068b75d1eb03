"""A proxy that mishandles chosen writes. It carries HTTP or the client protocol's frames."""
import collections
import contextlib
import itertools
import json
import re
import socket
import struct
import threading
import time

MARK = b"marked"  # The proxy takes a frame for a write if it contains this.
Write = collections.namedtuple("Write", "time operation_id")


def read_http(stream):
    head = b""
    while not head.endswith(b"\r\n\r\n"):
        if not (line := stream.readline()):
            raise ConnectionError
        head += line
    length = re.search(rb"(?im)^content-length: *(\d+)", head)
    return head + stream.read(int(length[1]) if length else 0)


def read_frame(stream):
    if len(length := stream.read(4)) < 4:
        raise ConnectionError
    return length + stream.read(struct.unpack("<I", length)[0])


def http_answer(status, body, headers=""):
    return f"HTTP/1.1 {status} Error\r\nContent-Length: {len(body)}\r\n{headers}\r\n{body}".encode()


# A fault gets a function that sends the write to the node and returns the reply. It returns what the client gets, or
# None to break the connection.

def deliver(send):
    return send()


def lose_request(send):
    return None


def lose_reply(send):
    send()


def replace_reply(status):
    return lambda send: send() and http_answer(status, "<html>No upstream</html>")


def refuse(status, **fields):
    """Answers like a node that has not run the request."""
    error = {"code": "OVERLOADED" if status == 429 else "UNAVAILABLE", "message": "refused", "outcome": "failed"}
    headers = "Content-Type: application/json\r\n" + ("Retry-After: 1\r\n" if status == 429 else "")
    return lambda send: http_answer(status, json.dumps({"error": error | fields}), headers)


class Proxy:
    """Sends HTTP requests to the nodes in turn. Each connection has one request under way at most."""

    def __init__(self, client, nodes):
        self._http = client != "aio"
        self._read = read_http if self._http else read_frame
        self._ports = itertools.cycle([int((node.url if self._http else node.address).rpartition(":")[2])
                                       for node in nodes])
        self._listener = socket.create_server(("127.0.0.1", 0))
        self._sockets = [self._listener]
        self.address = f"127.0.0.1:{self._listener.getsockname()[1]}"
        self.url = f"http://{self.address}"
        self.plan()

    def plan(self, *faults, then=deliver):
        """Sets the faults of the next writes, and empties the lists `writes` and `reads`."""
        self.reads = []
        self.writes = []
        self._faults = itertools.chain(faults, itertools.repeat(then))

    def __enter__(self):
        threading.Thread(target=self._accept, daemon=True).start()
        return self

    def __exit__(self, *_):
        for each in self._sockets:
            with each, contextlib.suppress(OSError):
                each.shutdown(socket.SHUT_RDWR)

    def _accept(self):
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=self._serve, args=(self._listener.accept()[0],), daemon=True).start()

    def _serve(self, near):
        self._sockets.append(near)
        far = None
        with near, near.makefile("rb") as requests, contextlib.suppress(OSError):
            while True:
                request = self._read(requests)
                if self._http or not far:
                    far = socket.create_connection(("127.0.0.1", next(self._ports)))
                    self._sockets.append(far)  # It stays open, because a fault may send the request later.
                if not (reply := self._fault_for(request)(lambda: self._exchange(far, request))):
                    return
                near.sendall(reply)

    def _exchange(self, far, request):
        far.sendall(request)
        with far.makefile("rb") as replies:
            return self._read(replies)

    def _fault_for(self, request):
        if request.startswith((b"GET ", b"HEAD ")) if self._http else MARK not in request:
            self.reads.append(request)
            return deliver
        header = re.search(rb"(?im)^ringkv-operation-id: *(.*)\r$", request)
        self.writes.append(Write(time.monotonic(), header and header[1].decode()))
        return next(self._faults)
