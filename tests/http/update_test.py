"""POST /v1/update, and how the other routes show counters, hashes and sets."""
import base64
import concurrent.futures
import time
import unittest

from processes import DONE, Cluster, wait_joined, wait_until
from support import request


def b64(data):
    return base64.b64encode(data).decode()


def incr(**fields):
    return {"op": "incr", **fields}


def set_to(value, **fields):
    return {"op": "set", "value": value, **fields}


def sadd(*members):
    return [{"op": "sadd", "member": str(member)} for member in members]


class Updates(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        # With four nodes, each key has one that does not own it.
        cls.cluster = cls.enterClassContext(Cluster(4, ("--partitions", "16"), http=True))
        cls.node = cls.cluster["n1"]
        wait_joined(cls.node)

    def post(self, key, *ops, node=None, query="", headers=None):
        return request(node or self.node, "POST", "/v1/update" + query, headers=headers, json={"key": key, "ops": ops})

    def update(self, *arguments, **settings):
        answer = self.post(*arguments, **settings)
        self.assertEqual(answer.status, 200, answer)
        return [int(result) for result in answer.json["results"]]

    def get(self, target):
        return request(self.node, "GET", f"/v1/kv/{target}")

    def assert_error(self, answer, status, code, words):
        self.assertEqual((answer.status, answer.json["error"]["code"]), (status, code), answer)
        self.assertIn(words, answer.json["error"]["message"])

    def test_concurrent_increments_at_all_nodes_each_get_their_own_number(self):
        self.update("hot", incr(by=0))
        nodes = self.cluster.live() * 50
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            numbers = list(pool.map(lambda node: self.update("hot", incr(), node=node)[0], nodes))
        self.assertEqual(sorted(numbers), list(range(1, 201)))
        answer = self.get("hot")
        self.assertEqual((answer.body, answer.headers["Ringkv-Type"]), (b"200", "string"))

    def test_amounts_keep_all_64_bits(self):
        self.assertEqual(self.update("wide", incr(by=2**63 - 1), incr(by=str(-2**63))), [2**63 - 1, -1])

    def test_a_plain_get_shows_a_hash_only_if_it_is_text(self):
        self.update("plain", {"op": "hset", "field": "name", "value": "Zo\u00eb"})
        answer = self.get("plain")
        self.assertEqual(answer.json, {"name": "Zo\u00eb"})
        self.assertEqual((answer.headers["Ringkv-Type"], answer.headers["Content-Type"]), ("hash", "application/json"))
        for key, operation in (("field", {"op": "hset", "field_b64": b64(b"\xff"), "value": "v"}),
                               ("value", {"op": "hset", "field": "f", "value_b64": b64(b"\xff")}),
                               ("member", {"op": "sadd", "member_b64": b64(b"\xff")})):
            self.update(f"binary-{key}", operation)
            answer = self.get(f"binary-{key}")
            self.assertEqual(answer.status, 400, answer)
            self.assertIn("not UTF-8: add format=json", answer.json["error"]["message"])

    def test_a_hash_has_fields_of_any_bytes(self):
        results = self.update("typed/hash", {"op": "hset", "field": "name", "value": "Ada"}, incr(field="n", by=2),
                              {"op": "hset", "field_b64": b64(b"\xff"), "value_b64": b64(b"\0")},
                              {"op": "hset", "field": "name", "value": "Grace"}, {"op": "hdel", "field": "absent"})
        self.assertEqual(results, [1, 2, 1, 0, 0])
        exact = {"type": "hash",
                 "fields_b64": {b64(b"n"): b64(b"2"), b64(b"name"): b64(b"Grace"), b64(b"\xff"): b64(b"\0")}}
        batch = request(self.node, "POST", "/v1/batch", json={"ops": [{"op": "get", "key": "typed/hash"}]})
        scan = request(self.node, "GET", "/v1/keys?prefix=typed/&values=true")
        for document in (self.get("typed/hash?format=json").json, batch.json["results"][0], scan.json["entries"][0]):
            self.assertEqual({name: document[name] for name in exact}, exact)

    def test_a_set_ends_with_its_last_member(self):
        self.assertEqual(self.update("tags", *sadd("b", "a", "b")), [1, 1, 0])
        self.assertEqual(self.get("tags").json, ["a", "b"])
        self.assertIs(self.post("tags", {"op": "srem", "member": "c"}).json["written"], False)
        self.assertEqual(self.update("tags", *({"op": "srem", "member": member} for member in "ab")), [1, 1])
        self.assertEqual(self.get("tags").status, 404)

    def test_updates_keep_the_expiry(self):
        self.assertEqual(self.update("brief", incr(), {"op": "expire", "ttl": "1h"}), [1, 1])
        expires_at = self.get("brief").headers["Ringkv-Expires-At"]
        self.assertAlmostEqual(int(expires_at) / 1000, time.time() + 3600, delta=120)
        self.update("brief", incr())
        self.assertEqual(self.get("brief").headers["Ringkv-Expires-At"], expires_at)
        self.update("brief", {"op": "expire", "ttl": "1ms"})
        wait_until(lambda: self.get("brief").status == 404, "the counter to expire")
        self.assertEqual(self.update("brief", incr()), [1])

    def test_set_follows_its_conditions_and_returns_the_old_string(self):
        answer = self.post("owner", set_to("a", if_present=True), set_to("b", if_absent=True, get=True),
                           set_to("c", if_absent=True, get=True), set_to("d", if_present=True, if_absent=False),
                           {"op": "append", "value_b64": b64(b"\xff")}, {"op": "read"})
        self.assertEqual(answer.json["results"], ["0", "1", "0", "1", "2", "1"])
        self.assertEqual(answer.json["values"],
                         [None, None, {"value_b64": b64(b"b")}, None, None, {"value_b64": b64(b"d\xff")}])
        self.assertIs(self.post("owner", set_to("e", if_absent=True)).json["written"], False)
        self.assertEqual(self.get("owner").body, b"d\xff")
        self.assertEqual(self.post("owner", {"op": "delete", "get": True}).json["values"],
                         [{"value_b64": b64(b"d\xff")}])
        self.assertEqual(self.get("owner").status, 404)

    def test_hset_can_leave_a_present_field_alone(self):
        self.assertEqual(self.update("first", *({"op": "hset", "field": "f", "value": value, "if_absent": True}
                                                for value in "ab")), [1, 0])
        self.assertEqual(self.get("first").json, {"f": "a"})

    def test_each_way_to_give_an_expiry(self):
        at = 2**42

        def expire(at_ms, **conditions):
            return {"op": "expire", "expires_at_ms": at_ms, **conditions}

        for op, result, expires_at in (
                (set_to("v", expires_at_ms=at), 1, at), (set_to("w", keep_ttl=True), 1, at),
                (expire(at + 1, if_absent=True), 0, at), (expire(at + 1, if_earlier=True), 0, at),
                (expire(at - 1, if_later=True), 0, at), (expire(at + 1, if_later=True), 1, at + 1),
                ({"op": "persist"}, 1, 0), (expire(at, if_present=True), 0, 0), (expire(at), 1, at),
                (set_to("x", ttl="0s"), 1, 0)):
            self.assertEqual((self.update("timed", op), int(self.get("timed").headers.get("Ringkv-Expires-At", 0))),
                             ([result], expires_at), op)
        self.update("timed", set_to("y", ttl="1h"))
        expires_at = self.get("timed").headers["Ringkv-Expires-At"]
        self.assertAlmostEqual(int(expires_at) / 1000, time.time() + 3600, delta=120)

    def test_keep_going_skips_only_the_operation_that_fails(self):
        answer = request(self.node, "POST", "/v1/update",
                         json={"key": "lenient", "keep_going": True, "ops": [*sadd("a"), incr(), *sadd("b")]})
        self.assertEqual(answer.json["faults"], [None, "the key holds a value of another type", None])
        self.assertEqual(self.get("lenient").json, ["a", "b"])

    def test_a_failed_operation_fails_the_whole_update_and_a_put_replaces_any_type(self):
        self.update("mixed", *sadd("a"))
        for node in self.cluster.live():
            self.assert_error(self.post("mixed", *sadd("b"), incr(), node=node), 409, "WRONG_TYPE", "operation 2")
        self.assertEqual(self.get("mixed").json, ["a"])
        request(self.node, "PUT", "/v1/kv/mixed", "text")
        self.assertEqual(self.get("mixed").body, b"text")
        self.assert_error(self.post("mixed", incr()), 400, "INVALID_ARGUMENT", "not an integer")

    def test_a_repetition_at_the_same_node_gives_the_first_result(self):
        for node in self.cluster.live():
            first = self.post("once", incr(), node=node)
            repeated = {"Ringkv-Operation-Id": first.headers["Ringkv-Operation-Id"]}
            self.assertEqual(self.post("once", incr(), node=node, headers=repeated).json["results"],
                             first.json["results"])
            for other in self.cluster.live():
                self.assertIn(self.post("once", incr(), node=other, headers=repeated).status, (200, 504))
        self.assertEqual(self.get("once").body, b"4")

    def test_a_set_is_limited_in_members_and_a_hash_in_bytes(self):
        for first in range(0, 100_000, 1000):
            self.update("full", *sadd(*range(first, first + 1000)))
        self.assert_error(self.post("full", *sadd("more")), 413, "TOO_LARGE", "100,000 entries")
        self.assertEqual(self.update("full", *sadd(0), {"op": "srem", "member": "1"}, *sadd("more")), [0, 1, 1])
        for field in "ef":
            self.update("heavy", {"op": "hset", "field": field, "value": "v" * (5 * 2**20 - 1)})
        self.assert_error(self.post("heavy", incr(field="g")), 413, "TOO_LARGE", "10 MiB")
        self.assert_error(self.post("many", *[incr()] * 1001), 413, "TOO_LARGE", "at most 1000")

    def test_a_last_writer_wins_bucket_refuses_updates(self):
        self.assertEqual(self.node.kvctl("bucket", "create", "cache", "--conflict", "lww").returncode, DONE)
        wait_until(lambda: len(self.cluster.ring_digests()) == 1, "all nodes to know the bucket")
        for op in (incr(), incr(field="f"), *sadd("a")):
            self.assert_error(self.post("k", op, query="?bucket=cache"), 400, "INVALID_ARGUMENT", "last-writer-wins")

    def test_null_is_no_amount_and_elsewhere_means_absent(self):
        for op in incr(by=None), incr(by=None, field="f"):
            self.assert_error(self.post("nan", op), 400, "INVALID_ARGUMENT", "ops[0]: field by is null")
        self.assertEqual(self.post("nan", incr(by=2, field=None, bound=None)).json["results"], ["2"])

    def test_a_malformed_update_is_named(self):
        for ops, words in (([], "is empty"), ([{}], "op"), ([{"op": "lpush"}], "'lpush'"), ([incr(by=1.5)], "by"),
                           ([incr(by=2**63)], "64 bits"), ([incr(by=True)], "by"), ([incr(member="m")], "member"),
                           ([incr(), {"op": "hset", "field": "f"}], "ops[1]"), ([{"op": "expire", "ttl": "0s"}], "ttl"),
                           ([{"op": "sadd", "member_b64": "!"}], "member_b64"), ([5], "ops[0]"),
                           ([{"op": "set"}], "value"), ([{"op": "expire"}], "ttl"), ([incr(get=True)], "get"),
                           ([set_to("v", if_absent="yes")], "true or false"),
                           ([set_to("v", if_later=True)], "if_later"),
                           ([set_to("v", if_absent=True, if_present=True)], "combined"),
                           ([set_to("v", ttl="1h", keep_ttl=True)], "combined"),
                           ([set_to("v", ttl="1h", expires_at_ms=1)], "combined"),
                           ([set_to("v", expires_at_ms=2**63)], "expires_at_ms")):
            with self.subTest(ops=ops):
                self.assert_error(self.post("malformed", *ops), 400, "INVALID_ARGUMENT", words)
        self.assert_error(self.post("", incr()), 400, "INVALID_ARGUMENT", "key")
        self.assert_error(self.post("malformed", incr(), headers={"Ringkv-Context": "none"}), 400, "INVALID_ARGUMENT",
                          "Ringkv-Context")
        self.assertEqual(self.get("malformed").status, 404)


if __name__ == "__main__":
    unittest.main()
