"""Describes two_sites.tar.xz. make_two_sites.py writes it, and two_sites_test.py opens it.

The archive has the directories of four nodes with ring format 9. The sites eu and us have two nodes each, and those of
us share a host. A plan is drafted. Each site has written to a local bucket while it was cut off from the other.
"""
import pathlib

ARCHIVE = pathlib.Path(__file__).with_name("two_sites.tar.xz")
RECORDED = pathlib.Path(__file__).with_name("two_sites.json")  # what the nodes reported at the end

NODES = 4
PORTS = list(range(30_150, 30_150 + 2 * NODES))
IN_BUCKET = ("--bucket", "carts")


def report_of(node):
    """Returns what the node itself has stored."""
    return {"ring": node.json("ring", "--owners"), "buckets": node.json("bucket", "list"),
            "versions": node.json(*IN_BUCKET, "local-get", node.name, "visits")["versions"]}
