"""Writes indexes.tar.xz with the programs in RINGKV_BIN. It has one node's directory, with ring format 11.

The file is committed. Run this only to add cases, and never to make a failing test pass:

    PYTHONPATH=tests/cluster:tests/backup python3 tests/compatibility/make_indexes.py
"""
from backups import ctl, fill
from fixtures import AnonymousCluster, pack, reserve_fixed_ports
from indexes_test import ARCHIVE, INDEXES, PORTS, VALUES
from old_release import NEW
from processes import DONE


def main() -> None:
    reserve_fixed_ports(PORTS)
    cluster = AnonymousCluster([NEW], flags=("--partitions", "16"))
    cluster.ports = PORTS
    with cluster:
        n1 = cluster["n1"]
        ctl(n1, "bucket", "create", "issues", "--conflict", "consistent", "--separator", "/")
        for bucket, indexes in INDEXES.items():
            for name, fields in indexes.items():
                ctl(n1, "index", "create", bucket, name, *(f"--field={field}" for field in fields))
        for bucket in INDEXES:
            fill(n1, {**VALUES, "c/skipped": "text"}, bucket)
        assert n1.end() == DONE, n1.err()
        pack(ARCHIVE, {"n1": n1.data})


if __name__ == "__main__":
    main()
