"""Today's kvnode opens data directories of format 1 that the release aace8e9 wrote. format_1.py describes them.

Run by hand: PYTHONPATH=tests/cluster python3 tests/compatibility/format_1_test.py
"""
import base64
import json
import subprocess
import unittest

import format_1
from format_1 import ABSENT, CONTENTS, KILLED, label
from processes import DONE, NOT_FOUND, Cluster, members, wait_converged, wait_hints_drained, wait_joined

RECORDED = json.loads(format_1.RECORDED.read_text())


def setUpModule():
    format_1.reserve_fixed_ports()


def ask(node, item, *words):
    return format_1.ask("kvctl", node, item, *words)


def versions_at(node, item):
    return json.loads(ask(node, item, "local-get", node.name).stdout)["versions"]


def only_fields_of(recorded, reported):
    """Drops the fields that later releases have added to a report."""
    if isinstance(recorded, dict) and isinstance(reported, dict):
        return {name: only_fields_of(recorded[name], reported[name]) for name in recorded if name in reported}
    if isinstance(recorded, list) and isinstance(reported, list) and len(recorded) == len(reported):
        return list(map(only_fields_of, recorded, reported))
    return reported


class Format1(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.cluster = Cluster(format_1.NODES, flags=format_1.FLAGS)
        self.cluster.ports[:len(format_1.PORTS)] = format_1.PORTS
        self.addCleanup(self.cluster.__exit__)
        for number in range(1, format_1.NODES + 1):
            node = self.cluster.add(number)
            subprocess.run(["tar", "-xJf", format_1.ARCHIVE, "--no-same-owner", "-C", node.directory, node.name],
                           check=True)
            (node.directory / node.name).rename(node.data)
            self.assertEqual((node.data / "FORMAT").read_text(), "1\n")
        self.n1 = self.cluster["n1"]

    def start_all(self):
        for node in self.cluster.nodes.values():
            if node not in self.cluster.live():
                node.start()
        self.cluster.wait_all_up()
        wait_hints_drained(self.n1)

    def assert_reports(self, recorded, reported, what=None):
        self.assertEqual(only_fields_of(recorded, reported), recorded, what)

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
        self.assertEqual(self.n1.json("repair")["differences"], 0)
        scrubbed = self.n1.json("scrub")
        self.assertEqual((scrubbed["wrong_leaves"], scrubbed["problems"], scrubbed["partial"]), (0, [], False))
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
