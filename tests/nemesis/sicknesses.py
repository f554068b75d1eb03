"""The faults of one node that must soon do no more harm than its death. Each is a context manager."""
import contextlib
import functools
import signal
import time
from typing import Callable, Iterator

from faulty_cluster import FaultyCluster
from processes import DONE, Node

GRACE_S = 15
RESTARTS = 5

Sickness = Callable[[FaultyCluster, Node], contextlib.AbstractContextManager[None]]


@contextlib.contextmanager
def shim_fault(trigger: str, cluster: FaultyCluster, node: Node) -> Iterator[None]:
    (node.directory / trigger).touch()
    yield
    (node.directory / trigger).unlink()


@contextlib.contextmanager
def below_reserve(cluster: FaultyCluster, node: Node) -> Iterator[None]:
    cluster.tell("fault", "disk-full", node.name, "on")
    yield
    cluster.tell("fault", "disk-full", node.name, "off")


@contextlib.contextmanager
def frozen(cluster: FaultyCluster, node: Node) -> Iterator[None]:
    node.freeze()
    yield
    node.process.send_signal(signal.SIGCONT)


@contextlib.contextmanager
def dead(cluster: FaultyCluster, node: Node) -> Iterator[None]:
    node.end(signal.SIGKILL)
    yield
    node.start()


@contextlib.contextmanager
def restart(cluster: FaultyCluster, node: Node) -> Iterator[None]:
    for _ in range(RESTARTS):
        assert node.end() == DONE, f"{node.name} has stopped with the exit code {node.process.returncode}"
        node.start()
        time.sleep(1)  # The node becomes a proposer again.
    yield


def grace_of(sickness: str) -> float:
    """Returns how long requests may fail. A planned restart surprises nobody, so it gets no time."""
    return 0 if sickness == "restart" else GRACE_S


SICKNESSES: dict[str, Sickness] = {
    **{name: functools.partial(shim_fault, name) for name in ("hung-disk", "slow-disk", "no-space")},
    "below-reserve": below_reserve, "frozen": frozen, "restart": restart, "dead": dead}
