"""Packs the data directories that an old release wrote, and unpacks them for today's programs."""
import contextlib
import subprocess
import tarfile
import unittest

from old_release import NEW, VersionedCluster
from processes import DONE, reserve_ports, wait_hints_drained, wait_until

ANONYMOUSLY = ("unshare", "--map-root-user", "--uts", "sh", "-c", 'hostname ringkv-fixture && exec "$@"', "sh")


def reserve_fixed_ports(ports):
    """The nodes of a fixture remember each other's addresses. free_ports() never returns ports from 30,000 on."""
    wait_until(lambda: reserve_ports(ports[0], len(ports)), f"the ports {ports} to be free", 300)


class AnonymousCluster(VersionedCluster):
    """Runs each node under a neutral host name, because RocksDB writes the host name into its table files."""

    def add(self, number, version=None):
        node = super().add(number, version)
        command = node.command
        node.command = lambda *flags: [*ANONYMOUSLY, *command(*flags)]
        return node


def pack(path, folders):
    """Writes the archive `path`. `folders` maps each name in the archive to a folder."""
    def without_traces(member):
        if "/db/LOG" in member.name:  # RocksDB's text log, which names the directory. Nothing reads it.
            return None
        member.uid, member.gid, member.uname, member.gname, member.mtime = 0, 0, "", "", 0
        return member

    with tarfile.open(path, "w:xz") as archive:
        for name, folder in folders.items():
            archive.add(folder, name, filter=without_traces)
    with tarfile.open(path) as archive:
        for member in archive:
            contents = archive.extractfile(member).read() if member.isfile() else b""
            assert b"ringkv-test-" not in contents, f"{member.name} names the temporary directory"


@contextlib.contextmanager
def node_packed_into(path, ports):
    """Yields a new node of today's release. Afterwards, it stops the node and packs its directory as "n1"."""
    reserve_fixed_ports(ports)
    cluster = AnonymousCluster([NEW], flags=("--partitions", "16"))
    cluster.ports = ports
    with cluster:
        n1 = cluster["n1"]
        yield n1
        assert n1.end() == DONE, n1.err()
        pack(path, {"n1": n1.data})


def unpack(path, name, directory):
    """Returns the unpacked folder `name` of the archive."""
    subprocess.run(["tar", "-xJf", path, "--no-same-owner", "-C", directory, name], check=True)
    return directory / name


def only_fields_of(recorded, reported):
    """Drops the fields that later releases have added to a report."""
    if isinstance(recorded, dict) and isinstance(reported, dict):
        return {name: only_fields_of(recorded[name], reported[name]) for name in recorded if name in reported}
    if isinstance(recorded, list) and isinstance(reported, list) and len(recorded) == len(reported):
        return list(map(only_fields_of, recorded, reported))
    return reported


class FixtureCase(unittest.TestCase):
    maxDiff = None

    def unpack_cluster(self, cluster, archive, ports):
        """Gives each node its directory from the archive, and starts none of them."""
        self.cluster = cluster
        self.addCleanup(cluster.__exit__)
        cluster.ports[:len(ports)] = ports
        for number in range(1, cluster.count + 1):
            node = cluster.add(number)
            unpack(archive, node.name, node.directory).rename(node.data)
            self.assertEqual((node.data / "FORMAT").read_text(), "1\n")
        self.n1 = cluster["n1"]

    def start_all(self):
        for node in self.cluster.nodes.values():
            if node not in self.cluster.live():
                node.start()
        self.cluster.wait_all_up()
        wait_hints_drained(self.n1)

    def assert_reports(self, recorded, reported, what=None):
        self.assertEqual(only_fields_of(recorded, reported), recorded, what)

    def assert_replicas_agree(self):
        self.assertEqual(self.n1.json("repair")["differences"], 0)
        scrubbed = self.n1.json("scrub")
        self.assertEqual((scrubbed["wrong_leaves"], scrubbed["problems"], scrubbed["partial"]), (0, [], False))
