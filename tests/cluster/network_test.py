"""A node among clients that misbehave, and host names that resolve badly."""
import contextlib
import os
import pathlib
import re
import resource
import socket
import struct
import subprocess
import tempfile
import time
import unittest

from processes import BIN, DONE, LONG, WAIT_S, Node, free_ports, wait_until

MIB = 1 << 20
HELLO, WELCOME, REFUSED, REQUEST, REPLY = 1, 2, 3, 16, 17  # frame types (wire/frame.h)


def crc32c(data):
    table = []
    for crc in range(256):
        for _ in range(8):
            crc = crc >> 1 ^ (0x82F63B78 if crc & 1 else 0)
        table.append(crc)
    crc = 0xFFFFFFFF
    for byte in data:
        crc = table[(crc ^ byte) & 0xFF] ^ crc >> 8
    return crc ^ 0xFFFFFFFF


def varint(number):
    return bytes([number]) if number < 0x80 else bytes([number & 0x7F | 0x80]) + varint(number >> 7)


def field(number, content):
    return varint(number << 3 | 2) + varint(len(content)) + content


def frame(kind, message):
    rest = struct.pack("<IIQQ", kind, len(message), 1, 0) + message
    return struct.pack("<II", 4 + len(rest), crc32c(rest)) + rest


class RawClient:
    """A connection that has greeted, and then sends whatever the test wants."""

    def __init__(self, node):
        host, port = node.address.rsplit(":", 1)
        self.socket = socket.create_connection((host, int(port)), WAIT_S)
        self.input = self.socket.makefile("rb")
        self.address = "%s:%d" % self.socket.getsockname()
        self.socket.sendall(frame(HELLO, b"\x08\x02" + field(4, b"0.9.0")))
        assert self.receive()[0] == WELCOME

    def receive(self):
        """The type of the next welcome, refusal or reply, and all that follows its header."""
        while True:
            rest = self.input.read(struct.unpack("<I", self.input.read(4))[0])
            if rest[4] in (WELCOME, REFUSED, REPLY):
                return rest[4], rest[28:]

    def close(self):
        self.input.close()
        self.socket.close()


class Clients(unittest.TestCase):
    def setUp(self):
        self.node = self.enterContext(Node())

    def connect(self):
        return self.enterContext(contextlib.closing(RawClient(self.node)))

    def cap_memory(self, more_bytes):
        """From now on, an allocation fails if the node has grown by more than this."""
        status = pathlib.Path(f"/proc/{self.node.process.pid}/status").read_text()
        cap = int(re.search(r"VmData:\s+(\d+) kB", status)[1]) * 1024 + more_bytes
        resource.prlimit(self.node.process.pid, resource.RLIMIT_DATA, (cap, cap))

    def test_a_plan_of_millions_of_empty_steps_is_refused_under_a_memory_cap(self):
        self.cap_memory(200 * MIB)
        for steps, reason in ((500_000, b"too many elements"), (8_900_000 if LONG else 4_000_000, b"at most 1048576")):
            client = self.connect()
            client.socket.sendall(frame(REQUEST, field(22, field(1, b"") * steps)))
            self.assertIn(reason, client.receive()[1])
            self.assertIn(f"client {client.address} ", self.node.err())
        self.assertEqual(self.node.kvctl("put", "key", "value").returncode, DONE)

    def test_slow_uploads_take_no_room_from_a_put_and_are_named_in_the_log(self):
        clients = [self.connect() for _ in range(16)]
        for client in clients:
            client.socket.sendall(struct.pack("<IIIIQQ", 16 * MIB - 4, 0, REQUEST, 0, 1, 0) + b"x")
        wait_until(lambda: self.node.json("stats")["clients.upload_bytes"] == 16 * 33, "the first bytes to arrive")

        answer = self.node.kvctl("put", "key", "-", stdin=bytes(MIB))

        self.assertEqual(answer.returncode, DONE, answer.stderr)
        for client in clients:
            self.assertIn(b"the minimum is 16 KiB a second", client.receive()[1])
            self.assertIn(f"client {client.address} was disconnected: a request of 16 MiB arrived too slowly",
                          self.node.err())
        self.assertEqual(self.node.json("stats")["clients.dropped_slow_uploads"], 16)

    @unittest.skipUnless(LONG, "waits for 15 s")
    def test_a_client_that_reads_nothing_for_15_seconds_still_gets_its_answer(self):
        value = os.urandom(16 * MIB)
        self.assertEqual(self.node.kvctl("put", "key", "-", stdin=value).returncode, DONE)
        client = self.connect()
        client.socket.sendall(frame(REQUEST, b"\x08" + varint(5_000_000) + field(3, field(2, b"key"))))

        time.sleep(15)

        self.assertTrue(client.receive()[1].endswith(value))


def can_mount():
    return subprocess.run(["unshare", "--mount", "true"], capture_output=True).returncode == 0


@unittest.skipUnless(can_mount(), "needs root, to give a process its own /etc/hosts")
class HostNames(unittest.TestCase):
    def with_hosts(self, lines):
        """The words that run a command with these lines as its /etc/hosts."""
        hosts = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "hosts"
        hosts.write_text(lines)
        return ["unshare", "--mount", "sh", "-c", 'mount --bind "$0" /etc/hosts && exec "$@"', hosts]

    def test_a_name_is_reached_although_one_of_its_addresses_is_silent(self):
        prefix = self.with_hosts("127.0.0.2 twice.test\n127.0.0.3 twice.test\n")
        for silent, live in (("127.0.0.2", "127.0.0.3"), ("127.0.0.3", "127.0.0.2")):
            port = free_ports(1)[0]
            node = Node()
            node.client = f"{live}:{port}"
            # Linux drops the packets to a port whose backlog is full.
            with node, socket.create_server((silent, port), backlog=0), socket.create_connection((silent, port)):
                answer = subprocess.run([*prefix, BIN / "kvctl", "--node", f"twice.test:{port}", "put", "key", "value"],
                                        capture_output=True, timeout=WAIT_S)
                self.assertEqual(answer.returncode, DONE, answer.stderr)

    def test_a_node_warns_if_its_own_name_is_a_loopback_address(self):
        prefix = self.with_hosts("127.0.0.1 localhost\n127.0.1.1 machine.test\n")
        node = Node()
        node.peer, node.client = "machine.test:0", "localhost:0"
        command = node.command()
        node.command = lambda: [*prefix, *command]
        with node:
            warnings = [line for line in node.err().splitlines() if "loopback address" in line]
        self.assertEqual(len(warnings), 1, warnings)
        self.assertRegex(warnings[0], r"warning .* the peer port .* 127\.0\.1\.1.* 'machine\.test' ")


if __name__ == "__main__":
    unittest.main()
