"""Scripts that were written for the previous release keep working when kvctl, the nodes or both are upgraded.

One session of commands runs with the old kvctl against old nodes. Every other combination must give the same exit
codes and the same data, and its reports must have every JSON field and statistic that the old ones had.

Run by hand: RINGKV_LONG=1 PYTHONPATH=tests/cluster python3 tests/compatibility/kvctl_test.py
"""
import json
import re
import unittest

from old_release import NEW, V0_8, VersionedCluster, program
from processes import (DONE, FAILED, FORBIDDEN, LONG, NOT_FOUND, ROUNDS_OFF, UNKNOWN, WRONG_USE, plan, run,
                       statistic, wait_joined, wait_until)

SEVERAL_VALUES = 6  # an exit code
LINES = b'{"key_b64":"YQ==","value_b64":"MQ=="}\n{"key_b64":"/w==","value_b64":""}\n'
TYPED_LINES = (b'{"key":"hash","type":"hash","fields_b64":{"YQ==":"MQ=="}}\n'
               b'{"key":"set","type":"set","members_b64":["YQ==","Yg=="]}\n')


def fields_of(value, path=""):
    """Returns the path and the type of everything in a JSON document. All elements of a list share one path."""
    if isinstance(value, dict):
        inner = [fields_of(each, f"{path}/{name}") for name, each in value.items()]
    elif isinstance(value, list):
        inner = [fields_of(each, f"{path}/*") for each in value]
    else:
        inner = []
    return {(path, "float" if type(value) is int else type(value).__name__)}.union(*inner)


def missing_fields(expected, actual):
    """A field without data yet is null, so null matches every type."""
    paths = {path for path, _ in actual}
    return sorted((path, kind) for path, kind in expected - actual
                  if not (path in paths and kind == "NoneType") and (path, "NoneType") not in actual)


