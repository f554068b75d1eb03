"""POST /v1/batch."""
import json
import unittest

from exchanges import MIB, HttpTest, OneNodeTest, b64, frozen, message, values_of
from processes import DONE, Cluster, wait_until
from support import request

JSON = {"Content-Type": "application/json"}


def get(key):
    return {"op": "get", "key": key}


def put(key, value, **fields):
    return {"op": "put", "key": key, "value": value, **fields}


def delete(key, **fields):
    return {"op": "delete", "key": key, **fields}


def post(node, operations, query=""):
    return request(node, "POST", f"/v1/batch{query}", json={"ops": operations})


def statuses(results):
    return [result["status"] for result in results]


class Batches(OneNodeTest):
    def results(self, *operations, query="?timeout=1m"):
        return self.ok(post(self.node, operations, query)).json["results"]

    def test_each_result_has_its_status_and_the_document_of_the_single_request(self):
        results = self.results(put("é", "ü", ttl="1h"), get("é"), get("absent"), delete("absent"))
        written, read, absent, deleted = results
        self.assertEqual(statuses([written, read, absent, deleted]), [200, 200, 404, 200])
        self.assertEqual(read, {"status": 200, **self.node.json("get", "é")})
        self.assertEqual((values_of(read), "expires_at" in read), (["ü".encode()], True))
        self.assertEqual(absent["error"], self.get("absent").json["error"])
        for receipt in (written, deleted):
            self.assertEqual(receipt.keys(), {"status", *self.put("single", "v").json})
        self.assertEqual(self.results(), [])

    def test_bytes_and_the_longest_key_go_as_base64(self):
        key, value = (bytes(range(256)) * 256)[1:], bytes(range(256))
        _, read, too_long = self.results({"op": "put", "key_b64": b64(key), "value_b64": b64(value)},
                                         {"op": "get", "key_b64": b64(key)}, get("k" * 65_536))
        self.assertEqual((read["key_b64"], "key" in read, values_of(read)), (b64(key), False, [value]))
        self.assertEqual((too_long["status"], too_long["error"]["code"]), (413, "TOO_LARGE"))

    def test_the_operations_of_each_key_run_in_order(self):
        keys = [f"ordered{number}" for number in range(10)]
        operations = [operation for turn in range(25) for key in keys
                      for operation in (put(key, f"{key} {turn}"), get(key), delete(key), get(key))]
        results = self.results(*operations, query="?timeout=1m&durability=buffered")
        self.assertEqual(statuses(results), [200, 200, 200, 404] * 250)
        self.assertEqual([values_of(result) for result in results[1::4]],
                         [[operation["value"].encode()] for operation in operations[::4]])

    def test_contexts_make_and_merge_siblings(self):
        [absent] = self.results(get("cart"))
        *_, both = self.results(put("cart", "a", context=absent["context"]), put("cart", "b", context="none"),
                                get("cart"))
        self.assertEqual((both["status"], values_of(both)), (200, [b"a", b"b"]))
        *_, merged = self.results(put("cart", "c", context="none"), delete("cart", context=both["context"]),
                                  get("cart"))
        self.assertEqual(values_of(merged), [b"c"])

    def test_a_batch_is_not_atomic(self):
        results = self.results(put("one", "1"), put("two", "2", context="AAAA"), put("three", "3"))
        self.assertEqual(statuses(results), [200, 400, 200])
        self.assertEqual([self.get(key).status for key in ("one", "two", "three")], [200, 404, 200])

    def test_a_bucket_in_the_body_is_refused_with_its_right_place(self):
        for route, body in (("batch", {"bucket": "b", "ops": []}), ("batch", {"ops": [put("k", "v", bucket="b")]}),
                            ("update", {"key": "k", "bucket": "b", "ops": [{"op": "read"}]})):
            self.assert_error(request(self.node, "POST", f"/v1/{route}", json=body), 400, "INVALID_ARGUMENT",
                              "bucket=NAME to the URL")

    def test_the_bucket_applies_to_all_operations(self):
        self.assertEqual(self.node.kvctl("bucket", "create", "carts").returncode, DONE)
        self.assertEqual(statuses(self.results(put("inside", "v"), get("inside"), query="?bucket=carts")), [200, 200])
        self.assertEqual(self.get("inside").status, 404)
        self.assertEqual(statuses(self.results(put("inside", "v"), get("inside"), query="?bucket=nope")), [400, 400])

    def test_a_malformed_operation_is_named_and_none_runs(self):
        for operation, word in (
                ({"op": "put", "key": "k", "vaule": "v"}, "did you mean 'value'"), ({"key": "k"}, "op is missing"),
                ({"op": "get"}, "key is missing"), ({"op": "put", "key": "k"}, "value is missing"), ("get", "object"),
                ({"op": "incr", "key": "k"}, "incr"), (put("k", 5), "string"), (put("k", "v", ttl=60), "60s"),
                (put("k", "v", context="!"), "context"), (put("k", "v", key_b64="eA=="), "differs"),
                ({"op": "get", "key_b64": "!"}, "base64"), ({**get("k"), "value": "v"}, "value"),
                (delete("k", ttl="1s"), "ttl")):
            with self.subTest(operation=operation):
                self.assert_error(post(self.node, [put("unrun", "v"), operation]),
                                  400, "INVALID_ARGUMENT", "ops[1]", word)
        self.assertEqual(self.get("unrun").status, 404)

    def test_a_malformed_body_is_named(self):
        good = json.dumps({"ops": [put("unrun", "é")]}, ensure_ascii=False)
        for body, word in (("", "ops is missing"), ("[]", "object"), ('{"ops": {}}', "array"), ('{"op": []}', "'ops'"),
                           ('{"ops": [], "ops": []}', "twice"), (good[:-1], "line 1"), (good + good, "end of input"),
                           (good + "\0" + good, "zero bytes"), (good.encode("utf-16"), "UTF-16"),
                           (good.encode("latin-1"), "UTF-8"), ("[" * 100_000, "nested")):
            with self.subTest(body=body[:60]):
                self.assert_error(request(self.node, "POST", "/v1/batch", body, JSON), 400, "INVALID_ARGUMENT", word)
        self.assertEqual(self.get("unrun").status, 404)

    def test_a_body_may_have_a_byte_order_mark_crlf_and_a_charset(self):
        text = json.dumps({"ops": [put("dressed", "é\n€"), get("dressed")]}, ensure_ascii=False, indent=2)
        answer = request(self.node, "POST", "/v1/batch", text.replace("\n", "\r\n").encode("utf-8-sig"),
                         {"Content-Type": "Application/JSON; charset=UTF-8"})
        self.assertEqual(values_of(self.ok(answer).json["results"][1]), ["é\n€".encode()])

    def test_the_headers_of_a_single_write_are_refused_and_not_ignored(self):
        receipt = self.put("single", "v").json
        for name, value in (("Ringkv-Context", receipt["context"]), ("Ringkv-Operation-Id", receipt["operation_id"]),
                            ("If-Match", "*")):
            answer = request(self.node, "POST", "/v1/batch", headers={name: value}, json={"ops": [put("unrun", "v")]})
            self.assert_error(answer, 400, "INVALID_ARGUMENT", name)

    def test_a_batch_has_at_most_1000_operations(self):
        self.assertEqual(statuses(self.results(*[put(f"many{number}", "v") for number in range(1000)])), [200] * 1000)
        for operations in ([get("k")] * 1001, [get("k")] * 10_000, [{}] * 19_000):
            self.assert_error(post(self.node, operations), 413, "TOO_LARGE", "at most 1000")

    def test_a_body_has_at_most_32_mib(self):
        body = json.dumps({"ops": [put("largest", "v" * (16 * MIB)), put("larger", "v" * MIB)]}).encode()
        answer = request(self.node, "POST", "/v1/batch?timeout=1m", body.ljust(32 * MIB), JSON)
        self.assertEqual(statuses(self.ok(answer).json["results"]), [200, 200])
        announced = message("POST", "/v1/batch", headers={**JSON, "Content-Length": 32 * MIB + 1})
        self.assert_error(self.connect().send(announced).receive(), 413, "TOO_LARGE", "32 MiB")

    def test_gets_past_32_mib_are_refused_one_by_one_and_writes_go_on(self):
        self.ok(self.put("big", bytes(5 * MIB)))  # 6.7 MiB as base64
        results = self.results(*[get("big")] * 100, put("big", "small"))
        self.assertEqual(statuses(results), [200] * 4 + [413] * 96 + [200])
        self.assertEqual(results[4]["error"]["code"], "TOO_LARGE")
        self.assertEqual(self.node.json("stats")["clients.upload_bytes"], 0)


