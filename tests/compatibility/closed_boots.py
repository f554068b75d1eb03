"""Describes closed_boots.tar.xz, which release 0.2.0 wrote. closed_boots_test.py opens it.

The archive has the directories of three nodes that tests/cluster/ageing.py has restarted 66 times. That release closed
ended boots one by one, and retired none. Each node has closed 57 boots, and the later ones are not closed yet.
"""
import pathlib

ARCHIVE = pathlib.Path(__file__).with_name("closed_boots.tar.xz")
RECORDED = ARCHIVE.with_name("closed_boots.json")  # what 0.2.0 reported before the nodes stopped

NODES = 3
PORTS = list(range(30_410, 30_410 + 2 * NODES))
