"""Clients ask more of real nodes than these can serve."""
import concurrent.futures
import http.client
import json
import os
import socket
import unittest

from processes import DONE, Cluster, Node, keys_seen, load, run, statistic, wait_until


def quiet_put(node):
    """Returns the HTTP status of a put from another address."""
    connection = http.client.HTTPConnection(node.url.removeprefix("http://"), source_address=("127.0.0.2", 0))
    try:
        connection.request("PUT", "/v1/kv/quiet", b"v")
        return connection.getresponse().status
    finally:
        connection.close()


class Overload(unittest.TestCase):
    def test_a_queue_delay_has_a_limit(self):
        with Node("--queue-delay", "off") as node:
            self.assertEqual(node.kvctl("put", "k", "v").returncode, DONE)
            self.assertEqual(node.end(), DONE)
            node.flags = ("--queue-delay", "2s")
            self.assertEqual(node.refused()[0], 2)
            self.assertIn("between 0 and 1s", node.err())

    def test_redis_pipelines_beyond_the_nodes_memory_are_slowed_down(self):
        clients, commands = 32, 400
        value = b"v" * 32_000

        def pipeline(node, client):
            command = b"*3\r\n$3\r\nSET\r\n$2\r\n%02d\r\n$%d\r\n%s\r\n" % (client, len(value), value)
            with socket.create_connection(("127.0.0.1", node.resp_port), timeout=300) as connection:
                connection.sendall(command * commands)
                with connection.makefile("rb") as replies:
                    return {replies.readline() for _ in range(commands)}

        with Node(resp=True) as node, concurrent.futures.ThreadPoolExecutor(clients) as pool:
            for replies in pool.map(pipeline, clients * [node], range(clients)):
                self.assertEqual(replies, {b"+OK\r\n"})

    def flood(self, port, address_of, *flags):
        """Returns kvbench's figures. The cluster must serve everybody else meanwhile."""
        with Cluster(3, http=True, resp=True) as cluster, concurrent.futures.ThreadPoolExecutor(3) as pool:
            node = cluster["n1"]
            self.assertEqual(node.kvctl("bucket", "create", "locks", "--conflict", "consistent").returncode, DONE)
            self.assertLess(quiet_put(node), 300)
            lock = pool.submit(node.kvctl, "lock", "--bucket", "locks", "--lease", "4s", "held", "--", "sleep", "10")
            bench = pool.submit(run, "kvbench", "--json", port, ",".join(map(address_of, cluster.live())),
                                "--workload", "put", "--value-size", "1000", "--duration", "10", *flags, timeout=120)
            wait_until(lambda: bench.done() or statistic(node, node, "admission.waiting") > 0, "a queue")
            loaded = pool.submit(load, node, [(f"loaded{i}", "v") for i in range(5000)])
            while not bench.done():
                self.assertLess(quiet_put(node), 300)
                self.assertEqual(set(cluster.states(node).values()), {"up"})
                concurrent.futures.wait([bench], timeout=0.3)
            loaded.result()
            self.assertEqual(lock.result().returncode, DONE, lock.result().stderr)
            self.assertGreater(statistic(node, node, "admission.delayed"), 0)
            self.assertGreater(keys_seen(node), 5000)
            return json.loads(bench.result().stdout)

    @unittest.skipUnless(os.environ.get("RINGKV_LONG"), "needs the whole machine")
    def test_no_write_of_a_flood_ends_unknown(self):
        for port, address_of, connections, depth in (("--node", lambda node: node.address, 48, 1000),
                                                     ("--resp", lambda node: node.resp_address, 480, 100),
                                                     ("--http", lambda node: node.http, 3000, 1)):
            with self.subTest(port):
                figures = self.flood(port, address_of, "--connections", str(connections), "--depth", str(depth))
                self.assertEqual(figures["unknown"], 0)
                if port != "--node":
                    self.assertEqual(figures["errors"], 0)


if __name__ == "__main__":
    unittest.main()
