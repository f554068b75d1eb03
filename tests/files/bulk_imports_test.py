"""A large load travels in bulk imports where it may, and gives the same result as single writes."""
import collections
import json
import signal
import subprocess
import time
import unittest
from typing import Any

from file_cases import FileCase, b64, json_lines
from processes import (BIN, DONE, ROUNDS_OFF, WAIT_S, WRONG_USE, Cluster, Node, clean_environment, dump,
                       keys_held, kvctl, statistic, wait_hints_drained, wait_joined, wait_until)

Row = dict[str, Any]
COUNT = 5000  # This is enough for bulk imports, if the ring has few partitions.
PLAIN: list[Row] = [{"key": f"k{number}", "value": f"v{number}"} for number in range(COUNT)]
PLAIN_DUMP = {row["key"]: {row["value"]} for row in PLAIN}
LARGE = "x" * 20_000  # too large for a bulk import


def bulk_keys(node: Node) -> int:
    return int(statistic(node, node, "store.bulk_keys"))


class OneNode(FileCase):
    node_flags = ("--partitions", "16")

    def load_rows(self, rows: list[Row], *flags: str, code: int = DONE) -> int:
        """Returns the number of keys that came in bulk imports."""
        before = bulk_keys(self.node)
        self.kvctl("load", self.write("rows.jsonl", json_lines(*rows)), *flags, code=code)
        return bulk_keys(self.node) - before

    def special_rows(self) -> dict[str, Row]:
        return {line["key"]: line for line in self.dumped() if line["key"] not in PLAIN_DUMP}

    def test_each_kind_of_row_replaces_each_kind_of_key(self) -> None:
        later_ms = int(time.time() * 1000) + 3_600_000
        kinds: list[Row] = [{"value": "v"}, {"value": "v", "expires_at_ms": later_ms},
                            {"siblings_b64": [b64("a"), b64("b")]}, {"type": "hash", "fields": {"f": "v"}},
                            {"type": "set", "members": ["m"]}]
        pairs = [(f"pair{i}{j}", old, new) for i, old in enumerate(kinds) for j, new in enumerate(kinds)]
        rows = [{"key": key, **new} for key, _, new in pairs] + [{"key": "deleted", "value": "again"}]
        results = []
        for padding, in_bulk in (([], 0), (PLAIN, COUNT + len(rows))):
            self.new_bucket()
            self.load_rows([{"key": key, **old} for key, old, _ in pairs] + [{"key": "deleted", "value": "v"}])
            self.kvctl("del", "deleted")
            self.assertEqual(self.load_rows(rows + padding), in_bulk)
            results.append(self.special_rows())
        self.assertEqual(len(results[0]), len(rows))
        self.assertEqual(results[1], results[0])

    def test_the_last_row_of_a_key_wins_whichever_way_its_rows_go(self) -> None:
        values = {"small": ["1", "2", "3"], "grows": ["1", LARGE], "shrinks": [LARGE, "2"], "expires": ["1"]}
        rows: list[Row] = [{"key": key, "value": value} for key in values for value in values[key]]
        rows.append({"key": "expires", "value": "2", "expires_at_ms": 5})
        self.new_bucket()

        self.assertEqual(self.load_rows(PLAIN[:1] + rows + PLAIN[1:]), COUNT + 3)

        self.assert_said(f"{COUNT + 8} stored")
        self.assertEqual({key: row["value"] for key, row in self.special_rows().items()},
                         {"small": "3", "grows": LARGE, "shrinks": "2"})

    def test_the_ttl_of_the_bucket_applies_unless_the_row_has_an_expiry(self) -> None:
        rows: list[Row] = [{"key": "silent", "value": "v"}, {"key": "own", "value": "v", "ttl": "2h"},
                           {"key": "never", "value": "v", "expires_at_ms": 0},
                           {"key": "set", "type": "set", "members": ["m"]}]
        self.new_bucket("--ttl", "1h")

        self.assertEqual(self.load_rows(rows + PLAIN), COUNT + len(rows))

        now_ms = time.time() * 1000
        hours = {key: row["expires_at_ms"] and round((row["expires_at_ms"] - now_ms) / 3_600_000)
                 for key, row in self.special_rows().items()}
        self.assertEqual(hours, {"silent": 1, "own": 2, "never": 0, "set": 1})

    def test_buckets_with_rules_for_single_writes_get_single_writes(self) -> None:
        for settings in (("--conflict", "consistent"), ("--separator", "/"), ("--max-size", "1GB")):
            with self.subTest(settings):
                self.new_bucket(*settings)
                self.assertEqual(self.load_rows(PLAIN), 0)
                self.assert_said(f"{COUNT} stored")

    def test_a_row_that_the_node_refuses_is_named_and_the_others_are_stored(self) -> None:
        self.new_bucket("--conflict", "lww")
        self.load_rows(PLAIN[:7] + [{"key": "set", "type": "set", "members": ["m"]}] + PLAIN[7:], code=WRONG_USE)
        self.assert_said("line 8: INVALID_ARGUMENT", f"{COUNT} stored, 1 refused")
        self.assertEqual(len(self.stored()), COUNT)

    def test_a_load_stops_near_a_row_that_only_the_node_refuses(self) -> None:
        self.new_bucket("--conflict", "lww")
        rows = PLAIN[:7] + [{"key": "set", "type": "set", "members": ["m"]}] + PLAIN[7:]
        self.assertEqual(self.load_rows(rows, "--stop-on-error", code=WRONG_USE), 0)
        self.assert_said("line 8: INVALID_ARGUMENT", "--stop-on-error ends the load at the first bad row")
        self.assertIn("k6", self.stored())

    def test_an_index_gets_the_rows(self) -> None:
        self.new_bucket()
        created = self.node.kvctl("index", "create", self.bucket, "by-group", "--field", "group:number")
        self.assertEqual(created.returncode, DONE, created.stderr)
        rows: list[Row] = [{"key": number, "value": {"group": number % 1000}} for number in range(COUNT)]
        self.assertEqual(self.load_rows(rows), COUNT)
        self.assertEqual(len(self.kvctl("scan", "--index", "by-group", "--equal", "7").splitlines()), COUNT // 1000)

    def test_a_pipe_that_never_pauses_for_long_has_its_rows_stored(self) -> None:
        self.new_bucket()
        with subprocess.Popen([BIN / "kvctl", "--node", self.node.address, "--bucket", self.bucket, "load", "-"],
                              stdin=subprocess.PIPE, bufsize=0, env=clean_environment()) as load:
            assert load.stdin is not None
            load.stdin.write(json_lines(*PLAIN).encode())
            with subprocess.Popen(["sh", "-c", "while echo; do sleep 0.01; done"], stdout=load.stdin) as blank_lines:
                try:
                    wait_until(lambda: len(self.stored()) == COUNT, "the rows")
                finally:
                    blank_lines.kill()


class ThreeNodes(unittest.TestCase):
    def start(self, *flags: str, tls: bool = False) -> Node:
        self.cluster = self.enterContext(Cluster(3, flags=("--partitions", "16", *flags), tls=tls))
        node: Node = self.cluster["n1"]
        wait_joined(node)
        self.path = node.directory / "rows.jsonl"
        self.path.write_text(json_lines(*PLAIN))
        return node

    def load(self, node: Node) -> None:
        answer = node.kvctl("load", self.path, "--timeout", "20s")
        self.assertEqual(answer.returncode, DONE, answer.stderr)
        self.assertIn(b"%d stored" % COUNT, answer.stderr)

    def test_an_admin_loads_in_bulk_and_a_writer_singly_and_the_audit_log_has_all_keys(self) -> None:
        node = self.start("--audit-data", tls=True)
        writer = node.directory / "writer.json"
        self.assertEqual(node.kvctl("token", "create", "writer", "--role", "write", "--out", writer).returncode, DONE)
        answer = kvctl("--node", node.address, "--credentials", writer, "load", self.path)
        self.assertEqual((answer.returncode, bulk_keys(node)), (DONE, 0), answer.stderr)

        self.load(node)

        self.assertGreater(bulk_keys(node), 0)
        self.assertEqual(dump(node), PLAIN_DUMP)
        targets = collections.defaultdict(set)
        for member in self.cluster.live():
            member.end()
            for line in map(json.loads, (member.data / "audit.log").read_text().splitlines()):
                self.assertNotIn("FORBIDDEN", line["outcome"])
                targets[line["who"], line["action"], line["outcome"]].add(line["target"])
        self.assertEqual(len(targets["writer", "put", "ok"]), COUNT)
        self.assertEqual(targets["admin", "put", "ok"], targets["writer", "put", "ok"])

    def test_a_member_that_is_down_gets_all_rows_by_hints(self) -> None:
        node = self.start(*ROUNDS_OFF)
        self.cluster["n3"].end(signal.SIGKILL)  # The load begins before the others can be sure of that.

        self.load(node)

        self.cluster["n3"].start()
        self.cluster.wait_all_up()
        wait_hints_drained(node, WAIT_S)
        wait_until(lambda: keys_held(node)["n3"] == COUNT, "n3 to have all keys")
        self.assertEqual(dump(node), PLAIN_DUMP)


if __name__ == "__main__":
    unittest.main()
