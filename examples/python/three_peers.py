#!/usr/bin/env python3
"""Runs three peers in one program, stops one, and reads all the data through another.

Usage: three_peers.py DIRECTORY, where the directory is new or empty.
"""
import contextlib
import sys
from pathlib import Path

import ringkv


def main(directory: Path) -> int:
    with contextlib.ExitStack() as stack:
        # The first peer founds the cluster, and the others join it.
        peers: list[ringkv.Store] = []
        for name in ("n1", "n2", "n3"):
            peer = ringkv.open(directory / name, name=name, peer_address="127.0.0.1:0", bootstrap=not peers,
                               join=[member.peer_address for member in peers])
            peers.append(stack.enter_context(peer))
        for peer in peers:
            peer.wait_until_joined(members=3)

        items = {f"item:{number}": f"value {number}".encode() for number in range(100)}
        for result in peers[0].put_many(items):
            if isinstance(result, ringkv.Error):
                raise result

        peers[0].close()

        found = sum(peers[1].get(key).values == [value] for key, value in items.items())
    print(f"read {found} of {len(items)} keys without n1")
    return 0 if found == len(items) else 1


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    sys.exit(main(Path(sys.argv[1])))
