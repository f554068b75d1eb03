"""Describes retired_boots.tar.xz. make_retired_boots.py writes it, and retired_boots_test.py opens it.

The archive has the directories of three nodes that have retired their ended boots, in the formats of release 0.3.0.
They hold the list, marks in floors and contexts, counters with folded shares, and a set with a mark in its vector.
"""
import pathlib

ARCHIVE = pathlib.Path(__file__).with_name("retired_boots.tar.xz")
RECORDED = pathlib.Path(__file__).with_name("retired_boots.json")  # the values, and what the nodes reported at the end

NODES = 3
PORTS = list(range(30_120, 30_120 + 2 * NODES))
STATISTICS = ("boots.retired", "boots.batches", "boots.batches_closed", "floors.erased_entries")


def report_of(node, keys):
    """Returns what the node itself has stored."""
    figures = node.json("stats")
    return {"ring": node.json("ring"), "statistics": {name: figures[name] for name in STATISTICS},
            "versions": {key: node.json("local-get", node.name, key)["versions"] for key in keys}}
