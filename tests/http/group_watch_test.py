"""POST /v1/watch-group, GET /v1/groups and kvctl watch --prefix."""
import base64
import json
import signal
import unittest

from exchanges import HttpTest
from following import Follower, done, fill, values_in
from processes import Cluster, Node, free_ports, wait_until
from support import request


def shown(change):
    return change["key"], None if change.get("deleted") else values_in(change)


class Groups(HttpTest):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(3, http=True))
        cls.node = cls.cluster["n1"]
        done(cls.node, "bucket", "create", "b", "--separator", "/")

    def watch(self, query="bucket=b", node=None, **body):
        return request(node or self.node, "POST", f"/v1/watch-group?timeout=60s&{query}", json=body)

    def test_new_changed_late_deleted_and_expired_keys(self):
        fill(self.node, "b", ["a/5", "other/5"])
        follower = self.enterContext(Follower(self.node, "--bucket", "b", "watch", "--prefix", "a/"))
        answer = self.ok(self.watch(prefix="a/")).json
        self.assertEqual(shown(follower.state()), ("a/5", ["a/5"]))
        for words, values in ((("put", "a/6", "new"), ["new"]), (("put", "a/5", "changed"), ["changed"]),
                              (("put", "a/1", "late"), ["late"]), (("del", "a/6"), None)):
            done(self.node, "--bucket", "b", *words)
            answer = self.ok(self.watch(prefix="a/", after=answer["after"])).json
            self.assertEqual(list(map(shown, answer["changes"])), [(words[1], values)])
            self.assertEqual(shown(follower.state()), (words[1], values))
        self.assertEqual(set(answer["changes"][0]), {"key", "key_b64", "slice", "deleted"})

        done(self.node, "--bucket", "b", "put", "a/1", "brief", "--ttl", "1s")
        while (change := shown(follower.state())) != ("a/1", None):
            self.assertEqual(change, ("a/1", ["brief"]))
        once = done(self.node, "--bucket", "b", "watch", "--prefix", "a/", "--once")
        self.assertEqual(shown(json.loads(once)), ("a/5", ["changed"]))

    def test_the_first_watch_of_a_cluster_subscribes_under_steady_writes(self):
        with Node() as node:
            done(node, "bucket", "create", "b", "--separator", "/")

            def write_and_count_notices():
                done(node, "--bucket", "b", "put", "a/1", "v")
                return node.json("stats")["watch.notices"]

            with Follower(node, "--bucket", "b", "watch", "--prefix", "a/"):
                wait_until(write_and_count_notices, "a notice")

    def test_a_cursor_works_at_another_node(self):
        fill(self.node, "b", [f"moved/{number}" for number in range(200)])
        first = self.ok(self.watch(prefix="moved/")).json
        same = self.ok(self.watch("bucket=b&wait=0s", self.cluster["n2"], prefix="moved/", after=first["after"])).json
        self.assertEqual((len(first["changes"]), same["changes"], same["replaced"], same["more"]), (200, [], [], False))
        gone, *rest = first["changes"]
        done(self.node, "--bucket", "b", "del", gone["key"])
        answer = self.ok(self.watch(node=self.cluster["n3"], prefix="moved/", after=first["after"])).json
        self.assertEqual(answer["replaced"], [gone["slice"]])
        self.assertEqual(list(map(shown, answer["changes"])),
                         [shown(one) for one in rest if one["slice"] == gone["slice"]])

    def test_large_values_come_in_parts_and_can_be_cut(self):
        for number in range(4):
            self.ok(self.put(f"%FF/{number}?bucket=b", "v" * 600_000))
        answer = self.ok(self.watch("bucket=b&value_bytes=2", prefix_b64="/y8=")).json
        change = answer["changes"][0]
        self.assertEqual((answer["more"], values_in(change), change["sizes"]), (True, ["vv"], [600_000]))
        self.assertEqual(done(self.node, "--bucket", "b", "watch", "--prefix", "\udcff/", "--once").count("\n"), 4)

    def test_bad_requests_are_explained(self):
        cursor = self.ok(self.watch(prefix="empty/")).json["after"]
        for answer, words in ((self.watch(prefix="a"), "must contain the separator"), (self.watch(), "prefix"),
                              (self.watch("", prefix="a/"), "ordered bucket"),
                              (self.watch(prefix="empty/", after=cursor[:99] + "B" + cursor[100:]), "damaged"),
                              (self.watch("bucket=b&wait=11m", prefix="a/"), "10 minutes"),
                              (request(self.node, "GET", "/v1/groups"), "ordered bucket"),
                              (request(self.node, "GET", "/v1/groups?bucket=lost"), "no bucket")):
            self.assert_error(answer, 400, "INVALID_ARGUMENT", words)
        for words, cause in (((), b"KEY"), (("--prefix", ""), b"separator"), (("k", "--prefix", "a/"), b"place of KEY"),
                             (("--prefix", "a/", "--after", cursor), b"--after")):
            answer = self.node.kvctl("--bucket", "b", "watch", *words)
            self.assertEqual(answer.returncode, 2, words)
            self.assertIn(cause, answer.stderr)

    def test_a_dropped_bucket_ends_the_watch(self):
        done(self.node, "bucket", "create", "dropped", "--separator", "/")
        fill(self.node, "dropped", ["a/1"])
        follower = self.enterContext(Follower(self.node, "--bucket", "dropped", "watch", "--prefix", "a/"))
        follower.line()
        done(self.node, "bucket", "drop", "dropped", "--yes")
        code, complaint = follower.wait()
        self.assertEqual(code, 2)
        self.assertIn("bucket 'dropped'", complaint)
        self.assert_error(self.watch("bucket=dropped", prefix="a/"), 400, "INVALID_ARGUMENT", "bucket 'dropped'")

    def test_a_huge_group_cannot_be_watched_and_hides_no_other(self):
        """Without skipping, a sample would read only 20,000 keys."""
        node = self.enterContext(Node(http=True))
        done(node, "bucket", "create", "b", "--separator", "/")
        fill(node, "b", [*(f"huge/{number}" for number in range(20_100)), "a", "a/1", "b/1/2", "c/", "loose"])
        self.assert_error(self.watch(node=node, prefix="huge/"), 413, "TOO_LARGE", "longer prefix")
        wait_until(lambda: request(node, "GET", "/v1/groups?bucket=b&limit=4").json == {"complete": True, "groups": [
            {"prefix": prefix, "prefix_b64": base64.b64encode(prefix.encode()).decode()}
            for prefix in ("a/", "b/", "c/", "huge/")]}, "a sample that its time limit hasn't cut short")
        sample = request(node, "GET", "/v1/groups?bucket=b&limit=1").json
        self.assertEqual((len(sample["groups"]), sample["complete"]), (1, False))

    def test_kvctl_prints_only_real_changes_of_replaced_slices(self):
        """A restarted node remembers no changes, so it replaces slices."""
        node = self.enterContext(Node(client=free_ports(1)[0]))
        done(node, "bucket", "create", "b", "--separator", "/")
        keys = sorted(f"a/{number}" for number in range(400))
        fill(node, "b", keys)
        follower = self.enterContext(Follower(node, "--bucket", "b", "watch", "--prefix", "a/"))
        self.assertEqual([follower.state()["key"] for _ in keys], keys)
        follower.process.send_signal(signal.SIGSTOP)
        node.end(signal.SIGKILL)
        done(node.start(), "--bucket", "b", "del", "a/1")
        done(node, "--bucket", "b", "put", "a/2", "v")
        follower.process.send_signal(signal.SIGCONT)
        self.assertEqual([shown(follower.state()) for _ in range(2)], [("a/1", None), ("a/2", ["v"])])
        done(node, "--bucket", "b", "put", "a/0", "last")
        self.assertEqual(shown(follower.state()), ("a/0", ["last"]))


if __name__ == "__main__":
    unittest.main()
