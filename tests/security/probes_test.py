"""The probes as a kubelet sends them: over TLS to an IP address, with no token and no check of the certificate."""
import json
import unittest

from cluster_secret_test import SecretCase
from processes import free_ports, load, statistic, transfers_held_back, wait_until
from support import http_request, tls_context

PAIRS = [(f"key{number}", "v" * 1000) for number in range(1000)]


def get(node, target):
    status, body = http_request(node.http, "GET", target, context=tls_context())
    return status, json.loads(body)


def is_alive(node):
    try:
        return get(node, "/healthz") == (200, {"alive": True})
    except ConnectionRefusedError:
        return False


def reasons(node):
    status, body = get(node, "/readyz?caught_up=true")
    assert status == (200 if body["ready"] else 503), (status, body)
    return " ".join(body.get("reasons", []))


class Probes(SecretCase):
    def test_a_node_is_alive_while_it_waits_to_found_to_join_and_to_be_refilled(self):
        n1, n2, n3 = nodes = self.equal_nodes()
        for node, port in zip(nodes, free_ports(3)):
            node.http = f"127.0.0.1:{port}"
        n1.launch()
        wait_until(lambda: is_alive(n1), "n1 to be alive before there is a cluster")
        wait_until(lambda: "waits to found or join" in reasons(n1), "n1 to have asked the others")

        self.assert_one_cluster([n1, n2.launch(), n3.launch()])
        wait_until(lambda: not any(map(reasons, nodes)), "a cluster without data to be ready")
        self.assertEqual(get(n1, "/v1/status")[0], 401)

        load(n1, PAIRS)
        with transfers_held_back(n1):
            n3.wipe()
            n3.launch()
            wait_until(lambda: is_alive(n3), "n3 to be alive while it joins")
            wait_until(lambda: "n3 is still fetching" in reasons(n3), "n3 to be refilled")
            self.assertTrue(is_alive(n3))
            self.assertEqual([reasons(n1), reasons(n2)], ["", ""])
        wait_until(lambda: not reasons(n3), "n3 to catch up")
        self.assertEqual(statistic(n3.wait_ready(), n3, "store.keys"), len(PAIRS))


if __name__ == "__main__":
    unittest.main()
