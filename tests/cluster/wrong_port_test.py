"""What the programs say when a connection goes to the wrong port, or speaks another protocol."""
import http.client
import json
import socket
import unittest

from processes import FAILED, WAIT_S, Node, kvctl, wait_until


class WrongPort(unittest.TestCase):
    def setUp(self):
        self.node = self.enterContext(Node(http=True))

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

    def test_kvctl_at_an_http_port_is_told_to_use_the_client_port(self):
        address = self.node.url.removeprefix("http://")
        answer = kvctl("--node", address, "status")
        self.assertEqual(answer.returncode, FAILED, answer.stderr)
        self.assertIn(f"{address} is an HTTP port. kvctl needs the node's client port", answer.stderr.decode())

    def test_a_join_at_an_http_port_is_told_to_use_the_peer_port(self):
        joiner = Node(name="n2", origin=("--join", self.node.url.removeprefix("http://")))
        self.addCleanup(joiner.__exit__)
        code, said = joiner.refused("--join-timeout", "2s")
        self.assertNotEqual(code, 0, said)
        self.assertRegex(said, "this is an HTTP port.*its peer port")

    def test_an_http_client_at_another_port_gets_a_response_that_names_the_flag(self):
        for address, port in ((self.node.address, "client"), (self.node.peer_address, "peer")):
            connection = http.client.HTTPConnection(address, timeout=WAIT_S)
            self.addCleanup(connection.close)
            connection.request("GET", "/v1/kv/k")
            response = connection.getresponse()
            self.assertEqual(response.status, 400)
            self.assertRegex(json.loads(response.read())["error"]["message"], f"^this is a {port} port.*--http")

    def test_http_and_redis_are_named_in_the_log(self):
        for address, request, logged in ((self.node.address, b"GET / HTTP/1.1\r\n\r\n", "it sent HTTP traffic"),
                                         (self.node.peer_address, b"*1\r\n$4\r\nPING\r\n", "Redis traffic")):
            host, port = address.rsplit(":", 1)
            with socket.create_connection((host, int(port)), WAIT_S) as connection:
                connection.sendall(request)
                self.wait_logged(logged)


if __name__ == "__main__":
    unittest.main()
