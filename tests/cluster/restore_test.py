"""Real nodes that are put back from backups: the ring must serve, and be able to change."""
import shutil
import unittest

from processes import DONE, FORBIDDEN, Cluster, dump, load, members, wait_converged, wait_joined, wait_until


def back_up(cluster, node):
    node.end()
    shutil.copytree(node.data, node.directory / "backup")
    node.start()
    cluster.wait_all_up()


def put_back(cluster, nodes):
    for node in nodes:
        node.end()
    for node in nodes:
        shutil.rmtree(node.data)
        shutil.copytree(node.directory / "backup", node.data)
        node.launch()
    for node in nodes:
        node.wait_ready()
    cluster.wait_all_up()
    wait_converged(nodes[0])


class Restore(unittest.TestCase):
    PAIRS = [(f"key{i}", "value") for i in range(300)]

    def assert_grows(self, cluster):
        n1 = cluster["n1"]
        newcomer = cluster.add(cluster.count + 1).start()
        wait_joined(n1)
        self.assertEqual(members(n1)[newcomer.name], "normal")
        self.assertEqual(len(dump(newcomer)), len(self.PAIRS))

    def test_all_nodes_from_backups_that_were_made_one_after_the_other(self):
        """Each but the last is an older copy in the eyes of the later ones."""
        with Cluster(3) as cluster:
            load(cluster["n1"], self.PAIRS)
            for node in cluster.live():
                back_up(cluster, node)
            put_back(cluster, cluster.live())
            self.assertIn("an older copy of n2", cluster["n2"].err())
            self.assert_grows(cluster)

    def test_one_of_two_nodes(self):
        with Cluster(2) as cluster:
            load(cluster["n1"], self.PAIRS)
            back_up(cluster, cluster["n2"])
            put_back(cluster, [cluster["n2"]])
            self.assertEqual(cluster["n2"].err().count("an older copy of n2"), 1)
            self.assertNotIn("start number", cluster["n1"].err() + cluster["n2"].err())
            self.assert_grows(cluster)

    def test_one_of_three_is_put_back_and_another_is_lost(self):
        with Cluster(3) as cluster:
            n1 = cluster["n1"]
            load(n1, self.PAIRS)
            back_up(cluster, cluster["n2"])
            put_back(cluster, [cluster["n2"]])
            cluster.forget("n3")
            cluster.wait_for({"n1": "up", "n2": "up", "n3": "down"})

            self.assertIn(b"older copy of their data directory", n1.kvctl("bucket", "create", "b").stderr)
            wait_until(lambda: n1.kvctl("ring", "force", "--lost", "n3", "--yes").returncode == DONE, "the force", 30)
            self.assertEqual(n1.kvctl("bucket", "create", "c").returncode, DONE)
            self.assertEqual(len(dump(n1)), len(self.PAIRS))

    def test_a_directory_is_refused_after_its_node_has_run_from_an_older_copy(self):
        with Cluster(3) as cluster:
            n2 = cluster["n2"]
            load(cluster["n1"], self.PAIRS)
            back_up(cluster, n2)
            load(n2, self.PAIRS)
            n2.end()
            shutil.copytree(n2.data, n2.directory / "newer")
            n2.start()
            put_back(cluster, [n2])
            n2.end()
            shutil.move(n2.data, n2.directory / "last")
            shutil.move(n2.directory / "newer", n2.data)

            code, said = n2.refused()

            self.assertEqual(code, FORBIDDEN, said)
            self.assertIn("the data directory of n2 is newer than a copy from which that node has run since", said)
            shutil.rmtree(n2.data)
            shutil.move(n2.directory / "last", n2.data)
            n2.start()
            wait_converged(n2)
            self.assertEqual(len(dump(n2)), len(self.PAIRS))


if __name__ == "__main__":
    unittest.main()
