"""/v1/usage, the metrics by bucket, /v1/nodes/NAME and the parameter value_bytes, on real nodes."""
import base64
import signal
import unittest

from processes import DONE, Cluster, Node, wait_joined, wait_until
from prometheus import Scrape
from support import request

FLAGS = ("--partitions", "16")


def usage_of(node, bucket):
    return next(row for row in request(node, "GET", "/v1/usage").json["buckets"] if row["name"] == bucket)


def bucket_labels(node):
    return {labels["bucket"] for _, labels, _ in Scrape(node).samples if "bucket" in labels}


class Usage(unittest.TestCase):
    def start(self, nodes, **settings):
        cluster = self.enterContext(Cluster(nodes, flags=FLAGS, http=True, **settings))
        self.node = cluster["n1"]
        wait_joined(self.node)
        self.assertEqual(request(self.node, "POST", "/v1/buckets", json={"name": "carts"}).status, 201)
        for key in "abc":
            self.ask("PUT", key)
        return cluster

    def ask(self, method, key, query=""):
        answer = request(self.node, method, f"/v1/kv/{key}?bucket=carts{query}", "value" if method == "PUT" else None)
        self.assertEqual(answer.status, 200, answer)

    def wait_for_keys(self, keys):
        def is_counted():
            report = request(self.node, "GET", "/v1/usage").json
            sizes = [(row["name"], row["keys"], row["bytes"]) for row in report["buckets"]]
            is_exact = not report["partial"] and not report["estimated"]
            return is_exact and sizes == [("", 0, 0), ("carts", keys, 6 * keys)]

        wait_until(is_counted, f"{keys} keys")

    def test_it_counts_one_copy_of_the_live_keys(self):
        cluster = self.start(4)
        self.wait_for_keys(3)
        self.ask("DELETE", "a")
        self.ask("PUT", "b", "&ttl=2s")
        self.wait_for_keys(1)

        cluster["n4"].end(signal.SIGKILL)
        wait_until(lambda: request(self.node, "GET", "/v1/usage").json["unreachable"] == ["n4"], "n4 to be missed")
        self.assertTrue(request(self.node, "GET", "/v1/usage").json["partial"])

    def test_the_copies_of_all_sites_count_as_one(self):
        self.start(2, sites=2)
        self.wait_for_keys(3)

    def test_requests_are_counted_under_their_bucket_until_it_is_dropped(self):
        self.start(1)
        self.ask("GET", "a")
        request(self.node, "GET", "/v1/kv/a?bucket=carts&r=9")
        request(self.node, "GET", "/v1/kv/a?bucket=none")
        scrape = Scrape(self.node)
        counts = {bucket: [scrape.sum(f"ringkv_bucket_{what}_total", bucket=bucket)
                           for what in ("reads", "writes", "errors")] for bucket in bucket_labels(self.node)}
        self.assertEqual(counts, {"(default)": [0, 0, 0], "carts": [2, 3, 1], "(other)": [1, 0, 1]})
        wait_until(lambda: Scrape(self.node).sum("ringkv_bucket_keys") == 3, "the count")
        wait_until(lambda: self.ask("GET", "a") or usage_of(self.node, "carts")["reads_per_s"] > 0, "a rate")
        self.assertEqual(usage_of(self.node, "")["reads_per_s"], 0)

        dropped = self.node.kvctl("bucket", "drop", "carts", "--yes")
        self.assertEqual(dropped.returncode, DONE, dropped.stderr)
        self.assertEqual(bucket_labels(self.node), {"(default)", "(other)"})


class NodeReport(unittest.TestCase):
    def test_any_node_shows_what_another_member_sees(self):
        cluster = self.enterContext(Cluster(3, flags=FLAGS, http=True))
        n1, n2, _ = cluster.live()
        wait_joined(n1)
        self.assertEqual(n2.kvctl("fault", "drop", "n2", "n3").returncode, DONE)

        def report(name):
            """Asks until the member answers, because n1 waits only a second for it."""
            answers = []
            wait_until(lambda: answers.append(request(n1, "GET", f"/v1/nodes/{name}")) or answers[-1].status == 200,
                       f"a report of {name}")
            return answers[-1].json

        def peers(name):
            return {peer["name"]: peer["up"] for peer in report(name)["peers"]}

        wait_until(lambda: peers("n2") == {"n1": True, "n3": False}, "n2 to miss n3")
        wait_until(lambda: peers("n1") == {"n2": True, "n3": True}, "n1 to reach both")
        of_n2 = report("n2")
        self.assertEqual((of_n2["name"], of_n2["served_by"], of_n2["disk"]["puts_refused"]), ("n2", "n1", False))
        self.assertGreater(of_n2["disk"]["free_bytes"], 0)
        injected = "injected fault: traffic with n3 is dropped"
        self.assertIn(("warning", injected), [(line["level"], line["message"]) for line in of_n2["warnings"]])
        self.assertNotIn(injected, [line["message"] for line in report("n1")["warnings"]])

        wait_until(lambda: request(n2, "GET", "/v1/kv/k") and any(one["gets_per_s"] for one in report("n2")["samples"]),
                   "a rate")
        self.assertFalse(any(one["gets_per_s"] for one in report("n1")["samples"]))
        self.assertEqual(request(n1, "GET", "/v1/nodes/n9").status, 400)


class CutValues(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.node = cls.enterClassContext(Node(*FLAGS, http=True))

    def read(self, key, limit):
        """Returns what a get says of the key's values, after checking that a scan says the same."""
        got = request(self.node, "GET", f"/v1/kv/{key}?format=json&value_bytes={limit}").json
        scanned, = request(self.node, "GET", f"/v1/keys?prefix={key}&values=true&value_bytes={limit}").json["entries"]
        self.assertLessEqual(set(got) - set(scanned), {"token", "context", "epoch"})
        self.assertEqual({name: got[name] for name in scanned}, scanned)
        return {**got, "values": [base64.b64decode(value) for value in got["values"]]}

    def test_each_sibling_is_cut(self):
        for value in ("a" * 100_000, "bb"):
            request(self.node, "PUT", "/v1/kv/text", value, {"Ringkv-Context": "none"})
        cut = self.read("text", 4)
        self.assertEqual(dict(zip(cut["values"], cut["sizes"])), {b"aaaa": 100_000, b"bb": 2})
        self.assertTrue(cut["truncated"])
        self.assertFalse(self.read("text", 100_000)["truncated"])
        self.assertEqual(self.read("text", 0)["values"], [b"", b""])

    def test_a_hash_or_set_keeps_the_whole_entries_that_fit(self):
        for key, ops in (("hash", [{"op": "hset", "field": name, "value": "vv"} for name in "abc"]),
                         ("set", [{"op": "sadd", "member": name * 3} for name in "abc"])):
            self.assertEqual(request(self.node, "POST", "/v1/update", json={"key": key, "ops": ops}).status, 200)
            cut = self.read(key, 8)
            self.assertEqual((cut["type"], cut["entry_count"], cut["truncated"]), (key, 3, True))
            self.assertEqual(len(cut["fields_b64" if key == "hash" else "members_b64"]), 2)
            self.assertFalse(self.read(key, 100)["truncated"])

    def test_it_is_refused_where_no_answer_could_tell_of_the_cut(self):
        for target in ("kv/k?value_bytes=1", "keys?value_bytes=1", "kv/k?format=json&value_bytes=16777217"):
            answer = request(self.node, "GET", f"/v1/{target}")
            self.assertEqual(answer.status, 400)
            self.assertIn(b"value_bytes", answer.body)


if __name__ == "__main__":
    unittest.main()
