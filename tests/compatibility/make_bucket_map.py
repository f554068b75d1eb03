"""Writes bucket_map.tar.xz with the programs in RINGKV_BIN. It has one node's directory after a clean stop.

The file is committed. Run this only to add cases, and never to make a failing test pass:

    PYTHONPATH=tests/cluster:tests/backup python3 tests/compatibility/make_bucket_map.py
"""
from backups import ctl, fill
from bucket_map_test import ARCHIVE, OTHER_KEYS, PORTS, ROWS
from fixtures import node_packed_into


def main() -> None:
    with node_packed_into(ARCHIVE, PORTS) as n1:
        ctl(n1, "bucket", "create", "rows")
        ctl(n1, "index", "create", "rows", "by-n", "--field=n:number")
        fill(n1, ROWS, "rows")
        fill(n1, {str(number): "" for number in range(OTHER_KEYS)})
        ctl(n1, "put", "expired", "v", "--ttl", "1s")  # The node stops before it may erase this key.


if __name__ == "__main__":
    main()
