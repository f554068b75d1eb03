"""A user namespace with a network of its own and a DNS server. It needs no root, and nothing in it can reach outside.

This file is also the DNS server. That process keeps the namespaces alive until its standard input closes.
"""
import json
import select
import socket
import struct
import subprocess
import sys

NAME_SERVER = "127.0.0.1"


class PrivateNetwork:
    """A context manager. `names` maps the host names that the DNS server knows to addresses of this network."""

    def __init__(self, names):
        self.names = names

    def __enter__(self):
        self.server = subprocess.Popen(
            ["unshare", "--user", "--map-root-user", "--net", sys.executable, "-B", __file__, json.dumps(self.names)],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        if self.server.stdout.readline() != b"ready\n":
            self.__exit__()
            raise AssertionError("the DNS server did not start; this test needs user namespaces")
        return self

    def __exit__(self, *_):
        self.server.communicate()

    def command(self, *words):
        """Returns a command line that runs `words` in the network. Its process id becomes that of the program."""
        return ["nsenter", "--target", str(self.server.pid), "--user", "--net", "--preserve-credentials", *words]


def answer(query, names):
    """Answers a query with one question (RFC 1035, section 4.1). Only type A has records."""
    labels, at = [], 12
    while length := query[at]:
        labels.append(query[at + 1:at + 1 + length].decode())
        at += 1 + length
    address = names.get(".".join(labels))
    record = b""
    if address and query[at + 1:at + 3] == b"\0\1":
        record = struct.pack("!HHHIH", 0xc00c, 1, 1, 0, 4) + socket.inet_aton(address)
    no_such_name = 0 if address else 3
    return query[:2] + struct.pack("!5H", 0x8580 | no_such_name, 1, bool(record), 0, 0) + query[12:at + 5] + record


def serve(names):
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    for address in set(names.values()):
        subprocess.run(["ip", "address", "add", f"{address}/32", "dev", "lo"], check=True)
    with socket.socket(type=socket.SOCK_DGRAM) as server:
        server.bind((NAME_SERVER, 53))
        print("ready", flush=True)
        while sys.stdin not in select.select([server, sys.stdin], [], [])[0]:
            query, sender = server.recvfrom(512)
            server.sendto(answer(query, names), sender)


if __name__ == "__main__":
    serve(json.loads(sys.argv[1]))
