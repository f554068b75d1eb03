"""kvctl's verbs for indexes, and indexes on real nodes that die, fill their disks, lose files, join and leave."""
import concurrent.futures
import contextlib
import itertools
import json
import os
import pty
import signal
import subprocess
import threading
import unittest
from collections.abc import Iterator
from typing import Any

from processes import (BIN, DONE, DROPPED_AT_ONCE, FAILED, FORBIDDEN, LONG, WAIT_S, WRONG_USE, Cluster, Node, change,
                       clean_environment, dump, kvctl, load, statistic, wait_converged, wait_joined, wait_until)
from stored_families import edited_family

SMALL = ("--partitions", "16", "--enable-faults")
CREATE = ("index", "create", "", "by-n", "--field", "n:number")
NOT_MET = 1


def numbered(count: int) -> list[tuple[str, str]]:
    return [(f"k{n}", json.dumps({"n": n, "parity": "odd" if n % 2 else "even"})) for n in range(count)]


def keys(count: int) -> list[str]:
    return [f"k{n}" for n in range(count)]


def builds(node: Node) -> dict[str, Any]:
    """Returns the state of the only index on each member that answers."""
    [index] = node.json("index", "list")["indexes"]
    return {member["name"]: member for member in index["members"]}


class IndexCase(unittest.TestCase):
    def ctl(self, node: Node, *words: str, code: int = DONE) -> tuple[str, str]:
        answer = node.kvctl(*words)
        self.assertEqual(answer.returncode, code, (words, answer.stderr))
        return answer.stdout.decode(), answer.stderr.decode()

    def listed(self, node: Node, *flags: str, index: str = "by-n") -> list[str]:
        return self.ctl(node, "scan", "--timeout", "30s", "--index", index, *flags)[0].split()

    def refusal(self, node: Node, *words: str) -> str:
        return self.ctl(node, *words, code=WRONG_USE)[1]


