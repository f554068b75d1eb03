"""Writes large_values.tar.xz with the programs in RINGKV_BIN. It has one node's directory after a clean stop.

The file is committed. Run this only to add cases, and never to make a failing test pass:

    PYTHONPATH=tests/cluster:tests/backup python3 tests/compatibility/make_large_values.py
"""
from backups import ctl, fill
from fixtures import node_packed_into
from large_values_test import ARCHIVE, PORTS, VALUES


def main() -> None:
    with node_packed_into(ARCHIVE, PORTS) as n1:
        fill(n1, VALUES)
        ctl(n1, "compact")


if __name__ == "__main__":
    main()
