"""Clients that keep putting and deleting the keys of one group, and mirrors of it that stay open for a whole run."""
import contextlib
import itertools
import random
from typing import Optional

from clients import Load
from faulty_cluster import FaultyCluster
from history import Fields, History
from ports import NativePort, Port
from processes import wait_until
from ranges import ORDERED_BUCKET
from watches import FINAL_STATE_WITHIN_S
from workload import PAUSE_S

PREFIX = "mirrored:group/"
KEYS = 200  # There are so many that a later write seldom hides a change which a mirror has missed.

Group = dict[str, list[str]]


class MirroredWriters(Load):
    def __init__(self, ports: list[Port], history: History, seed: int) -> None:
        super().__init__(ports, 2 * PAUSE_S)
        self._history = history
        self._chances = [random.Random(f"{seed} mirrored {number}") for number in range(len(ports))]
        self._numbers = itertools.count()

    def turn(self, number: int, port: Port, _: random.Random) -> None:
        chance = self._chances[number]
        key = {"type": "mirrored", "bucket": ORDERED_BUCKET, "key": f"{PREFIX}{chance.randrange(KEYS)}"}
        seen = self._history.call(port, verb="get", **key)
        if seen["outcome"] != "ok":
            return
        deletes = seen["values"] and chance.random() < 0.5
        write = {"verb": "delete"} if deletes else {"verb": "put", "value": f"v{next(self._numbers)}"}
        self._history.call(port, context=seen["context"], primary=chance.random() < 0.5, **write, **key)


class MirrorPort(NativePort):
    def __init__(self, cluster: FaultyCluster, route: bool) -> None:
        super().__init__(cluster, route)
        self._mirror = self._store.mirror(PREFIX, bucket=ORDERED_BUCKET)

    def close(self) -> None:
        self._mirror.close()
        super().close()

    def wait_for(self, group: Group) -> Optional[str]:
        """Gives the mirror time to equal the group. Returns a difference that remains."""
        with contextlib.suppress(AssertionError):
            wait_until(lambda: not self._difference(group), "the final state", FINAL_STATE_WITHIN_S)
        return self._difference(group)

    def _difference(self, group: Group) -> Optional[str]:
        held = {entry.key.decode(): sorted(value.decode() for value in entry.values)
                for entry in self._mirror.values()}
        for key in sorted(held | group):
            if held.get(key) != group.get(key):
                return (f"a mirror has {held.get(key)} for {key}, but the group has {group.get(key)}; "
                        f"its error is {self._mirror.error()}")
        return None


def read_group(port: Port, history: History) -> Group:
    whole = {"from": None, "until": None, "reverse": False, "page_size": KEYS, "limit": KEYS + 1}
    answer: Fields = {}

    def scan() -> bool:
        answer.update(history.call(port, type="mirrored", verb="scan", bucket=ORDERED_BUCKET, key=PREFIX, **whole))
        return bool(answer["outcome"] == "ok")

    wait_until(scan, "the last scan of the mirrored group")
    return {entry["key"]: sorted(entry["values"]) for entry in answer["entries"]}
