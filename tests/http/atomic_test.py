"""POST /v1/atomic, kvctl atomic, and the bounds of POST /v1/update."""
import base64
import json
import pathlib
import tempfile
import unittest

from exchanges import HttpTest
from processes import DONE, LONG, WRONG_USE, Cluster, free_ports, kvctl, wait_joined
from support import request

MIB = 1 << 20
INCR = {"op": "incr"}
TAKE = ({"op": "incr", "by": -1}, {"op": "at_least", "bound": 0})


def entry(op, key, **fields):
    return {"op": op, "key": key, **fields}


def put(key, value="v", **fields):
    return entry("put", key, value=value, **fields)


def update(key, *ops, **fields):
    return entry("update", key, ops=ops, **fields)


class Atomic(HttpTest):
    """The tests share a cluster, so each uses its own keys."""

    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(3, flags=("--partitions", "16"), http=True))
        cls.node = cls.cluster["n1"]
        wait_joined(cls.node)
        for bucket in {"name": "shop"}, {"name": "orders", "separator": "/"}, {"name": "latest", "conflict": "lww"}:
            answer = request(cls.node, "POST", "/v1/buckets", json={"conflict": "consistent", **bucket})
            assert answer.status == 201, answer

    def post(self, *entries, headers=None, node=None, bucket="shop"):
        return request(node or self.node, "POST", f"/v1/atomic?bucket={bucket}&timeout=30s", headers=headers,
                       json={"ops": entries})

    def write(self, *entries):
        return self.ok(self.post(*entries)).json["results"]

    def ctl(self, *entries, flags=()):
        return self.node.kvctl("--bucket", "shop", "--timeout", "30s", "atomic", "-", *flags,
                               stdin=json.dumps({"ops": entries}).encode())

    def assert_entry_fails(self, answer, index, status, code, *words):
        self.assert_error(answer, status, code, f"entry {index}", *words)
        self.assertEqual(answer.json["error"]["index"], index)

    def test_each_kind_of_entry_has_its_result(self):
        before = self.write(put("stock", "10"), put("old"), put("price"))
        results = self.write({"op": "put", "bucket": "orders", "key_b64": "YS//", "value_b64": "AP8=", "ttl": "1h"},
                             update("stock", *TAKE), entry("delete", "old"),
                             entry("check", "price", if_revision=before[2]["revision"]), entry("get", "absent"))
        order, stock = (self.get(key + "&format=json").json for key in ("a/%ff?bucket=orders", "stock?bucket=shop"))
        self.assertEqual(results[:4], [{"revision": order["revision"]},
                                       {"revision": stock["revision"], "results": ["9", "9"], "written": True},
                                       {"revision": 0}, before[2]])
        self.assertEqual((results[4]["values"], results[4]["revision"]), ([], 0))
        self.assertEqual((order["values"], "expires_at" in order), (["AP8="], True))
        self.assertEqual(self.get("old?bucket=shop").status, 404)

    def test_a_get_has_the_document_of_a_single_get_without_the_token(self):
        self.write(put("b/1", bucket="orders", ttl="1h"), update("hash", {"op": "hset", "field": "f", "value": "v"}))
        singles = [self.get(key + "&format=json").json for key in ("b/1?bucket=orders", "hash?bucket=shop")]
        for single in singles:
            del single["token"]
        gets = entry("get", "b/1", bucket="orders"), entry("get", "hash")
        self.assertEqual(self.write(*gets), singles)
        self.assertEqual(self.write(*gets, put("beside"))[:2], singles)
        self.assertEqual(json.loads(self.ctl(*gets).stdout)["results"], singles)

    def test_a_false_bound_differs_from_a_false_condition(self):
        revision = self.write(put("none", "0"))[0]["revision"]
        for failing, reason in ((put("none", if_revision=0), None), (entry("check", "none", if_revision=1), None),
                                (update("none", *TAKE, keep_going=True), "OUT_OF_BOUNDS")):
            for node in self.cluster.live():
                answer = self.post(put("unsold"), failing, node=node)
                self.assert_entry_fails(answer, 1, 412, "CONDITION_FAILED", "'none'")
                error = answer.json["error"]
                self.assertEqual((error["revision"], error.get("reason")), (revision, reason))
            printed = self.ctl(put("unsold"), failing)
            self.assertEqual((printed.returncode, json.loads(printed.stdout)), (1, answer.json))
        self.assertEqual(self.get("unsold?bucket=shop").status, 404)

    def test_a_single_update_takes_bounds_in_a_consistent_bucket(self):
        body = {"key": "seats", "ops": [{"op": "incr", "field": "a"}, {"op": "at_most", "field": "a", "bound": "1"}]}
        self.assertEqual(request(self.node, "POST", "/v1/update?bucket=shop", json=body).json["results"], ["1", "1"])
        for node in self.cluster.live():
            answer = request(node, "POST", "/v1/update?bucket=shop", json=body)
            self.assert_error(answer, 412, "CONDITION_FAILED")
            self.assertEqual((answer.json["error"]["reason"], "index" in answer.json["error"]),
                             ("OUT_OF_BOUNDS", False))
        self.assertEqual(self.get("seats?bucket=shop").json, {"a": "1"})
        self.assert_error(request(self.node, "POST", "/v1/update", json=body), 400, "INVALID_ARGUMENT", "consistent")

    def test_a_wrong_entry_is_named_and_nothing_is_written(self):
        self.write(put("text"))
        for wrong, words in (
                (5, "JSON object"), (entry("incr", "k"), "must be put"), ({"op": "get"}, "key is missing"),
                (entry("put", "k"), "value is missing"), (put(""), "empty"), (put("k", tll="1s"), "'ttl'"),
                (put("k", ttl="0s"), "ttl"), (put("k", if_revision=None), "null"), (entry("check", "k"), "if_revision"),
                (entry("delete", "k", value=""), "doesn't apply"), (put("k", ops=[]), "doesn't apply"),
                (update("k"), "ops is empty"), (update("k", INCR, {"op": "at_most"}), "ops[1]: field bound is missing"),
                (update("k", {"op": "at_least", "bound": 0.5}), "whole number"), (update("text", INCR), "integer"),
                (update("k", {"op": "incr", "by": None}), "field by is null"),
                (update("k", {"op": "at_least", "bound": None}), "field bound is null"),
                (entry("get", "first", bucket="shop"), "only once"), (put("k", bucket="latest"), "not consistent"),
                (put("k", bucket="nowhere"), "nowhere")):
            with self.subTest(wrong):
                answer, printed = self.post(put("first"), wrong), self.ctl(put("first"), wrong)
                self.assert_entry_fails(answer, 1, 400, "INVALID_ARGUMENT", words)
                self.assertEqual(printed.returncode, WRONG_USE)
                self.assertIn(answer.json["error"]["message"], printed.stderr.decode())
        self.assert_entry_fails(self.post(put("first", bucket="shop"), put("k"), bucket=""), 1, 400,
                                "INVALID_ARGUMENT", "the default bucket is not consistent")
        self.assert_entry_fails(self.post(put("first"), update("text", {"op": "sadd", "member": "m"})), 1, 409,
                                "WRONG_TYPE")
        for header in ("If-Match", "If-None-Match", "Ringkv-Context", "Ringkv-Operation-Id"):
            self.assert_error(self.post(put("first"), headers={header: '"1"'}), 400, "INVALID_ARGUMENT", header)
        self.assertEqual(self.get("first?bucket=shop").status, 404)

    def test_it_takes_1_to_100_entries(self):
        entries = [put(f"many{i}", if_revision=0) for i in range(101)]
        self.assert_error(self.post(), 400, "INVALID_ARGUMENT", "ops is empty")
        self.assert_entry_fails(self.post(*entries), 100, 413, "TOO_LARGE", "at most 100")
        self.assertEqual(len(self.write(*entries[:100])), 100)

    @unittest.skipUnless(LONG, "for --long")
    def test_the_entries_and_the_results_have_16_mib_each(self):
        self.write(put("small", "s" * MIB))
        self.write(put("large", "a" * 16 * MIB))
        self.assertEqual(self.ctl(put("large", "b" * 16 * MIB)).returncode, DONE)
        self.assert_entry_fails(self.post(put("unwritten", "c" * MIB), put("large", "c" * 16 * MIB)), 1, 413,
                                "TOO_LARGE", "16 MiB")
        gets = entry("get", "small"), entry("get", "large")
        for entries in (gets, (*gets, put("unwritten"))):
            answer = self.post(*entries)
            self.assert_error(answer, 413, "TOO_LARGE", "results", f"entry {answer.json['error']['index']}")
        self.assertTrue(base64.b64decode(self.write(gets[1])[0]["values"][0]) == b"b" * 16 * MIB)
        self.assertEqual(self.get("unwritten?bucket=shop").status, 404)

    def test_a_repetition_is_applied_once_at_any_node(self):
        entries = update("once", INCR), put("created", if_revision=0)
        first = self.ok(self.post(*entries))
        repeated = {"Ringkv-Operation-Id": first.headers["Ringkv-Operation-Id"]}
        self.assertEqual(self.post(*entries, headers=repeated).json, first.json)
        self.assertEqual(json.loads(self.ctl(*entries, flags=("--op-id", first.json["operation_id"])).stdout),
                         first.json)
        for node in self.cluster.live():
            self.assertIn(self.ok(self.post(*entries, headers=repeated, node=node)).json["results"],
                          ([], first.json["results"]))
        self.assertEqual(self.get("once?bucket=shop").body, b"1")
        unconnected = kvctl("--node", f"127.0.0.1:{free_ports(1)[0]}", "atomic", "-", "--op-id",
                            first.json["operation_id"])
        self.assertIn(b"UNKNOWN_OUTCOME", unconnected.stderr)

    def test_kvctl_reads_a_file_as_editors_save_it_and_names_a_wrong_one(self):
        file = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "sale.json"
        for encoding in ("utf-8", "utf-8-sig", "utf-16"):
            file.write_text(json.dumps({"ops": [put(encoding, "é")]}, ensure_ascii=False, indent=1), encoding,
                            newline="\r\n")
            self.assertEqual(self.node.kvctl("atomic", file, "--bucket", "shop").returncode, DONE)
            self.assertEqual(self.get(f"{encoding}?bucket=shop").body.decode(), "é")
        for text, words in (("", "ops is missing"), ('{"ops":\n[,]}', "line 2"), ('{"bucket": "b"}', "--bucket"),
                            (" " * 33 * MIB, "32 MiB")):
            file.write_text(text)
            answer = self.node.kvctl("atomic", file)
            self.assertEqual(answer.returncode, WRONG_USE)
            self.assertRegex(answer.stderr.decode(), f"sale.json: .*{words}")


if __name__ == "__main__":
    unittest.main()
