"""Describes ordered_buckets.tar.xz. make_ordered_buckets.py writes it, and ordered_buckets_test.py opens it.

The archive has the directories of three nodes in the formats of release 0.3.0. They hold two ordered buckets, one of
which was made after a drop and has a zero byte as its separator. Hints wait for the writes that n3 has missed.
"""
import base64
import json
import pathlib

from processes import DONE

ARCHIVE = pathlib.Path(__file__).with_name("ordered_buckets.tar.xz")
RECORDED = pathlib.Path(__file__).with_name("ordered_buckets.json")  # what the nodes reported at the end

NODES = 3
PORTS = list(range(30_130, 30_130 + 2 * NODES))
# The deleted key ada/2 is left out, because a node may erase its own tombstone as soon as it runs.
MAIL_KEYS = ("ada", "ada/1", "ada/3", "ada/4", "bob/1")


def report_of(node):
    """Returns what the node itself has stored."""
    return {"ring": node.json("ring"), "buckets": node.json("bucket", "list"),
            "versions": {key: node.json("--bucket", "mail", "local-get", node.name, key)["versions"]
                         for key in MAIL_KEYS}}


def contents_of(node, bucket):
    """Returns the keys with their values, in the order of a dump."""
    answer = node.kvctl("--bucket", bucket, "dump")
    assert answer.returncode == DONE, answer.stderr
    return [(base64.b64decode(line["key_b64"]),
             [base64.b64decode(value) for value in line.get("siblings_b64") or [line["value_b64"]]])
            for line in map(json.loads, answer.stdout.splitlines())]
