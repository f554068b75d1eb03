"""A cluster whose nodes can have every fault, and whose members can come and go."""
import collections
import pathlib
from typing import Any, Optional

from processes import BIN, DONE, Cluster, Node, wait_joined, wait_until

NODES_MIN = 5
NODES_MAX = 8
SITE_NODES_MIN = 3
JOINS_MAX = 100
SETTLE_S = 180
OLD_NODES = (2, 4)


class FaultyCluster(Cluster):
    def __init__(self, nodes: int, sites: int, shim: pathlib.Path, plant: Optional[str], tls: bool,
                 old_node: Optional[pathlib.Path] = None) -> None:
        super().__init__(nodes, flags=("--drop-grace", "5s"), spare=JOINS_MAX, http=True, resp=True, tls=tls,
                         sites=sites if sites > 1 else 0)
        self.sites: list[str] = sorted(set(self.site_of.values()))  # It is empty for a cluster of one site.
        self._shim = shim
        self._plant = plant
        self._old_node = old_node
        self._last_number = nodes
        self._clients = 0
        self.leaving: Optional[Node] = None
        self.sick: Optional[Node] = None  # HTTP and Redis clients avoid it. The library must do that by itself.

    def node(self, number: int, **settings: Any) -> Node:
        node = super().node(number, **settings)
        node.variables.update(LD_PRELOAD=str(self._shim), FAIL_SYNC=str(node.directory / "fail-sync"),
                              NO_SPACE=str(node.directory / "no-space"), HUNG_DISK=str(node.directory / "hung-disk"),
                              SLOW_DISK=str(node.directory / "slow-disk"))
        if self._plant:
            node.program = BIN / "kvnode_planted"
            node.variables["NEMESIS_PLANT"] = self._plant
        if self._old_node and number in OLD_NODES:
            node.program = self._old_node
        return node

    def staying(self, site: Optional[str] = None) -> list[Node]:
        """Returns the present members of one site or of all, whether they run or not."""
        return [node for node in list(self.nodes.values())
                if node is not self.leaving and site in (None, self.site_of.get(node.name))]

    def next_site(self) -> Optional[str]:
        """Gives the sites to new clients in turn."""
        self._clients += 1
        return self.sites[self._clients % len(self.sites)] if self.sites else None

    def tell(self, *words: str) -> None:
        """Repeats a kvctl command until every node has taken it. A node that reopens its store takes none."""
        def is_taken() -> bool:
            answer = self["n1"].kvctl(*words)
            return answer.returncode == DONE and not answer.stderr

        wait_until(is_taken, f"`kvctl {' '.join(words)}` to succeed")

    def can_grow(self) -> bool:
        return len(self.staying()) < NODES_MAX and self._last_number < self.count + JOINS_MAX

    def dispensable(self) -> list[Node]:
        """Returns the members that may leave. n1 stays, because joiners and kvctl go to it."""
        if not self.sites:
            return self.staying()[1:] if len(self.staying()) > NODES_MIN else []
        sizes = collections.Counter(self.site_of[node.name] for node in self.staying())
        return [node for node in self.staying()[1:] if sizes[self.site_of[node.name]] > SITE_NODES_MIN]

    def can_shrink(self) -> bool:
        return bool(self.dispensable())

    def grow(self) -> Node:
        self._last_number += 1
        smallest = min(self.sites, key=lambda site: len(self.staying(site)), default=None)
        return self.add(self._last_number, smallest).start()

    def finish_change(self) -> None:
        wait_joined(self["n1"], SETTLE_S)
        if self.leaving:
            code = self.leaving.process.wait(SETTLE_S)
            assert code == DONE, f"{self.leaving.name} has left with the exit code {code}"
            self.forget(self.leaving.name)
            self.leaving = None

    def check_running(self) -> None:
        for node in self.staying():
            assert node.process.poll() is None, f"{node.name} has ended by itself with code {node.process.returncode}"