class Verbs(IndexCase):
    def setUp(self) -> None:
        self.node = self.enterContext(Node(*SMALL))
        load(self.node, numbered(250))

    def test_a_scan_takes_values_bounds_a_direction_and_a_cursor(self) -> None:
        self.ctl(self.node, "index", "create", "", "by-n", "--field", "parity", "--field", "n:number")
        self.assertEqual(self.listed(self.node), keys(250)[::2] + keys(250)[1::2])
        self.assertEqual(self.listed(self.node, "--equal", "odd", "--equal", "7.0"), ["k7"])
        self.assertEqual(self.listed(self.node, "--equal", "odd", "--from", "-5", "--until", "5"), ["k1", "k3"])

        scan = ("scan", "--index", "by-n", "--equal", "even", "--reverse", "--limit", "2")
        first, advice = self.ctl(self.node, *scan)
        self.assertEqual(first.split(), ["k248", "k246"])
        lines = self.ctl(self.node, "--json", *scan, "--after", advice.split()[-1])[0].splitlines()
        self.assertEqual([json.loads(line).get("key") for line in lines], ["k244", "k242", None])

    def test_a_value_is_taken_as_it_is_typed(self) -> None:
        values = ["[a,b]", "{}", "%%", "++", "", "-1", "a b", "größe"]
        load(self.node, [(f"v{i}", json.dumps({"v": value})) for i, value in enumerate(values)])
        self.ctl(self.node, "index", "create", "", "by-v", "--field", "v")
        for i, value in enumerate(values):
            self.assertEqual(self.listed(self.node, "--equal", value, index="by-v"), [f"v{i}"], value)

    def test_an_index_is_shown_and_dropped(self) -> None:
        load(self.node, [("plain", "text")])
        created, notes = self.ctl(self.node, "--json", *CREATE)
        self.assertEqual(notes, "kvctl: index 'by-n' of the default bucket is ready on n1\n")
        why = "key 'plain' is skipped, because its value is not a JSON object"
        self.assertEqual(json.loads(created), {"unknown": [], "indexes": [{
            "bucket": "", "name": "by-n", "fields": ["n:number"], "members": [
                {"name": "n1", "ready": True, "share_done": 1, "keys": 251, "skipped": 1, "skipped_example": why,
                 "failure": None}]}]})
        self.assertEqual(self.node.json("index", "list"), json.loads(created))
        self.assertRegex(self.ctl(self.node, "index", "list")[0],
                         rf"SKIPPED\n\(default\) +by-n +n:number +n1 +ready +251 +1\n.*\n.*{why}")
        self.assertRegex(self.ctl(self.node, "bucket", "list")[0], r"INDEXES\n.* by-n\n")
        self.assertIn("leaves out index 'by-n' of the default bucket: --field 'n:number'",
                      self.ctl(self.node, "dump")[1])
        self.ctl(self.node, "bucket", "create", "other")
        for words in (("index", "list", "other"), ("--bucket", "other", "index", "list")):
            self.assertEqual(self.ctl(self.node, *words)[0], "there are no indexes\n")

        self.assertEqual(self.node.json("index", "drop", "", "by-n"), {"bucket": "", "name": "by-n"})
        self.assertIn("there is no index 'by-n'", self.refusal(self.node, "index", "drop", "", "by-n"))
        error = self.refusal(self.node, "scan", "--index", "by-n")
        self.assertIn("has no index 'by-n'", error)

    def test_create_warns_if_most_keys_are_skipped(self) -> None:
        self.assertRegex(self.ctl(self.node, "index", "create", "", "typo", "--field", "pariti")[1],
                         r"warning: .*250 of the 250 that n1 holds; key 'k\d+' .* field 'pariti' is missing")

    def test_wrong_uses_name_their_cause_and_change_nothing(self) -> None:
        self.ctl(self.node, *CREATE)
        self.ctl(self.node, *CREATE)
        for words, cause in (("index create nowhere i --field a", "no bucket 'nowhere'"),
                             ("index list nowhere", "no bucket 'nowhere'"),
                             ("index drop nowhere i", "no bucket 'nowhere'"),
                             ("scan --index by-n --from soon", "field 'n' is a number, but from gives 'soon'"),
                             ("scan --index by-n --equal 1 --equal 2", "equal gives 2 values"),
                             ("scan --index by-n --after AAAA", "cursor"),
                             ("scan --index by-n --prefix k", "--prefix"),
                             ("scan --index by-n --follow", "--follow"),
                             ("scan --index=", "--index"),
                             ("scan --equal 1", "needs --index"),
                             ("del --prefix k --index by-n --yes", "--index"),
                             ("dump --index by-n", "--index")):
            self.assertIn(cause, self.refusal(self.node, *words.split()), words)
        for words, cause in (("i", "--field"), ("i --field a:date", "field 'a:date'"), ("i --field a,b", "comma"),
                             ("i --field a --field a", "given twice"), ("a/b --field a", "index name"),
                             ("by-n --field n", "exists with other fields")):
            self.assertIn(cause, self.refusal(self.node, "index", "create", "", *words.split()), words)
        self.assertEqual(self.node.json("bucket", "list")[0]["indexes"], {"by-n": ["n:number"]})
        self.assertEqual(self.listed(self.node), keys(250))

    def test_a_new_index_or_bucket_has_nothing_of_a_dropped_one(self) -> None:
        for values in ({"a": 2, "b": 1}, {"c": 0}):
            self.ctl(self.node, "bucket", "create", "b")
            self.assertIn("has no index", self.refusal(self.node, "--bucket", "b", "scan", "--index", "by-n"))
            for key, n in values.items():
                self.ctl(self.node, "--bucket", "b", "put", key, json.dumps({"n": n, "m": -n}))
            self.ctl(self.node, "index", "create", "b", "by-n", "--field", "n:number")
            self.assertEqual(self.listed(self.node, "--bucket", "b"), list(values)[::-1])
            self.ctl(self.node, "index", "drop", "b", "by-n")
            self.ctl(self.node, "index", "create", "b", "by-n", "--field", "m:number")
            self.assertEqual(self.listed(self.node, "--bucket", "b"), list(values))
            self.assertEqual(self.node.json("scrub")["index_corrections"], 0)
            self.ctl(self.node, "bucket", "drop", "b", "--yes")


class Roles(IndexCase):
    def test_a_scan_needs_read_and_a_change_needs_admin(self) -> None:
        cluster = self.enterContext(Cluster(1, flags=("--replicas", "1", "--partitions", "16"), tls=True))
        node = cluster["n1"]
        load(node, [*numbered(3), ("secret", "text")])
        self.ctl(node, *CREATE)
        for role, codes in (("read", [DONE, FORBIDDEN]), ("write", [DONE, FORBIDDEN]),
                            ("read:other", [FORBIDDEN, FORBIDDEN]), ("monitor", [FORBIDDEN, DONE])):
            file = cluster.secrets / f"{role}.json"
            self.ctl(node, "token", "create", role.replace(":", "-"), "--role", role, "--out", str(file))
            answers = [kvctl("--credentials", file, *words) for words in (
                ("scan", "--index", "by-n"), ("index", "list"), ("index", "drop", "", "by-n"),
                ("index", "create", "", "i", "--field", "a"))]
            self.assertEqual([answer.returncode for answer in answers], [*codes, FORBIDDEN, FORBIDDEN], role)
            self.assertNotIn(b"secret", answers[1].stdout)


