"""What keeps a web page from using a browser against the HTTP port. All requests go to the test's own node."""
import unittest

from exchanges import NO_CONTEXT, OneNodeTest, message
from support import request

BATCH = '{"ops": [{"op": "put", "key": "forged", "value": "v"}]}'


class Guards(OneNodeTest):
    flags = ("--http-host", "kv.example,Other.Example")

    def test_the_host_must_be_an_address_or_a_known_name(self):
        self.ok(self.put("secret", "v"))
        for host in ("127.0.0.1", "127.0.0.1:80", "192.0.2.1:7403", "[::1]", "[::1]:7403", "localhost", "LOCALHOST:1",
                     "kv.example", "kv.example.:8080", "other.example"):
            with self.subTest(host=host):
                self.ok(self.get("secret", {"Host": host}))
        for host in ("evil.example", "localhost.evil.example", "127.0.0.1.evil.example", "a.kv.example", "xkv.example",
                     "evil.example:127.0.0.1", "localhost:80@evil.example", "cafe", "[evil.example]", ""):
            with self.subTest(host=host):
                self.assert_error(self.get("secret", {"Host": host}), 403, "FORBIDDEN", "--http-host")

    def test_the_host_is_checked_on_every_path_and_before_a_write(self):
        for path in ("/", "/metrics", "/healthz", "/v1/status", "/nothing"):
            self.assert_error(request(self.node, "GET", path, headers={"Host": "evil.example"}), 403, "FORBIDDEN")
        self.assert_error(self.put("rebound", "v", {"Host": "evil.example"}), 403, "FORBIDDEN")
        self.assertEqual(self.get("rebound").status, 404)

    def test_the_host_in_an_absolute_target_counts(self):
        connection = self.connect()
        self.assert_error(connection.send(message("GET", "http://evil.example/v1/keys")).receive(), 403, "FORBIDDEN")
        self.ok(connection.send(message("GET", "http://kv.example/v1/keys")).receive())

    def test_a_request_from_another_origin_is_refused(self):
        own = self.node.url
        for name, value in (("Origin", "http://evil.example"), ("Origin", "null"), ("Origin", "http://127.0.0.1"),
                            ("Origin", own + "0"), ("Origin", own.replace("http", "https")),
                            ("Origin", "http://kv.example"), ("Sec-Fetch-Site", "cross-site"),
                            ("Sec-Fetch-Site", "same-site")):
            for method, path, body in (("GET", "/v1/keys", None), ("PUT", "/v1/kv/forged", "v"),
                                       ("GET", "/metrics", None),
                                       ("POST", "/v1/batch", BATCH), ("OPTIONS", "/v1/kv/forged", None)):
                with self.subTest(header=value, method=method, path=path):
                    answer = request(self.node, method, path, body, {name: value, "Content-Type": "application/json"})
                    self.assert_error(answer, 403, "FORBIDDEN", name)
                    self.assertNotIn("access-control", str(answer.headers).lower())
        self.assertEqual(self.get("forged").status, 404)

    def test_the_nodes_own_pages_and_the_address_bar_are_served(self):
        for headers in ({"Origin": self.node.url, "Sec-Fetch-Site": "same-origin"}, {"Sec-Fetch-Site": "none"},
                        {"Host": "kv.example", "Origin": "http://kv.example"}):
            answer = self.ok(self.put("own", "v", headers))
            self.assertNotIn("access-control", str(answer.headers).lower())

    def test_json_needs_its_type_so_that_no_form_can_send_it(self):
        for kind in ("text/plain", "application/x-www-form-urlencoded", "multipart/form-data; boundary=x",
                     "text/plain; application/json", "application/jsonp", None):
            with self.subTest(kind=kind):
                answer = request(self.node, "POST", "/v1/batch", BATCH, {"Content-Type": kind} if kind else {})
                self.assert_error(answer, 415, "INVALID_ARGUMENT", "Content-Type: application/json")
        self.assertEqual(self.get("forged").status, 404)

    def test_a_get_changes_nothing(self):
        self.ok(self.put("kept", "v"))
        self.ok(self.get("kept", {"X-HTTP-Method-Override": "DELETE"}))
        self.assertEqual(self.get("kept?_method=DELETE").status, 400)
        self.assertEqual(self.get("kept").body, b"v")

    def test_a_stored_page_is_only_ever_a_download(self):
        self.ok(self.put("page.html", "<script>alert(1)</script>", {"Content-Type": "text/html"}))
        for method in ("GET", "HEAD"):
            headers = request(self.node, method, "/v1/kv/page.html", headers={"Accept": "text/html"}).headers
            names = ("Content-Type", "Content-Disposition", "Content-Security-Policy")
            self.assertEqual([headers[name] for name in names],
                             ["application/octet-stream", "attachment", "sandbox"])

    def test_no_answer_may_be_sniffed_or_cached(self):
        answers = [self.put("any", "a"), self.get("any"), self.put("any", "b", NO_CONTEXT), self.get("any"),
                   self.get("absent"), self.get("any", {"Host": "evil.example"}), request(self.node, "GET", "/nothing"),
                   self.connect().send(b"\x16\x03\x01 not HTTP\r\n\r\n").receive()]
        self.assertEqual([answer.status for answer in answers], [200, 200, 200, 409, 404, 403, 404, 400])
        for answer in answers:
            self.assertEqual((answer.headers["X-Content-Type-Options"], answer.headers["Cache-Control"]),
                             ("nosniff", "no-store"))

    def test_a_key_cannot_add_a_header_to_the_answer(self):
        key = "k%0D%0ASet-Cookie:%20a=b"
        for answer in (self.get(key), self.put(key, "v"), self.get(key)):
            self.assertNotIn("Set-Cookie", answer.headers)


if __name__ == "__main__":
    unittest.main()
