"""What an operator does to a healthy cluster. Each event returns its node, and has ended by then."""
import contextlib
import random
import time
from typing import Callable, Iterator

from faulty_cluster import SETTLE_S, FaultyCluster
from history import History
from processes import DONE, Node, change

STOPPED_S = (0.1, 1.0)


@contextlib.contextmanager
def drained(cluster: FaultyCluster, history: History, node: Node) -> Iterator[None]:
    """Moves the Redis clients to other nodes, as a load balancer would. The library gets no warning."""
    cluster.sick = node
    history.wait_for_open_calls(SETTLE_S)
    yield
    cluster.sick = None


def restart(cluster: FaultyCluster, history: History, chance: random.Random) -> Node:
    node = chance.choice(cluster.staying())
    with drained(cluster, history, node):
        assert node.end() == DONE, f"{node.name} has stopped with the exit code {node.process.returncode}"
        time.sleep(chance.uniform(*STOPPED_S))
        return node.start()


def join(cluster: FaultyCluster, history: History, chance: random.Random) -> Node:
    node = cluster.grow()
    cluster.finish_change()
    return node


def leave(cluster: FaultyCluster, history: History, chance: random.Random) -> Node:
    node = chance.choice(cluster.dispensable())
    with drained(cluster, history, node):
        cluster.leaving = node
        change(cluster["n1"], f"leave {node.name}")
        cluster.finish_change()
    return node


PLANNED_EVENTS: dict[str, Callable[[FaultyCluster, History, random.Random], Node]] = {
    "restart": restart, "join": join, "leave": leave}
