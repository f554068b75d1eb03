"""Writes bucket_limits.tar.xz with the programs in RINGKV_BIN. It has one node's directory, with ring format 10.

The file is committed. Run this only to add cases, and never to make a failing test pass:

    PYTHONPATH=tests/cluster:tests/backup python3 tests/compatibility/make_bucket_limits.py
"""
from backups import ctl
from bucket_limits_test import ARCHIVE, PORTS
from fixtures import node_packed_into


def main() -> None:
    with node_packed_into(ARCHIVE, PORTS) as n1:
        ctl(n1, "bucket", "create", "full", "--max-size", "5")
        ctl(n1, "bucket", "create", "roomy", "--max-size", "5TiB", "--conflict", "consistent", "--separator", "/")
        ctl(n1, "--bucket", "full", "put", "ada", "milk")


if __name__ == "__main__":
    main()
