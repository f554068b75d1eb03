"""A consistent bucket while nodes join, leave, die and lose data. The clients of registers.py run all the time."""
import json
import os
import shutil
import signal
import unittest

from processes import (DONE, DROPPED_AT_ONCE, FAILED, LONG, LONG_TIMEOUT, WRONG_USE, Cluster, change, commit,
                       cut_off, heal, load, members, plan, statistic, transfers_held_back, wait_converged, wait_joined,
                       wait_until)
from registers import BUCKET, Registers, read, request
from restore_test import back_up, put_back

FLAGS = ("--partitions", "16", "--anti-entropy-interval", "500ms", *DROPPED_AT_ONCE)
RESTING = [f"resting:{i}" for i in range(8)]


def damage_largest(node, pattern):
    largest = max((node.data / "db").glob(pattern), key=lambda path: path.stat().st_size)
    with open(largest, "r+b") as file:
        file.seek(largest.stat().st_size // 3)
        file.write(b"rot" * 10)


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
        wait_until(lambda: "proposes a new epoch" in node.err(), "the log to name the wait")
        wait_until(lambda: self.cluster["n1"].json("ring")["epoch"] > epoch, "a new epoch")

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

    @unittest.skipUnless(LONG, "for --long")
    def test_a_damaged_file_is_fetched_again_in_a_new_epoch(self):
        n1, n2, _ = self.start()
        load(n1, ((f"k{i}", os.urandom(200).hex()) for i in range(1500)))
        wait_until(lambda: statistic(n2, n2, "store.keys") > 1500, "n2 to have the keys")
        n2.end()
        n2.start()  # This writes the log into table files.
        busy = ("engine.compactions_running", "engine.compaction_pending")
        wait_until(lambda: not any(n2.json("stats")[figure] for figure in busy), "the store to rest")
        epoch = n1.json("ring")["epoch"]
        damage_largest(n2, "*.sst")

        n1.kvctl("scrub")  # A request may have met the damage first.

        self.wait_for_renewal(n2, epoch)
        self.assertTrue(list((n2.data / "damaged").iterdir()))
        self.finish()
        self.assertEqual(statistic(n2, n2, "partitions.incomplete"), 0)

    def put_back_older_copy(self, node, meanwhile=lambda: None):
        back_up(self.cluster, node)
        self.write_resting("new")
        self.registers.wait_for_writes()
        node.end()
        meanwhile()
        shutil.rmtree(node.data)
        shutil.move(node.directory / "backup", node.data)
        node.start()

    @unittest.skipUnless(LONG, "for --long")
    def test_an_older_copy_catches_up_while_a_plan_is_drafted(self):
        n1, n2, *_ = self.start(4)
        self.ctl(n1, "plan", "leave", "n4", bucket="")
        epoch = n1.json("ring")["epoch"]
        self.put_back_older_copy(n2)
        self.wait_for_renewal(n2, epoch)
        wait_until(lambda: statistic(n2, n2, "partitions.incomplete") == 0, "n2 to catch up")
        self.assertEqual(plan(n1)["stage"], "planned")
        commit(n1)
        wait_joined(n1)
        self.assertEqual(self.cluster["n4"].process.wait(30), DONE)
        self.finish()

    def test_an_older_copy_says_that_it_waits_for_its_epoch_while_a_voter_is_down(self):
        n1, n2, n3 = self.start()
        epoch = n1.json("ring")["epoch"]
        self.put_back_older_copy(n2, meanwhile=n3.end)
        wait_until(lambda: "n2 may be waiting for a new epoch" in str(n1.json("health")), "health to name the wait")
        self.assertFalse(n1.json("health")["healthy"])
        for node in (n1, n2):
            self.ctl(node, "get", RESTING[1], "--timeout", "500ms", code=FAILED)
        self.assertEqual(n1.json("ring")["epoch"], epoch)

        n3.start()

        self.wait_for_renewal(n2, epoch)
        self.finish()

    @unittest.skipUnless(LONG, "for --long")
    def test_a_dropped_bucket_of_the_same_kind_leaves_nothing_behind(self):
        n1, n2, n3 = self.start()
        self.ctl(n1, "bucket", "create", "other", "--conflict", "consistent", bucket="")
        for key in RESTING:
            self.ctl(n1, "put", key, "other", bucket="other")
        self.kill(n3)
        self.ctl(n1, "bucket", "drop", "other", "--yes", bucket="")
        self.ctl(n1, "bucket", "create", "other", "--conflict", "consistent", "--force", bucket="")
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
        self.assertIn(b"consistent bucket are kept until all members are up", n1.kvctl("purge").stdout)
        self.assertEqual(self.stored_keys(), [3, 3], "a false condition leaves no marker")

        n3.start()

        wait_until(lambda: n1.kvctl("purge") and self.stored_keys() == [1, 1, 1], "the markers to be retired")
        wait_until(lambda: n1.kvctl("purge") and not any(
            replica["versions"] for key in ("deleted", "expired", "never")
            for replica in n1.json("--bucket", BUCKET, "explain", key)["replicas"]), "the tombstones to be erased")
        self.assertGreaterEqual(sum(statistic(node, node, "registers.retired") for node in self.cluster.live()), 2)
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


@unittest.skipUnless(LONG, "for --long")
class Disasters(ConsistentCase):
    """The promise ends here, but the bucket must work again afterwards."""

    def check_works(self, node):
        kept = read(node, "k")
        self.assertEqual(kept.body, b"kept")
        self.ctl(node, "put", "k", "next", "--if-revision", str(kept.revision))
        self.assertGreater(read(node, "k").revision, kept.revision)

    def test_all_nodes_are_put_back_from_copies(self):
        nodes = self.start()
        self.ctl(nodes[0], "put", "k", "kept")
        for node in nodes:
            back_up(self.cluster, node)
        self.write(nodes[0], "PUT", "k", "lost")
        put_back(self.cluster, nodes)
        self.check_works(nodes[1])

    def test_the_ring_is_forced(self):
        n1, n2, n3 = self.start()
        self.ctl(n1, "put", "k", "kept")
        wait_converged(n1)
        self.kill(n2, n3)
        wait_until(lambda: n1.kvctl("ring", "force", "--lost", "n2,n3", "--yes").returncode == DONE, "the force")
        change(n1, "leave n2", "leave n3")
        wait_joined(n1)
        self.check_works(n1)

    def test_the_only_node_accepts_the_loss_of_a_damaged_log(self):
        [n1] = self.start(1)
        self.ctl(n1, "put", "k", "kept")
        n1.end()
        n1.start()
        for key in RESTING:
            self.ctl(n1, "put", key, "v" * 1000)
        n1.end(signal.SIGKILL)
        damage_largest(n1, "*.log")
        n1.start()
        self.ctl(n1, "get", "k", "--timeout", "500ms", code=FAILED)
        self.ctl(n1, "repair", "--accept-loss", bucket="")
        self.check_works(n1)


if __name__ == "__main__":
    unittest.main()
