"""What the programs say when a connection goes to the wrong port, or speaks another protocol."""
import socket
import unittest

from processes import FAILED, WAIT_S, Node, kvctl, wait_until


class WrongPort(unittest.TestCase):
    def setUp(self):
        self.node = self.enterContext(Node())

    def wait_logged(self, text):
        wait_until(lambda: text in self.node.err(), f"the log to say '{text}'")

    def test_kvctl_at_a_peer_port_is_told_to_use_the_client_port(self):
        answer = kvctl("--node", self.node.peer_address, "status")
        said = answer.stderr.decode()
        self.assertEqual(answer.returncode, FAILED, said)
        self.assertIn(f"{self.node.peer_address} is a peer port. kvctl needs the node's client port", said)
        self.assertNotIn("To start one", said)

    def test_a_join_at_a_client_port_is_told_to_use_the_peer_port(self):
        joiner = Node(name="n2", origin=("--join", self.node.address))
        self.addCleanup(joiner.__exit__)
        code, said = joiner.refused()
        self.assertNotEqual(code, 0, said)
        self.assertIn(self.node.address, said)
        self.assertIn("this is a client port; --join needs the node's peer port", said)
        self.wait_logged("a node connected to the client port")

    def test_http_and_redis_are_named_in_the_log(self):
        for address, request, logged in ((self.node.address, b"GET / HTTP/1.1\r\n\r\n", "it sent HTTP traffic"),
                                         (self.node.peer_address, b"*1\r\n$4\r\nPING\r\n", "Redis traffic")):
            host, port = address.rsplit(":", 1)
            with socket.create_connection((host, int(port)), WAIT_S) as connection:
                connection.sendall(request)
                self.wait_logged(logged)


if __name__ == "__main__":
    unittest.main()
