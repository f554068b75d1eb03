"""Today's kvnode opens data directories of format 1 that release 0.1.0 wrote. format_1.py describes them.

Run by hand: PYTHONPATH=tests/cluster python3 tests/compatibility/format_1_test.py
"""
import base64
import json
import unittest

import format_1
from fixtures import FixtureCase, reserve_fixed_ports
from format_1 import ABSENT, CONTENTS, KILLED, label
from processes import DONE, NOT_FOUND, Cluster, members, wait_converged, wait_joined

RECORDED = json.loads(format_1.RECORDED.read_text())


def setUpModule():
    reserve_fixed_ports(format_1.PORTS)


def ask(node, item, *words):
    return format_1.ask("kvctl", node, item, *words)


def versions_at(node, item):
    return json.loads(ask(node, item, "local-get", node.name).stdout)["versions"]


class Format1(FixtureCase):
    def setUp(self):
        self.unpack_cluster(Cluster(format_1.NODES, flags=format_1.FLAGS), format_1.ARCHIVE, format_1.PORTS)

    def assert_serves(self, node, contents):
        for item, values in contents.items():
            answer = ask(node, item, "get")
            self.assertEqual(answer.returncode, DONE if values else NOT_FOUND, (item, answer.stderr))
            self.assertEqual(sorted(map(base64.b64decode, json.loads(answer.stdout)["values"])), values, item)

    def test_each_node_alone_has_the_ring_and_every_version_that_it_had(self):
        """No other node is up, so the killed node can have its latest records only from its own log."""
        self.assertLessEqual(set(map(label, CONTENTS)), set(RECORDED["records"][KILLED]))
        for node in self.cluster.nodes.values():
            node.start()
            self.assert_reports(RECORDED["ring"], node.json("ring"))
            self.assert_reports(RECORDED["buckets"], node.json("bucket", "list"))
            for item in CONTENTS:
                record = RECORDED["records"][node.name].get(label(item), {"versions": []})
                self.assert_reports(record["versions"], versions_at(node, item), (node.name, item))
            statistics = node.json("stats")
            self.assertEqual((statistics["store.log_damaged"], statistics["partitions.incomplete"]), (0, 0))
            self.assertEqual(node.end(), DONE, node.err())

    def test_the_waiting_hints_are_delivered(self):
        for node in self.cluster.nodes.values():
            if node.name != ABSENT:
                node.start()
        self.cluster.wait_for({**dict.fromkeys(self.cluster.nodes, "up"), ABSENT: "down"})

        def counts(peers):
            return sorted((peer["held_by"], peer["for"], peer["hints"]) for peer in peers)

        self.assertEqual(counts(self.n1.json("hints")["peers"]), counts(RECORDED["hints"]))
        self.start_all()
        for item in format_1.MISSED_BY_ABSENT:
            written = RECORDED["records"][KILLED][label(item)]["versions"]
            self.assert_reports([{**version, "source": "hint"} for version in written],
                                versions_at(self.cluster[ABSENT], item), item)

    def test_the_cluster_serves_every_key_and_its_replicas_agree(self):
        self.start_all()
        self.assert_replicas_agree()
        for node in self.cluster.live():
            self.assert_serves(node, CONTENTS)
        scanned = [json.loads(line).get("key_b64") for line in self.n1.kvctl("scan", "--json").stdout.splitlines()[:-1]]
        self.assertCountEqual(map(base64.b64decode, scanned),
                              [key for (bucket, key), values in CONTENTS.items() if values and not bucket])

    def test_new_writes_replace_old_versions_and_survive_a_restart(self):
        self.start_all()
        old_context = RECORDED["records"][KILLED][label(("", b"siblings"))]["context"]
        writes = {("", b"siblings"): ("--context", old_context), ("sessions", b"lww"): (),
                  ("sessions", b"concurrent"): ("--context=",), ("", b"deleted"): (), ("", b"expired"): ()}
        self.assertEqual(ask(self.n1, ("sessions", b"concurrent"), "put", "loses", "--context=").returncode, DONE)
        for item, flags in writes.items():
            answer = ask(self.n1, item, "put", "today", *flags)
            self.assertEqual(answer.returncode, DONE, (item, answer.stderr))
        self.assertEqual(ask(self.n1, ("", b"lasting"), "del").returncode, DONE)
        for node in self.cluster.live():
            self.assertEqual(node.end(), DONE, node.err())
        self.start_all()
        self.assert_serves(self.n1, {**CONTENTS, **dict.fromkeys(writes, [b"today"]), ("", b"lasting"): []})

    def test_the_old_members_can_agree_on_a_new_ring(self):
        self.start_all()
        joiner = self.cluster.add(format_1.NODES + 1).start()
        wait_joined(self.n1)
        wait_converged(self.n1)
        self.assertEqual(members(joiner), dict.fromkeys(self.cluster.nodes, "normal"))
        self.assert_serves(joiner, CONTENTS)


if __name__ == "__main__":
    unittest.main()
