"""Writes indexes.tar.xz with the programs in RINGKV_BIN. It has one node's directory, with ring format 11.

The file is committed. Run this only to add cases, and never to make a failing test pass:

    PYTHONPATH=tests/cluster:tests/backup python3 tests/compatibility/make_indexes.py
"""
from backups import ctl, fill
from fixtures import node_packed_into
from indexes_test import ARCHIVE, INDEXES, PORTS, VALUES


def main() -> None:
    with node_packed_into(ARCHIVE, PORTS) as n1:
        ctl(n1, "bucket", "create", "issues", "--conflict", "consistent", "--separator", "/")
        for bucket, indexes in INDEXES.items():
            for name, fields in indexes.items():
                ctl(n1, "index", "create", bucket, name, *(f"--field={field}" for field in fields))
        for bucket in INDEXES:
            fill(n1, {**VALUES, "c/skipped": "text"}, bucket)


if __name__ == "__main__":
    main()