class OneNodeFaults(IndexCase):
    def setUp(self) -> None:
        self.node = self.enterContext(Node(*SMALL))

    def test_a_build_goes_on_after_kill_9(self) -> None:
        count = 100_000 if LONG else 15_000
        load(self.node, numbered(count))
        self.ctl(self.node, *CREATE, "--no-wait")
        for share in (0, 0.3):
            wait_until(lambda: builds(self.node)["n1"]["share_done"] > share, "the build to advance")
            self.node.end(signal.SIGKILL)
            self.node.start()
        self.ctl(self.node, *CREATE)
        self.assertEqual(builds(self.node)["n1"]["keys"], count)
        self.assertEqual(self.listed(self.node), keys(count))
        self.assertEqual(self.node.json("scrub")["index_corrections"], 0)

    def test_a_full_disk_pauses_a_build_but_no_scan_or_delete(self) -> None:
        load(self.node, numbered(50))
        self.ctl(self.node, *CREATE)
        self.ctl(self.node, "fault", "disk-full", "n1", "on")
        wait_until(lambda: statistic(self.node, self.node, "disk.puts_refused") == 1, "a full disk")
        second = ("index", "create", "", "second", "--field", "n:number")
        self.assertIn("n1 has paused its build", self.ctl(self.node, *second, code=NOT_MET)[1])
        self.assertRegex(self.ctl(self.node, "index", "list")[0], r"second .* paused, 0 %")
        self.ctl(self.node, "scan", "--index", "second", code=FAILED)
        self.ctl(self.node, "del", "k49")
        self.assertEqual(self.listed(self.node), keys(49))

        self.ctl(self.node, "fault", "disk-full", "n1", "off")
        wait_until(lambda: self.node.kvctl(*second).returncode == DONE, "the build")
        self.assertEqual(self.listed(self.node, index="second"), keys(49))

    def test_a_scrub_corrects_missing_and_stray_entries(self) -> None:
        load(self.node, numbered(50))
        self.ctl(self.node, *CREATE)
        self.assertNotIn("index", self.ctl(self.node, "scrub")[0])
        self.assertEqual(self.node.end(), DONE)
        with edited_family(self.node.data / "db", "default") as write:
            write("delete_range", b"\0", b"\xff")
            write("put", b"stray entry", b"\1")
        self.node.start()
        self.assertEqual(self.listed(self.node), [])

        self.assertIn("51 index corrections", self.ctl(self.node, "scrub")[0])
        self.assertEqual(self.listed(self.node), keys(50))
        self.assertEqual(self.node.json("scrub")["index_corrections"], 0)

    def test_a_dropped_index_gives_its_disk_space_back(self) -> None:
        load(self.node, numbered(500))
        self.ctl(self.node, *CREATE)
        self.ctl(self.node, "compact")
        self.assertGreater(statistic(self.node, self.node, "engine.index_table_bytes"), 0)

        self.ctl(self.node, "index", "drop", "", "by-n")

        wait_until(lambda: statistic(self.node, self.node, "engine.index_table_bytes") == 0, "the compaction")

    def test_a_scrub_reads_the_records_although_the_check_has_to_wait(self) -> None:
        load(self.node, numbered(50))
        self.ctl(self.node, *CREATE)
        self.ctl(self.node, "fault", "disk-full", "n1", "on")

        report = json.loads(self.node.kvctl("--json", "scrub").stdout)

        self.assertEqual(report["records"], 50)
        self.assertEqual(report["problems"], ["n1: the check of the indexes didn't finish: "
                                              "the node is stopping, or its disk is nearly full"])

    def check_damaged_table(self, *finding: str) -> None:
        """The node has the only copy, so a lost partition could not come back."""
        load(self.node, numbered(500))
        self.ctl(self.node, *CREATE)
        self.ctl(self.node, "scrub")  # It ends the check, which would otherwise find the damage.
        self.assertEqual(self.node.end(), DONE)
        self.assertEqual(self.node.start().end(), DONE)  # Recovery writes the log into tables.
        # A table's properties end the name "rocksdb.column.family.name" with its value.
        [table] = [file for file in (self.node.data / "db").glob("*.sst") if b"namedefault" in file.read_bytes()]
        damaged = bytearray(table.read_bytes())
        damaged[100] ^= 0xff
        table.write_bytes(damaged)
        self.node.start()

        self.node.kvctl(*finding)
        wait_until(lambda: "building the indexes again" in self.node.err(), "the node to find the damage")
        wait_until(lambda: self.node.kvctl(*CREATE).returncode == DONE, "the build")
        self.assertEqual([file.read_bytes() for file in self.node.data.rglob(table.name)], [damaged])
        self.assertFalse(table.exists())
        self.assertEqual(self.listed(self.node), keys(500))
        self.assertEqual(dump(self.node), {key: {value} for key, value in numbered(500)})
        self.ctl(self.node, "health")
        self.assertNotIn("fetching", self.node.err())

    def test_a_scan_finds_a_damaged_table_and_the_index_is_built_again(self) -> None:
        self.check_damaged_table("scan", "--index", "by-n")

    def test_a_scrub_finds_a_damaged_table_and_the_index_is_built_again(self) -> None:
        self.check_damaged_table("scrub")

    @unittest.skipUnless(LONG, "for --long")
    def test_a_terminal_shows_a_bar_and_a_timeout_leaves_the_build_running(self) -> None:
        load(self.node, numbered(300_000))
        self.assertIn("continues in the background on n1",
                      self.ctl(self.node, *CREATE, "--timeout", "3s", code=NOT_MET)[1])
        screen, terminal = pty.openpty()
        self.addCleanup(os.close, screen)
        shown = b""
        with subprocess.Popen([BIN / "kvctl", "--node", self.node.address, *CREATE], stderr=terminal,
                              env=clean_environment()) as process:
            os.close(terminal)
            with contextlib.suppress(OSError):  # Linux reports the end of a terminal's output as EIO.
                while part := os.read(screen, 65536):
                    shown += part
            self.assertEqual(process.wait(WAIT_S), DONE)
        self.assertRegex(shown.decode(), r"\[#+\.+\] ready on 0 of 1 member \(\d+ % done")


