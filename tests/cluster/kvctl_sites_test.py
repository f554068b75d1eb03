"""The flags and verbs of kvnode, kvctl and kvbench for sites and hosts."""
import json
import tomllib
import unittest

from following import done
from processes import (DONE, FAILED, NOT_FOUND, WRONG_USE, Cluster, Node, change, commit, cut_sites, heal, run,
                       wait_converged, wait_joined, wait_until)

SMALL = ("--partitions", "16")


def site_states(node):
    return {site["name"]: site["state"] for site in node.json("site", "list")["sites"]}


class Refusals(unittest.TestCase):
    def assert_refused(self, node, command, words, code=WRONG_USE):
        answer = node.kvctl(*command.split(" "))
        self.assertEqual((answer.returncode, answer.stdout), (code, b""), (command, answer.stderr))
        self.assertIn(words, answer.stderr.decode(), command)


class OneNode(Refusals):
    def test_site_and_host_come_from_flags_variables_and_the_file(self):
        def printed(*flags, env=None):
            return run("kvnode", "--print-config", *flags, env=env).stdout.decode()

        def labels(text):
            return [tomllib.loads(text).get(name) for name in ("site", "host")]

        self.assertEqual(labels(printed()), [None, None])
        self.assertEqual(labels(printed("--site", "eu", env={"RINGKV_SITE": "us", "RINGKV_HOST": "m1"})), ["eu", "m1"])
        with Node(*SMALL) as node:
            file = node.directory / "node.toml"
            file.write_text(printed("--site", "eu", "--host", "m2"))
            self.assertEqual(labels(printed("--config", file)), ["eu", "m2"])

    def test_reports_show_labels_only_once_the_cluster_has_them(self):
        with Node(*SMALL) as node:
            for command in ("status", "ring", "bucket list"):
                self.assertNotRegex(done(node, *command.split()), "SITE|HOST|SCOPE")
            self.assertRegex(done(node, "site", "list"), r"\ndefault +serving +1 of 1 +1 +1 +own site ")

            done(node, "site", "rename", "default", "eu")
            done(node, "plan", "host", "n1", "big")
            commit(node)
            wait_joined(node)
            for command in ("status", "ring"):
                self.assertRegex(done(node, command), r"SITE +RACK +HOST .*\nn1 .* eu +default +big ")
                self.assertEqual([(one["site"], one["host"]) for one in node.json(command)["members"]], [("eu", "big")])

    def test_wrong_uses_name_their_cause(self):
        with Node(*SMALL, "--site", "eu") as node:
            done(node, "bucket", "create", "exact", "--conflict", "consistent")
            for command, words in (("site rename us asia", "us"),
                                   ("site rename eu a/b", "a/b"),
                                   ("site rename eu", "NEW"),
                                   ("plan host n9 big", "n9"),
                                   ("plan host n1 a/b", "a/b"),
                                   ("plan replicas 2 --site us", "us"),
                                   ("--site us get k", "us"),
                                   ("get k --scope eu", "neither global nor local"),
                                   ("--bucket exact get k --scope local", "consistent"),
                                   ("bucket set default --scope local", '`kvctl bucket set ""`'),
                                   ("bucket set exact --scope local", "consistent"),
                                   ("bucket create other --conflict consistent --scope local", "consistent")):
                with self.subTest(command):
                    self.assert_refused(node, command, words)
            answer = run("kvbench", "--node", node.address, "--site", "us")
            self.assertRegex(answer.stderr, rb"there is no site 'us'; the cluster has eu\n$")


class UnequalSites(unittest.TestCase):
    def test_all_in_a_local_bucket_means_the_copies_of_the_smallest_site(self):
        with Cluster(3, flags=(*SMALL, "--replicas", "2"), sites=2) as cluster:
            n1 = cluster["n1"]
            wait_joined(n1)
            change(n1, "replicas 1 --site s2")
            wait_joined(n1)
            done(n1, "bucket", "create", "b", "--scope", "local", "--w", "all")
            self.assertEqual([one["w"] for one in n1.json("bucket", "list") if one["name"] == "b"], [1])


