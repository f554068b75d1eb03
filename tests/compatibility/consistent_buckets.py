"""Describes consistent_buckets.tar.xz. make_consistent_buckets.py writes it, and consistent_buckets_test.py opens it.

The archive has the directories of three nodes in the formats of release 0.3.0, which are ring format 8 and record
format 3. Their consistent bucket holds strings, a hash and a delete marker. n3 has missed that delete and one put.
"""
import pathlib

ARCHIVE = pathlib.Path(__file__).with_name("consistent_buckets.tar.xz")
RECORDED = pathlib.Path(__file__).with_name("consistent_buckets.json")  # what the nodes reported at the end

NODES = 3
PORTS = list(range(30_140, 30_140 + 2 * NODES))
IN_BUCKET = ("--bucket", "exact")
PRESENT_KEYS = ("name", "hash", "missed")
DELETED_KEY = "deleted"


def report_of(node):
    """Returns what the node itself has stored. Its marker stays as long as another owner is down."""
    return {"ring": node.json("ring"), "buckets": node.json("bucket", "list"),
            "versions": {key: node.json(*IN_BUCKET, "local-get", node.name, key)["versions"]
                         for key in (*PRESENT_KEYS, DELETED_KEY)}}


def states_at(node):
    """Returns the answers of gets, without the epoch."""
    answers = {key: node.json(*IN_BUCKET, "get", key) for key in (*PRESENT_KEYS, DELETED_KEY)}
    return {key: {name: field for name, field in answer.items() if name != "epoch"} for key, answer in answers.items()}
