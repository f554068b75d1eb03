"""The set-up of docs/deployment.md, and the shortest one with flags, on three network namespaces."""
import json
import re
import sys
import unittest

from machines import NAMES, Machines, can_make_machines
from processes import LONG, ROOT

sys.path.append(str(ROOT / "tests/manual"))
from pages import code_blocks  # noqa: E402


def steps_of(page):
    """Yields (machine, commands). Each group of commands follows a line such as `# On n2 and n3:`."""
    for block in code_blocks(page, "sh"):
        before, *parts = re.split(r"^# On (.*):\n", block, flags=re.MULTILINE)
        assert not before, f"this block does not say where it runs:\n{block}"
        for where, script in zip(parts[::2], parts[1::2]):
            for name in NAMES if where == "each server" else where.split(" and "):
                yield name, script


@unittest.skipUnless(LONG, "for --long")
class ThreeMachines(unittest.TestCase):
    def setUp(self):
        if not can_make_machines():
            self.skipTest("this system does not let us make namespaces")
        self.machines = self.enterContext(Machines())

    def check_cluster(self, data):
        """n1 must have shop.json, and the key `greeting` must exist."""
        status = json.loads(self.machines.run("n2", f"kvctl --data {data} tls status --json"))
        self.assertEqual(status["mode"], "required")
        self.assertEqual(sorted(member["name"] for member in status["members"] if member["fingerprint"]), list(NAMES))
        self.machines.run("n3", "ssh 10.0.0.1 cat shop.json | install -m 600 /dev/stdin shop.json")
        self.assertEqual(self.machines.run("n3", "kvctl --credentials shop.json get greeting"), "hello")
        self.assertEqual(self.machines.run("n3", "kvctl --node 10.0.0.1 get greeting || echo $?"), "5\n")

    def test_the_page_runs_as_written(self):
        printed = [self.machines.run(*step) for step in steps_of(ROOT / "docs/deployment.md")]

        self.assertEqual(sum(output.endswith("hello") for output in printed), 1, "curl's output")
        self.check_cluster("/var/lib/ringkv/data")

    def test_one_command_on_each_machine_is_enough(self):
        def start(name, flags):
            self.machines.run(name, f"kvnode --data d --name {name} {flags} >out 2>err &\n"
                                    "until grep -qs ^ready out; do kill -0 $! || { cat err; false; }; sleep 0.05; done")

        start("n1", "--rack a --peer 10.0.0.1:7400 --client 10.0.0.1:7401 --tls --bootstrap")
        for number, rack in ((2, "b"), (3, "c")):
            self.machines.run(f"n{number}", "ssh 10.0.0.1 cat d/join.token >join.token")
            start(f"n{number}", f"--rack {rack} --peer 10.0.0.{number}:7400 --client 10.0.0.{number}:7401 "
                                "--join 10.0.0.1:7400 --join-token-file join.token")
        self.machines.run("n1", "kvctl --data d token create shop --role 'write:*' --out shop.json\n"
                                "kvctl --credentials shop.json put greeting hello")

        self.check_cluster("d")


if __name__ == "__main__":
    unittest.main()
