"""How requests are framed, the limits of the HTTP port, and clients that misbehave."""
import json
import pathlib
import random
import re
import signal
import subprocess
import tempfile
import threading
import time
import unittest

from exchanges import MIB, NO_CONTEXT, HttpTest, OneNodeTest, message
from processes import DONE, LONG, WAIT_S, Cluster, Node, wait_until
from support import request

CHUNKED = {"Transfer-Encoding": "chunked"}


def chunk(data):
    return b"%x\r\n%s\r\n" % (len(data), data)


def statistic(node, name):
    return node.json("stats")[name]


class Framing(OneNodeTest):
    def assert_refused_and_closed(self, data, status, code, *words):
        connection = self.connect().send(data)
        answer = connection.receive()
        self.assert_error(answer, status, code, *words)
        self.assertEqual(answer.headers["Connection"], "close")
        self.assertTrue(connection.has_ended())

    def test_a_connection_outlasts_errors_until_the_client_asks_to_close_it(self):
        connection = self.connect()
        hidden = message("PUT", "/v1/kv/hidden", b"v")
        for data, status in ((message("PUT", "/v1/kv/alive", b"v") + b"\r\n", 200), (message("GET", "/nothing"), 404),
                             (message("PUT", "/v1/kv/alive?wrong", hidden), 400),
                             (message("GET", "/v1/kv/alive", hidden), 400),
                             (message("GET", "/v1/kv/alive", headers={"Connection": "close"}) + hidden, 200)):
            self.assertEqual(connection.send(data).receive().status, status)
        self.assertTrue(connection.has_ended())
        self.assertEqual(self.get("hidden").status, 404)

    def test_http_1_0_needs_no_host_and_keeps_the_connection_only_if_asked(self):
        connection = self.connect()
        answer = connection.send(message("PUT", "/v1/kv/old", bytes(8 * MIB),
                                         {"Connection": "Keep-Alive"}, "1.0")).receive()
        self.assertEqual(self.ok(answer).headers["Connection"], "keep-alive")
        self.assertEqual(len(connection.send(b"GET /v1/kv/old HTTP/1.0\r\n\r\n").receive().body), 8 * MIB)
        self.assertTrue(connection.has_ended())

    def test_head_has_the_headers_of_get_and_no_body(self):
        self.ok(self.put("head", "12345"))
        connection = self.connect()
        for path in ("/v1/kv/head", "/v1/kv/absent", "/v1/keys?prefix=head", "/nothing"):
            connection.send(message("HEAD", path) + message("GET", path))
            head, full = connection.receive("HEAD"), connection.receive()
            self.assertEqual(head.headers.keys(), full.headers.keys())
            del head.headers["Server-Timing"], full.headers["Server-Timing"]
            self.assertEqual((head.status, head.headers.items()), (full.status, full.headers.items()))

    def test_a_chunked_body_may_have_extensions_and_trailers_and_arrive_in_pieces(self):
        data = message("PUT", "/v1/kv/chunked", headers=CHUNKED)
        data += b"A;a=b\r\n0\r\n\r\n56789\r\n1\r\n!\r\n0\r\nSum: 1\r\n\r\n"
        connection = self.connect()
        for byte in data:
            connection.send(bytes([byte]))
            time.sleep(0.001)
        self.ok(connection.receive())
        self.assertEqual(connection.send(message("GET", "/v1/kv/chunked")).receive().body, b"0\r\n\r\n56789!")

    def test_chunks_of_any_size_make_up_the_value(self):
        numbers = random.Random(1)
        pieces = [numbers.randbytes(numbers.choice((1, 2, 100, 32_760, 70_000))) for _ in range(200)] + [b"x"] * 50_000
        connection = self.connect().send(message("PUT", "/v1/kv/pieces", headers=CHUNKED))
        self.ok(connection.send(b"".join(map(chunk, [*pieces, b""]))).receive())
        self.assertTrue(self.get("pieces").body == b"".join(pieces))

    def test_a_client_that_expects_it_is_told_to_continue_or_refused_at_once(self):
        expect = {"Expect": "100-continue", "Content-Length": 5}
        connection = self.connect().send(message("PUT", "/v1/kv/expected", headers=expect))
        self.assertEqual(connection.input.read(25), b"HTTP/1.1 100 Continue\r\n\r\n")
        self.ok(connection.send(b"12345").receive())
        self.assertEqual(self.get("expected").body, b"12345")
        refused = self.connect().send(message("PUT", "/v1/kv/expected?wrong", headers=expect))
        self.assertEqual(refused.input.readline(), b"HTTP/1.1 400 Bad Request\r\n")

    def test_pipelined_requests_run_and_are_answered_in_order(self):
        turns = range(500)
        data = b"".join(message("PUT", "/v1/kv/piped?durability=buffered", b"%d" % turn + bytes(turn))
                        + message("GET", "/v1/kv/piped") for turn in turns)
        data += message("GET", "/v1/kv/piped?wrong") * 100 + message("GET", "/v1/kv/piped")
        connection = self.connect().send(data)
        for turn in turns:
            self.ok(connection.receive())
            self.assertEqual(connection.receive().body, b"%d" % turn + bytes(turn))
        self.assertEqual([connection.receive().status for _ in range(101)], [400] * 100 + [200])

    def test_a_body_whose_length_is_ambiguous_ends_the_connection(self):
        for headers in ("Content-Length: 5\r\nTransfer-Encoding: chunked",
                        "Transfer-Encoding: chunked\r\nContent-Length: 5",
                        "Transfer-Encoding: gzip\r\nContent-Length: 5", "Content-Length: 5\r\nContent-Length: 0",
                        "Content-Length: +5", "Content-Length: -1", "Content-Length: 0x5", "Content-Length:",
                        "Content-Length: 18446744073709551621", "Content-Length : 5", "Transfer-Encoding: identity",
                        "Transfer-Encoding: gzip, chunked", "Transfer-Encoding: chunked, identity",
                        "Transfer-Encoding: chunked\r\nTransfer-Encoding: chunked", "Transfer-Encoding:\x0bchunked",
                        "X: y\nContent-Length: 5", "X: y\rContent-Length: 5"):
            with self.subTest(headers=headers):
                data = f"PUT /v1/kv/smuggled HTTP/1.1\r\nHost: localhost\r\n{headers}\r\n\r\n0\r\n\r\n".encode()
                self.assert_refused_and_closed(data + message("PUT", "/v1/kv/smuggled", b"v"), 400, "INVALID_ARGUMENT")
        self.assertEqual(self.get("smuggled").status, 404)

    def test_a_malformed_request_is_named_and_ends_the_connection(self):
        chunked = message("PUT", "/v1/kv/malformed", headers=CHUNKED)
        for data, word in (
                (b"\x16\x03\x01\x02\x00\x01", "TLS"), (b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", "HTTP/1.1"),
                (message("GET", "/v1/kv/a b"), "%20"), (b"GET /v1/keys HTTP/1.1\nHost: localhost\n\n", "CRLF"),
                (message("GET", "/v1/keys", headers={"Host": None}), "Host"),
                (message("GET", "/v1/keys", headers={"host": "localhost"}), "twice"),
                (message("PUT", "/v1/kv/malformed", headers={**NO_CONTEXT, "ringkv-context": "none"}), "twice"),
                (message("PUT", "/v1/kv/malformed", headers=CHUNKED, version="1.0") + chunk(b""), "HTTP/1.1"),
                (chunked + b"x\r\n", "chunk"), (chunked + b"1\r\nab\r\n0\r\n\r\n", "chunk"),
                (chunked + b"10000000000000001\r\na\r\n0\r\n\r\n", "chunk"),
                (chunked + b"1;" + b"e" * 40_000, "32 KiB")):
            with self.subTest(data=data[:100]):
                self.assert_refused_and_closed(data, 400, "INVALID_ARGUMENT", word)
        self.assertEqual(self.get("malformed").status, 404)

    def test_a_huge_trailer_is_refused_also_when_it_waits_whole_in_a_pipeline(self):
        data = message("PUT", "/v1/kv/trailer", headers=CHUNKED) + b"0\r\nX: " + b"x" * 70_000 + b"\r\n\r\n"
        connection = self.connect().send(message("PUT", "/v1/kv/ahead", b"v") * 20 + data)
        for _ in range(20):
            self.ok(connection.receive())
        self.assert_error(connection.receive(), 400, "INVALID_ARGUMENT", "trailers")

    def test_the_request_line_and_the_headers_take_32_kib_together(self):
        def of_size(size):
            target = "/v1/kv/" + "k" * 16_000
            return message("GET", target, headers={"X": "x" * (size - len(message("GET", target, headers={"X": ""})))})

        self.assertEqual(self.connect().send(of_size(32_768)).receive().status, 404)
        for data in (of_size(32_769), b"GET /" + b"k" * 40_000, b"GET / HTTP/1.1\r\n" + b"A: b\r\n" * 6000):
            self.assert_refused_and_closed(data, 431, "TOO_LARGE", "32 KiB")

    def test_a_value_above_16_mib_is_refused_before_it_is_read(self):
        announced = message("PUT", "/v1/kv/huge", headers={"Content-Length": 16 * MIB + 1})
        self.assert_refused_and_closed(announced, 413, "TOO_LARGE", "16 MiB")
        unannounced = message("PUT", "/v1/kv/huge", headers=CHUNKED) + chunk(bytes(MIB)) * 16 + chunk(b"x")
        self.assert_refused_and_closed(unannounced, 413, "TOO_LARGE", "16 MiB")
        self.assertEqual(self.get("huge").status, 404)


class Curl(OneNodeTest):
    def curl(self, path, *words, stdin=b""):
        """Returns the status and the body."""
        command = ["curl", "-q", "-sS", "--noproxy", "*", "-w", "%{http_code}", *words, self.node.url + path]
        answer = subprocess.run(command, input=stdin, capture_output=True, timeout=WAIT_S)
        self.assertEqual(answer.returncode, 0, answer.stderr)
        return int(answer.stdout[-3:]), answer.stdout[:-3]

    def test_a_large_value_goes_up_from_a_file_or_a_pipe_and_comes_back(self):
        file = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "value"
        value = random.Random(2).randbytes(16 * MIB)
        file.write_bytes(value)
        for key, source in (("file", file), ("pipe", "-")):
            self.assertEqual(self.curl(f"/v1/kv/{key}", "-T", source, stdin=value)[0], 200)
            self.assertTrue(self.curl(f"/v1/kv/{key}") == (200, value))
        file.write_bytes(value + b"x")
        status, body = self.curl("/v1/kv/file", "-T", file)
        self.assertEqual(status, 413)
        self.assertIn(b"16 MiB", body)

    def test_the_usual_options_work(self):
        self.assertEqual(self.curl("/v1/kv/..", "--path-as-is", "-X", "PUT", "-d", "dots")[0], 200)
        for words in ((), ("--http1.0",), ("--http2",), ("--compressed",)):
            self.assertEqual(self.curl("/v1/kv?key_b64=Li4", *words), (200, b"dots"))
        self.assertIn(b"Content-Length: 4\r\n", self.curl("/v1/kv?key_b64=Li4", "--head")[1])


class BadClients(OneNodeTest):
    def wait_for(self, name, condition):
        def holds():
            # A node that is taking in hundreds of MiB may not greet kvctl within its second.
            answer = self.node.kvctl("--json", "stats").stdout
            return bool(answer) and condition(json.loads(answer)[name])
        wait_until(holds, name)

    def tearDown(self):
        self.doCleanups()
        self.wait_for("http.connections", lambda count: count == 0)
        self.wait_for("clients.upload_bytes", lambda count: count == 0)

    def resident_bytes(self):
        status = pathlib.Path(f"/proc/{self.node.process.pid}/status").read_text()
        return int(re.search(r"VmRSS:\s+(\d+) kB", status)[1]) * 1024

    def test_half_a_request_writes_nothing(self):
        for whole in (message("PUT", "/v1/kv/half", b"value"),
                      message("PUT", "/v1/kv/half", headers=CHUNKED) + chunk(b"value") + chunk(b"")):
            for length in range(len(whole)):
                self.connect().send(whole[:length]).close()
        self.wait_for("http.connections", lambda count: count == 0)
        self.assertEqual(self.get("half").status, 404)

    def test_clients_that_hang_up_before_their_answer_leave_nothing_behind(self):
        self.ok(self.put("wanted", bytes(MIB)))
        for _ in range(30):
            self.connect().send(message("GET", "/v1/kv/wanted") * 5).close()
            self.connect().send(message("PUT", "/v1/kv/left", bytes(100_000)) * 2).close()
        self.assertEqual(len(self.get("wanted").body), MIB)

    def test_a_length_that_is_only_announced_takes_no_memory(self):
        before = self.resident_bytes()
        for _ in range(100):
            self.connect().send(message("PUT", "/v1/kv/announced", b"x", {"Content-Length": 16 * MIB}))
        self.ok(self.put("announced", bytes(MIB)))
        self.assertLess(self.resident_bytes() - before, 100 * MIB)

    def test_a_client_that_does_not_read_is_not_served_further_and_loses_nothing(self):
        self.ok(self.put("unread", bytes(MIB)))
        before = self.resident_bytes()
        connection = self.connect().send(message("GET", "/v1/kv/unread") * 300 + message("PUT", "/v1/kv/last", b"v"))
        time.sleep(0.5)
        self.assertEqual(self.get("last").status, 404)
        self.assertLess(self.resident_bytes() - before, 100 * MIB)
        self.assertEqual({len(connection.receive().body) for _ in range(300)}, {MIB})
        self.ok(connection.receive())

    def test_unread_answers_are_bounded_for_all_clients_together(self):
        self.ok(self.put("popular", bytes(16 * MIB)))
        for _ in range(40):
            connection = self.connect().send(message("GET", "/v1/kv/popular"))
            if not connection.input.peek(12).startswith(b"HTTP/1.1 200"):
                break
        self.assert_error(connection.receive(), 429, "OVERLOADED", "waiting for clients")
        self.ok(self.put("small", "v"))

    def test_unfinished_uploads_share_their_limit_with_the_client_port(self):
        written = self.ok(self.put("repeated", bytes(MIB))).headers["Ringkv-Operation-Id"]
        # The uploads advance together, because the node drops one that has paused for 10 s.
        start = message("PUT", "/v1/kv/k", bytes(MIB - 1), {"Content-Length": 16 * MIB})
        for connection in [self.connect().send(start) for _ in range(16)] * 15:
            connection.send(bytes(MIB))
        self.wait_for("clients.upload_bytes", lambda count: count == 256 * MIB - 16)

        self.assert_error(self.put("refused", bytes(20_000)), 429, "OVERLOADED")
        self.ok(self.put("small", "v"))
        # This write has been applied, so its repetition must not be answered with "failed".
        repeated = self.put("repeated", bytes(20_000), {"Ringkv-Operation-Id": written})
        self.assert_error(repeated, 504, "UNKNOWN_OUTCOME")
        self.assertEqual(repeated.headers["Ringkv-Operation-Id"], written)
        self.assertIn(b"OVERLOADED", self.node.kvctl("put", "refused", "-", "--timeout", "3s",
                                                     stdin=bytes(MIB)).stderr)

    def test_a_pipeline_longer_than_the_input_buffer_is_served_whole(self):
        count, data = 5000, message("GET", "/v1/kv/absent", headers={"X": "x" * 4000})
        connection = self.connect()
        sender = threading.Thread(target=connection.send, args=(data * count,))
        sender.start()
        self.addCleanup(sender.join)
        self.assertEqual({connection.receive().status for _ in range(count)}, {404})

    @unittest.skipUnless(LONG, "waits for a minute")
    def test_slow_and_idle_clients_are_disconnected(self):
        started = time.monotonic()
        header = self.connect().send(b"GET /v1/keys HTTP/1.1\r\n")
        body = self.connect().send(message("PUT", "/v1/kv/slow", b"x", {"Content-Length": MIB}))
        idle = self.connect().send(message("GET", "/v1/keys") + b"\r\n")
        self.ok(idle.receive())
        for connection, word in ((header, "10 s"), (body, "16 KiB")):
            self.assert_error(connection.receive(), 408, "UNAVAILABLE", word)
            self.assertGreater(time.monotonic() - started, 9.5)
        idle.socket.settimeout(2 * WAIT_S)
        self.assertTrue(idle.has_ended())
        self.assertGreater(time.monotonic() - started, 59.5)


class WholeNode(HttpTest):
    def test_requests_that_wait_behind_an_unread_answer_stay_counted(self):
        self.node = self.enterContext(Node(http=True))
        self.ok(self.put("blocking", bytes(16 * MIB)))
        scan = message("GET", "/v1/keys?prefix=blocking&values=true")  # Unlike a get, it is never answered at once.
        connection = self.connect().send(scan + message("PUT", "/v1/kv/k", bytes(30_000)))
        connection.input.peek(1)
        self.assertGreater(statistic(self.node, "clients.upload_bytes"), 30_000)

    def test_a_stopping_node_answers_the_requests_that_it_has_begun(self):
        cluster = self.enterContext(Cluster(2, http=True))
        self.node = cluster["n1"]
        self.ok(self.put("first", "v"))
        self.assertEqual(self.node.kvctl("fault", "delay", "n1", "n2", "200").returncode, DONE)
        idle = self.connect()
        busy = self.connect().send(message("PUT", "/v1/kv/begun", b"v", NO_CONTEXT))
        wait_until(lambda: self.get("begun?r=1").status == 200, "the put to begin")

        self.node.process.send_signal(signal.SIGTERM)

        self.ok(busy.receive())
        self.assertTrue(idle.has_ended())
        self.assertEqual(self.node.process.wait(WAIT_S), 0)
        self.assertEqual(request(cluster["n2"], "GET", "/v1/kv/begun?r=1").body, b"v")

    def test_the_http_port_and_the_client_port_share_half_of_the_descriptors_but_probes_get_through(self):
        self.node = Node(http=True)
        command = self.node.command()
        self.node.command = lambda: ["prlimit", "--nofile=512", *command]
        self.enterContext(self.node)
        connections = [self.connect() for _ in range(256)]
        self.ok(connections[-1].send(message("PUT", "/v1/kv/k", b"v")).receive())

        self.assertIn(b"limit of client connections", request(self.node, "GET", "/v1/kv/k").body)
        self.assertIn(b'ringkv_connections_refused_total{door="http"} 1\n', request(self.node, "GET", "/metrics").body)
        idle = [self.connect() for _ in range(300)]
        for path in ("/healthz", "/readyz", "/metrics"):
            probe = self.connect()
            self.ok(probe.send(message("GET", path)).receive())
            self.assertTrue(probe.has_ended())
        self.assertTrue(idle[0].has_ended())
        self.assertNotEqual(self.node.kvctl("get", "k", "--timeout", "300ms").returncode, DONE)

        connections[0].close()
        wait_until(lambda: self.node.kvctl("get", "k").stdout == b"v", "room for kvctl")
        wait_until(lambda: "turned away at the http port" in self.node.err(), "the warning")


if __name__ == "__main__":
    unittest.main()
