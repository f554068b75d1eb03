"""Many nodes that start at once. `tools/demo fleet` runs the test of the lost rack, and shows its figures."""
import collections
import contextlib
import os
import pathlib
import re
import signal
import time
import unittest

from clients import Clients, Counting, check_all_there, routed
from processes import (DONE, FORBIDDEN, LONG, WAIT_S, WRONG_USE, Cluster, Node, free_ports, load, members,
                       statistic, wait_converged, wait_hints_drained, wait_joined, wait_until)

RACKS = 5
FLEET_NODES = int(os.environ.get("FLEET_NODES", 100 if LONG else 15))
FIGURES = os.environ.get("FLEET_FIGURES")  # a file to which the figures are appended, one on each line
IDLE_S = 10


def report(figure):
    if FIGURES:
        with open(FIGURES, "a") as file:
            print(figure, file=file)


def launch_all(nodes):
    for node in nodes:
        node.launch()
    for node in nodes:
        node.wait_ready()


def cpu_seconds(node):
    threads = pathlib.Path(f"/proc/{node.process.pid}/task").glob("*/schedstat")
    return sum(int(thread.read_text().split()[0]) for thread in threads) / 1e9


def loopback_bytes():
    return int(re.search(r"\blo:\s*(\d+)", pathlib.Path("/proc/net/dev").read_text())[1])


def process_status(node, name):
    return int(re.search(rf"^{name}:\s*(\d+)", pathlib.Path(f"/proc/{node.process.pid}/status").read_text(), re.M)[1])


class Fleet(unittest.TestCase):
    """The nodes have default flags. n1 founds the cluster, and the others ask the first node of each rack."""

    def setUp(self):
        ports = free_ports(2 * FLEET_NODES)
        self.nodes = []
        for index in range(FLEET_NODES):
            seeds = ",".join(f"127.0.0.1:{ports[2 * seed]}" for seed in range(RACKS) if seed != index)
            node = Node("--rack", f"r{index % RACKS + 1}", name=f"n{index + 1}", peer=ports[2 * index],
                        client=ports[2 * index + 1], origin=("--join", seeds) if index else ("--bootstrap",))
            node.variables = {}
            self.addCleanup(node.__exit__)
            self.nodes.append(node)
        self.addCleanup(self.kill, self.nodes)
        self.asked = self.nodes[0]

    @staticmethod
    def kill(nodes):
        running = [node.process for node in nodes if node.process]
        for process in running:
            process.kill()
        for process in running:
            process.wait(WAIT_S)

    def wait_for_states(self, **expected):
        def states():
            time.sleep(0.2)  # Each check asks every member.
            return collections.Counter(member["state"] for member in self.asked.json("status")["members"])

        wait_until(lambda: states() == expected, f"members in the states {expected}")

    def form(self):
        began = time.monotonic()
        launch_all(self.nodes)
        serving = time.monotonic() - began
        wait_joined(self.asked)
        self.wait_for_states(up=FLEET_NODES)
        status = self.asked.json("status")
        report(f"{FLEET_NODES} nodes serve after {serving:.1f} s, and all vote after {time.monotonic() - began:.1f} s "
               f"and {status['epoch']} epochs")
        self.assertEqual(status["voters"], FLEET_NODES)

    def measure_idle(self):
        time.sleep(IDLE_S / 2)
        cpu, traffic, began = sum(map(cpu_seconds, self.nodes)), loopback_bytes(), time.monotonic()
        time.sleep(IDLE_S)
        node_seconds = FLEET_NODES * (time.monotonic() - began)
        report(f"an idle node uses {100 * (sum(map(cpu_seconds, self.nodes)) - cpu) / node_seconds:.2f} % of a core, "
               f"and sends {(loopback_bytes() - traffic) / node_seconds / 1000:.1f} kB/s "
               "(its share of all loopback traffic, with TCP/IP headers)")
        node = self.nodes[-1]
        report(f"a node has {process_status(node, 'VmRSS') // 1024} MiB of memory, {process_status(node, 'Threads')} "
               f"threads and {len(os.listdir(f'/proc/{node.process.pid}/fd'))} file descriptors")
        downs = max(statistic(self.asked, one, "members.down") for one in self.nodes)
        report(f"no node has declared more than {downs} members down so far")

    @staticmethod
    def let_run(writes, puts=1000):
        goal = writes.acknowledged + puts
        wait_until(lambda: writes.acknowledged >= goal or writes.refused, f"{puts} more puts")

    def test_it_forms_loses_a_rack_under_load_and_takes_it_back(self):
        self.form()
        if FIGURES:
            self.measure_idle()
        before = {f"before:{number}": str(number) for number in range(5000)}
        load(self.asked, before.items())
        rack = self.nodes[RACKS - 1::RACKS]

        with Clients(*[routed(self.nodes[:RACKS])] * 8) as clients, Counting(clients, keys=500, pause=0.01) as writes:
            self.let_run(writes)
            self.kill(rack)
            self.wait_for_states(up=FLEET_NODES - len(rack), down=len(rack))
            self.let_run(writes, 100)
            in_flight = list(writes.unknown)
            self.let_run(writes)
            self.assertEqual(self.asked.kvctl("health").returncode, DONE)
            returned = time.monotonic()
            launch_all(rack)
            self.wait_for_states(up=FLEET_NODES)
            report(f"the {len(rack)} nodes of the lost rack are up {time.monotonic() - returned:.1f} s after its start")
            self.let_run(writes)

        report(f"{writes.turns} requests: {len(writes.refused)} failed, {len(writes.unknown)} puts ended as unknown")
        self.assertEqual(writes.refused, [])
        self.assertEqual(writes.unknown, in_flight)
        self.assertTrue(all(what.startswith("put ") for _, what, _ in in_flight), in_flight)
        wait_hints_drained(self.asked)
        wait_converged(self.asked, 300)
        report(f"all copies agree {time.monotonic() - returned:.1f} s after the rack's start")
        check_all_there(rack[0], before, writes)


