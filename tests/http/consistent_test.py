"""Consistent buckets over HTTP: entity tags, conditions, and how they are counted."""
import concurrent.futures
import unittest

from exchanges import HttpTest, message
from processes import Cluster, wait_joined
from prometheus import Scrape
from support import request

ABSENT = {"If-None-Match": "*"}


def tag_of(revision):
    return f'"{revision}"'


def if_match(revision):
    return {"If-Match": tag_of(revision)}


class Conditions(HttpTest):
    """The tests share a cluster, so each uses its own keys."""

    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(3, flags=("--partitions", "64"), http=True))
        cls.node = cls.cluster["n1"]
        wait_joined(cls.node)
        for bucket in {"name": "c"}, {"name": "groups", "separator": "/"}:
            answer = request(cls.node, "POST", "/v1/buckets", json={**bucket, "conflict": "consistent"})
            assert (answer.status, answer.json.get("conflict")) == (201, "consistent"), answer

    def ask(self, method, key, body=None, headers=None, query="", node=None):
        return request(node or self.node, method, f"/v1/kv/{key}?bucket=c{query}", body, headers)

    def post(self, route, body, headers=None, bucket="c"):
        return request(self.node, "POST", f"/v1/{route}?bucket={bucket}", headers=headers, json=body)

    def revision_of(self, answer):
        revision = self.ok(answer).json["revision"]
        self.assertEqual(answer.headers["ETag"], tag_of(revision))
        return revision

    def assert_false_condition(self, answer, revision):
        self.assert_error(answer, 412, "CONDITION_FAILED")
        self.assertEqual((answer.json["error"]["revision"], answer.headers["ETag"]), (revision, tag_of(revision)))

    def test_a_write_is_made_only_at_its_revision_through_every_node(self):
        for node in self.cluster.live():
            def ask(method, body=None, headers=None):
                return self.ask(method, "life", body, headers, node=node)

            first = self.revision_of(ask("PUT", "one", ABSENT))
            self.assert_false_condition(ask("PUT", "lost", ABSENT), first)
            second = self.revision_of(ask("PUT", "two", if_match(first)))
            self.assertGreater(second, first)
            self.assert_false_condition(ask("PUT", "lost", if_match(first)), second)
            self.assert_false_condition(ask("DELETE", None, if_match(first)), second)
            self.assert_false_condition(ask("DELETE", None, ABSENT), second)
            for method, body in ("GET", b"two"), ("HEAD", b""):
                got = self.ok(ask(method))
                self.assertEqual((got.body, got.headers["ETag"]), (body, tag_of(second)))
            self.assertEqual(self.revision_of(ask("DELETE", None, if_match(second))), 0)
            self.assert_false_condition(ask("PUT", "lost", if_match(second)), 0)

    def test_the_tag_of_an_absent_key_can_be_sent_back(self):
        absent = self.ask("GET", "new")
        self.assertEqual((absent.status, absent.headers["ETag"]), (404, tag_of(0)))
        revision = self.revision_of(self.ask("PUT", "new", "v", if_match(0)))
        self.assert_false_condition(self.ask("PUT", "new", "w", if_match(0)), revision)

    def test_a_context_is_a_condition_and_a_write_without_one_is_not(self):
        context = {"Ringkv-Context": self.ok(self.ask("PUT", "context", "one")).headers["Ringkv-Context"]}
        revision = self.revision_of(self.ask("PUT", "context", "two", context))
        self.assert_false_condition(self.ask("PUT", "context", "lost", context), revision)
        self.assert_false_condition(self.ask("PUT", "context", "lost", {"Ringkv-Context": "none"}), revision)
        contradiction = self.ask("PUT", "context", "lost", {**context, **if_match(revision)})
        self.assert_error(contradiction, 400, "INVALID_ARGUMENT")
        self.assertGreater(self.revision_of(self.ask("PUT", "context", "three")), revision)

    def test_a_repeated_write_gets_its_receipt_and_not_412(self):
        first = self.ok(self.ask("PUT", "again", "v", ABSENT))
        again = self.ask("PUT", "again", "v", {**ABSENT, "Ringkv-Operation-Id": first.json["operation_id"]})
        self.assertEqual(self.revision_of(again), self.revision_of(first))

    def test_a_write_refuses_every_other_form_of_condition(self):
        revision = self.revision_of(self.ask("PUT", "forms", "kept"))
        tag = tag_of(revision)
        forms = [{"If-Match": value} for value in ("*", f'{tag}, "1"', f"W/{tag}", str(revision), "", '""', '"abc"',
                                                   f'"0{revision}"', '"-1"', f'"{2**64}"', tag + "x", tag[:-1])]
        forms += [{"If-None-Match": value} for value in ('"1"', "", "*, *")]
        forms += [{"If-Match": tag, **ABSENT}, {"If-Unmodified-Since": "Sat, 29 Oct 2094 19:43:31 GMT"},
                  {"If-Match": tag, "if-match": '"1"'}]
        for headers in forms:
            with self.subTest(headers):
                for answer in (self.ask("PUT", "forms", "lost", headers), self.ask("DELETE", "forms", None, headers),
                               self.post("update", {"key": "forms", "ops": [{"op": "delete"}]}, headers)):
                    self.assert_error(answer, 400, "INVALID_ARGUMENT", next(iter(headers)))
        self.assert_error(self.ask("PUT", "forms", "lost", {"If-Match": f"W/{tag}"}), 400, "INVALID_ARGUMENT", "proxy")
        self.assertEqual(self.revision_of(self.ask("GET", "forms", query="&format=json")), revision)

    def test_a_get_follows_its_conditions(self):
        revision = self.revision_of(self.ask("PUT", "cached", "v"))
        tag = tag_of(revision)
        for name, value, status in (("If-None-Match", tag, 304), ("If-None-Match", f'"a,b",, W/{tag}', 304),
                                    ("If-None-Match", "*", 304), ("If-None-Match", '"1"', 200),
                                    ("If-None-Match", "1", 400), ("If-Match", f'"1", {tag}', 200),
                                    ("If-Match", "*", 200), ("If-Match", f"W/{tag}", 412), ("If-Match", '"1"', 412)):
            with self.subTest(name, value=value):
                answer = self.ask("GET", "cached", headers={name: value})
                self.assertEqual((answer.status, answer.headers["ETag"]), (status, None if status == 400 else tag))
                self.assertEqual(self.ask("GET", "never", headers={name: value}).status, 404)
        self.assert_false_condition(self.ask("GET", "cached", headers={**if_match(1), **ABSENT}), revision)

    def test_a_304_has_no_length_and_keeps_the_connection(self):
        self.ok(self.ask("PUT", "framed", "v"))
        target = "/v1/kv/framed?bucket=c"
        connection = self.connect().send(message("GET", target, headers=ABSENT) + message("GET", target))
        answer = connection.receive()
        self.assertEqual((answer.status, answer.headers["Content-Length"], answer.headers["Content-Type"]),
                         (304, None, None))
        self.assertEqual(connection.receive().body, b"v")

    def test_an_update_takes_its_condition_from_a_header_or_its_body(self):
        def increment(headers=None, **fields):
            return self.post("update", {"key": "count", "ops": [{"op": "incr"}], **fields}, headers)

        first = self.revision_of(increment(ABSENT))
        self.assert_false_condition(increment(if_revision=0), first)
        second = self.revision_of(increment(if_revision=first))
        self.assert_false_condition(increment(if_match(first)), second)
        self.assert_error(increment(if_match(first), if_revision=second), 400, "INVALID_ARGUMENT", "differs")
        for wrong in None, str(second), -1, 1.5:
            self.assert_error(increment(if_revision=wrong), 400, "INVALID_ARGUMENT", "if_revision")
        self.assertEqual(self.ok(increment(if_match(second), if_revision=second)).json["results"], ["3"])

    def test_each_write_of_a_batch_has_its_own_condition(self):
        put = {"op": "put", "key": "batch", "value": "v", "if_revision": 0}
        get = {"op": "get", "key": "batch"}
        delete = {"op": "delete", "key": "batch", "if_revision": 1}
        results = self.ok(self.post("batch", {"ops": [get, put, put, delete, get]})).json["results"]
        revision = results[1]["revision"]
        self.assertEqual([(one["status"], {**one.get("error", {}), **one}["revision"]) for one in results],
                         [(404, 0), (200, revision), (412, revision), (412, revision), (200, revision)])
        for wrong in {**get, "if_revision": revision}, {**put, "if_revision": None}:
            self.assert_error(self.post("batch", {"ops": [wrong]}), 400, "INVALID_ARGUMENT", "if_revision")
        for headers in ABSENT, if_match(revision):
            self.assert_error(self.post("batch", {"ops": [put]}, headers), 400, "INVALID_ARGUMENT", "if_revision")

    def test_watches_and_the_scan_of_a_group_show_the_revision(self):
        revision = self.revision_of(self.put("g/1?bucket=groups", "v"))
        page = self.ok(request(self.node, "GET", "/v1/keys?bucket=groups&prefix=g/&values=true")).json
        self.assertEqual([entry["revision"] for entry in page["entries"]], [revision])
        self.assertEqual(self.ok(request(self.node, "GET", "/v1/watch/g/1?bucket=groups")).json["revision"], revision)

    def test_other_buckets_refuse_the_conditions_of_writes(self):
        for headers in ABSENT, if_match(1):
            self.assert_error(self.put("plain", "v", headers), 400, "INVALID_ARGUMENT", "consistent bucket")
        update = self.post("update", {"key": "plain", "ops": [{"op": "incr"}], "if_revision": 0}, bucket="")
        self.assert_error(update, 400, "INVALID_ARGUMENT", "consistent bucket")
        batch = self.post("batch", {"ops": [{"op": "put", "key": "plain", "value": "v", "if_revision": 0}]}, bucket="")
        self.assertEqual(batch.json["results"][0]["status"], 400)
        absent = self.get("plain")
        self.assertEqual((absent.status, absent.headers["ETag"]), (404, None))

    def test_weaker_quorums_and_buffered_writes_are_refused(self):
        for method, query in ("GET", "&r=1"), ("PUT", "&w=1"), ("PUT", "&durability=buffered"):
            self.assert_error(self.ask(method, "weak", query=query), 400, "INVALID_ARGUMENT", "consistent")
        for method, target, body in (("POST", "", {"name": "weak", "conflict": "consistent", "r": 1}),
                                     ("PATCH", "/c", {"w": 1})):
            self.assert_error(request(self.node, method, f"/v1/buckets{target}", json=body), 400, "INVALID_ARGUMENT")

    def test_of_concurrent_creators_exactly_one_wins(self):
        with concurrent.futures.ThreadPoolExecutor(9) as pool:
            answers = list(pool.map(lambda node: self.ask("PUT", "unique", "v", ABSENT, node=node),
                                    self.cluster.live() * 3))
        self.assertEqual(sorted(answer.status for answer in answers), [200] + [412] * 8)
        self.assertEqual(len({answer.headers["ETag"] for answer in answers}), 1)

    def test_a_false_condition_is_not_counted_as_an_error(self):
        def counts():
            scrapes = [Scrape(node) for node in self.cluster.live()]
            return [sum(scrape.sum(f"ringkv_{name}_total", **labels) for scrape in scrapes)
                    for name, labels in (("requests", {"outcome": "ok"}), ("register_conditions_failed", {}),
                                         ("requests", {"outcome": "failed"}), ("request_errors", {}))]

        before = counts()
        self.assert_false_condition(self.ask("PUT", "counted", "v", if_match(1)), 0)
        self.assertEqual([now - then for now, then in zip(counts(), before)], [1, 1, 0, 0])


if __name__ == "__main__":
    unittest.main()
