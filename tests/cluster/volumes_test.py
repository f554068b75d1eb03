"""Real nodes on volumes that are full, small, damaged or somebody else's."""
import configparser
import os
import re
import shutil
import signal
import stat
import subprocess
import unittest

from processes import (DONE, FAILED, FORBIDDEN, LONG, NOT_FOUND, ROOT, UNKNOWN, WRONG_USE, Cluster, Node, free_ports,
                       wait_until)

MIB = 1 << 20
needs_root = unittest.skipUnless(os.geteuid() == 0, "mounts and other user ids need root")


class Volume(Node):
    """A node with fixed ports whose data directory, but not its output, is on a small file system."""

    def __init__(self, mebibytes, *flags):
        super().__init__(*flags, client=free_ports(1)[0])
        self.address = self.client
        self.data.mkdir()
        mount = subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={mebibytes}m", "tmpfs", self.data],
                               capture_output=True, text=True)
        if mount.returncode != 0:
            shutil.rmtree(self.directory)
            raise unittest.SkipTest(f"can't mount a tmpfs: {mount.stderr}")

    def fill(self):
        """Takes the last byte. Returns the file that has it."""
        subprocess.run(["dd", "if=/dev/zero", f"of={self.data}/rest", "bs=4096"], capture_output=True)
        assert shutil.disk_usage(self.data).free == 0
        return self.data / "rest"

    def __enter__(self):
        return self

    def __exit__(self, *exception):
        if self.process and self.process.poll() is None:
            self.end(signal.SIGKILL)
        subprocess.run(["umount", self.data], check=True)
        super().__exit__(*exception)


@needs_root
class FullVolume(unittest.TestCase):
    def names_the_full_disk(self, node, *words):
        self.assertIsNone(node.process.poll(), node.err())
        answer = node.kvctl(*words)
        return answer.returncode == FAILED and re.match(rb"\S* ?OUT_OF_SPACE: .*disk of n1 is full", answer.stderr)

    def wait_for_out_of_space(self, node, *words):
        wait_until(lambda: self.names_the_full_disk(node, *words), "OUT_OF_SPACE")

    def fail_a_write(self, node):
        node.fill()
        # Deletes are taken below the reserve. These use up what the log had allocated.
        for i in range(200):
            failed = node.kvctl("--timeout", "2s", "del", f"{i}-" + "k" * 60_000)
            if failed.returncode != DONE:
                break
        self.assertEqual(failed.returncode, UNKNOWN, failed.stderr[-500:])

    def test_a_start_waits_for_room_and_says_so(self):
        with Volume(64, "--memory", "32MiB") as node:
            node.start()
            self.assertEqual(node.kvctl("put", "k", "v").returncode, DONE)
            node.end(signal.SIGKILL)
            (node.data / "LOCK").write_bytes(b"")
            rest = node.fill()

            node.launch()
            self.wait_for_out_of_space(node, "get", "k")
            self.assertIn("OUT_OF_SPACE", node.err())
            self.assertEqual(node.end(), DONE)

            node.launch()
            self.wait_for_out_of_space(node, "put", "k", "v2")
            rest.unlink()
            self.assertEqual(node.wait_ready().kvctl("get", "k").stdout, b"v")

    def test_a_first_start_waits_for_room(self):
        with Volume(64, "--memory", "32MiB") as node:
            rest = node.fill()
            node.launch()
            wait_until(lambda: "OUT_OF_SPACE" in node.err(), "the node to say why it waits")
            rest.unlink()
            self.assertEqual(node.wait_ready().kvctl("put", "k", "v").returncode, DONE)

    def test_a_running_node_survives_a_failed_write_and_serves_again(self):
        with Volume(64, "--memory", "32MiB", "--disk-reserve", "1") as node:
            node.start()
            self.assertEqual(node.kvctl("put", "kept", "v").returncode, DONE)
            self.assertEqual(node.kvctl("put", "large", "-", stdin=os.urandom(3 * MIB)).returncode, DONE)

            # The node reopens its store after a second, which frees the old log. A slower put needs another failure.
            def put_follows_a_failed_write():
                self.fail_a_write(node)
                return self.names_the_full_disk(node, "put", "k", "v")

            wait_until(put_follows_a_failed_write, "OUT_OF_SPACE")

            (node.data / "rest").unlink()
            wait_until(lambda: node.kvctl("put", "k", "v").returncode == DONE, "puts to be taken again")
            self.assertEqual(node.kvctl("get", "kept").stdout, b"v")
            self.assertEqual(node.json("stats")["store.log_damaged"], 0)

    def test_deletes_and_a_compaction_free_a_volume_of_one_gibibyte(self) -> None:
        value = os.urandom(MIB)
        with Volume(1024, "--partitions", "16") as node:
            def put(key: str) -> bool:
                return node.kvctl("--timeout", "60s", "put", key, "-", stdin=value).returncode == DONE

            def is_at_rest() -> bool:
                stats = node.json("stats")
                return not any(stats[f"engine.{name}"] for name in ("compactions_running", "compaction_pending"))

            if not LONG:  # This file stands in for most of the data.
                subprocess.run(["fallocate", "-l", "650M", node.data / "other"], check=True)
            node.start()
            stored = 0
            for _ in range(3):  # A running compaction takes space only for a while.
                while put(f"{stored % 6}:{stored}"):
                    stored += 1
                wait_until(is_at_rest, "compactions to end")
            self.assertEqual(node.kvctl("--timeout", "60s", "del", "--prefix", "0:", "--yes").returncode, DONE)
            wait_until(lambda: node.kvctl("--timeout", "60s", "compact").returncode == DONE, "a compaction")
            wait_until(lambda: put("next"), "puts to be taken again")
            self.assertEqual(node.kvctl("get", "1:1").stdout, value)
            self.assertEqual(node.json("stats")["store.fences"], 0)

    def test_the_default_reserve_is_what_the_help_says(self):
        for volume, reserve in ((64, 32), (200, 48), (800, 100), (2000, 128), (4000, 200), (40_000, 1024)):
            with self.subTest(volume=volume), Volume(volume) as node:
                self.assertEqual(round(node.start().json("stats")["disk.reserve_bytes"] / MIB), reserve)
        with Volume(400_000, "--memory", "8GiB") as node:
            self.assertEqual(node.start().json("stats")["disk.reserve_bytes"], 8192 * MIB)


