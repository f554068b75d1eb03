"""Describes release_0_4.tar.xz, which release 0.4.0 wrote. release_0_4_test.py opens it.

The archive has the directories of three nodes, and a restic repository with a full backup and an increment. One bucket
has a size limit. After the backups, all nodes were killed at once during atomic writes to the pairs of intents_test.py.
Some of their intents are committed, and some are undecided. The repository's password protects nothing.
"""
import os
import pathlib
import subprocess

from backups import as_state
from intents_test import pairs_at
from processes import WAIT_S

ARCHIVE = pathlib.Path(__file__).with_name("release_0_4.tar.xz")
RECORDED = ARCHIVE.with_name("release_0_4.json")  # what 0.4.0 reported when it opened the directories again

NODES = 3
PORTS = list(range(30_220, 30_220 + 2 * NODES))
VALUES = {"limited": {"ada": "milk"}, "": {"plain": "value"}}  # Each bucket's values were followed by a backup.
UPLOADED = {item: line for bucket, pairs in VALUES.items() for item, line in as_state(pairs, bucket).items()}


def pairs_without_n3(cluster):
    """Starts only n1 and n2. A commit that only one node has stored then has the same outcome in every run."""
    for name in ("n1", "n2"):
        cluster[name].start()
    cluster.wait_for({"n1": "up", "n2": "up", "n3": "down"})
    return pairs_at(cluster["n1"])


def run_with_restic(kvctl, node, *words):
    """`kvctl` has the first words of the command."""
    variables = {"PATH": os.environ["PATH"], "RESTIC_PASSWORD": "fixture", "HOME": node.directory}
    subprocess.run([*kvctl, "--node", node.address, "--timeout", "30s", *words, "--repository-timeout", "10m"],
                   env=variables, check=True, timeout=5 * WAIT_S)
