"""Runs a node on a modelled volume (tools/volume/), and counts the requests that reach the device."""
import functools
import importlib
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

from processes import BIN, DONE, ROOT, Node, need_preloading, wait_joined, wait_until

sys.path.append(str(ROOT / "tools/lib"))
slow_volume = importlib.import_module("slow_volume")

FLAGS = ("--memory", "32Mi", "--partitions", "16", "--durability", "buffered")
WORKERS = "sst n-read"
LIBRARY_FOLDER = tempfile.TemporaryDirectory()


@functools.cache
def library():
    need_preloading()
    return slow_volume.build_library(pathlib.Path(LIBRARY_FOLDER.name))


def on_volume(node, cache_bytes=4 << 20):
    volume = slow_volume.Volume(library(), node.directory / "data", cache_bytes)
    node.variables.update(volume.variables)
    return volume


def bench_command(node, *words):
    return [BIN / "kvbench", "--node", node.address, "--json", "--warm-up", "0.1", *map(str, words)]


def bench(node, *words):
    return json.loads(subprocess.run(bench_command(node, *words), capture_output=True, check=False).stdout)


def fill(node, keys, value_bytes):
    bench(node, "--workload", "get", "--keys", keys, "--value-size", value_bytes, "--duration", 0.1)


def write_new_keys(node):
    """Writes about one memtable. New keys need no reads."""
    rows = "".join(json.dumps({"key": os.urandom(8).hex(), "value": os.urandom(50_000).hex()}) + "\n"
                   for _ in range(120))
    subprocess.run([BIN / "kvctl", "--node", node.address, "load", "--format", "jsonl", "-"], input=rows.encode(),
                   capture_output=True, check=False)


class Reads(unittest.TestCase):
    KEYS = 30_000

    @classmethod
    def setUpClass(cls):
        cls.node = Node(*FLAGS)
        cls.volume = on_volume(cls.node, cache_bytes=64 << 20)
        cls.enterClassContext(cls.node)
        cls.node.kvctl("bucket", "create", "small")
        for number in range(100):
            cls.node.kvctl("--bucket", "small", "put", str(number), "v")
        fill(cls.node, cls.KEYS, 1000)
        cls.node.kvctl("compact")

    def cold(self, *words):
        self.volume.begin_cold()
        answer = self.node.kvctl(*words)
        self.assertEqual(answer.returncode, DONE, answer.stderr)

    def assert_large_reads(self):
        read_bytes, reads = (self.volume.count(column, WORKERS) for column in ("read_bytes", "reads"))
        self.assertGreater(read_bytes, 10_000_000)
        self.assertGreater(read_bytes / reads, 48 << 10)

    def test_a_scrub_reads_large_pieces_and_later_scans_and_gets_do_not(self):
        self.cold("scrub")
        self.assert_large_reads()

        self.cold("--bucket", "small", "scan")
        self.assertLess(self.volume.count("read_bytes", WORKERS), 100 * (24 << 10))
        self.volume.begin_cold()
        for number in range(100):
            self.node.kvctl("get", f"bench:{number}")
        self.assertLess(self.volume.count("read_bytes", WORKERS), 100 * (16 << 10))

    def test_a_backup_reads_large_pieces(self):
        self.cold("backup", "create", self.node.directory / "backup")
        self.assert_large_reads()

    def test_slow_reads_get_more_workers(self):
        def workers():
            names = pathlib.Path(f"/proc/{self.node.process.pid}/task").glob("*/comm")
            return subprocess.run(["cat", *names], capture_output=True, check=False).stdout.count(b"n1-read")

        self.volume.begin_cold()
        self.volume.set(read_us=100_000, cache=1 << 20)
        self.addCleanup(self.volume.set, read_us=0, cache=64 << 20)
        load = bench_command(self.node, "--workload", "get", "--no-load", "--keys", self.KEYS, "--connections", 16,
                             "--depth", 16, "--duration", 60)
        with subprocess.Popen(load, stdout=subprocess.DEVNULL) as gets:
            try:
                wait_until(lambda: workers() >= 48, "48 read workers")
            finally:
                gets.kill()
        wait_until(lambda: workers() <= 3, "the workers to end")

    def test_then_a_join_reads_large_pieces(self):
        """It comes last, because the node can't do without the joiner afterwards."""
        self.volume.begin_cold()
        with Node(*FLAGS, name="n2", origin=("--join", self.node.peer_address)):
            wait_joined(self.node)
            self.assert_large_reads()


class Backlog(unittest.TestCase):
    def test_health_names_compaction_and_writes_are_refused_while_gets_go_on(self):
        node = Node(*FLAGS)
        volume = on_volume(node)

        def flood_is_slowed():
            flood = bench(node, "--workload", "append", "--no-load", "--value-size", 1 << 20, "--connections", 4,
                          "--depth", 16, "--duration", 4)
            self.assertEqual(flood["unknown"], 0)
            stats = node.json("stats")
            self.assertLess(stats["disk.compaction_backlog"], 0.8, "RocksDB delays every write from there on")
            return stats["disk.compaction_backlog"] >= 0.2 and stats["admission.refused"] > 0

        with node:
            volume.set(holds_compaction=True)
            wait_until(flood_is_slowed, "a backlog and refused writes", 300)
            wait_until(lambda: b"n1 is behind with compaction" in node.kvctl("health").stdout, "the warning")

            self.assertEqual(node.kvctl("put", "small", "v").returncode, DONE)
            self.assertEqual(node.kvctl("get", "small").stdout, b"v")
            self.assertNotIn(b"hang", node.kvctl("health").stdout)

            volume.set(holds_compaction=False)
            wait_until(lambda: node.json("stats")["admission.write_pace"] == 0, "compaction to catch up")

    def test_a_stop_does_not_wait_for_the_compaction_that_holds_up_a_rewrite(self):
        node = Node(*FLAGS)
        volume = on_volume(node)
        with node:
            volume.set(read_us=500_000)  # A compaction would take much longer than a stop may.
            wait_until(lambda: write_new_keys(node) or volume.count("reads", "low") > 0, "a compaction", 300)
            self.assertNotEqual(node.kvctl("--timeout", "2s", "compact").returncode, DONE)

            node.process.terminate()
            self.assertEqual(node.process.wait(60), DONE, node.err())


if __name__ == "__main__":
    unittest.main()
