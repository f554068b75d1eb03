"""Writes intents.tar.xz and intents.json with the programs in RINGKV_BIN. The archive has one node's directory, with
slots and records of format 4. Some of their intents are committed, and some are undecided.

The files are committed. Run this only to add cases, and never to make a failing test pass:

    PYTHONPATH=tests/cluster:tests/backup:python python3 tests/compatibility/make_intents.py
"""
import base64
import concurrent.futures
import json
import signal
import time

import ringkv
from backups import ctl
from fixtures import AnonymousCluster, pack, reserve_fixed_ports
from intents_test import ARCHIVE, PAIRS, PORTS, RECORDED, pairs_at
from old_release import NEW
from processes import statistic


def count_up(db, number):
    while True:
        db.atomic([ringkv.Update(f"{side}{number}", [ringkv.Operation.increment()]) for side in "ab"],
                  bucket="bank", timeout=1)


def make() -> bool:
    """Returns whether the kill has left both kinds of intent."""
    cluster = AnonymousCluster([NEW], flags=("--partitions", "16"))
    cluster.ports = PORTS
    with cluster:
        n1 = cluster["n1"]
        ctl(n1, "bucket", "create", "bank", "--conflict", "consistent")
        with ringkv.connect(n1.address) as db, concurrent.futures.ThreadPoolExecutor(PAIRS) as pool:
            for number in range(PAIRS):
                pool.submit(count_up, db, number)
            time.sleep(0.2)
            n1.end(signal.SIGKILL)
        pack(ARCHIVE, {"n1": n1.data})
        n1.start()
        with ringkv.connect(n1.address) as db:
            keys = [f"{side}{number}" for number in range(PAIRS) for side in "ab"]
            with concurrent.futures.ThreadPoolExecutor(4) as pool:
                stored = list(pool.map(lambda key: n1.json("--bucket", "bank", "local-get", "n1", key), keys))
            applied = sum(base64.b64decode(copy["versions"][0]["value_b64"]) != db.get(key, bucket="bank").values[0]
                          for key, copy in zip(keys, stored))
        pairs = pairs_at(n1)
        assert all(a[0] == b[0] for a, b in pairs), pairs
        RECORDED.write_text(json.dumps(pairs) + "\n")
        return 0 < applied < statistic(n1, n1, "atomic.overdue_intents")


if __name__ == "__main__":
    reserve_fixed_ports(PORTS)
    assert any(make() for _ in range(20))
