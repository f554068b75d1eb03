"""`kvctl slow`, GET /v1/slow and Server-Timing name the cause of slow requests on real nodes."""
import collections
import json
import signal
import statistics
import subprocess
import unittest

from disk_test import SHIM
from processes import DONE, Cluster, Node, Placement, kvctl, load, run, slow, wait_converged, wait_joined
from support import request

STAGES = ("queue", "forward", "read", "write")
# Syncs of 3 s would count as a hanging disk, which the other members pass over.
SLOW_SYNCS = SHIM.replace("sleep(3)", "usleep(200000)").encode()


def longest_stage(entries):
    return max(STAGES, key=lambda stage: sum(entry[stage + "_us"] for entry in entries))


def timing_of(answer):
    return {stage: float(ms) for stage, ms in (part.split(";dur=")
                                               for part in answer.headers["Server-Timing"].split(", "))}


def credentials(cluster, name, *roles):
    file = cluster.secrets / f"{name}.json"
    answer = cluster["n1"].kvctl("token", "create", name, *(f"--role={role}" for role in roles), "--out", file)
    assert answer.returncode == DONE, answer.stderr
    return file


class Causes(unittest.TestCase):
    def start(self, nodes=3, **settings):
        self.cluster = self.enterContext(Cluster(nodes, flags=("--partitions", "16"), **settings))
        self.node = self.cluster["n1"]
        wait_joined(self.node)
        self.assertEqual(self.node.kvctl("put", "first", "v").returncode, DONE)
        wait_converged(self.node)

    def cause_of(self, *words):
        """The usual stage and owner of three requests. A stall of the machine is a true cause too, but it is rare."""
        causes = [self.cause_of_one(*words) for _ in range(3)]
        return tuple(map(statistics.mode, zip(*causes)))

    def cause_of_one(self, method, key, query):
        """Makes a request, and returns its longest stage and its last owner. The header and the table must agree."""
        answer = request(self.node, method, f"/v1/kv/{key}?{query}&timeout=30s", "v" if method == "PUT" else None,
                         {"Ringkv-Context": "none"})
        self.assertEqual(answer.status, 200, answer)
        entry = self.cluster["n2"].json("slow")["requests"][0]
        self.assertEqual([entry[name] for name in ("node", "operation", "key")], ["n1", method.lower(), key])
        stage = longest_stage([entry])
        self.assertEqual(timing_of(answer)[stage], entry[stage + "_us"] / 1000)
        row = dict(zip(*map(str.split, self.node.kvctl("slow").stdout.decode().splitlines()[:2])))
        self.assertAlmostEqual(float(row[stage]), entry[stage + "_us"] / 1000, delta=0.1)
        return stage, row["last"]

    def test_a_slow_disk(self):
        self.start(http=True)
        sick = self.cluster["n3"]
        shim, trigger = sick.directory / "shim.so", sick.directory / "slow"
        subprocess.run(["gcc", "-shared", "-fPIC", "-o", shim, "-xc", "-", "-ldl"], input=SLOW_SYNCS, check=True)
        sick.end()
        sick.variables.update(LD_PRELOAD=str(shim), SLOW_DISK=str(trigger))
        sick.start()
        self.cluster.wait_all_up()
        wait_converged(self.node)
        trigger.touch()
        self.addCleanup(trigger.unlink)
        self.assertEqual(self.cause_of("PUT", "k", "w=3"), ("write", "n3"))

    def test_a_slow_link(self):
        self.start(http=True)
        self.assertEqual(self.node.kvctl("fault", "delay", "n1", "n3", "150").returncode, DONE)
        self.assertEqual(self.cause_of("GET", "first", "r=3"), ("read", "n3"))
        self.assertEqual(self.cause_of("PUT", "k", "w=3&durability=buffered"), ("write", "n3"))

    def test_a_slow_link_to_the_owners(self):
        self.start(4, http=True)
        placement = Placement(self.node)
        key = next(key for key in map(str, range(1000)) if "n1" not in placement.owners(key))
        slow(self.cluster, "n1", milliseconds=150)
        self.assertEqual(self.cause_of("PUT", key, "durability=buffered")[0], "forward")

    def test_a_flood(self):
        self.start(tls=True)
        self.assertEqual(self.node.kvctl("bucket", "create", "bulk").returncode, DONE)
        self.node.kvctl("get", "quiet", "--r", "9")
        flood = run("kvbench", "--node", self.node.address, "--bucket", "bulk",
                    "--credentials", credentials(self.cluster, "import", "write:bulk", "monitor"),
                    *"--workload put --connections 48 --depth 1000 --value-size 1000".split(),
                    "--warm-up", "0.1", "--duration", "2.9")
        report = self.node.json("slow")
        self.assertEqual([report[kind][0]["name"] for kind in ("clients", "buckets")], ["import", "bulk"], flood)
        self.assertEqual(longest_stage(report["requests"]), "queue")
        self.assertEqual(max(collections.Counter(entry["node"] for entry in report["requests"]).values()), 256)
        self.assertIn("quiet", [entry["key"] for entry in report["requests"]])