class Session:
    """Runs the commands, asserts their exit codes and keeps their output."""

    def __init__(self, kvctl, cluster):
        self.kvctl = kvctl
        self.cluster = cluster
        self.outputs = []  # (command, standard output) where the output is always the same
        self.reports = []  # (command, fields) where only its form is

    def run(self, command, code=DONE, stdin=b""):
        answer = run(self.kvctl, "--node", self.cluster["n1"].address, *command.split(), stdin=stdin, timeout=120)
        assert answer.returncode == code, (command, answer.returncode, answer.stderr)
        return answer.stdout

    def output(self, command, code=DONE, stdin=b""):
        output = self.run(command, code, stdin)
        if command == "dump":
            output = re.sub(rb',"expires_at_ms":\d+', b"", output)  # It differs from run to run.
        self.outputs.append((command, output))

    def report(self, command, code=DONE):
        documents = [json.loads(line) for line in self.run(f"--json {command}", code).splitlines()]
        assert documents, command
        self.reports.append((command, fields_of(documents)))
        return documents[0]

    def use_data(self):
        self.output("put k first --w 3")
        self.output("get k --r 3")
        self.run(f"put k second --w 3 --context {self.report('get k')['context']}")
        self.output("get k")
        self.report("put k third -v --w 3 --ttl 1d --primary --durability buffered")
        self.output("put --key-b64 AP8K - --w 3", stdin=bytes(range(256)))
        self.output("get --key-b64 AP8K")
        self.output("load -", stdin=LINES)
        for command in ("scan", "scan --prefix k", "scan --limit 2", "dump", "exists k"):
            self.output(command)
        self.report("scan --limit 2")
        self.report("exists k")
        for value in ("one", "two"):
            self.output(f"put siblings {value} --context= --w 3")
        self.output("get siblings", SEVERAL_VALUES)
        assert len(self.report("get siblings")["values"]) == 2
        self.report("dump")
        self.output("del siblings --w 3")
        self.output("get siblings", NOT_FOUND)
        self.output("exists siblings", NOT_FOUND)
        self.report("get siblings", NOT_FOUND)

    def use_buckets(self):
        self.run("bucket create sessions --conflict lww --ttl 1h")
        self.run("bucket set sessions --r 3 --w 3")
        wait_until(lambda: len(self.cluster.ring_digests()) == 1, "all nodes to know the bucket")
        self.report("bucket list")
        for value in ("earlier", "later"):
            self.output(f"--bucket sessions put k {value} --context=")
        self.output("--bucket sessions get k")

    def make_mistakes(self):
        for command in ("put k v --w 4", "--bucket absent get k", "local-get n9 k", "plan leave n9",
                        "repair --partition 4096", "get " + "k" * 70_000):
            self.output(command, WRONG_USE)
        self.output("plan commit", FAILED)
        self.output("ring force --lost n3", FORBIDDEN)

    def inspect(self):
        self.run("wait converged")
        for command in ("repair", "purge", "scrub", "status", "ring --owners", "explain k", "local-get n2 k", "lag",
                        "transfers", "throttle 50MB", "throttle auto", "stats", "stats n2", "stats --reset-latencies"):
            self.report(command)
        for command in ("status", "ring", "explain k", "hints", "lag", "transfers", "plan show", "bucket list"):
            assert self.run(command), command
        for command in ("fault delay n1 n2 1", "fault clock n2 +0", "fault heal"):
            self.run(command)

    def use_typed_values_and_backups(self):
        backups = self.cluster["n1"].directory / "backups"
        self.output("incr counter 5 --w 3")
        self.report("incr counter -2 --w 3")
        self.output("incr k", WRONG_USE)
        self.output("load -", stdin=TYPED_LINES)
        for command in ("get counter", "get hash", "get set", "dump --prefix hash",
                        "dump --prefix a --format csv --raw-cells"):
            self.output(command)
        for _ in range(12):  # `hot` lists only keys with ten recent requests.
            self.run("get k")
        for command in ("health", "hot", "compact", "whoami", "tls status", "explain hash", "local-get n2 set"):
            self.report(command)
        self.run("wait converged")
        self.report(f"backup create {backups}")
        self.output("del --prefix hash --yes")
        self.run("bucket drop sessions --yes")
        self.output("--bucket sessions get k", WRONG_USE)
        self.report(f"backup verify {backups} --against-cluster", NOT_FOUND)
        self.run(f"restore {backups}", WRONG_USE)
        for command in (f"restore {backups} --mode missing", f"backup create {backups}", f"backup list {backups}"):
            self.report(command)
        self.output("get hash")
        self.output("--bucket sessions get k")

    def use_consistent_bucket(self):
        self.run("bucket create ledger --conflict consistent --separator /")
        wait_until(lambda: len(self.cluster.ring_digests()) == 1, "all nodes to know the bucket")
        self.report("--bucket ledger put ada/1 first --if-absent")
        self.output("--bucket ledger put ada/1 lost --if-absent", NOT_FOUND)
        revision = self.report("--bucket ledger get ada/1")["revision"]
        for code in (DONE, NOT_FOUND):
            self.run(f"--bucket ledger put ada/1 second --if-revision {revision}", code)
        for command in ("incr ada/2", "scan --prefix ada/ --reverse", "lock locks/ada -- echo held"):
            self.output(f"--bucket ledger {command}")
        self.report("site list")

    def use_indexes(self):
        self.run("bucket create issues")
        wait_until(lambda: len(self.cluster.ring_digests()) == 1, "all nodes to know the bucket")
        for key, value in (("a", '{"n":2}'), ("b", '{"n":1}'), ("skipped", "text")):
            self.output(f"--bucket issues put {key} {value} --w 3")
        self.report("index create issues by-n --field n:number")
        self.report("index list")
        for flags in ("", "--equal 2", "--reverse --limit 1"):
            self.output(f"--bucket issues scan --index by-n {flags}")
        self.run("index drop issues by-n")
        self.output("--bucket issues scan --index by-n", WRONG_USE)

    def use_tasks(self):
        self.run("wait converged")
        for command in ("repair --strict", "scrub --strict"):
            self.report(command)
        self.output("dump --r 1 --prefix hash")
        self.run("tasks pause")
        wait_until(lambda: all(member["paused_seconds"] for member in json.loads(self.run("--json tasks"))["members"]),
                   "all members to pause")
        create = "index create issues held --field n:number"
        self.run(f"{create} --timeout 1s", NOT_FOUND)  # The pause holds the build, so the list gets a task.
        wait_until(lambda: b"issues/held" in self.run("tasks"), "the build to be listed")
        self.report("tasks")
        self.run("tasks resume")
        self.run(create)

    def lose_nodes(self):
        n2, n3 = self.cluster["n2"], self.cluster["n3"]
        n3.end()
        self.cluster.wait_for({"n1": "up", "n2": "up", "n3": "down"})
        self.output("put missed v")
        wait_until(lambda: n2.json("hints")["hints"] > 0, "a hint for n3")
        self.report("hints")
        self.output("wait hints-drained --timeout 1s", NOT_FOUND)
        n2.end()
        self.cluster.wait_for({"n1": "up", "n2": "down", "n3": "down"})
        self.output("get k", FAILED)
        self.output("put k v", FAILED)
        self.output("put k v --op-id ab.1@cd", UNKNOWN)
        n2.start()
        n3.start()
        self.cluster.wait_all_up()
        self.run("wait hints-drained")

    def change_the_ring(self):
        n1 = self.cluster["n1"]
        self.report("plan weight n2 2")
        self.report("plan cancel")
        joiner = self.cluster.add(4, self.cluster.versions[0])
        joiner.launch("--plan-only")
        wait_until(lambda: plan(n1)["waiting"] == ["n4"], "n4 to wait")
        self.report("plan join n4")
        assert self.report("plan show")["moves"]
        self.run("plan commit")
        self.run("wait joined")
        self.output("scan")


