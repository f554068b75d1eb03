"""What every port of a node does with bad input, too many connections, and callers that it has no reason to trust."""
import contextlib
import os
import random
import re
import shutil
import socket
import ssl
import struct
import subprocess
import unittest

from checks import SecurityCase, peer_refusal, stop, succeed
from processes import BIN, DONE, LONG, WAIT_S, WRONG_USE, Cluster, Node, clean_environment, kvctl, run, wait_until
from support import (DAY, Certificate, Connection, Pki, endpoint, error_in, field, http_request, own_certificate,
                     tls_context)


def ports_of(node):
    return {"peer": node.peer_address, "client": node.address, "http": node.url}


def client_hello():
    output = ssl.MemoryBIO()
    with contextlib.suppress(ssl.SSLWantReadError):
        tls_context().wrap_bio(ssl.MemoryBIO(), output).do_handshake()
    return output.read()


COMPACT = field(18, b"") + field(31, 1)  # a ClientRequest
NOISE = random.Random(1).randbytes(2000)
GARBAGE = {"a length of 2 GiB": struct.pack("<I", 0x7FFFFFFF) + bytes(60),
           "a length of 4 GiB": struct.pack("<I", 0xFFFFFFFF) + bytes(60),
           "random bytes": NOISE,
           "an HTTP request": b"GET /v1/kv/key HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n",
           "a TLS record of random bytes": b"\x16\x03\x01\x07\xd0" + NOISE,
           "a TLS record that is too long": b"\x16\x03\x01\xff\xff" + NOISE}


def send_until_closed(address, data, tls=False):
    """Raises TimeoutError if the node waits for more. Its limit for a silent connection is twice as long."""
    with Connection(address, tls=tls) as connection, contextlib.suppress(ConnectionError, ssl.SSLError):
        connection.socket.settimeout(5)
        connection.socket.sendall(data)
        connection.input.read()


class Garbage(SecurityCase):
    def check(self, node, garbage, tls=False):
        for port, address in ports_of(node).items():
            for name, data in garbage.items():
                with self.subTest(port=port, sent=name, tls=tls):
                    send_until_closed(address, data, tls)
            with self.assert_grows_less(node, mib=10):
                for data in random.Random(2).choices(list(garbage.values()), k=1000 if LONG else 10):
                    send_until_closed(address, data, tls)
        succeed(node.kvctl("put", "key", "value"))

    def test_a_plain_node_closes_the_connection_and_keeps_no_memory(self):
        with Node(http=True) as node:
            self.check(node, {**GARBAGE, "a TLS hello": client_hello()})

    def test_a_secure_node_does_the_same_outside_and_inside_tls(self):
        with Cluster(1, http=True, tls=True) as cluster:
            self.check(cluster["n1"], GARBAGE)
            self.check(cluster["n1"], GARBAGE, tls=True)


class Descriptors(SecurityCase):
    def test_idle_connections_at_all_ports_leave_the_store_its_descriptors(self):
        cluster = self.enterContext(Cluster(1, http=True, tls=True))
        node = cluster["n1"]
        stop(node)
        command = node.command()
        node.command = lambda: ["prlimit", "--nofile=512", *command]
        node.start()
        old = self.enterContext(Connection(node.address, ca=cluster.ca_file))
        self.assertIsNone(old.greet(cluster.token))

        with contextlib.ExitStack() as idle:
            for address in ports_of(node).values():
                for number in range(300):
                    connection = idle.enter_context(socket.create_connection(endpoint(address), WAIT_S))
                    with contextlib.suppress(ConnectionError):
                        connection.sendall(b"\x16\x03\x01" if number % 2 else b"")
            for port in ("client", "peer"):
                self.assert_logged(node, f"connections turned away at the {port} port.*ulimit -n")
            self.assertEqual(http_request(node.url, "GET", "/healthz", context=tls_context())[0], 200)
            for number in range(20):
                self.assertIsNone(old.put(f"key:{number}", b"value"))
            self.assertIsNone(error_in(old.ask(COMPACT)))

        wait_until(lambda: node.kvctl("health").returncode == DONE, "new connections to be served again")
        node.process.kill()
        node.process.wait()
        self.assertEqual(len(succeed(node.start().kvctl("scan")).splitlines()), 20)