class WithoutAQuorum(HttpTest):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(2, http=True))
        cls.node = cls.cluster["n1"]

    def setUp(self):
        wait_until(lambda: self.put("first?w=2", "v").status == 200, "both nodes to take a write")

    def buffered(self):
        return self.node.json("stats")["clients.upload_bytes"]

    def test_a_write_is_not_started_behind_one_whose_outcome_is_unknown(self):
        with frozen(self.cluster["n2"]):
            answer = post(self.node, [put("k", "a", context="none"), put("k", "b", context="none")], "?timeout=200ms")
        unknown, unstarted = self.ok(answer).json["results"]
        self.assertEqual([(result["status"], result["error"]["outcome"]) for result in (unknown, unstarted)],
                         [(504, "unknown"), (503, "failed")])
        again = {"Ringkv-Context": "none", "Ringkv-Operation-Id": unknown["error"]["operation_id"]}
        wait_until(lambda: self.put("k", "a", again).status == 200, "the repetition")
        self.assertEqual(self.get("k").body, b"a")

    def test_a_running_batch_counts_against_the_memory_limit_even_if_its_client_has_gone(self):
        self.ok(self.put("held?w=2", bytes(3 * MIB)))
        operations = [get("held"), put("other", "v" * MIB), *[put("slow", "v")] * 900]
        with frozen(self.cluster["n2"]):
            client = self.connect().send(message("POST", "/v1/batch?r=1&timeout=10m",
                                                 json.dumps({"ops": operations}).encode(), JSON))
            wait_until(lambda: self.buffered() > 5 * MIB, "the body and the get's result to be counted", 20)

            client.close()

            # The begun writes run until n2 counts as down. The node drops the others.
            stats = self.node.json("stats")
            self.assertEqual(stats["clients.upload_bytes"] > 5 * MIB, stats["admission.running"] > 0)
        wait_until(lambda: self.buffered() == 0, "the batch to end")
        wait_until(lambda: self.node.json("stats")["http.connections"] == 0, "the connection to end")


if __name__ == "__main__":
    unittest.main()