def session_of(kvctl, nodes):
    with VersionedCluster([nodes] * 3, flags=ROUNDS_OFF) as cluster:
        session = Session(program("kvctl", kvctl), cluster)
        session.use_data()
        session.use_buckets()
        session.make_mistakes()
        session.inspect()
        session.use_typed_values_and_backups()
        session.use_consistent_bucket()
        session.use_indexes()
        session.use_tasks()
        session.lose_nodes()
        session.change_the_ring()
    return session


@unittest.skipUnless(LONG, "for --long")
class PreviousRelease(unittest.TestCase):
    old = V0_8

    @classmethod
    def setUpClass(cls):
        cls.release = session_of(kvctl=cls.old, nodes=cls.old)

    def assert_like_the_release(self, kvctl, nodes):
        session = session_of(kvctl, nodes)
        self.assertEqual(session.outputs, self.release.outputs)
        for (command, expected), (_, actual) in zip(self.release.reports, session.reports, strict=True):
            with self.subTest(command=command):
                self.assertEqual(missing_fields(expected, actual), [])

    def test_the_old_kvctl_works_with_new_nodes(self):
        self.assert_like_the_release(kvctl=self.old, nodes=NEW)

    def test_the_new_kvctl_works_with_old_nodes(self):
        self.assert_like_the_release(kvctl=NEW, nodes=self.old)

    def test_the_new_kvctl_with_new_nodes_reports_all_that_the_release_did(self):
        self.assert_like_the_release(kvctl=NEW, nodes=NEW)

    def test_a_load_sends_bulk_imports_while_a_member_is_old(self):
        with VersionedCluster([NEW, NEW, self.old], flags=("--partitions", "16")) as cluster:
            node = cluster["n1"]
            wait_joined(node)
            path = node.directory / "rows.csv"
            path.write_text("key,value\n" + "".join(f"{number},v\n" for number in range(5000)))
            self.assertIn(b"5000 stored", node.kvctl("load", path).stderr)
            self.assertEqual([statistic(node, owner, "store.bulk_keys") for owner in cluster.live()], [5000] * 3)


class Comparison(unittest.TestCase):
    def test_a_field_may_be_added_or_null_but_not_removed_or_of_another_type(self):
        old = fields_of({"members": [{"keys": 1, "lag_s": None}]})

        def missing(**member):
            return [path for path, _ in missing_fields(old, fields_of({"members": [member]}))]

        self.assertEqual(missing(keys=None, lag_s=0.5, added=True), [])
        self.assertEqual(missing(keys=1), ["/members/*/lag_s"])
        self.assertEqual(missing(keys="1", lag_s=None), ["/members/*/keys"])


if __name__ == "__main__":
    unittest.main()
