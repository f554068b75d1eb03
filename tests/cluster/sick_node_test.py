"""One node has a hanging or full disk, is restarted, or comes back from a snapshot of its running disk."""
import concurrent.futures
import re
import shutil
import signal
import socket
import subprocess
import threading
import unittest
import urllib.error
import urllib.request

from disk_test import SHIM
from processes import DONE, Cluster, Node, need_preloading, wait_converged, wait_until

FLAGS = ("--partitions", "16")


def with_hanging_disk(node):
    """Prepares the node's next start. Its syncs then hang while the returned file exists."""
    need_preloading()
    shim, trigger = node.directory / "shim.so", node.directory / "hang"
    subprocess.run(["gcc", "-shared", "-fPIC", "-o", shim, "-xc", "-", "-ldl"], input=SHIM.encode(), check=True)
    node.variables.update(LD_PRELOAD=str(shim), HUNG_DISK=str(trigger))
    return trigger


def readiness(node):
    try:
        with urllib.request.urlopen(node.url + "/readyz") as answer:
            return answer.status
    except urllib.error.HTTPError as error:
        return error.code


def health(node):
    answer = node.kvctl("health")
    return (answer.stdout + answer.stderr).decode()


class SickNode(unittest.TestCase):
    def ctl(self, node, *words):
        answer = node.kvctl(*words)
        self.assertEqual(answer.returncode, DONE, answer.stderr)
        return answer.stdout.decode()

    def owners_of_consistent_key(self):
        self.cluster = self.enterContext(Cluster(3, flags=FLAGS, http=True, resp=True))
        n1 = self.cluster["n1"]
        self.ctl(n1, "bucket", "create", "c", "--conflict", "consistent")
        self.ctl(n1, "--bucket", "c", "put", "k", "0")
        explained = self.ctl(n1, "--bucket", "c", "explain", "k")
        return [self.cluster[name] for name in re.findall(r"^(n\d) \(rack", explained, re.MULTILINE)]

    def assert_all_serve(self):
        for node in self.cluster.live():
            self.assertEqual(readiness(node), 200)
            self.ctl(node, "health")
            for bucket in ("", "c"):
                self.ctl(node, "--bucket", bucket, "put", "k", node.name)
                self.assertEqual(self.ctl(node, "--bucket", bucket, "get", "k").strip(), node.name)

    def test_a_hanging_disk_is_reported_and_passed_over(self):
        first, second, third = self.owners_of_consistent_key()
        first.end()
        trigger = with_hanging_disk(first)
        first.start()
        self.cluster.wait_all_up()
        trigger.touch()
        self.addCleanup(trigger.unlink, missing_ok=True)
        second.kvctl("--bucket", "c", "put", "k", "1")

        for node in (first, second, third):
            wait_until(lambda: f"{first.name} has a disk that hangs" in health(node), "the warning")
        self.assert_all_serve()
        self.assertEqual(second.json("stats", first.name)["disk.stalled"], 1)

        trigger.unlink()
        wait_until(lambda: "is healthy" in health(second), "the recovery")
        wait_converged(second)

    def test_a_lone_node_with_a_hanging_disk_is_neither_ready_nor_healthy(self):
        node = Node(http=True)
        trigger = with_hanging_disk(node)
        with node:
            self.ctl(node, "put", "k", "v")
            trigger.touch()
            node.kvctl("--timeout", "1s", "put", "k", "w")
            wait_until(lambda: readiness(node) == 503, "the failing probe")
            wait_until(lambda: "cannot serve writes" in health(node), "the verdict")
            trigger.unlink()
            wait_until(lambda: readiness(node) == 200, "the recovery")

    def test_a_full_first_owner_hands_its_writes_on(self):
        first = self.owners_of_consistent_key()[0]
        self.ctl(first, "fault", "disk-full", first.name, "on")
        self.assert_all_serve()

    def test_a_planned_restart_fails_no_increment(self):
        first, *others = self.owners_of_consistent_key()
        replies, ended = [], threading.Event()

        def count(node):
            with socket.create_connection(("127.0.0.1", node.resp_port), 60) as link, link.makefile("rb") as lines:
                link.sendall(b"SELECT c\r\n")
                lines.readline()
                while not ended.is_set():
                    link.sendall(b"INCR k\r\n")
                    replies.append(lines.readline())

        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            clients = [pool.submit(count, node) for node in 2 * others]
            try:
                for step in 3 * (first.end, first.start):
                    step()
                    goal = len(replies) + 200
                    wait_until(lambda: len(replies) > goal, "further increments")
            finally:
                ended.set()
        for client in clients:
            client.result()
        self.assertEqual([reply for reply in replies if not reply.startswith(b":")], [])
        self.assertEqual(int(self.ctl(first, "--bucket", "c", "get", "k")), len(replies))

    def test_a_cluster_serves_from_snapshots_of_its_running_disks(self):
        owners = self.owners_of_consistent_key()
        for node in owners:
            if node is owners[2]:
                node.end()  # This makes it store what it has heard.
                node.start()
            node.freeze()
            shutil.copytree(node.data, node.directory / "snapshot")
            node.process.send_signal(signal.SIGCONT)
            self.cluster.wait_all_up()
            self.ctl(node, "--bucket", "c", "put", "k", node.name)
            self.ctl(node, "put", node.name, "v", "--w", "3")
            # A node's count of keys travels with the number of its last synced batch.
            keys = 2 + owners.index(node)
            wait_until(lambda: all(one["keys"] == keys for one in owners[2].json("status")["members"]), "gossip")
        for node in owners:
            node.end(signal.SIGKILL)
        for node in owners:
            shutil.rmtree(node.data)
            (node.directory / "snapshot").rename(node.data)
            node.launch()
        for node in owners:
            node.wait_ready()

        wait_until(lambda: "has seen writes of run" in owners[0].err(), "the oldest copy to be noticed")
        self.cluster.wait_all_up()
        wait_converged(owners[0])
        self.assertEqual(self.ctl(owners[0], "--bucket", "c", "get", "k").strip(), owners[1].name)
        self.assert_all_serve()


if __name__ == "__main__":
    unittest.main()
