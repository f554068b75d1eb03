"""Describes release_0_7.tar.xz, which release 0.7.0 wrote. release_0_7_test.py opens it.

The archive was made by the steps that release_0_6.py lists, and has the same keys. Its nodes keep their expiring values
and their tombstones in the sweeper's queues, which 0.6.0 did not have.
"""
import pathlib

from release_0_6 import NODES

ARCHIVE = pathlib.Path(__file__).with_name("release_0_7.tar.xz")
RECORDED = ARCHIVE.with_name("release_0_7.json")  # what 0.7.0 reported before the last two nodes ended

PORTS = list(range(30_400, 30_400 + 2 * NODES))