class TwoSites(Refusals):
    """n1 and n2 are in s1, and n3 and n4 are in s2. Each site has two copies."""

    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(4, flags=(*SMALL, "--replicas", "2"), sites=2, http=True))
        cls.n1 = cls.cluster["n1"]
        wait_joined(cls.n1)
        done(cls.n1, "bucket", "create", "carts", "--scope", "local")
        done(cls.n1, "incr", "first")

    def acknowledgers(self, *words):
        return {ack["node"] for ack in json.loads(done(self.n1, "--json", *words))["acks"]}

    def test_the_reports_name_both_sites(self):
        wait_until(lambda: self.n1.json("site", "list")["sites"][1]["round_trip_s"] is not None, "a round trip")
        self.assertRegex(done(self.n1, "site", "list"),
                         r"\ns1 +serving +2 of 2 +\d +2 +own site .*\ns2 +serving +2 of 2 +\d +2 +[\d.]+ms ")
        self.assertRegex(done(self.n1, "status"), r"\nn3 +up +s2 (.*\n)+s2 +serving ")
        self.assertRegex(done(self.n1, "ring", "--owners"),
                         r"4 replicas(.*\n)+replicas by site: 2 in s1, 2 in s2\n(.*\n)*PARTITION +s1 +s2\n"
                         r"(\d+ +n[12] +n[34]\n){16}$")
        self.assertIn("n4 (site s2, rack a): ", done(self.n1, "explain", "first"))
        self.assertEqual({one["node"]: one["site"] for one in self.n1.json("explain", "first")["replicas"]},
                         {"n1": "s1", "n2": "s1", "n3": "s2", "n4": "s2"})
        self.assertRegex(done(self.n1, "bucket", "list"), r"SCOPE\n(.*\n)*carts .* local\n")

    def test_all_means_the_copies_in_the_scope_of_the_request(self):
        put = ("put", "k", "v", "--w", "all")
        self.assertEqual(self.acknowledgers(*put), {"n1", "n2", "n3", "n4"})
        for words in (("--scope", "local"), ("--bucket", "carts")):
            self.assertLessEqual({"n1", "n2"}, self.acknowledgers(*put, *words))
            self.assertLessEqual({"n3", "n4"}, self.acknowledgers(*put, "--site", "s2", *words))
        self.assertEqual(len(self.acknowledgers(*put, "--bucket", "carts", "--scope", "global")), 4)
        self.assert_refused(self.n1, "get k --scope local --r 3", "2 owners in this request's scope")

    def test_all_means_the_copies_in_the_scope_of_the_bucket(self):
        def settings():
            return [(one["scope"], one["r"], one["w"]) for one in self.n1.json("bucket", "list") if one["name"] == "b"]

        done(self.n1, "bucket", "create", "b", "--scope", "local", "--w", "all")
        done(self.n1, "bucket", "set", "b", "--r", "all")
        self.assertEqual(settings(), [("local", 2, 2)])
        done(self.n1, "bucket", "set", "b", "--scope", "global", "--w", "all")
        self.assertEqual(settings(), [("global", 2, 4)])

    def test_a_plan_sets_the_copies_of_one_site(self):
        answer = run("kvctl", "--node", self.n1.address, "plan", "replicas", "1", env={"RINGKV_SITE": "s1"})
        self.assertEqual(answer.returncode, WRONG_USE)
        self.assertIn(b"--site", answer.stderr)

        waiting = self.cluster.launch_waiting(5, site="s3")
        self.addCleanup(done, self.n1, "plan", "cancel")
        self.addCleanup(waiting.end)
        done(self.n1, "plan", "join", "n5")
        shown = done(self.n1, "plan", "replicas", "1", "--site", "s3")
        self.assertRegex(shown, r"^planned.* s3")
        self.assertIn("will travel between sites", shown)
        self.assertIn("site s3 is new: it gets n5, and keeps 1 copy\n", shown)
        self.assertIn('`kvctl bucket set "" --scope local`', shown)
        self.assertGreater(self.n1.json("plan", "show")["bytes_between_sites"], 0)

    def test_a_site_that_is_cut_off_serves_local_commands(self):
        n1 = self.n1
        cut_sites(self.cluster)
        self.addCleanup(self.cluster.wait_for, {f"n{number}": "up" for number in range(1, 5)})
        self.addCleanup(heal, n1)
        wait_until(lambda: site_states(n1) == {"s1": "serving", "s2": "unreachable"}, "s2 to be unreachable")

        def local(*words, stdin=b""):
            return done(n1, *words, "--scope", "local", stdin=stdin)

        self.assert_refused(n1, "get cut:a --timeout 1s", "UNAVAILABLE", FAILED)
        for key in "abcd":
            local("put", f"cut:{key}", key)
        self.assertEqual((local("get", "cut:a"), local("exists", "cut:a")), ("a", ""))
        self.assertEqual(local("incr", "count", "5"), "5\n")
        local("del", "cut:a")
        local("del", "--stdin", stdin=b"cut:b\n")
        self.assertEqual(sorted(local("scan", "--prefix", "cut:").split()), ["cut:c", "cut:d"])
        local("del", "--prefix", "cut:", "--yes")
        self.assertEqual(local("scan", "--prefix", "cut:"), "")

        # Only the nodes are cut apart, so a client that asks n1 still finds the nodes of s2.
        self.assertEqual(local("--site", "s2", "incr", "count", "2"), "2\n")
        answer = run("kvctl", "--node", n1.address, "get", "count", "--scope", "local", env={"RINGKV_SITE": "s2"})
        self.assertEqual(answer.stdout, b"2")
        self.assertEqual(n1.kvctl("--site", "gone", "site", "list").returncode, DONE)

        forced = n1.kvctl("ring", "force", "--lost", "n3,n4")
        self.assertEqual(forced.returncode, NOT_FOUND)
        self.assertRegex(forced.stdout.decode(), r"sites without a remaining member: s2\n(.*\n)*warning: ")
        self.assertEqual(n1.json("ring", "force", "--lost", "n3,n4")["lost_sites"], ["s2"])

        for target in (("--node", n1.address, "--site", "s2"), ("--http", n1.url)):
            answer = run("kvbench", *target, "--scope", "local", "--workload", "mixed", "--keys", "20", "--depth", "1",
                         "--connections", "1", "--duration", "0.3", "--json")
            self.assertEqual(answer.returncode, DONE, answer.stderr)
            figures = json.loads(answer.stdout)
            self.assertEqual((figures["scope"], figures["errors"], figures["unknown"]), ("local", 0, 0))

        heal(n1)
        wait_converged(n1)
        self.assertEqual(done(n1, "get", "count"), "7")


if __name__ == "__main__":
    unittest.main()
