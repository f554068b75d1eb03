"""The administration routes of a real cluster: their documents are kvctl's, and their changes take effect."""
import concurrent.futures
import itertools
import os
import signal
import time
import unittest

from processes import HINTS_OFF, ROUNDS_OFF, Cluster, Node, cut_off, heal, load, wait_joined, wait_until
from support import request

# These differ between two looks at an idle cluster.
CHANGING = {"compared_s", "skew_s", "bytes_per_second", "taken_in", "seconds"}
GATHERED = ("status", "hints", "lag", "transfers")


def steady(document):
    if isinstance(document, dict):
        return {name: None if name in CHANGING else steady(value) for name, value in document.items()}
    return [steady(value) for value in document] if isinstance(document, list) else document


class AdminCase(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        flags = ("--partitions", "64", *ROUNDS_OFF, *HINTS_OFF)  # Only a repair brings a missed write.
        cls.cluster = cls.enterClassContext(Cluster(3, flags, http=True))
        cls.node = cls.cluster["n1"]
        wait_joined(cls.node)
        load(cls.node, ((f"k{i}", "v" * 1000) for i in range(300)))

    def ask(self, method, target, body=None, status=200):
        answer = request(self.node, method, target, json=body)
        logs = "".join(f"\nThe log of {node.name} ends:\n{node.err()[-2000:]}" for node in self.cluster.live())
        self.assertEqual(answer.status, status, f"{answer}{logs}")
        return answer.json

    def get(self, target):
        return self.ask("GET", target)

    def refused(self, method, target, body, status, words):
        error = self.ask(method, target, body, status)["error"]
        self.assertIn(words, error["message"])
        self.assertEqual(error["outcome"], "failed")

    def assert_like_kvctl(self, method, target, *words, **added):
        """Gossip may still be bringing figures, so this looks again until the two agree."""
        deadline = time.monotonic() + 20
        while True:
            ours, theirs = steady(self.ask(method, target)), steady(self.node.json(*words))
            theirs = {**theirs, **added} if added else theirs
            if ours == theirs or time.monotonic() > deadline:
                return self.assertEqual(ours, theirs)
            time.sleep(0.1)


class WholeCluster(AdminCase):
    def test_each_document_is_that_of_kvctl(self):
        for name in GATHERED:
            self.assert_like_kvctl("GET", f"/v1/{name}", name, unreachable=[])
        for name in ("repair", "scrub", "purge"):
            self.assert_like_kvctl("POST", f"/v1/{name}", name, unreachable=[])
        self.assert_like_kvctl("GET", "/v1/plan", "plan", "show", unreachable=[])
        for target, words in {"ring": "ring", "ring?owners=true": "ring --owners", "ring?changes=true": "ring",
                              "buckets": "bucket list", "explain/k1": "explain k1", "explain/a//b": "explain a//b",
                              "explain?key_b64=azE": "explain k1", "local/k1?node=n2": "local-get n2 k1",
                              "local?key_b64=eA&node=n3": "local-get n3 x"}.items():
            self.assert_like_kvctl("GET", f"/v1/{target}", *words.split())

    def test_statistics_are_of_the_member_named(self):
        self.assertEqual(self.get("/v1/stats").keys(), self.node.json("stats").keys())
        self.assertGreaterEqual(self.get("/v1/stats")["http.connections"], 1)
        self.assertEqual(self.get("/v1/stats?node=n2")["http.connections"], 0)

    def test_a_bucket_is_created_and_changed(self):
        bucket = {"name": "carts", "conflict": "lww", "r": 1, "w": 0, "ttl_ms": 1_800_000, "scope": "global",
                  "max_bytes": 0, "indexes": {}}
        epoch = self.get("/v1/status")["epoch"]
        created = self.ask("POST", "/v1/buckets", {"name": "carts", "conflict": "lww", "r": 1, "ttl": "30m"}, 201)
        self.assertEqual(created, bucket)
        self.assertGreater(self.get("/v1/status")["epoch"], epoch)
        self.assertEqual(request(self.cluster["n3"], "PUT", "/v1/kv/k?bucket=carts&w=3", "v").status, 200)
        self.assertTrue(self.get("/v1/local/k?node=n2&bucket=carts")["found"])
        self.refused("POST", "/v1/buckets", {"name": "carts"}, 400, "bucket 'carts' exists already")
        for kind, reason in (({"conflict": "lww"}, "BUCKET_EXISTS"), ({}, None),
                             ({"conflict": "lww", "separator": "/"}, None)):
            error = self.ask("POST", "/v1/buckets", {"name": "carts", **kind}, 400)["error"]
            self.assertEqual((error["code"], error.get("reason")), ("INVALID_ARGUMENT", reason))

        bucket.update(w=3, ttl_ms=0)
        self.assertEqual(self.ask("PATCH", "/v1/buckets/carts", {"w": 3, "ttl": "0s"}), bucket)
        self.assertIn(bucket, self.node.json("bucket", "list"))

    def test_a_throttle_shows_at_once_and_reaches_all_members(self):
        def throttles():
            return {member["name"]: member["throttle"] for member in self.get("/v1/transfers")["members"]}

        for rate, shown in (("20MB/s", 20_000_000), (4096, 4096), ("auto", "auto")):
            throttles()
            self.assertEqual(self.ask("PUT", "/v1/throttle", {"rate": rate}), {"throttle": shown})
            self.assertEqual(throttles()["n1"], shown)
            wait_until(lambda: set(throttles().values()) == {shown}, "all members to have the throttle")

    def test_a_repair_of_one_member_brings_what_it_missed(self):
        cut_off(self.cluster, "n3")
        self.assertEqual(request(self.node, "PUT", "/v1/kv/missed", "v").status, 200)
        wait_until(lambda: self.cluster.states(self.node)["n3"] == "down", "n3 to be down")
        for node in self.cluster.live():
            heal(node)
        self.cluster.wait_all_up()
        # Gossip can say that a member is up before the link to it is back.
        for one, other in itertools.permutations(self.cluster.live(), 2):
            wait_until(lambda: request(one, "GET", f"/v1/local/missed?node={other.name}").status == 200,
                       f"{one.name} to reach {other.name}")
        wait_until(lambda: not self.ask("POST", "/v1/repair", {"node": "n2", "strict": False})["partial"],
                   "a whole repair of n2")
        self.assertFalse(self.get("/v1/local/missed?node=n3")["found"])
        self.assertEqual(self.ask("POST", "/v1/repair", {"node": "n3", "strict": False})["differences"], 1)
        self.assertTrue(self.get("/v1/local/missed?node=n3")["found"])

    def test_a_draft_shows_at_once_and_is_cancelled(self):
        self.assertEqual(self.get("/v1/plan")["stage"], "none")
        steps = [["weight", "n2", 2.5], ["rack", "n3", "z"]]
        drafted = self.ask("POST", "/v1/plan", {"steps": steps})
        self.assertEqual(drafted["steps"], ["weight n2 2.5", "rack n3 z"])
        self.assertEqual(self.get("/v1/plan")["steps"], drafted["steps"])
        self.assert_like_kvctl("GET", "/v1/plan", "plan", "show", unreachable=[])

        self.node.json("plan", "weight", "n2", "3")
        plan = self.get("/v1/plan")
        self.assertEqual(plan["steps"][0], "weight n2 3")
        for verb in ("commit", "cancel"):
            self.refused("POST", f"/v1/plan/{verb}", {"epoch": drafted["from_epoch"]}, 409, "epoch")
        self.assertEqual(self.ask("POST", "/v1/plan/cancel", {"epoch": plan["from_epoch"]}), {"cancelled": "planned"})
        self.assertEqual(self.get("/v1/plan")["stage"], "none")

    def test_bad_requests_are_refused_by_name_and_change_nothing(self):
        digest = self.get("/v1/ring")["digest"]
        for method, target, body, words in (
                ("GET", "ring?owners=maybe", None, "owners"),
                ("GET", "ring?changes=maybe", None, "changes"),
                ("GET", "stats?node=n9", None, "n9"),
                ("GET", "explain/", None, "the key is missing"),
                ("GET", "explain/k?bucket=none", None, "none"),
                ("GET", "local/k", None, "node is missing"),
                ("GET", "local/k?node=n9", None, "n9"),
                ("POST", "buckets", {}, "name is missing"),
                ("POST", "buckets", [], "must be a JSON object"),
                ("POST", "buckets", {"name": "a b"}, "bucket name"),
                ("POST", "buckets", {"name": "b", "conflict": "x"}, "siblings, lww or consistent"),
                ("POST", "buckets", {"name": "b", "w": 4}, "4"),
                ("POST", "buckets", {"name": "b", "tll": "1s"}, "ttl"),
                ("POST", "buckets?timeout=soon", {"name": "b"}, "timeout"),
                ("PATCH", "buckets/none", {"r": 1}, "no bucket 'none'"),
                ("PATCH", "buckets/b", {"conflict": "lww"}, "can't be changed"),
                ("PATCH", "buckets/b", {}, "changes nothing"),
                ("POST", "plan", {"steps": []}, "is empty"),
                ("POST", "plan", {"steps": ["join", "n4"]}, "steps[0]: a step is an array"),
                ("POST", "plan", {"steps": [[]]}, "a step begins with"),
                ("POST", "plan", {"steps": [["replicas", 2], ["remove", "n3"]]}, "steps[1]: a step begins with"),
                ("POST", "plan", {"steps": [["replace", "n3", "--force"]]}, "replace OLD NEW [--force]"),
                ("POST", "plan", {"steps": [["weight", "n2", "heavy"]]}, "'heavy' isn't a number"),
                ("POST", "plan", {"steps": [["weight", "n2", "nan"]]}, "weight"),
                ("POST", "plan", {"steps": [["rack", "n2", "r" * 100]]}, "rack"),
                ("POST", "plan", {"steps": [["move", 64, "n2"]]}, "partition"),
                ("POST", "plan", {"steps": [["join", "n9"]]}, "n9"),
                ("POST", "plan/commit", {}, "from_epoch"),
                ("POST", "plan/cancel", {"epoch": -1}, "whole number"),
                ("PUT", "throttle", {"rate": "100Mb"}, "could mean bits"),
                ("PUT", "throttle", {"rate": 0}, "the minimum is 1KiB"),
                ("POST", "repair", {"accept_loss": True}, "accept_loss"),
                ("POST", "scrub", {"node": "n9"}, "n9"),
                ("POST", "purge", {"strict": "no"}, "strict"),
                ("POST", "purge", {"node": ""}, "is empty")):
            with self.subTest(target=target, body=body):
                self.refused(method, f"/v1/{target}", body, 400, words)
        self.refused("POST", "/v1/plan", {"steps": [["join", *["n"] * 1001]]}, 413, "1000 steps")
        self.assertEqual(self.get("/v1/ring")["digest"], digest)

    def test_the_lagging_pairs_can_be_listed_alone(self):
        self.ask("POST", "/v1/repair", {"strict": False})
        wait_until(lambda: self.get("/v1/lag?lagging=true")["pairs"] == [], "no pair to lag")
        self.assertEqual(self.get("/v1/lag?lagging=true")["omitted"], 6)
        self.assertEqual(len(self.get("/v1/lag")["pairs"]), 6)
        self.assertEqual(request(self.cluster["n1"], "GET", "/v1/lag?lagging=few").status, 400)

    def test_many_watchers_share_one_gathering_a_second(self):
        self.ask("POST", "/v1/repair", {"strict": False})  # From now on, compared_s differs in every gathering.
        begun = time.monotonic()
        documents = set()

        def watch(_):
            while len(documents) < 2 and time.monotonic() < begun + 30:
                documents.add(str(self.get("/v1/lag")))

        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            list(pool.map(watch, range(4)))
        self.assertGreaterEqual(len(documents), 2)
        self.assertLessEqual(len(documents), 1 + time.monotonic() - begun)


class ChangingCluster(AdminCase):
    def assert_named(self, name):
        """The simulator's AnswerTimes tests bound how long these reports wait for the member."""
        targets = [f"/v1/{report}" for report in (*GATHERED, "explain/k1", f"stats?node={name}",
                                                  f"local/k1?node={name}")]
        time.sleep(1)  # Reports from before may be shared for so long.
        with concurrent.futures.ThreadPoolExecutor(len(targets)) as pool:
            *reports, explained, stats, local = pool.map(lambda target: request(self.node, "GET", target), targets)
        self.assertEqual([report.json["unreachable"] for report in reports], [[name]] * len(GATHERED))
        self.assertEqual(len(reports[-1].json["members"]), len(self.cluster.nodes) - 1)

        def silent_in(explanation):
            return [one["node"] for one in explanation["replicas"] if not one["alive"]]

        self.assertIn(name, silent_in(explained.json))
        # An owner has only 800 ms to answer, which a healthy one can miss on a busy machine.
        wait_until(lambda: silent_in(self.get("/v1/explain/k1")) == [name], "all other owners to answer")
        for answer in (stats, local):
            self.assertEqual(answer.status, 503, answer)
            self.assertIn(name, answer.json["error"]["message"])

    def test_a_node_joins_by_plan_and_silent_members_are_named(self):
        self.cluster.launch_waiting(4)
        plan = self.ask("POST", "/v1/plan", {"steps": [["join", "n4"]]})
        self.assertGreater(sum(move["keys"] for move in plan["moves"]), 0)
        ring = self.get("/v1/ring?owners=true&changes=true")
        self.assertEqual(len(ring["owners"]), 64)
        self.assertEqual(len(ring["moving_partitions"]), sum(move["partitions"] for move in plan["moves"]))
        epoch = plan["from_epoch"]
        self.assertEqual(self.ask("POST", "/v1/plan/commit", {"epoch": epoch}), {"epoch": epoch + 1})
        self.assertIn("n4", [member["name"] for member in self.get("/v1/status")["members"]])
        wait_joined(self.node)
        self.cluster["n4"].wait_ready()
        self.cluster.wait_all_up()

        # n3 is alone in its rack, so it owns every key.
        self.cluster["n3"].freeze()
        silent = request(self.node, "POST", "/v1/repair?timeout=200ms", json={"node": "n3"})
        self.assertEqual((silent.status, silent.json["error"]["outcome"]), (504, "unknown"))
        self.assert_named("n3")
        self.cluster["n3"].end(signal.SIGKILL)
        wait_until(lambda: self.cluster.states(self.node)["n3"] == "down", "n3 to be down")
        self.assert_named("n3")
        for work in ("/v1/repair", "/v1/scrub", "/v1/purge"):
            failed, accepted = self.ask("POST", work, status=503), self.ask("POST", work, {"strict": False})
            self.assertRegex(failed["error"]["message"], 'not done on 1 member.*n3.*"strict": false')
            self.assertEqual(set(failed), {"error", *accepted})
            for report in (failed, accepted):
                self.assertEqual((report["partial"], report["unreachable"]), (True, ["n3"]))
        self.refused("POST", "/v1/repair", {"node": "n2"}, 503, "not all owners could be compared")
        self.refused("POST", "/v1/scrub", {"node": "n3"}, 503, "n3")

        epoch = self.ask("POST", "/v1/plan", {"steps": [["leave", "n3"]]})["from_epoch"]
        self.refused("POST", "/v1/plan/commit", {"epoch": epoch}, 403, "n3 is down")
        plan = self.ask("POST", "/v1/plan", {"steps": [["leave", "n3", "--force"]]})
        self.assertEqual(plan["steps"], ["leave n3 --force"])

        # Without a majority, a change that was proposed has an unknown outcome, and one that wasn't has failed.
        for name in ("n2", "n4"):
            self.cluster[name].freeze()
        answer = request(self.node, "POST", "/v1/buckets?timeout=300ms", json={"name": "b"})
        self.assertIn((answer.status, answer.json["error"]["outcome"]), ((503, "failed"), (504, "unknown")))


class DamagedNode(unittest.TestCase):
    def test_a_scrub_that_finds_damage_fails_even_if_it_is_not_strict(self):
        node = self.enterContext(Node(http=True))
        load(node, ((f"k{i}", os.urandom(200).hex()) for i in range(1500)))
        node.end()
        node.start()  # This writes the log into table files.
        busy = ("engine.compactions_running", "engine.compaction_pending")
        wait_until(lambda: not any(node.json("stats")[figure] for figure in busy), "the store to rest")
        table = max((node.data / "db").glob("*.sst"), key=lambda path: path.stat().st_size)
        with open(table, "r+b") as file:
            file.seek(table.stat().st_size // 3)
            file.write(b"rot" * 10)

        answer = request(node, "POST", "/v1/scrub", json={"strict": False})

        self.assertEqual(answer.status, 500, answer)
        self.assertEqual(answer.json["error"]["code"], "CORRUPTION")
        self.assertIn(answer.json["problems"][0], answer.json["error"]["message"])


if __name__ == "__main__":
    unittest.main()
