"""Watches and waiting scans over HTTP."""
import unittest

from exchanges import NO_CONTEXT, HttpTest, OneNodeTest, message, values_of
from following import done, wait_for_waits
from processes import Node
from support import request


class WaitTest(HttpTest):
    def cursor_of(self, key):
        return self.ok(request(self.node, "GET", f"/v1/watch/{key}")).json["after"]

    def begin(self, target):
        """The wait is longer than a test may take, so only an event can end it."""
        return self.connect().send(message("GET", f"{target}&wait=10m"))

    def begin_watch(self, key):
        return self.begin(f"/v1/watch/{key}?after={self.cursor_of(key)}")


class Waits(OneNodeTest, WaitTest):
    def setUp(self):
        wait_for_waits(0, self.node)

    def test_a_watch_answers_with_each_kind_of_change(self):
        for method, body, headers, values in (("PUT", "a", {}, [b"a"]), ("PUT", "b", NO_CONTEXT, [b"a", b"b"]),
                                              ("DELETE", None, {}, [])):
            watch = self.begin_watch("a/b")
            wait_for_waits(1, self.node)
            self.ok(request(self.node, method, "/v1/kv/a/b", body, headers))
            state = self.ok(watch.receive()).json
            self.assertEqual((state["key"], state["changed"], values_of(state), state["after"]),
                             ("a/b", True, values, self.cursor_of("a/b")))

    def test_a_watch_without_a_change_returns_the_same_state(self):
        self.ok(self.put("%FF", "v"))
        first = self.ok(request(self.node, "GET", "/v1/watch?key_b64=_w")).json
        for wait in ("0s", "50ms"):
            again = request(self.node, "GET", f"/v1/watch?key_b64=_w&after={first['after']}&wait={wait}")
            self.assertEqual(self.ok(again).json, {**first, "changed": False})

    def test_the_timeout_does_not_cut_a_wait_short(self):
        answer = request(self.node, "GET", f"/v1/watch/calm?after={self.cursor_of('calm')}&wait=3s&timeout=1s")
        self.assertFalse(self.ok(answer).json["changed"])

    def test_a_scan_waits_for_a_key_in_its_range(self):
        done(self.node, "bucket", "create", "chat", "--separator", "/")
        target = "/v1/keys?bucket=chat&prefix=lobby/&from=lobby/1%00&values=true"
        self.ok(self.put("lobby/1?bucket=chat", "old"))
        self.assertEqual(self.ok(request(self.node, "GET", f"{target}&wait=50ms")).json, {"entries": [], "after": None})
        scan = self.begin(target)
        wait_for_waits(1, self.node)
        for key in ("lobby/0", "hall/2", "lobby/2"):
            self.ok(self.put(f"{key}?bucket=chat", key))
        self.assertEqual([values_of(entry) for entry in self.ok(scan.receive()).json["entries"]], [[b"lobby/2"]])

    def test_a_pipelined_request_runs_after_the_wait(self):
        watch = self.begin_watch("piped").send(message("GET", "/v1/kv/piped"))
        wait_for_waits(1, self.node)
        self.ok(self.put("piped", "v"))
        self.assertEqual((values_of(watch.receive().json), watch.receive().body), ([b"v"], b"v"))

    def test_a_wait_ends_with_its_connection(self):
        watch = self.begin_watch("left")
        wait_for_waits(1, self.node)
        watch.close()
        wait_for_waits(0, self.node)

    def test_bad_parameters_are_named(self):
        for target, word in (("/k?wait=11m", "wait"), ("/k?wait=5", "wait"), ("/k?wait=-1s", "wait"),
                             ("/k?after=x", "cursor"), ("/k?bucket=nosuch", "nosuch"), ("", "key is missing")):
            self.assert_error(request(self.node, "GET", f"/v1/watch{target}"), 400, "INVALID_ARGUMENT", word)


class NodeWithFewDescriptors(Node):
    def command(self, *flags):
        return ["prlimit", "--nofile=200", *super().command(*flags)]


class Limits(WaitTest):
    def test_waits_leave_half_of_the_connections_to_other_requests(self):
        self.node = self.enterContext(NodeWithFewDescriptors(http=True))
        watches = [self.begin_watch("k") for _ in range(50)]
        wait_for_waits(50, self.node)

        refused = self.begin_watch("k")
        self.assert_error(refused.receive(), 429, "OVERLOADED", "50 HTTP requests are waiting")
        self.assertTrue(refused.has_ended())
        watches.pop().close()
        wait_for_waits(49, self.node)
        watches.append(self.begin_watch("k"))
        wait_for_waits(50, self.node)

        self.ok(self.put("k", "v"))
        self.assertEqual([values_of(watch.receive().json) for watch in watches], [[b"v"]] * 50)

    def test_a_node_that_stops_ends_its_waits(self):
        self.node = self.enterContext(Node(http=True))
        watch = self.begin_watch("k")
        wait_for_waits(1, self.node)
        self.assertEqual(self.node.end(), 0)
        self.assert_error(watch.receive(), 503, "UNAVAILABLE")


if __name__ == "__main__":
    unittest.main()
