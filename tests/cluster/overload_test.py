"""Clients ask more of real nodes than these can serve."""
import concurrent.futures
import contextlib
import http.client
import json
import os
import socket
import unittest

from processes import DONE, Cluster, Node, keys_seen, load, run, slow, statistic, wait_joined, wait_until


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

    def test_a_large_put_leaves_room_for_other_requests(self):
        with Cluster(3, flags=("--partitions", "16")) as cluster, concurrent.futures.ThreadPoolExecutor(1) as pool:
            node = cluster["n1"]
            wait_joined(node)
            self.assertEqual(node.kvctl("put", "small", "v").returncode, DONE)
            slow(cluster, "n1", milliseconds=300)
            put = pool.submit(node.kvctl, "put", "large", "-", "--timeout", "60s", stdin=bytes(3 << 19))
            while not put.done():
                self.assertLessEqual(statistic(node, node, "admission.running"), 17)
                node.kvctl("get", "small", "--r", "1")
            self.assertEqual(put.result().returncode, DONE)
            self.assertEqual(statistic(node, node, "admission.delayed"), 0)

    def test_queued_reads_end_with_their_connections(self):
        with Cluster(2, flags=("--partitions", "16"), resp=True, http=True) as cluster:
            node = cluster["n1"]
            wait_joined(node)
            self.assertEqual(node.kvctl("put", "k", "v").returncode, DONE)
            slow(cluster, "n1", milliseconds=200)
            for name, port, text in (("resp", node.resp_port, b"KEYS *\r\n"),
                                     ("http", int(node.url.rpartition(":")[2]),
                                      b"GET /v1/keys?timeout=60s HTTP/1.1\r\nHost: localhost\r\n\r\n")):
                with contextlib.ExitStack() as connections:
                    for _ in range(400):
                        connections.enter_context(socket.create_connection(("127.0.0.1", port))).sendall(text)
                    wait_until(lambda: statistic(node, node, "admission.waiting") > 0, "a queue")
                wait_until(lambda: statistic(node, node, f"{name}.connections") == 0, "the connections to end")
                self.assertEqual(statistic(node, node, "admission.waiting"), 0)

    def test_the_idle_limit_of_http_connections_can_be_set(self):
        with Node("--http-idle-timeout", "1s", http=True) as node:
            with socket.create_connection(("127.0.0.1", int(node.url.rpartition(":")[2])), timeout=40) as idle:
                self.assertEqual(idle.recv(1), b"")
            node.end()
            node.flags = ("--http-idle-timeout", "0s")
            self.assertEqual(node.refused()[0], 2)
            self.assertIn("between 1s and 24h", node.err())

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