class ClusterFaults(IndexCase):
    def setUp(self) -> None:
        self.cluster = self.enterContext(Cluster(3, flags=("--partitions", "16", *DROPPED_AT_ONCE)))
        self.n1, self.n2, self.n3 = self.cluster.live()
        wait_joined(self.n1)
        load(self.n1, numbered(300))

    def test_one_dead_member_is_named_and_builds_the_index_when_it_returns(self) -> None:
        self.n3.end(signal.SIGKILL)
        self.cluster.wait_for({"n1": "up", "n2": "up", "n3": "down"})
        self.assertRegex(self.ctl(self.n1, *CREATE)[1], r"ready on n1, n2\n.*n3")
        self.assertEqual(self.n1.json("index", "list")["unknown"], ["n3"])
        load(self.n1, numbered(320)[300:])
        self.ctl(self.n1, "del", "k0")
        self.assertEqual(self.listed(self.n2), keys(320)[1:])

        self.n3.start()
        self.cluster.wait_all_up()
        self.assertIn("ready on n1, n2, n3", self.ctl(self.n1, *CREATE)[1])
        self.n1.end(signal.SIGKILL)
        self.assertEqual(self.listed(self.n3), keys(320)[1:])
        self.n2.end(signal.SIGKILL)
        self.assertIn("index 'by-n' can't be read", self.ctl(self.n3, "scan", "--index", "by-n", code=FAILED)[1])

    def test_one_frozen_member_stops_no_scan_and_no_build(self) -> None:
        self.ctl(self.n1, *CREATE)
        self.n3.freeze()
        self.assertEqual(self.listed(self.n1), keys(300))
        self.cluster.wait_for({"n1": "up", "n2": "up", "n3": "down"}, [self.n1, self.n2])
        self.assertRegex(self.ctl(self.n1, "index", "create", "", "parity", "--field", "parity")[1],
                         r"ready on n1, n2\n.*n3")
        self.assertCountEqual(self.listed(self.n2, "--equal", "odd", index="parity"), keys(300)[1::2])

    @contextlib.contextmanager
    def writes_that_are_listed_at_once(self) -> Iterator[None]:
        """Each write moves a key to the index's end. Afterwards, the index must have them all in that order."""
        order = keys(300)
        stop = threading.Event()

        def write() -> None:
            for n in itertools.takewhile(lambda _: not stop.is_set(), itertools.count(300)):
                order.append(order.pop(0))
                self.ctl(self.n1, "put", order[-1], json.dumps({"n": n}), "--timeout", "30s")
                self.assertEqual(self.listed(self.n2, "--from", str(n)), order[-1:])

        with concurrent.futures.ThreadPoolExecutor() as threads:
            writer = threads.submit(write)
            try:
                yield
            finally:
                stop.set()
            writer.result()
        for node in self.cluster.live():
            self.assertEqual(self.listed(node), order)

    def test_a_member_joins_and_another_leaves_under_writes(self) -> None:
        self.ctl(self.n1, *CREATE)
        with self.writes_that_are_listed_at_once():
            self.cluster.launch_waiting(4)
            change(self.n1, "join n4")
            self.cluster["n4"].wait_ready()
            wait_joined(self.n1)
            change(self.n1, "leave n3")
            self.assertEqual(self.n3.process.wait(WAIT_S), DONE)
            self.cluster.forget("n3")
        wait_converged(self.n1)
        self.assertEqual(self.n1.json("scrub")["problems"], [])
        self.assertEqual({name: build["keys"] for name, build in builds(self.n1).items()},
                         {"n1": 300, "n2": 300, "n4": 300})


if __name__ == "__main__":
    unittest.main()
