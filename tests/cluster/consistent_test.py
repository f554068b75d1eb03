"""A consistent bucket while nodes join, leave, die and lose data. The clients of registers.py run all the time."""
import json
import os
import shutil
import signal
import unittest

from processes import (DONE, DROPPED_AT_ONCE, FAILED, LONG, LONG_TIMEOUT, WRONG_USE, Cluster, change, cut_off,
                       heal, load, members, plan, statistic, transfers_held_back, wait_converged, wait_joined,
                       wait_until)
from registers import BUCKET, Registers, read, request

FLAGS = ("--partitions", "16", "--anti-entropy-interval", "500ms", *DROPPED_AT_ONCE)
RESTING = [f"resting:{i}" for i in range(8)]


class ConsistentCase(unittest.TestCase):
    def start(self, nodes=3):
        self.cluster = self.enterContext(Cluster(nodes, flags=FLAGS, http=True))
        n1 = self.cluster["n1"]
        wait_joined(n1)
        wait_until(lambda: n1.json("status")["voters"] == nodes, "all nodes to vote")
        self.ctl(n1, "bucket", "create", BUCKET, "--conflict", "consistent", bucket="")
        return self.cluster.live()

    def ctl(self, node, *words, code=DONE, bucket=BUCKET):
        answer = node.kvctl(*(("--bucket", bucket) if bucket else ()), *words)
        self.assertEqual(answer.returncode, code, (words, answer.stderr))
        return answer

    def write(self, node, method, key, value=None):
        wait_until(lambda: request(node, method, f"kv/{key}", value).status == 200, f"a {method} of {key}")

    def kill(self, *nodes):
        for node in nodes:
            node.end(signal.SIGKILL)
        live = self.cluster.live()
        self.cluster.wait_for({name: "up" if node in live else "down" for name, node in self.cluster.nodes.items()})

    def stored_keys(self):
        return [statistic(node, node, "store.keys") for node in self.cluster.live()]


