"""Three nodes lose power at once, on real ext4 file systems. It needs --long, root and loop devices.

A cut shuts each file system down without flushing its data or its journal, so all that is only in the page cache is
lost. The loop devices keep every block that has reached them, so a drive's volatile cache is not modelled.
"""
import contextlib
import ctypes
import fcntl
import http.client
import itertools
import os
import pathlib
import random
import struct
import subprocess
import tempfile
import unittest

from clients import Load
from processes import DONE, LONG, WAIT_S, Cluster, Node, dump, wait_converged, wait_joined, wait_until
from registers import BUCKET, Registers

CLONE_NEWNS = 0x20000
EXT4_IOC_SHUTDOWN = 0x8004587D
EXT4_GOING_FLAGS_NOLOGFLUSH = 2
IMAGE_BYTES = 4 << 30  # The file is sparse.
CUTS = 5
PUTS_BEFORE_A_CUT = 300


def system(*words: str | pathlib.Path) -> None:
    answer = subprocess.run(words, capture_output=True, text=True, timeout=WAIT_S)
    if answer.returncode != 0:
        raise OSError(f"{words[0]} failed: {' '.join(answer.stderr.split())}")


def enter_private_mount_namespace() -> None:
    """The kernel frees the mounts and their loop devices when this process and its children have ended."""
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNS) != 0:
        raise OSError(f"unshare failed: {os.strerror(ctypes.get_errno())}")
    system("mount", "--make-rprivate", "/")


class Disk:
    """A new image file with an ext4 file system, which is mounted at `root`."""

    def __init__(self, root: pathlib.Path) -> None:
        self.root, self.image = root, root.with_suffix(".img")
        root.mkdir()
        with open(self.image, "xb") as image:
            image.truncate(IMAGE_BYTES)
        system("mkfs.ext4", "-q", self.image)
        self.mount()

    def mount(self) -> None:
        system("mount", "-t", "ext4", "-o", "loop,noinit_itable", self.image, self.root)

    def unmount(self) -> None:
        if self.root.is_mount():
            system("umount", self.root)

    def shut_down(self) -> None:
        descriptor = os.open(self.root, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW)
        try:
            # Without the mount, the ioctl would stop the machine's own file system. So this very descriptor is checked.
            device = os.fstat(descriptor).st_dev
            backing = pathlib.Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/loop/backing_file")
            if not (backing.exists() and self.image.samefile(backing.read_text().removesuffix("\n"))):
                raise RuntimeError(f"{self.root} is not on {self.image}, so it was not shut down")
            fcntl.ioctl(descriptor, EXT4_IOC_SHUTDOWN, struct.pack("I", EXT4_GOING_FLAGS_NOLOGFLUSH))
        finally:
            os.close(descriptor)


class Puts(Load):
    """Puts a new key each time, so that no later write can hide a loss."""

    def __init__(self, nodes: list[Node], durability: str, cut: int) -> None:
        super().__init__(nodes * 2, pause=0.001)
        self.durability, self.cut = durability, cut
        self.numbers = itertools.count()
        self.acked: dict[str, str] = {}

    def turn(self, number: int, client: Node, turns: random.Random) -> None:
        key = f"{self.durability}:{self.cut}:{next(self.numbers)}"
        value = turns.randbytes(turns.choice((10, 100, 5000))).hex()
        with contextlib.closing(http.client.HTTPConnection(client.http, timeout=WAIT_S)) as connection, \
                contextlib.suppress(OSError, http.client.HTTPException):
            connection.request("PUT", f"/v1/kv/{key}?durability={self.durability}", value)
            if connection.getresponse().status == 200:
                self.acked[key] = value


@unittest.skipUnless(LONG, "for --long")
class PowerCuts(unittest.TestCase):
    def setUp(self) -> None:
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="ringkv-test-")))
        self.disks: list[Disk] = []
        try:
            enter_private_mount_namespace()
            for number in range(3):
                self.disks.append(Disk(folder / f"disk{number}"))
                self.addCleanup(self.disks[-1].unmount)
        except OSError as error:
            self.skipTest(f"needs ext4 on loop devices in a mount namespace: {error}")
        self.cluster = Cluster(3, flags=("--partitions", "16"), http=True)
        self.addCleanup(self.cluster.__exit__)
        self.nodes = [self.cluster.add(number) for number in (1, 2, 3)]
        for node, disk in zip(self.nodes, self.disks):
            node.data.symlink_to(disk.root)
            node.start()
        self.cluster.wait_all_up()
        wait_joined(self.nodes[0])

    def cut_power_during_puts(self, durability: str, cut: int) -> dict[str, str]:
        """Starts the nodes again afterwards, and returns the puts that were acknowledged."""
        with Puts(self.nodes, durability, cut) as puts:
            wait_until(lambda: puts.check() or len(puts.acked) >= PUTS_BEFORE_A_CUT, f"{durability} puts")
            # No node may live to see its disk fail. The shutdown doesn't wait for them, so it can interrupt a sync.
            for node in self.nodes:
                node.process.kill()
            for disk in self.disks:
                disk.shut_down()
        for node, disk in zip(self.nodes, self.disks):
            node.process.wait(WAIT_S)
            disk.unmount()
            disk.mount()
            node.start()
        self.cluster.wait_all_up()
        return puts.acked

    def lost(self, acknowledged: dict[str, str]) -> list[str]:
        kept = dump(self.nodes[0])
        return [key for key, value in acknowledged.items() if kept.get(key) != {value}]

    def test_no_synced_write_is_lost_but_a_buffered_one_is(self) -> None:
        n1 = self.nodes[0]
        self.assertEqual(n1.kvctl("bucket", "create", BUCKET, "--conflict", "consistent").returncode, DONE)
        wait_until(lambda: len(self.cluster.ring_digests()) == 1, "all nodes to know the bucket")
        synced: dict[str, str] = {}
        with Registers(self.cluster) as registers:
            for cut in range(CUTS):
                registers.wait_for_writes()
                synced |= self.cut_power_during_puts("synced", cut)
                self.assertEqual(self.lost(synced), [], f"after cut {cut}")
            registers.finish(self.nodes)
        wait_converged(n1)

        # Nothing else writes now, because a synced write would also save the buffered ones before it.
        self.assertTrue(any(self.lost(self.cut_power_during_puts("buffered", cut)) for cut in range(CUTS)),
                        "no cut has lost a buffered put, so these cuts prove nothing")
        wait_converged(n1)
        self.assertEqual(self.lost(synced), [])
        self.assertEqual(n1.json("scrub")["problems"], [])


if __name__ == "__main__":
    unittest.main()
