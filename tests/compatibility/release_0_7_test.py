"""Today's programs open the directories and the backups of release 0.7.0. release_0_7.py describes them.

Run by hand: PYTHONPATH=tests/cluster:tests/backup python3 tests/compatibility/release_0_7_test.py
"""
import json
import unittest

import release_0_6_test
from release_0_7 import ARCHIVE, PORTS, RECORDED


class Fixture:
    archive, ports = ARCHIVE, PORTS
    reports = json.loads(RECORDED.read_text())


class Directories(Fixture, release_0_6_test.Directories):
    pass


class Backups(Fixture, release_0_6_test.Backups):
    pass


if __name__ == "__main__":
    unittest.main()