class Reports(unittest.TestCase):
    def test_only_failures_count_below_the_threshold_and_keys_stay_text(self):
        with Node("--slow-after", "1h", http=True) as node:
            for method, target, status in (("PUT", "kv/k", 200), ("GET", "kv/missing", 404), ("GET", "keys", 200)):
                answer = request(node, method, "/v1/" + target)
                self.assertEqual(answer.status, status)
                self.assertIn("queue", timing_of(answer))
            self.assertEqual(node.kvctl("slow").stdout, b"no slow or failed request is recorded\n")
            request(node, "GET", "/v1/keys?prefix=p&bucket=%1B%FF")
            request(node, "PUT", f"/v1/kv/%1B%FF{'k' * 100}?w=9", "private")
            text, answer = node.kvctl("slow").stdout, request(node, "GET", "/v1/slow")
            self.assertIn(rb"'\x1b\xff" + b"k" * 62 + b"'", text)
            self.assertNotRegex(text + answer.body, b"private|\x1b|\xff")
            self.assertEqual(answer.json, {**node.json("slow"), "unreachable": []})
            self.assertEqual([(entry["operation"], entry["port"], entry["failed"], entry.get("key"))
                              for entry in answer.json["requests"]],
                             [("put", "http", True, None), ("scan", "http", True, "p")])
            self.assertEqual(answer.json["clients"], [{"name": "127.0.0.1", "slow": 0, "failed": 2}])
            self.assertEqual(request(node, "GET", "/v1/slow?limit=1").json["omitted"], 1)
            self.assertEqual(request(node, "GET", "/v1/slow?limit=0").status, 400)
            self.assertEqual([len(request(node, "GET", f"/v1/slow?client={client}").json["requests"])
                              for client in ("127.0.0.1", "other")], [2, 0])

    def test_a_failed_atomic_write_is_listed_under_the_bucket_and_key_of_its_failed_entry(self):
        with Node("--slow-after", "1h", http=True) as node:
            for bucket in "a", "b":
                self.assertEqual(node.kvctl("bucket", "create", bucket, "--conflict", "consistent").returncode, DONE)
            request(node, "PUT", "/v1/kv/text?bucket=b", "no number")
            request(node, "GET", "/v1/kv/plain?r=9")
            entries = [{"op": "put", "bucket": "a", "key": "first", "value": "v"},
                       {"op": "update", "bucket": "b", "key": "text", "ops": [{"op": "incr"}]}]
            answer = request(node, "POST", "/v1/atomic", json.dumps({"ops": entries}),
                             {"Content-Type": "application/json"})
            self.assertEqual(answer.json["error"].get("index"), 1, answer)
            for bucket, keys in ("a", []), ("b", ["text"]), ("", ["plain"]):
                by_http = request(node, "GET", f"/v1/slow?bucket={bucket}").json
                for report in node.json("slow", "--bucket", bucket), by_http:
                    self.assertEqual([entry["key"] for entry in report["requests"]], keys)

    def test_the_size_of_a_read_includes_its_answer(self):
        with Node("--slow-after", "0s", http=True) as node:
            request(node, "PUT", "/v1/kv/k", "v" * 5000)
            request(node, "GET", "/v1/kv/k")
            self.assertEqual([entry["bytes"] for entry in node.json("slow")["requests"]], [5001, 5001])

    def test_slow_successes_do_not_displace_the_failures_of_their_client(self):
        with Cluster(2, flags=("--queue-delay", "off")) as cluster:
            node = cluster["n1"]
            wait_joined(node)
            node.kvctl("get", "failed", "--r", "9")
            slow(cluster, "n1", milliseconds=60)
            load(node, [(f"k{number}", "v") for number in range(1500)])
            self.assertEqual(sum(entry["node"] == "n1" for entry in node.json("slow")["requests"]), 256)
            self.assertIn("failed", [entry["key"] for entry in node.json("slow", "--failed")["requests"]])

    def test_dead_and_frozen_members_are_named(self):
        with Cluster(3, http=True) as cluster:
            cluster["n2"].end(signal.SIGKILL)
            cluster["n3"].freeze()
            self.assertEqual(sorted(request(cluster["n1"], "GET", "/v1/slow").json["unreachable"]), ["n2", "n3"])
            answer = cluster["n1"].kvctl("slow")
            cluster["n3"].end(signal.SIGKILL)
            self.assertEqual(answer.returncode, DONE, answer.stderr)
            for name in b"n2", b"n3":
                self.assertIn(name, answer.stderr)

    def test_roles_hold_for_the_entries_of_every_member(self):
        with Cluster(2, flags=("--slow-after", "1h"), tls=True) as cluster:
            files = {name: credentials(cluster, name, *roles) for name, roles in {
                "app": ["write"], "monitor": ["monitor"], "both": ["monitor", "read:shop"]}.items()}
            self.assertEqual(cluster["n1"].kvctl("bucket", "create", "shop").returncode, DONE)
            cluster["n2"].kvctl("--bucket", "shop", "get", "other", "--r", "9")
            kvctl("--node", cluster["n2"].address, "--credentials", files["app"], "get", "own", "--r", "9")

            def seen(name, node):
                answer = kvctl("--node", node.address, "--credentials", files[name], "--json", "slow")
                report = json.loads(answer.stdout)
                return {entry["token"]: entry.get("key") for entry in report["requests"]}, len(report["clients"])

            for node in cluster.live():
                self.assertEqual(seen("app", node), ({"app": "own"}, 0))
                self.assertEqual(seen("monitor", node), ({"app": None, "admin": None}, 2))
                self.assertEqual(seen("both", node), ({"app": None, "admin": "other"}, 2))


if __name__ == "__main__":
    unittest.main()
