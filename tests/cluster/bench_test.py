"""kvbench against a real node, and beside the other systems."""
import unittest

from benching import bench_once, bench_until_some
from processes import DONE, FAILED, ONCE, Node, run, statistic

QUICK = ("--connections", "3", "--depth", "4", "--keys", "500", "--duration", "0.3", "--json")


class Bench(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.node = Node().start()
        assert cls.node.kvctl("bucket", "create", "exact", "--conflict", "consistent").returncode == DONE

    @classmethod
    def tearDownClass(cls):
        cls.node.__exit__()

    def bench(self, *words):
        return bench_once("--node", self.node.address, *words)

    def bench_until_some(self, figure, *words):
        return bench_until_some(figure, "--node", self.node.address, *words)

    def test_ycsb_workloads_find_every_key(self):
        for letter, distribution in (("a", "zipfian"), ("b", "zipfian"), ("c", "zipfian"), ("d", "latest"), ("f", "zipfian")):
            figures = self.bench_until_some("ops", "--workload", "ycsb-" + letter, *QUICK)
            self.assertEqual([figures[name] for name in ("errors", "unknown", "misses")], [0, 0, 0], letter)
            self.assertEqual(figures["distribution"], distribution)

    def test_keys_that_are_not_there_are_misses(self):
        self.bench_until_some("misses", "--workload", "get", "--no-load", "--r", "1", "--distribution", "hotspot:0.5",
                              *QUICK[:4], "--keys", "1000000", *QUICK[6:])

    def test_blocking_calls_store_and_find_keys(self):
        self.assertEqual(self.node.kvctl("bucket", "create", "calls").returncode, DONE)
        flags = ("--blocking", "--bucket", "calls", "--connections", "2", "--keys", "1", "--warm-up", "0.1", *QUICK[6:])
        self.bench_until_some("misses", "--workload", "get", "--no-load", *flags)
        for words in (("put",), ("get", "--no-load"), ("mixed",)):
            figures = self.bench_until_some("ops", "--workload", *words, *flags)
            self.assertEqual([figures[name] for name in ("blocking", "depth", "errors", "unknown", "misses")],
                             [True, 1, 0, 0, 0], words)

    # Which takes what it can, and says what it couldn't.
    def test_a_rate_is_kept_and_one_that_is_too_much_is_told(self):
        kept = self.bench("--workload", "put", "--rate", "200", "--warm-up", "0.1", *QUICK)
        self.assertEqual((kept["rate"], kept["errors"]), (200, 0))
        # A stalled disk can delay the puts of the warm-up into the measurement, so all 0.4 s count.
        self.assertLessEqual(kept["ops"], 80)
        too_much = self.bench("--workload", "put", "--rate", "5000000", *QUICK)
        self.assertGreater(too_much["unsent"], 0)
        self.assertGreater(too_much["p50_us"], 300_000)

    def test_workloads_run_in_a_consistent_bucket(self):
        for workload in ("put", "mixed", "ycsb-d", "ycsb-f", "cas", "watch"):
            figures = self.bench_until_some("ops", "--workload", workload, "--bucket", "exact", "--warm-up", "0.1",
                                            *QUICK[4 if workload == "watch" else 0:])
            self.assertEqual([figures[name] for name in ("errors", "unknown", "misses")], [0, 0, 0], workload)

    def test_the_clients_of_one_key_share_its_successes(self):
        figures = self.bench_until_some("conflicts", "--workload", "contended", "--bucket", "exact", "--warm-up", "0.1",
                                        "--connections", "2", "--depth", "1", *QUICK[6:])
        self.assertEqual(figures["fewest_successes"] + figures["most_successes"], figures["ops"])
        self.assertEqual((figures["keys"], figures["errors"], figures["unknown"]), (1, 0, 0))

    def test_the_writes_of_many_contenders_are_under_way_together(self):
        """Contenders that shared two instances of the client library would bring at most two writes to a round."""
        def counters():
            return [statistic(self.node, self.node, f"registers.{name}") for name in ("conditions_failed", "rounds")]

        before = counters()
        self.bench("--workload", "contended", "--bucket", "exact", "--warm-up", "0.1", "--connections", "32",
                   *QUICK[6:])
        false_conditions, rounds = (after - earlier for after, earlier in zip(counters(), before))
        self.assertGreater(false_conditions, 2 * rounds)

    def test_each_sale_takes_one_from_the_stock_and_leaves_an_order(self):
        figures = self.bench("--workload", "sale", "--bucket", "exact", "--warm-up", "0.1", "--connections", "2",
                             *QUICK[6:])
        self.assertEqual((figures["errors"], figures["unknown"]), (0, 0))
        self.assertEqual(figures["fewest_successes"] + figures["most_successes"], figures["ops"])
        orders = self.node.kvctl("--bucket", "exact", "scan", "--prefix", "bench:order:").stdout.splitlines()
        self.assertGreater(len(orders), figures["ops"])
        self.assertEqual(int(self.node.kvctl("--bucket", "exact", "get", "bench:stock").stdout), 10**12 - len(orders))

    def test_an_atomic_write_puts_two_different_keys(self):
        words = ("--workload", "atomic", "--bucket", "exact", "--warm-up", "0.1", "--connections", "1", "--depth", "1")
        self.bench_until_some("ops", *words, "--keys", "2", *QUICK[6:])
        first, second = (self.node.json("--bucket", "exact", "get", f"bench:{i}")["values"] for i in (0, 1))
        self.assertEqual(first, second)
        self.assertIn(b"raise --keys", run("kvbench", "--node", self.node.address, *words, "--keys", "1").stderr)

    def test_conditions_need_a_consistent_bucket(self):
        self.assertEqual(self.node.kvctl("bucket", "create", "latest", "--conflict", "lww").returncode, DONE)
        for words in (("--workload", "cas"), ("--workload", "contended"), ("--compare",)):
            answer = run("kvbench", "--node", self.node.address, "--bucket", "latest", *words)
            self.assertEqual(answer.returncode, FAILED, words)
            self.assertIn(b"conditional writes need a consistent bucket", answer.stderr)

    def comparison(self):
        """Returns a table in which every measurement has counted something. After a stall, it measures for longer."""
        for seconds in ("0.3", "1", "3"):
            table = self.bench("--compare", "--bucket", "exact", *QUICK[:6], "--duration", seconds, "--json")
            cells = [row[operation] for row in table["rows"] for operation in ("put", "get") if row[operation]]
            self.assertEqual({cell["failed"] for cell in cells}, {0}, table)
            if all(cell["ops_per_s"] > 0 for cell in cells):
                return table
        self.fail(f"a measurement has counted nothing: {table}")

    @unittest.skipIf(ONCE, "for --all")
    def test_a_comparison_measures_what_is_installed_and_names_what_is_not(self):
        table = self.comparison()
        rows = {row["system"]: row for row in table["rows"]}
        self.assertEqual(len(rows), 8)
        self.assertAlmostEqual(table["consistent"]["gets_to_plain"], rows["ringkv, consistent"]["get"]["ops_per_s"]
                               / rows["ringkv, buffered"]["get"]["ops_per_s"], delta=0.01)
        self.assertGreater(table["consistent"]["most_successes"], 0)
        self.assertEqual(rows["ringkv, buffered"]["acknowledged_means"], "in the log on 1 of 1")
        for system in ("bare limit, buffered", "RocksDB in one process", "ringkv, buffered", "ringkv, consistent"):
            for operation in ("put", "get"):
                self.assertGreater(rows[system][operation]["ops_per_s"], 0)
        for row in table["rows"]:
            if row["note"] is not None:
                self.assertIn("apt-get install", row["note"])
            else:
                self.assertGreater(row["put"]["ops_per_s"], 0)


if __name__ == "__main__":
    unittest.main()
