"""kvnode --keep-labels, and labels that are given but empty."""
import shutil
import signal
import unittest

from processes import WRONG_USE, Cluster, Node, change, free_ports, load, statistic, wait_joined, wait_until


def racks(node):
    return {member["name"]: member["rack"] for member in node.json("ring")["members"]}


def label_warnings(node):
    return [line for line in node.json("health")["warnings"] if "was started with" in line]


class KeptLabels(unittest.TestCase):
    def test_a_moved_node_and_its_replacement_keep_the_rack_until_a_plan_adopts_the_new_one(self):
        warning = ("n3 was started with --rack z but keeps rack c from the ring; to adopt the new label, "
                   "run `kvctl plan rack n3 z` and `kvctl plan commit`")
        with Cluster(3, ("--partitions", "16")) as cluster:
            n1, n3 = cluster["n1"], cluster["n3"]
            load(n1, [("key", "value")])
            wait_joined(n1)
            n3.end()
            n3.flags = ("--rack", "z")
            self.assertEqual(n3.refused()[0], WRONG_USE)
            self.assertIn("n3 is in site default", n3.refused("--keep-labels", "--site", "us")[1])

            n3.start("--keep-labels")
            self.assertEqual(label_warnings(n3), [warning])
            wait_until(lambda: label_warnings(n1) == [warning], "another member to warn")
            self.assertEqual(n3.err().count(warning), 1)

            n3.end(signal.SIGKILL)
            shutil.rmtree(n3.data)
            self.assertIn("member n3 is in rack c", n3.refused()[1])
            n3.variables["RINGKV_KEEP_LABELS"] = "true"
            n3.start()
            wait_until(lambda: statistic(n3, n3, "store.keys") == 1, "n3 to be refilled")
            self.assertEqual((racks(n1)["n3"], label_warnings(n3)), ("c", [warning]))

            wait_joined(n1)
            change(n1, "rack n3 z")
            wait_until(lambda: racks(n1)["n3"] == "z", "the new rack")
            self.assertEqual(label_warnings(n1), [])


class EmptyLabels(unittest.TestCase):
    def check_refusals(self, node):
        config = node.directory / "kvnode.toml"
        config.write_text('keep-labels = true\nrack = ""\n')
        for label, flags, variables in (("rack", ("--rack=", "--keep-labels"), {}),
                                        ("rack", ("--keep-labels", "--rack", ""), {}),
                                        ("rack", ("--keep-labels",), {"RINGKV_RACK": ""}),
                                        ("rack", ("--config", config), {}),
                                        ("host", ("--keep-labels", "--host="), {})):
            with self.subTest(flags=flags):
                node.variables = variables
                code, said = node.refused(*flags)
                self.assertEqual(code, WRONG_USE)
                self.assertIn(f"--{label} is set but empty", said)
        # Kubernetes leaves a reference as it is if the variable doesn't exist.
        self.assertIn("rack '$(ZONE)': only", node.refused("--keep-labels", "--rack=$(ZONE)")[1])
        self.assertIn("weight must be above 0", node.refused("--keep-labels", "--weight=0")[1])

    def test_they_stop_a_first_start(self):
        for origin in (("--bootstrap",), ("--join", f"127.0.0.1:{free_ports(1)[0]}")):
            node = Node(origin=origin)
            self.addCleanup(node.__exit__)
            self.check_refusals(node)
            self.assertFalse((node.data / "IDENTITY").exists())

    def test_they_stop_a_later_start(self):
        with Node() as node:
            node.end()
            self.check_refusals(node)


if __name__ == "__main__":
    unittest.main()
