"""Sources for `kvctl load redis://…` on loopback: real servers, and one that answers from a script."""
import contextlib
import itertools
import pathlib
import select
import socket
import socketserver
import subprocess
import tempfile
import threading
from typing import Any, Iterator

from connections import Connection
from processes import WAIT_S, free_ports, wait_until


class Source(Connection):
    """A connection to a real server."""

    def __init__(self, port: int, folder: pathlib.Path) -> None:
        super().__init__(port)
        self.port = port
        self.folder = folder
        self.url = f"redis://127.0.0.1:{port}"


@contextlib.contextmanager
def real_source(program: Any, *flags: Any) -> Iterator[Source]:
    port = free_ports(1)[0]
    with tempfile.TemporaryDirectory(prefix="ringkv-test-") as folder:
        log = pathlib.Path(folder) / "log"
        log.touch()
        words = ["redis-server", "--bind", "127.0.0.1", "--port", port, "--save", "", "--logfile", log,
                 "--enable-debug-command", "yes", *flags]
        process = subprocess.Popen(list(map(str, words)), executable=program, cwd=folder, stdin=subprocess.DEVNULL)
        try:
            wait_until(lambda: "Ready to accept" in log.read_text() or process.poll() is not None, "the source")
            assert process.poll() is None, log.read_text()
            with Source(port, log.parent) as source:
                yield source
        finally:
            process.kill()
            process.wait(WAIT_S)


@contextlib.contextmanager
def scripted_source(script: dict[str, list[bytes]]) -> Iterator[str]:
    """Yields a URL. Each command gets its replies in turn, and the last one repeats. Any other ends the connection."""
    usual = {"PING": [b"+PONG"], "INFO": [b"+"], "CLIENT NO-TOUCH": [b"-ERR"]}
    left = {command: list(replies) for command, replies in {**usual, **script}.items()}

    class Handler(socketserver.StreamRequestHandler):
        def handle(self) -> None:
            while head := self.rfile.readline():
                lines = [self.rfile.readline().decode().strip() for _ in range(2 * int(head[1:]))]
                replies = left.get(" ".join(lines[1:4:2]))
                if not replies:
                    return
                self.wfile.write((replies.pop(0) if len(replies) > 1 else replies[0]) + b"\r\n")

    with serving(Handler) as port:
        yield f"redis://127.0.0.1:{port}"


@contextlib.contextmanager
def balancer(ports: list[int], greetings: list[bytes]) -> Iterator[int]:
    """Yields a port that leads to each of `ports` in turn. `greetings` gets the first bytes of each client."""
    turns = itertools.cycle(ports)

    class Handler(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            with socket.create_connection(("127.0.0.1", next(turns))) as server, contextlib.suppress(ConnectionError):
                greetings.append(self.request.recv(65536, socket.MSG_PEEK))
                other = {server: self.request, self.request: server}
                while (ready := select.select(list(other), [], [], WAIT_S)[0]) and (data := ready[0].recv(65536)):
                    other[ready[0]].sendall(data)

    with serving(Handler) as port:
        yield port


@contextlib.contextmanager
def serving(handler: type[socketserver.BaseRequestHandler]) -> Iterator[int]:
    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        try:
            yield server.server_address[1]
        finally:
            server.shutdown()