class Strangers(SecurityCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(2, http=True, tls=True))
        cls.n1, cls.n2 = cls.cluster.live()
        pki = cls.enterClassContext(Pki())
        own_ca = Certificate(*(cls.n1.data / "tls" / name for name in ("ca.crt", "ca.key", "ca.crt")))
        cls.certificates = {"none": None,
                            "self-signed": pki.issue(None, "n2"),
                            "of another CA": pki.issue(pki.root(), "n2"),
                            "expired": pki.issue(own_ca, "n2", starts=-2 * DAY, ends=-DAY),
                            "of the cluster's CA, for a key that the ring lacks": pki.issue(own_ca, "n2")}

    def test_only_the_key_of_a_member_opens_the_client_port_without_a_token(self):
        for name, certificate in self.certificates.items():
            with self.subTest(name), Connection(self.n1.address, tls=True, certificate=certificate) as connection:
                self.assertIn("not the key of a member" if certificate else "requires a token", connection.greet())
        with Connection(self.n1.address, certificate=own_certificate(self.n2)) as connection:
            self.assertIsNone(connection.greet())
            self.assertIsNone(connection.put("key", b"value"))

    def test_only_the_key_of_a_member_opens_the_peer_port(self):
        for name, certificate in self.certificates.items():
            with self.subTest(name):
                self.assertRegex(peer_refusal(self.n1, self.n2.identity(), certificate),
                                 "is not the key of n2" if certificate else "no certificate")
        self.assertIsNone(peer_refusal(self.n1, self.n2.identity(), own_certificate(self.n2), channel=2))

    def test_only_a_token_opens_the_http_port(self):
        for name, certificate in {**self.certificates, "of a member": own_certificate(self.n2)}.items():
            with self.subTest(name):
                context = tls_context(certificate, self.cluster.ca_file)
                self.assertEqual(http_request(self.n1.url, "GET", "/v1/ring", context=context)[0], 401)
        status, _ = http_request(self.n1.url, "GET", "/v1/ring", token=self.cluster.token, context=tls_context())
        self.assertEqual(status, 200)

    def test_no_port_speaks_tls_1_2(self):
        context = tls_context()
        context.maximum_version = ssl.TLSVersion.TLSv1_2
        for port, address in ports_of(self.n1).items():
            with self.subTest(port), socket.create_connection(endpoint(address), WAIT_S) as connection:
                self.assertRaises((ssl.SSLError, ConnectionError), context.wrap_socket, connection)

    def test_the_ring_cannot_be_changed_without_credentials(self):
        before = self.n1.json("ring")["digest"]
        for words in (("plan", "leave", "n2", "--force"), ("ring", "force", "--lost", "n2", "--yes"),
                      ("token", "create", "mine", "--role", "admin")):
            self.assert_refused(kvctl("--node", self.n1.address, *words), "TLS")
            self.assert_refused(kvctl("--node", self.n1.address, "--ca", self.cluster.ca_file, *words), "token")
        self.assert_audited(self.n1, '"door":"client"', '"from":"127.0.0.1', "requires a token")
        steps = b'{"steps": [["leave", "n2", "--force"]]}'
        self.assertEqual(http_request(self.n1.url, "POST", "/v1/plan", steps, context=tls_context())[0], 401)
        self.assertIn(b"https", http_request(self.n1.url, "POST", "/v1/plan", steps)[1].lower())
        self.assertEqual(self.n1.json("ring")["digest"], before)

    @unittest.skipUnless(os.geteuid() == 0, "needs root, to run kvctl as another user")
    def test_another_local_user_cannot_use_the_data_directory(self):
        self.n1.directory.chmod(0o755)
        program = shutil.copy(BIN / "kvctl", self.n1.directory)
        answer = subprocess.run([program, "--data", self.n1.data, "plan", "leave", "n2"], user=65534, group=65534,
                                extra_groups=[], capture_output=True, timeout=WAIT_S, env=clean_environment())
        self.assert_refused(answer, f"{self.n1.data}.*Permission denied", WRONG_USE)

    @unittest.skipUnless(LONG, "waits for 10 s")
    def test_a_handshake_or_login_that_stalls_is_closed(self):
        stalled = []
        for address in ports_of(self.n1).values():
            stalled += [self.enterContext(Connection(address, tls=tls)) for tls in (True, False)]
            stalled[-1].socket.sendall(client_hello()[:20])
        # A connection that stays open raises TimeoutError. The unit tests of the ports check the 10 s on a fake clock.
        for connection in stalled:
            with contextlib.suppress(ConnectionError, ssl.SSLError):
                connection.input.read()


class Defaults(SecurityCase):
    def test_the_default_addresses_are_loopback(self):
        settings = succeed(run("kvnode", "--data", "unused", "--bootstrap", "--print-config"))
        self.assertEqual(re.findall(r"^(peer|client|http) = '([^:']+)", settings, re.MULTILINE),
                         [("peer", "127.0.0.1"), ("client", "127.0.0.1")])

    def test_another_address_is_refused_and_tls_is_named_first(self):
        for port in ("peer", "client", "http"):
            node = Node(f"--advertise-{'peer' if port == 'peer' else 'client'}", "localhost:1")
            self.addCleanup(node.__exit__)
            setattr(node, port, "0.0.0.0:0")
            code, said = node.refused()
            self.assertEqual(code, WRONG_USE, said)
            self.assertRegex(said, "(?s)--tls.*--insecure-network")


if __name__ == "__main__":
    unittest.main()
