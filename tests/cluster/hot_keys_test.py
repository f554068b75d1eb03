"""kvctl hot, ringlab hotkey and the one-way fault, on real nodes."""
import json
import unittest

from processes import DONE, FAILED, FORBIDDEN, Cluster, Node, Placement, kvctl, load, run, wait_until


class Hot(unittest.TestCase):
    def test_the_counts_of_all_nodes_add_up_and_a_few_requests_need_no_remedy(self):
        with Cluster(4) as cluster:
            n1 = cluster["n1"]
            self.assertRegex(n1.kvctl("hot").stdout, rb"^no key stands out among 0 requests in the last \d+ s\n$")
            self.assertEqual(n1.kvctl("put", "single", "v").returncode, DONE)
            self.assertRegex(n1.kvctl("hot").stdout, rb"^no key stands out among 1 request in the last \d+ s\n$")

            load(n1, [("viral\n", str(i)) for i in range(30)] + [(f"cold:{i}", "v") for i in range(57)])
            for node in cluster.live() * 3:
                node.kvctl("get", "--key-b64", "/w==")
            hot, text = n1.json("hot"), n1.kvctl("hot").stdout.decode()

            self.assertEqual((hot["requests"], hot["unknown"]), (100, []))
            self.assertEqual([(key["key_b64"], key.get("key"), key["bucket"], key["share"], key["remedy"])
                              for key in hot["keys"]],
                             [("dmlyYWwK", "viral\n", "", 0.3, "none"), ("/w==", None, "", 0.12, "none")])
            self.assertEqual(hot["keys"][0]["owners"], Placement(n1).owners("viral\n"))
            self.assertRegex(text, r"'viral\\x0[aA]' +\(default\) +30\.0% +0 +30 +n")
            self.assertNotIn("split", text)

            cluster["n4"].end()
            self.assertEqual(n1.json("hot")["unknown"], ["n4"])

    def test_a_busy_key_gets_the_remedy_for_its_kind_of_requests(self):
        for workload, remedy in (("put", "split"), ("get", "cache")):
            with self.subTest(workload), Node("--partitions", "16") as node:
                def is_advised():
                    run("kvbench", "--node", node.address, "--workload", workload, "--keys", "1", "--connections", "1",
                        "--durability", "buffered", "--duration", "1", "--rate", "3000")
                    return [key["remedy"] for key in node.json("hot")["keys"]] == [remedy]

                wait_until(is_advised, f"the advice to {remedy}")

    def test_a_busy_key_of_a_consistent_bucket_is_neither_cached_nor_split(self):
        with Node("--partitions", "16") as node:
            self.assertEqual(node.kvctl("bucket", "create", "exact", "--conflict", "consistent").returncode, DONE)

            def is_explained():
                run("kvbench", "--node", node.address, "--bucket", "exact", "--workload", "get", "--keys", "1",
                    "--connections", "1", "--duration", "0.5", "--rate", "3000")
                return any("bucket is consistent" in key["advice"] for key in node.json("hot")["keys"])

            wait_until(is_explained, "the key to be busy")
            self.assertEqual([key["remedy"] for key in node.json("hot")["keys"]], ["none"])

    def test_a_token_sees_only_the_keys_that_it_may_read(self):
        with Cluster(2, tls=True) as cluster:
            n1, n2 = cluster.live()
            for bucket in ("shop", "secret"):
                self.assertEqual(n1.kvctl("bucket", "create", bucket).returncode, DONE)

            def hot_for(role, *words):
                file = cluster.secrets / f"{len(list(cluster.secrets.iterdir()))}.json"
                self.assertEqual(n1.kvctl("token", "create", file.stem, "--role", role, "--out", file).returncode, DONE)
                for bucket in ("shop", "secret", ""):
                    n2.kvctl("load", "-", *(("--bucket", bucket) if bucket else ()),
                             stdin=b'{"key": "k", "value": "v"}\n' * 10)
                answer = kvctl("--node", n1.address, "--credentials", file, "--json", "hot", *words)
                return answer.returncode or {key["bucket"] for key in json.loads(answer.stdout)["keys"]}

            self.assertEqual(hot_for("read:*"), {"shop", "secret", ""})
            self.assertEqual(hot_for("read:*", "--bucket", "shop"), {"shop"})
            self.assertEqual(hot_for("write:shop"), {"shop"})
            self.assertEqual(hot_for("read"), {""})
            self.assertEqual(hot_for("read:shop", "--bucket", "secret"), FORBIDDEN)
            self.assertEqual(hot_for("monitor"), FORBIDDEN)


class Ringlab(unittest.TestCase):
    def test_hotkey_measures_every_case(self):
        answer = run("ringlab", "hotkey", "--nodes", "3", "--keys", "100", "--seconds", "0.1", "--json", timeout=300)
        self.assertEqual(answer.returncode, DONE, answer.stderr)
        report = json.loads(answer.stdout)
        self.assertRegex(report["settings"]["confinement"], "^(cgroup|taskset|none)")
        rows = report["tables"]["hotkey"]["rows"]
        self.assertEqual(len(rows), 8)
        for row in rows:
            self.assertTrue(0 < row["p50_ms"] <= row["p95_ms"] <= row["p99_ms"], row)


class OneWayFault(unittest.TestCase):
    def test_it_drops_the_messages_of_one_direction_until_it_is_healed(self):
        with Cluster(2) as cluster:
            n1, n2 = cluster.live()
            self.assertEqual(n1.kvctl("put", "k", "v").returncode, DONE)
            self.assertEqual(n1.kvctl("fault", "drop", "n1", "n2", "--one-way").returncode, DONE)
            self.assertEqual(n1.kvctl("get", "k", "--timeout", "500ms").returncode, FAILED)
            self.assertIn("messages to n2 are dropped", n1.err())
            self.assertNotIn("injected fault", n2.err())
            self.assertEqual(n1.kvctl("fault", "heal").returncode, DONE)
            wait_until(lambda: n1.kvctl("get", "k").stdout == b"v", "the get to succeed again")


if __name__ == "__main__":
    unittest.main()
