"""What a cluster that requires TLS does for nodes and clients that have no valid token."""
import contextlib
import signal
import socket
import unittest

from processes import DONE, WAIT_S, Cluster, members, wait_until
from support import endpoint, tls_context


class WithoutLogin(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(1, spare=2, http=True, tls=True))
        cls.member = cls.cluster["n1"]

    def test_a_waiting_node_cannot_join_by_itself_once_its_token_is_revoked(self):
        node = self.cluster.launch_waiting(2)
        node.end(signal.SIGKILL)
        token_id = self.cluster.join_token_file.read_text().split(".")[2]
        self.assertEqual(self.member.kvctl("join-token", "revoke", token_id).returncode, DONE)
        node.flags = tuple(flag for flag in node.flags if flag != "--plan-only")
        node.launch()
        wait_until(lambda: node.out() or node.process.poll() is not None, "the end of the join")
        self.assertEqual(list(members(self.member)), ["n1"])
        self.assertIn(f"{token_id} was revoked", node.err())
        self.assertFalse((node.data / "tls/ca.key").exists())

    def answers_to_pipeline(self, count, header=""):
        request = f"GET /healthz HTTP/1.1\r\nHost: localhost\r\n{header}"
        received = bytearray()
        with tls_context().wrap_socket(socket.create_connection(endpoint(self.member.url), WAIT_S)) as connection:
            with contextlib.suppress(OSError):
                connection.sendall((f"{request}\r\n" * (count - 1) + f"{request}Connection: close\r\n\r\n").encode())
            with contextlib.suppress(OSError):
                while data := connection.recv(1 << 16):
                    received += data
        return received.count(b"HTTP/1.1 200")

    def test_only_a_client_with_a_token_may_have_a_long_pipeline_buffered(self):
        self.assertEqual(self.answers_to_pipeline(100), 100)
        self.assertEqual(self.answers_to_pipeline(10_000, f"Authorization: Bearer {self.cluster.token}\r\n"), 10_000)
        self.assertLess(self.answers_to_pipeline(10_000), 10_000)


if __name__ == "__main__":
    unittest.main()
