"""kvctl health, status and wait on real nodes."""
import re
import shutil
import signal
import unittest

from processes import (DONE, FAILED, LONG, ROUNDS_OFF, WRONG_USE, Cluster, heal, run, wait_converged, wait_joined,
                       wait_until)

NOT_MET = 1
FEW_PARTITIONS = ("--partitions", "64")


def member(node, name):
    return next(one for one in node.json("status")["members"] if one["name"] == name)


class Health(unittest.TestCase):
    def test_the_exit_code_follows_the_quorum(self):
        with Cluster(3, flags=FEW_PARTITIONS) as cluster:
            n1, n2, n3 = cluster.live()
            self.assertEqual(n1.kvctl("put", "k", "v").returncode, DONE)
            wait_until(lambda: n1.kvctl("health").stdout.startswith(b"The cluster is healthy"), "a healthy cluster")
            wait_until(lambda: member(n1, "n2")["keys"] == 1, "n2's figures")

            n2.end()
            wait_until(lambda: b"all keys, but n2 is down" in n1.kvctl("health").stdout, "a warning")
            self.assertEqual(n1.kvctl("health").returncode, DONE)
            self.assertEqual(n2.kvctl("health").returncode, FAILED)
            self.assertRegex(n1.kvctl("status").stdout.decode(), r"(?s)\nn2 +down .* 1\* .*\n\* stale")

            n3.freeze()
            answer = n1.kvctl("health")
            self.assertEqual(answer.returncode, NOT_MET, answer.stdout)
            self.assertRegex(answer.stdout, b"(?s)cannot serve reads or writes for any key.*n2.*n3")
            health = n1.json("health")
            self.assertEqual((health["healthy"], health["unreadable_partitions"]), (False, 64))

            n3.process.send_signal(signal.SIGCONT)
            wait_until(lambda: n1.kvctl("health").returncode == DONE, "the quorum to be back")


class CutLink(unittest.TestCase):
    def test_every_node_names_the_pair_until_the_link_heals(self):
        def cut_pairs(node):
            return [sorted(link.values()) for link in node.json("health")["cut_links"]]

        with Cluster(3, flags=FEW_PARTITIONS) as cluster:
            n1, n2, n3 = cluster.live()
            wait_joined(n1)
            for flags in ((), ("--one-way",)) if LONG else ((),):
                self.assertEqual(n3.kvctl("fault", "drop", "n1", "n2", *flags).returncode, DONE)
                for node in (n1, n2, n3):
                    for verb in ("health", "status"):
                        wait_until(lambda: re.match(rb"The cluster serves reads and writes for all keys, but n[12] and "
                                                    rb"n[12] can't reach each other, although both are running;",
                                                    node.kvctl(verb).stdout), f"the {verb} of {node.name}")
                    self.assertEqual(cut_pairs(node), [["n1", "n2"]])
                self.assertEqual([member(node, "n2")["cut_off"] for node in (n1, n2, n3)], [True, False, False])
                text = n1.kvctl("status").stdout.decode()
                self.assertRegex(text, r"\nn2 +cut-off ")
                self.assertNotIn("n2 is down", text)

                heal(n3)
                wait_until(lambda: not any(map(cut_pairs, (n1, n2, n3))), "the link to heal")


class Status(unittest.TestCase):
    def test_it_shows_the_cluster_the_versions_and_a_drafted_plan(self):
        with Cluster(1, flags=FEW_PARTITIONS) as cluster:
            n1 = cluster["n1"]
            cluster.launch_waiting(2)
            self.assertIn(b"waiting to join: n2", n1.kvctl("status").stdout)
            self.assertIn(b"n2 waits for a plan", n1.kvctl("wait", "joined", "n2", "--timeout", "1s").stderr)
            self.assertEqual(n1.kvctl("wait", "joined", "n 2").returncode, WRONG_USE)
            self.assertEqual(n1.kvctl("plan", "join", "n2").returncode, DONE)

            status, text = n1.json("status"), n1.kvctl("status").stdout.decode()
            self.assertEqual(text.splitlines()[0], status["health"]["summary"])
            self.assertEqual(status["cluster_id"], n1.identity()["cluster"])
            self.assertIn(status["cluster_id"], text)
            self.assertEqual((status["stage"], status["steps"], status["waiting"]), ("planned", ["join n2"], ["n2"]))
            self.assertIn("drafted plan: join n2", text)

            self.assertEqual(n1.kvctl("plan", "commit").returncode, DONE)
            self.assertEqual(n1.kvctl("wait", "joined", "n2").returncode, DONE)
            _, release, commit = run("kvnode", "--version").stdout.decode().split()
            self.assertEqual(member(n1, "n2")["version"], f"{release}+{commit.strip('()')}")


class Reimaging(unittest.TestCase):
    def test_the_waits_end_only_when_the_wiped_node_votes_again(self):
        # Without periodic anti-entropy, only the comparison of `wait converged` refills the node.
        with Cluster(3, flags=(*FEW_PARTITIONS, *ROUNDS_OFF)) as cluster:
            n1, n3 = cluster["n1"], cluster["n3"]
            self.assertEqual(n1.kvctl("put", "k", "v").returncode, DONE)
            n3.end()
            shutil.rmtree(n3.data)
            n3.start()
            cluster.wait_all_up()

            for words in (("joined",), ("joined", "n3")):
                answer = n1.kvctl("wait", *words, "--timeout", "1s")
                self.assertEqual(answer.returncode, NOT_MET, words)
            self.assertEqual(n1.kvctl("wait", "joined", "n2").returncode, DONE)

            wait_converged(n1)
            self.assertEqual(n1.json("status")["voters"], 3)
            self.assertEqual(n1.kvctl("wait", "joined", "n3").returncode, DONE)


if __name__ == "__main__":
    unittest.main()