class UnderLoad(ConsistentCase):
    """There are also resting keys. Nobody asks for them until the end, so only the moves carry them."""

    def start(self, nodes=3):
        started = super().start(nodes)
        self.write_resting("old")
        self.registers = self.enterContext(Registers(self.cluster))
        self.registers.wait_for_writes()
        return started

    def write_resting(self, value):
        """Every second one is deleted."""
        n1 = self.cluster["n1"]
        for key in RESTING:
            self.write(n1, "PUT", key, value)
        for key in RESTING[::2]:
            self.write(n1, "DELETE", key)
        self.resting = {key: (value.encode(), read(n1, key).revision) for key in RESTING[1::2]}

    def finish(self):
        """The last checks do without n1, so the nodes that have changed must take part in them."""
        n1, *others = self.cluster.live()
        self.registers.wait_for_writes()
        self.registers.end()
        wait_converged(n1)
        health = n1.json("health")
        self.assertEqual((health["healthy"], health["warnings"]), (True, []))
        n1.end()
        self.registers.finish(others)
        found = {key: read(others[0], key) for key in RESTING}
        self.assertEqual({key: (got.body, got.revision) for key, got in found.items() if got.status == 200},
                         self.resting)

    def wait_for_renewal(self, node, epoch):
        wait_until(lambda: node.json("ring")["epoch"] > epoch, "a new epoch")

    def test_a_node_joins_and_another_leaves(self):
        n1, _, n3 = self.start()
        n4 = self.cluster.add(4).start()
        wait_joined(n1)
        self.registers.wait_for_writes()
        change(n1, "leave n3")
        wait_joined(n1)
        self.assertEqual(n3.process.wait(30), DONE, n3.err())
        self.assertEqual(members(n4), dict.fromkeys(("n1", "n2", "n4"), "normal"))
        self.finish()

    @unittest.skipUnless(LONG, "for --long")
    def test_writes_go_on_in_the_middle_of_a_join_and_after_it_is_cancelled(self):
        n1, *_ = self.start(4)
        lines = "".join(json.dumps({"key": f"bulk:{i}", "value": "v" * 2000}) + "\n" for i in range(1000))
        self.assertEqual(n1.kvctl("--bucket", BUCKET, "load", "-", stdin=lines.encode()).returncode, DONE)
        n5 = self.cluster.launch_waiting(5)
        with transfers_held_back(n1):
            change(n1, "join n5")
            n5.wait_ready()
            self.registers.wait_for_writes()
            wait_until(lambda: b"n5" in self.ctl(n1, "transfers", bucket="").stdout, "a transfer to n5")
            self.assertEqual(plan(n1)["stage"], "begun")
            self.ctl(n1, "plan", "cancel", bucket="")
        wait_joined(n1)
        self.cluster.forget("n5")
        self.finish()

    @unittest.skipUnless(LONG, "for --long")
    def test_a_dead_node_is_replaced(self):
        n1, _, n3, *_ = self.start(5)
        self.kill(n3)
        self.write_resting("new")
        n6 = self.cluster.launch_waiting(6)
        change(n1, "replace n3 n6")
        n6.wait_ready()
        wait_joined(n1)
        self.cluster.forget("n3")
        self.finish()

    @unittest.skipUnless(LONG, "for --long")
    def test_the_number_of_copies_rises_and_falls(self):
        n1, *_ = self.start(5)
        for replicas in (5, 3):
            change(n1, f"replicas {replicas}")
            wait_joined(n1)
            self.registers.wait_for_writes()
        self.finish()

    def test_all_nodes_are_killed_and_then_a_disk_is_emptied(self):
        nodes = self.start()
        for node in nodes:
            node.process.kill()
        for node in nodes:
            node.process.wait()
            node.launch()
        for node in nodes:
            node.wait_ready()
        self.registers.wait_for_writes()
        nodes[1].end(signal.SIGKILL)
        shutil.rmtree(nodes[1].data)
        nodes[1].start()
        self.finish()

    def test_a_damaged_file_is_fetched_again_in_a_new_epoch(self):
        n1, n2, _ = self.start()
        load(n1, ((f"k{i}", os.urandom(200).hex()) for i in range(1500)))
        wait_until(lambda: statistic(n2, n2, "store.keys") > 1500, "n2 to have the keys")
        n2.end()
        n2.start()  # This writes the log into table files.
        busy = ("engine.compactions_running", "engine.compaction_pending")
        wait_until(lambda: not any(n2.json("stats")[figure] for figure in busy), "the store to rest")
        epoch = n1.json("ring")["epoch"]
        table = max((n2.data / "db").rglob("*.sst"), key=lambda path: path.stat().st_size)
        with open(table, "r+b") as file:
            file.seek(table.stat().st_size // 3)
            file.write(b"rot" * 10)

        n1.kvctl("scrub", "n2")  # A request may have met the damage first.

        self.wait_for_renewal(n1, epoch)
        self.assertTrue(list((n2.data / "damaged").iterdir()))
        self.finish()
        self.ctl(n2, "scrub", "n2", bucket="")

    def put_back_older_copy(self, node, meanwhile=lambda: None):
        node.end()
        shutil.copytree(node.data, node.directory / "copy")
        node.start()
        self.cluster.wait_all_up()
        self.write_resting("new")
        self.registers.wait_for_writes()
        node.end()
        meanwhile()
        shutil.rmtree(node.data)
        shutil.move(node.directory / "copy", node.data)
        node.start()

    @unittest.skipUnless(LONG, "for --long")
    def test_an_older_copy_catches_up_in_a_new_epoch(self):
        n1, n2, _ = self.start()
        epoch = n1.json("ring")["epoch"]
        self.put_back_older_copy(n2)
        self.wait_for_renewal(n1, epoch)
        self.finish()

    def test_an_older_copy_says_that_it_waits_for_its_epoch_while_a_voter_is_down(self):
        n1, n2, n3 = self.start()
        epoch = n1.json("ring")["epoch"]
        self.put_back_older_copy(n2, meanwhile=n3.end)
        wait_until(lambda: b"new epoch" in n1.kvctl("health").stdout, "health to name the wait")
        self.assertFalse(n1.json("health")["healthy"])
        self.assertIn(b"new epoch", n1.kvctl("wait", "converged", "--timeout", "500ms").stderr)
        for node in (n1, n2):
            self.ctl(node, "get", RESTING[1], "--timeout", "500ms", code=FAILED)
        self.assertEqual(n1.json("ring")["epoch"], epoch)

        n3.start()

        self.wait_for_renewal(n1, epoch)
        self.finish()

    @unittest.skipUnless(LONG, "for --long")
    def test_a_dropped_bucket_of_the_same_kind_leaves_nothing_behind(self):
        n1, n2, n3 = self.start()
        self.ctl(n1, "bucket", "create", "other", "--conflict", "consistent", bucket="")
        for key in RESTING:
            self.ctl(n1, "put", key, "other", bucket="other")
        self.kill(n3)
        self.ctl(n1, "bucket", "drop", "other", "--yes", bucket="")
        self.ctl(n1, "bucket", "create", "other", "--conflict", "consistent", bucket="")
        n3.start()
        self.ctl(n3, "put", RESTING[0], "first", "--if-absent", bucket="other")
        self.assertEqual(self.ctl(n2, "scan", bucket="other").stdout.split(), [RESTING[0].encode()])
        self.finish()


class Deleting(ConsistentCase):
    def test_markers_stay_while_an_owner_is_down_and_are_erased_afterwards(self):
        n1, n2, n3 = self.start()
        revision = json.loads(self.ctl(n1, "--json", "put", "deleted", "v").stdout)["revision"]
        self.ctl(n1, "put", "stays", "v")
        wait_converged(n1)
        self.kill(n3)
        self.ctl(n1, "del", "deleted")
        self.ctl(n1, "put", "expired", "v", "--ttl", "100ms")
        self.ctl(n1, "put", "never", "v", "--if-revision", "1", code=1)
        n1.kvctl("purge")
        self.assertEqual(self.stored_keys(), [4, 4])

        n3.start()

        wait_until(lambda: n1.kvctl("purge") and self.stored_keys() == [1, 1, 1], "the markers to be retired")
        wait_until(lambda: n1.kvctl("purge") and not any(
            replica["versions"] for key in ("deleted", "expired", "never")
            for replica in n1.json("--bucket", BUCKET, "explain", key)["replicas"]), "the tombstones to be erased")
        self.assertGreaterEqual(sum(statistic(node, node, "registers.retired") for node in self.cluster.live()), 3)
        self.assertEqual(self.ctl(n3, "scan").stdout, b"stays\n")
        self.ctl(n1, "scrub", bucket="")
        again = json.loads(self.ctl(n2, "--json", "put", "deleted", "again", "--if-absent").stdout)
        self.assertGreater(again["revision"], revision)

        self.ctl(n1, "del", "deleted")
        self.ctl(n1, "bucket", "drop", BUCKET, "--yes", bucket="")
        self.assertEqual(self.stored_keys(), [0, 0, 0])
        self.ctl(n2, "put", "stays", "v", "--if-absent", code=WRONG_USE)


class LostMajority(ConsistentCase):
    def test_requests_fail_at_once_and_write_nothing(self):
        n1, n2, n3 = self.start()
        self.ctl(n1, "put", "k", "before")
        self.kill(n2, n3)
        for words in (("get", "k"), ("put", "k", "lost"), ("del", "k"), ("incr", "n"),
                      ("put", "new", "v", "--if-absent")):
            self.assertIn(b"UNAVAILABLE", self.ctl(n1, *words, *LONG_TIMEOUT, code=FAILED).stderr)
        self.assertFalse(n1.json("health")["healthy"])
        n2.start()
        self.assertEqual([read(n2, key).status for key in ("k", "n", "new")], [200, 404, 404])
        self.assertEqual(read(n2, "k").body, b"before")

    @unittest.skipUnless(LONG, "for --long")
    def test_a_node_that_is_cut_off_acknowledges_nothing(self):
        n1, n2, n3 = self.start()
        with Registers(self.cluster) as registers:
            registers.wait_for_writes()
            cut_off(self.cluster, "n1")
            for key in RESTING:
                self.assertIn(request(n1, "PUT", f"kv/{key}", "cut off").status, (503, 504))
                self.assertEqual(request(n1, "GET", f"kv/{key}").status, 503)
            registers.wait_for_writes()
            for node in (n1, n2):
                heal(node)
            registers.wait_for_writes()
            registers.finish((n1, n2, n3))


if __name__ == "__main__":
    unittest.main()
