"""kvbench's workloads for ranges and watches, and the demos that use them."""
import re
import subprocess
import unittest

from benching import bench_until_some
from processes import BIN, DONE, FAILED, ONCE, ROOT, Node, clean_environment, free_ports, run, statistic, wait_until

SHORT = ("--warm-up", "0.1", "--duration", "0.3", "--durability", "buffered", "--json")


class Workloads(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.node = cls.enterClassContext(Node())

    def bucket(self, name, *flags):
        self.assertEqual(self.node.kvctl("bucket", "create", name, *flags).returncode, DONE)
        return "--bucket", name

    def bench(self, *words, misses=False):
        figures = bench_until_some("ops", "--node", self.node.address, *SHORT, *words)
        self.assertEqual(figures["misses"] > 0, misses)
        return figures

    def keys(self, bucket, prefix):
        return self.node.kvctl(*bucket, "scan", "--prefix", prefix).stdout.decode().split()

    def test_ycsb_e_finds_every_key_of_its_ranges(self):
        bucket = self.bucket("scans", "--separator", "/")
        figures = self.bench("--workload", "ycsb-e", *bucket, "--keys", "300", "--groups", "3")
        self.assertEqual((figures["groups"], figures["scan_length"], figures["distribution"]), (3, 100, "zipfian"))
        self.assertEqual(self.keys(bucket, "bench:2/")[:100], [f"bench:2/{number:013}" for number in range(100)])

    def test_a_tail_with_fewer_keys_than_its_group_should_have_is_a_miss(self):
        tail = ("--workload", "tail", *self.bucket("tails", "--separator", "/"), "--groups", "2")
        self.bench(*tail, "--keys", "38")
        self.bench(*tail, "--keys", "40", "--no-load", misses=True)

    def test_a_tail_follows_the_cursor_of_a_full_page(self):
        self.bench("--workload", "tail", *self.bucket("pages", "--separator", "/"), "--keys", "20", "--value-size",
                   "200KB", "--connections", "1", "--depth", "1")

    def test_appends_begin_behind_the_given_keys(self):
        bucket = self.bucket("appends", "--separator", "/")
        self.bench("--workload", "append", *bucket, "--keys", "50", "--groups", "1", "--rate", "100")
        self.assertEqual(self.keys(bucket, "bench:0/")[0], "bench:0/0000000000050")

    def test_a_bucket_that_does_not_fit_is_named_before_any_key_is_stored(self):
        plain = self.bucket("plain")
        for words, cause in ((("tail", *plain), b"needs an ordered bucket"), (("put", "--bucket", "lost"), b"lost"),
                             (("watch", "--bucket", "lost"), b"lost")):
            answer = run("kvbench", "--node", self.node.address, "--workload", *words)
            self.assertEqual(answer.returncode, FAILED, words)
            self.assertIn(cause, answer.stderr)
        self.assertEqual(self.keys(plain, "bench"), [])

    def test_the_watcher_hears_of_every_put(self):
        figures = self.bench("--workload", "watch", "--keys", "3")
        self.assertGreater(min(figures["p50_us"], figures["put_p50_us"]), 0)

    def test_the_mirror_hears_of_every_put(self):
        figures = self.bench("--workload", "mirror", *self.bucket("flags", "--separator", "/"),
                             "--keys", "50", "--watches", "3")
        self.assertEqual((figures["ops"], figures["misses"]), (30, 0))
        self.assertGreater(min(figures["p50_us"], figures["mirror_read_ns"], figures["map_read_ns"]), 0)

    def test_watches_wait_at_the_node_during_the_measurement(self):
        def waiting():
            return statistic(self.node, self.node, "watch.waiting")

        words = ("--node", self.node.address, "--watches", "300", "--rate", "1", "--duration", "500")
        with subprocess.Popen([BIN / "kvbench", *words], env=clean_environment()) as bench:
            try:
                wait_until(lambda: waiting() == 300, "300 waiting watches")
            finally:
                bench.kill()
        wait_until(lambda: waiting() == 0, "the watches to end")


class Demos(unittest.TestCase):
    def demo(self, *words):
        variables = {"RINGKV_BIN": str(BIN), "RINGKV_DEMO_PORT": str(free_ports(80)[0])}
        return subprocess.run([ROOT / "tools/demo", *words], capture_output=True, text=True, timeout=500,
                              env=clean_environment() | variables)

    @unittest.skipIf(ONCE, "for --all")
    def test_each_target_gets_a_ratio(self):
        """On a loaded machine a rate can be zero, so only the ratios of times must be numbers."""
        for name, targets, times in (("ordered", 7, 5), ("watch", 3, 2), ("mirror", 6, 0)):
            with self.subTest(name):
                answer = self.demo(name, "--small")
                self.assertEqual(answer.returncode, 0, answer.stdout + answer.stderr)
                self.assertRegex(answer.stdout, rf"\A((ok|target missed:) .*\n){{{targets}}}\Z")
                ratios_of_times = re.findall(r": \d+\.\d\d, .*\([1-9]\d* against [1-9]\d* µs", answer.stdout)
                self.assertEqual(len(ratios_of_times), times, answer.stdout)

    def test_an_unknown_argument_is_named(self):
        for name in ("ordered", "watch", "mirror"):
            answer = self.demo(name, "--large")
            self.assertEqual(answer.returncode, 2)
            self.assertIn("'--large'", answer.stderr)


if __name__ == "__main__":
    unittest.main()
