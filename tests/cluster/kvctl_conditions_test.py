"""kvctl in consistent buckets: its conditions, and the verbs that have none."""
import concurrent.futures
import json
import unittest

from processes import DONE, NOT_FOUND, WRONG_USE, Cluster

CONDITION_NOT_MET = 1


class Conditions(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(3, flags=("--partitions", "16")))
        cls.node = cls.cluster["n1"]
        for words in (("locks",), ("seats", "--separator", "/")):
            answer = cls.node.kvctl("bucket", "create", *words, "--conflict", "consistent")
            assert answer.returncode == DONE, answer.stderr

    def ask(self, code, *words, bucket="locks", stdin=b""):
        answer = self.node.kvctl("--bucket", bucket, *words, stdin=stdin)
        self.assertEqual(answer.returncode, code, (words, answer.stderr))
        return answer

    def ok(self, *words, **options):
        return self.ask(DONE, *words, **options).stdout.decode()

    def revision(self, *words, **options):
        return json.loads(self.ok("--json", *words, **options))["revision"]

    def assert_not_met(self, revision, *words):
        plain = self.ask(CONDITION_NOT_MET, *words)
        self.assertEqual(plain.stdout, b"")
        state = f"has revision {revision}" if revision else "does not exist"
        self.assertRegex(plain.stderr.decode(), rf"^kvctl: CONDITION_FAILED: key '\w+' {state}\b")
        self.assertEqual(json.loads(self.ask(CONDITION_NOT_MET, "--json", *words).stdout),
                         {"error": {"code": "CONDITION_FAILED", "revision": revision}})

    def test_a_leader_takes_a_key_and_gives_it_back(self):
        self.assertEqual(self.ok("put", "leader", "ada", "--if-absent", "--ttl", "30m"), "")
        revision = self.revision("get", "leader")
        self.assert_not_met(revision, "put", "leader", "bob", "--if-absent")
        self.assert_not_met(revision, "del", "leader", "--if-revision", str(revision + 1))
        self.assertEqual(self.ok("get", "leader"), "ada")

        self.ok("del", "leader", "--if-revision", str(revision))
        self.assertEqual(json.loads(self.ask(NOT_FOUND, "--json", "get", "leader").stdout)["revision"], 0)
        self.assert_not_met(0, "del", "leader", "--if-revision", str(revision))
        self.assertGreater(self.revision("put", "leader", "bob", "--if-revision", "0"), revision)

    def test_an_increment_takes_a_condition(self):
        revision = self.revision("incr", "stock", "10", "--if-absent")
        self.assert_not_met(revision, "incr", "stock", "--if-absent")
        self.assertEqual(self.ok("incr", "stock", "-3", "--if-revision", str(revision)), "7\n")

    def test_a_context_is_a_condition(self):
        self.ok("put", "read", "one")
        context = json.loads(self.ok("--json", "get", "read"))["context"]
        revision = self.revision("put", "read", "two", "--context", context)
        self.assert_not_met(revision, "put", "read", "three", "--context", context)
        self.assert_not_met(revision, "put", "read", "three", "--context", "")

    def test_writes_without_a_condition_all_succeed_in_a_race(self):
        def write(node):
            return [node.kvctl("--bucket", "locks", *words, "--timeout", "30s").returncode
                    for words in (("put", "busy", "v"), ("del", "busy")) * 5]

        with concurrent.futures.ThreadPoolExecutor() as pool:
            self.assertEqual(list(pool.map(write, self.cluster.live())), [[DONE] * 10] * 3)

    def test_one_of_the_racers_for_a_name_wins(self):
        with concurrent.futures.ThreadPoolExecutor() as pool:
            for name in (f"name{number}" for number in range(10)):
                codes = dict(pool.map(lambda node: (node.name, node.kvctl(
                    "--bucket", "locks", "put", name, node.name, "--if-absent", "--timeout", "30s").returncode),
                    self.cluster.live()))
                self.assertEqual(sorted(codes.values()), [DONE, CONDITION_NOT_MET, CONDITION_NOT_MET])
                self.assertEqual(codes[self.ok("get", name)], DONE)

    def test_a_watch_shows_the_revision_and_ignores_a_false_condition(self):
        revision = self.revision("put", "watched", "one")
        before = json.loads(self.ok("watch", "watched", "--once"))
        self.assert_not_met(revision, "put", "watched", "two", "--if-absent")
        after = json.loads(self.ok("watch", "watched", "--once"))
        self.assertEqual((before["revision"], after), (revision, before))
        again = self.revision("put", "watched", "one")
        self.assertEqual(self.revision("watch", "watched", "--once", "--after", before["after"]), again)

    def test_keys_of_an_ordered_bucket_are_listed_and_deleted_in_bulk(self):
        seats = {"bucket": "seats"}
        for key in ("a/2", "a/1", "a/3", "b/1"):
            self.ok("put", key, "taken", "--if-absent", **seats)
        self.ask(CONDITION_NOT_MET, "put", "a/0", "no", "--if-revision", "1", **seats)
        self.ok("del", "--stdin", stdin=b"a/3\n", **seats)
        self.assertEqual(self.ok("scan", "--prefix", "a/", **seats), "a/1\na/2\n")
        self.assertEqual(json.loads(self.ok("--json", "del", "--prefix", "a/", "--yes", **seats)), {"deleted": 2})
        self.assertEqual(self.ok("scan", **seats), "b/1\n")
        self.ask(NOT_FOUND, "exists", "a/1", **seats)

    def test_only_a_consistent_bucket_has_revisions_and_conditions(self):
        self.assertRegex(self.ok("bucket", "list"), r"locks +consistent ")
        self.assertNotIn("revision", self.ok("--json", "put", "plain", "1", bucket=""))
        self.assertNotIn("revision", self.ok("--json", "get", "plain", bucket=""))
        for words in (("put", "plain", "2"), ("del", "plain"), ("incr", "plain")):
            self.assertIn(b"consistent", self.ask(WRONG_USE, *words, "--if-absent", bucket="").stderr)
        self.assertEqual(self.ok("get", "plain", bucket=""), "1")

    def test_a_consistent_bucket_refuses_quorums_and_buffered_writes(self):
        for words in (("get", "k", "--r", "1"), ("exists", "k", "--r", "1"), ("put", "k", "v", "--w", "1"),
                      ("del", "k", "--durability", "buffered"), ("bucket", "set", "locks", "--w", "1"),
                      ("bucket", "create", "other", "--conflict", "consistent", "--r", "1")):
            self.assertIn(b"consistent", self.ask(WRONG_USE, *words).stderr, words)


class Markers(unittest.TestCase):
    def test_a_delete_marker_is_shown_as_a_delete(self):
        with Cluster(3, flags=("--partitions", "16")) as cluster:
            def ask(code, *words):
                answer = cluster["n1"].kvctl("--bucket", "locks", *words)
                self.assertEqual(answer.returncode, code, (words, answer.stderr))
                return answer.stdout.decode()

            ask(DONE, "bucket", "create", "locks", "--conflict", "consistent")
            cluster["n3"].end()  # Markers stay while an owner is down.
            cluster.wait_for({"n1": "up", "n2": "up", "n3": "down"})
            ask(DONE, "put", "gone", "v")
            ask(DONE, "del", "gone")

            self.assertRegex(ask(NOT_FOUND, "local-get", "n2", "gone"), r"^not found\n.* deleted \(marker\)\n$")
            explanation = ask(DONE, "explain", "gone")
            self.assertEqual(explanation.count("deleted (marker)"), 2, explanation)
            self.assertNotRegex(explanation, "expires|tombstone|R = ")


if __name__ == "__main__":
    unittest.main()