class Joiners(unittest.TestCase):
    def test_a_dozen_join_at_once_over_tls_beside_a_twin_and_one_without_a_token(self):
        with Cluster(1, ("--replicas", "3"), spare=14, tls=True) as cluster:
            cluster.count = 2  # They ask n1 and n2.
            joiners = [cluster.add(number) for number in range(2, 13)]
            twin, stranger = cluster.add(13), cluster.add(14)
            twin.name = "n12"
            stranger.origin = stranger.origin[:2]
            for node in (*joiners, twin, stranger):
                node.launch()

            self.assertEqual(stranger.process.wait(WAIT_S), FORBIDDEN)
            twins = (cluster["n12"], twin)
            wait_until(lambda: any(node.process.poll() is not None for node in twins), "one n12 to be refused")
            # The code depends on whether the other twin was a member already, since their racks differ.
            self.assertIn({node.process.poll() for node in twins}, ({None, FORBIDDEN}, {None, WRONG_USE}))
            for node in cluster.live():
                node.wait_ready()
            wait_joined(cluster["n1"])
            self.assertEqual(members(cluster["n1"]), {f"n{number}": "normal" for number in range(1, 13)})
            self.assertEqual(cluster["n11"].kvctl("put", "greeting", "hello", "--w", "3").returncode, DONE)

    @contextlib.contextmanager
    def cluster_with_an_absent_n4(self, has_data):
        """n4 is admitted, and then ends because it can't create its store."""
        with Cluster(3) as cluster:
            n1, n4 = cluster["n1"], cluster.add(4)
            if has_data:
                load(n1, [("greeting", "hello")])
            seed = n4.origin
            n4.origin = ("--join", f"127.0.0.1:{cluster.ports[-1]}")
            n4.launch()
            wait_until(lambda: "not joined yet" in n4.err(), "n4 to make its directory")
            n4.end(signal.SIGKILL)
            (n4.data / "db/LOCK").mkdir(parents=True)  # RocksDB wants a file there.
            n4.origin = seed
            n4.refused()
            wait_until(lambda: b"n4 was admitted but has never come up" in n1.kvctl("status").stdout, "n4 to be named")
            yield cluster

    def test_a_member_that_never_came_up_is_named_with_the_commands_that_remove_it(self):
        for has_data in (False, True):
            with self.subTest(has_data=has_data), self.cluster_with_an_absent_n4(has_data) as cluster:
                n1 = cluster["n1"]
                status = n1.json("status")
                self.assertEqual([member["name"] for member in status["members"] if member["never_started"]], ["n4"])

                commands = re.findall("`kvctl (.*?)`", status["health"]["summary"])
                self.assertEqual(commands, ["plan cancel"] if has_data else ["plan leave n4 --force", "plan commit"])
                for command in commands:
                    answer = n1.kvctl(*command.split())
                    self.assertEqual(answer.returncode, DONE, answer.stderr)

                wait_joined(n1)
                self.assertEqual(sorted(members(n1)), ["n1", "n2", "n3"])


if __name__ == "__main__":
    unittest.main()
