"""The set-up of docs/deployment.md, and the rotation and join tokens of docs/security.md, on network namespaces."""
import json
import re
import sys
import unittest

from machines import NAMES, Machines, can_make_machines
from processes import LONG, ROOT, WAIT_S

sys.path.append(str(ROOT / "tests/manual"))
from pages import code_blocks  # noqa: E402

DATA = "/var/lib/ringkv/data"


def steps_of(blocks):
    """Yields (machine, commands). Each group of commands follows a line such as `# On n2 and n3:`."""
    for block in blocks:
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

    def test_the_pages_run_as_written(self):
        # tests/packaging/container_test.py has the Compose files.
        blocks = [block for block in code_blocks(ROOT / "docs/deployment.md", "sh") if "docker compose" not in block]
        printed = [self.machines.run(*step) for step in steps_of(blocks)]

        self.assertEqual(sum(output.endswith("hello") for output in printed), 1, "curl's output")
        self.check_cluster(DATA)
        self.check_wiped_node_rejoins("n1")
        self.check_rotation()
        self.check_wiped_node_rejoins("n3")

    def check_wiped_node_rejoins(self, name):
        self.machines.run(name, f"systemctl stop kvnode; rm -r {DATA}; systemctl start --no-block kvnode\n"
                                "systemctl start kvnode")
        self.machines.run("n1", f"kvctl wait joined {name} --timeout {WAIT_S}s\n"
                                f"kvctl wait converged --timeout {WAIT_S}s")
        self.assertIn("hello", self.machines.run(name, f"kvctl --data {DATA} local-get {name} greeting"))
        self.assertNotIn("ca.key", self.machines.run(name, f"ls {DATA}/tls"))

    def check_rotation(self):
        def log_in(ca):
            return self.machines.run("n1", f"kvctl --node 10.0.0.2 --ca {ca} --token-file kv-secret/admin.token "
                                           "get greeting 2>&1 || true")

        self.machines.run("n1", "cp kv-secret/ca.crt old.crt")
        self.assertEqual(log_in("old.crt"), "hello")
        for step in steps_of(block for block in code_blocks(ROOT / "docs/security.md", "sh") if "# On " in block):
            self.machines.run(*step)

        self.assertIn("was refused", log_in("old.crt"))
        self.assertEqual(log_in("kv-secret/ca.crt"), "hello")
        self.assertEqual(self.machines.run("n1", "grep -c 'BEGIN CERTIFICATE' kv-secret/ca.crt"), "1\n")
        self.check_cluster(DATA)

    def test_with_a_join_token_one_command_on_each_machine_is_enough(self):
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