@needs_root
class SharedVolume(unittest.TestCase):
    def test_a_node_starts_on_a_volume_that_only_its_group_may_write(self):
        node = Node()
        self.addCleanup(node.__exit__)
        node.directory.chmod(0o755)
        node.data.mkdir()
        node.data.chmod(0o2775)
        node.program = shutil.copy(node.program, node.directory)  # The build folder may be closed to others.
        command = node.command()
        node.command = lambda: ["setpriv", "--reuid", "12345", "--regid", "0", "--clear-groups", *command]

        self.assertEqual(node.start().kvctl("put", "k", "v").returncode, DONE)
        self.assertEqual(node.end(), DONE)

        self.assertEqual(node.start().kvctl("get", "k").stdout, b"v")
        self.assertIn("subdirectory", node.err())
        self.assertEqual(stat.S_IMODE((node.data / "db").stat().st_mode) & 0o777, 0o700)


class DamagedVolume(unittest.TestCase):
    def test_a_missing_log_is_reported_and_its_keys_are_not_called_absent(self):
        with Node() as node:
            self.assertEqual(node.kvctl("put", "k", "v").returncode, DONE)
            node.end(signal.SIGKILL)
            for log in (node.data / "db").glob("*.log"):
                log.unlink()

            refused = node.start().kvctl("get", "k")

            self.assertEqual(refused.returncode, FAILED, refused.stderr)
            self.assertRegex(refused.stderr, rb"is gone.*--accept-loss")
            self.assertEqual(node.kvctl("repair", "--accept-loss").returncode, DONE)
            self.assertEqual(node.kvctl("get", "k").returncode, NOT_FOUND)

    def test_the_unit_does_not_restart_a_node_that_is_damaged_beyond_repair(self):
        unit = configparser.ConfigParser(strict=False, interpolation=None)
        unit.read(ROOT / "packaging/kvnode.service")
        final_codes = [int(code) for code in unit["Service"]["RestartPreventExitStatus"].split()]
        with Node() as node:
            node.end()
            manifest = next((node.data / "db").glob("MANIFEST-*"))
            manifest.write_bytes(b"\xff" + manifest.read_bytes()[:20] + manifest.read_bytes()[21:])

            self.assertEqual(node.refused()[0], FAILED)
            self.assertNotIn(FAILED, final_codes)

            command = node.command()
            node.command = lambda: ["env", unit["Service"]["Environment"], *command]
            code, said = node.refused()
            self.assertIn(code, final_codes)
            self.assertIn("CORRUPTION", said)


class SimulatedFullDisk(unittest.TestCase):
    def test_the_named_member_refuses_puts_until_it_is_switched_off(self):
        with Cluster(2) as cluster:
            n1, n2 = cluster["n1"], cluster["n2"]
            self.assertEqual(n1.kvctl("put", "k", "v").returncode, DONE)

            self.assertEqual(n1.kvctl("fault", "disk-full", "n2", "on").returncode, DONE)

            self.assertEqual([node.json("stats")["disk.puts_refused"] for node in (n1, n2)], [0, 1])
            self.assertEqual(n1.kvctl("fault", "disk-full", "n1", "on").returncode, DONE)
            refused = n2.kvctl("put", "k", "v2")
            self.assertEqual(refused.returncode, FAILED)
            self.assertIn(b"OUT_OF_SPACE", refused.stderr)
            self.assertEqual(n2.kvctl("get", "k").stdout, b"v")
            self.assertEqual(n2.kvctl("del", "k").returncode, DONE)

            for name in ("n1", "n2"):
                self.assertEqual(n1.kvctl("fault", "disk-full", name, "off").returncode, DONE)
            self.assertEqual(n2.kvctl("put", "k", "v3").returncode, DONE)

    def test_wrong_uses_are_named(self):
        with Node() as node:
            self.assertEqual(node.kvctl("fault", "disk-full", "n1", "on").returncode, FORBIDDEN)
            self.assertEqual(node.kvctl("fault", "disk-full", "n9", "on").returncode, WRONG_USE)
            self.assertEqual(node.kvctl("fault", "disk-full", "n1", "maybe").returncode, WRONG_USE)


if __name__ == "__main__":
    unittest.main()
