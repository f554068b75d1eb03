"""Acknowledged writes must not be undone by a write that has timed out, or by an update that they replaced."""
import concurrent.futures
import contextlib
import http.client
import signal
import socket
import ssl
import time
import unittest

from connections import Connection, Error, encode, plain
from processes import DONE, UNKNOWN, WAIT_S, Cluster, Placement, wait_converged, wait_until

REDIS_TIMEOUT_S = 5


@contextlib.contextmanager
def paused(node):
    node.freeze()
    try:
        yield
    finally:
        node.process.send_signal(signal.SIGCONT)


def http_connection(node):
    host, _, port = node.url.partition("//")[2].rpartition(":")
    return contextlib.closing(http.client.HTTPConnection(host, int(port), timeout=WAIT_S))


class PausedOwner(unittest.TestCase):
    def test_no_port_stamps_a_write_after_its_timeout(self):
        cluster = self.enterContext(Cluster(3, resp=True, http=True))
        n1, n2 = cluster["n1"], cluster["n2"]
        placement = Placement(n1)
        keys = [key for key in (f"k{i}" for i in range(200)) if placement.owners(key)[0] == "n1"][:8]
        forwarded, deleted, pipelined, last_of_pipeline, by_new_connection, by_http, by_kvctl, timely = keys
        other, second, direct, fresh = (self.enterContext(Connection(node.resp_port)) for node in (n2, n2, n1, n1))
        self.assertEqual(other.pipeline(["SET", key, "first"] for key in keys), ["OK"] * len(keys))
        for connection in (second, direct, fresh):
            self.assertEqual(connection.call("PING"), "PONG")
        over_http = self.enterContext(http_connection(n1))

        with paused(n1):
            direct.send(encode("SET", pipelined, "old") + encode("SET", last_of_pipeline, "old"))
            # The client hangs up before the node has accepted its connection.
            with socket.create_connection(("127.0.0.1", n1.resp_port)) as gone:
                gone.sendall(encode("SET", by_new_connection, "old"))
            over_http.request("PUT", f"/v1/kv/{by_http}", "old")
            sent_at = time.monotonic()
            # Both writes arrive together. n2 would hold back a later one, and give it to the next owner.
            second.send(encode("SET", deleted, "old") + encode("SET", forwarded, "old"))
            with concurrent.futures.ThreadPoolExecutor() as pool:
                put = pool.submit(n2.kvctl, "put", by_kvctl, "old")
                unknown = [plain(second.read()), plain(second.read())]
            for reply in unknown:
                self.assertTrue(isinstance(reply, Error) and reply.startswith("UNKNOWN "), reply)
                self.assertNotIn("operation id", reply)
            self.assertIn(put.result().returncode, (DONE, UNKNOWN))
            wait_until(lambda: cluster.states(n2)["n1"] == "down", "n1 to count as down")
            self.assertEqual(other.pipeline(["SET", key, "new"] for key in keys), ["OK"] * len(keys))
            self.assertEqual(other.call("DEL", deleted), 1)
            time.sleep(max(0, sent_at + REDIS_TIMEOUT_S + 0.5 - time.monotonic()))
            fresh.send(encode("SET", timely, "timely"))

        for reply in (plain(direct.read()), plain(direct.read())):
            self.assertRegex(reply, "^UNAVAILABLE .*timed out while it waited for n1; nothing was written")
        self.assertEqual(over_http.getresponse().status, 503)
        self.assertEqual(plain(fresh.read()), "OK")
        wait_converged(n2)
        expected = {**dict.fromkeys(keys, b"new"), deleted: None, timely: b"timely"}
        self.assertEqual({key: direct.call("GET", key) for key in keys}, expected)

    def test_writes_that_did_not_fit_into_its_sockets_are_not_stamped_either(self):
        cluster = self.enterContext(Cluster(3, resp=True))
        n1, n2 = cluster["n1"], cluster["n2"]
        placement = Placement(n1)
        *forwarded, direct_key = [key for key in (f"k{i}" for i in range(500)) if placement.owners(key)[0] == "n1"][:21]
        keys = [*forwarded, direct_key]
        other, direct = (self.enterContext(Connection(node.resp_port)) for node in (n2, n1))
        self.assertEqual([other.call("SET", direct_key, "first"), direct.call("PING")], ["OK", "PONG"])

        with concurrent.futures.ThreadPoolExecutor() as pool, paused(n1):
            sent = pool.submit(direct.send, encode("SET", direct_key, "x" * 1_000_000))
            replies = other.pipeline(["SET", key, "x" * 200_000] for key in forwarded)
            # The writes that n2 has held back go to the next owner.
            self.assertEqual({reply.split()[0] for reply in replies} - {"OK"}, {"UNKNOWN"})
            wait_until(lambda: cluster.states(n2)["n1"] == "down", "n1 to count as down")
            self.assertEqual(other.pipeline(["SET", key, "new"] for key in keys), ["OK"] * len(keys))

        sent.result()
        self.assertRegex(plain(direct.read()), "^UNAVAILABLE ")
        wait_converged(n2)
        self.assertEqual([other.call("GET", key)[:10] for key in keys], [b"new"] * len(keys))

    def test_tls_hides_no_wait(self):
        cluster = self.enterContext(Cluster(1, resp=True, tls=True))
        tls = ssl.create_default_context(cafile=cluster.ca_file)
        late, timely = (self.enterContext(Connection(cluster["n1"].resp_port, tls)) for _ in range(2))
        for connection in (late, timely):
            self.assertEqual(connection.pipeline([["AUTH", cluster.token], ["SET", "k", "first"]]), ["OK", "OK"])
        writes = 100

        with paused(cluster["n1"]):
            for number in range(writes):
                late.send(encode("SET", f"late{number}", "x" * 300))
            time.sleep(REDIS_TIMEOUT_S + 0.5)
            timely.send(encode("SET", "k", "timely"))

        self.assertEqual({plain(late.read()).split()[0] for _ in range(writes)}, {"UNAVAILABLE"})
        self.assertEqual(plain(timely.read()), "OK")
        self.assertEqual(late.pipeline([["SET", "after", "v"], ["SET", "after", "w"], ["DBSIZE"]]), ["OK", "OK", 2])


class BusyHash(unittest.TestCase):
    def test_an_acknowledged_delete_over_http_stays(self):
        cluster = self.enterContext(Cluster(3, resp=True, http=True, flags=("--durability", "buffered")))
        updater = self.enterContext(Connection(cluster["n1"].resp_port))
        increments = 40
        for node in cluster.live():
            over_http = self.enterContext(http_connection(node))
            for _ in range(20):
                self.assertIn(updater.call("HSET", "cart", "user", "ada"), (0, 1))
                updater.send(encode("HINCRBY", "cart", "requests", 1) * increments)

                over_http.request("DELETE", "/v1/kv/cart")
                response = over_http.getresponse()

                self.assertEqual(response.status, 200, response.read())
                self.assertEqual({updater.read().kind for _ in range(increments)}, {":"})
                self.assertEqual(updater.call("HEXISTS", "cart", "user"), 0, f"deleted through {node.name}")


if __name__ == "__main__":
    unittest.main()
