"""Real nodes and a group of an ordered bucket that spans many windows of anti-entropy."""
import shutil
import signal
import unittest

from processes import DONE, HINTS_OFF, LONG, ROUNDS_OFF, Cluster, Node, statistic, wait_converged, wait_until


def key_of(number):
    return f"ada/{number:06}"


class LargeGroups(unittest.TestCase):
    def mail(self, node, *words, stdin=b""):
        answer = node.kvctl("--bucket", "mail", *words, stdin=stdin, timeout=600)
        self.assertEqual(answer.returncode, DONE, answer.stderr)
        return answer.stdout.decode()

    def create(self, node):
        self.assertEqual(node.kvctl("bucket", "create", "mail", "--separator", "/").returncode, DONE)

    def fill(self, node, numbers):
        lines = "".join(f'{{"key": "{key_of(number)}", "value": "v"}}\n' for number in numbers)
        self.mail(node, "load", "-", stdin=lines.encode())

    def kill_n3(self, cluster):
        cluster["n3"].end(signal.SIGKILL)
        cluster.wait_for({"n1": "up", "n2": "up", "n3": "down"}, [cluster["n1"], cluster["n2"]])

    def test_a_returning_node_lists_only_the_windows_that_differ(self):
        with Cluster(3, flags=HINTS_OFF + ROUNDS_OFF) as cluster:
            n1, n2, n3 = cluster["n1"], cluster["n2"], cluster["n3"]
            self.create(n1)
            self.fill(n1, range(10_000))
            self.assertEqual(n3.kvctl("repair").returncode, DONE)
            self.kill_n3(cluster)
            self.mail(n1, "del", key_of(7))
            self.fill(n1, [10_000])
            for node in (n1, n2):
                self.assertEqual(node.kvctl("repair", "--no-strict").returncode, DONE)
                wait_until(lambda node=node: statistic(n1, node, "tombstones.erased") == 1, "the tombstone to go")
            n3.start()
            cluster.wait_all_up()
            self.assertEqual(n3.kvctl("repair").returncode, DONE)
            counted = n3.json("stats", "n3")
            self.assertEqual((counted["rounds.windows"], counted["rounds.windows_equal"]), (3, 1))
            self.assertEqual((counted["store.keys"], counted["rounds.keys_received"]), (10_000, 1))

    def test_an_emptied_node_gets_the_whole_group(self):
        with Cluster(3, flags=HINTS_OFF) as cluster:
            n1, n3 = cluster["n1"], cluster["n3"]
            self.create(n1)
            self.fill(n1, range(10_000))
            self.kill_n3(cluster)
            shutil.rmtree(n3.data)
            n3.start()
            cluster.wait_all_up()
            wait_converged(n1)
            self.assertEqual(statistic(n1, n3, "store.keys"), 10_000)

    def test_a_group_is_compacted_after_many_deletes(self):
        with Node() as node:
            self.create(node)
            self.fill(node, range(21_000))
            self.mail(node, "del", "--prefix", "ada/0", "--yes")
            self.fill(node, [100_000])
            self.assertEqual(node.kvctl("purge").returncode, DONE)
            wait_until(lambda: statistic(node, node, "groups.compacted") == 1, "the compaction")
            self.assertEqual(self.mail(node, "scan", "--prefix", "ada/"), key_of(100_000) + "\n")

    def test_the_warning_names_the_bucket_and_keeps_the_group_from_monitors(self) -> None:
        shown = r"group 'ada\x0a\x1b' of bucket 'mail'"
        for tls in (False, True):
            with self.subTest(tls=tls), Cluster(1, flags=("--replicas", "1"), tls=tls) as cluster:
                node = cluster["n1"]
                self.create(node)
                for number in range(9):
                    self.mail(node, "--timeout", "60s", "put", f"ada\n\x1b/{number}", "-", stdin=bytes(15 << 20))
                wait_until(lambda: shown in node.err(), "the log to name the group")
                wait_until(lambda: b"bucket 'mail'" in node.kvctl("--json", "health").stdout, "the warning")
                warnings = " ".join(node.json("health")["warnings"])
                self.assertIn("in the log of n1" if tls else shown, warnings)
                self.assertEqual("ada" in warnings, not tls)

    @unittest.skipUnless(LONG, "for --long")
    def test_a_group_is_named_at_half_of_its_limit_and_refused_above_it(self):
        with Node() as node:
            self.create(node)
            self.fill(node, range(49_999))
            self.assertEqual(node.json("health")["warnings"], [])
            self.fill(node, [49_999])
            self.assertIn("has reached 50% of its size limit", node.json("health")["warnings"][0])
            self.fill(node, range(50_000, 110_000))
            refused = node.kvctl("--bucket", "mail", "put", key_of(110_000), "v")
            self.assertNotEqual(refused.returncode, DONE)
            self.assertIn(b"its group is full (the limit is 100000 keys)", refused.stderr)
            self.mail(node, "del", key_of(0))
            self.mail(node, "put", key_of(110_000), "v")


if __name__ == "__main__":
    unittest.main()
