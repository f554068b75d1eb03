"""The operator sees and controls the members' background work, and a node that returns does each piece of work once."""
import random
import signal
import subprocess
import time
import unittest

from processes import BIN, DONE, Cluster, load, statistic, wait_converged, wait_hints_drained, wait_until


def tasks_of(node):
    return {member["name"]: [(task["kind"], task["state"]) for task in member["tasks"]]
            for member in node.json("tasks")["members"]}


def pause(node):
    assert node.kvctl("tasks", "pause").returncode == DONE
    wait_until(lambda: all(member["paused_seconds"] for member in node.json("tasks")["members"]), "all to pause")


class Tasks(unittest.TestCase):
    def test_a_pause_holds_a_build_with_a_warning_until_it_is_resumed(self):
        with Cluster(3) as cluster:
            n1 = cluster["n1"]
            load(n1, ((f"k{i}", '{"f": "x"}') for i in range(200)))
            pause(n1)
            created = n1.kvctl("index", "create", "", "by-f", "--field", "f", "--timeout", "1s")
            self.assertEqual(created.returncode, 1)
            self.assertIn(b"kvctl tasks resume", created.stderr)
            self.assertEqual(list(tasks_of(n1).values()), [[("index-build", "paused")]] * 3)
            self.assertRegex(n1.kvctl("tasks").stdout, rb"n2 +index-build +/by-f +paused +0.0%")
            self.assertIn("kvctl tasks resume", " ".join(cluster["n2"].json("health")["warnings"]))

            self.assertEqual(cluster["n3"].kvctl("tasks", "resume").returncode, DONE)

            self.assertEqual(n1.kvctl("index", "create", "", "by-f", "--field", "f").returncode, DONE)
            self.assertEqual(list(tasks_of(n1).values()), [[]] * 3)
            self.assertEqual(n1.json("health")["warnings"], [])

    def test_a_scrub_ends_with_kvctl(self):
        with Cluster(3) as cluster:
            n2 = cluster["n2"]
            load(n2, ((f"k{i}", "v") for i in range(200)))
            wait_converged(n2)
            pause(n2)
            with subprocess.Popen([BIN / "kvctl", "--node", n2.address, "scrub"], stderr=subprocess.DEVNULL) as scrub:
                try:
                    wait_until(lambda: [("scrub", "paused")] in tasks_of(n2).values(), "the scrub to be listed")
                finally:
                    scrub.send_signal(signal.SIGTERM)
            wait_until(lambda: not any(tasks_of(n2).values()), "the scrub to end")
            self.assertEqual(n2.kvctl("tasks", "resume").returncode, DONE)
            time.sleep(0.5)
            self.assertEqual([statistic(n2, node, "scrub.records") for node in cluster.live()], [0] * 3)
            self.assertEqual(n2.json("scrub")["records"], 600)

    def test_hints_go_first_and_give_their_disk_back(self):
        with Cluster(3, flags=("--memory", "32Mi")) as cluster:
            n1 = cluster["n1"]
            load(n1, [("first", "v")])
            wait_converged(n1)
            cluster["n3"].end()
            load(n1, ((f"k{i}", random.randbytes(25_000).hex()) for i in range(1000)))
            self.assertGreater(statistic(n1, n1, "engine.hint_table_bytes"), 10_000_000)
            cluster["n3"].start()
            wait_hints_drained(n1)
            self.assertEqual(statistic(n1, cluster["n3"], "rounds.keys_received"), 0)
            wait_until(lambda: statistic(n1, n1, "engine.hint_table_bytes") < 1_000_000, "the space to be freed", 60)


if __name__ == "__main__":
    unittest.main()
