"""The faults. Each is a context manager that yields what it has done, and undoes that at its end."""
import contextlib
import itertools
import random
import signal
from typing import Callable, Iterable, Iterator

from faulty_cluster import FaultyCluster
from processes import Node, change

Fault = Callable[[FaultyCluster, random.Random], contextlib.AbstractContextManager[str]]


def names(nodes: Iterable[Node]) -> str:
    return ",".join(node.name for node in nodes)


def victims(cluster: FaultyCluster, chance: random.Random) -> list[Node]:
    return chance.sample(cluster.staying(), chance.choice((1, 1, 2)))


def shuffled(cluster: FaultyCluster, chance: random.Random) -> list[Node]:
    return chance.sample(cluster.staying(), len(cluster.staying()))


@contextlib.contextmanager
def kill(cluster: FaultyCluster, chance: random.Random) -> Iterator[str]:
    nodes = victims(cluster, chance)
    for node in nodes:
        node.end(signal.SIGKILL)
    yield names(nodes)
    for node in nodes:
        node.launch()
    for node in nodes:
        node.wait_ready()


@contextlib.contextmanager
def pause(cluster: FaultyCluster, chance: random.Random) -> Iterator[str]:
    nodes = victims(cluster, chance)
    for node in nodes:
        node.freeze()
    yield names(nodes)
    for node in nodes:
        node.process.send_signal(signal.SIGCONT)


@contextlib.contextmanager
def between(cluster: FaultyCluster, ones: list[Node], others: list[Node], verb: str, *words: str) -> Iterator[None]:
    for one, other in itertools.product(ones, others):
        cluster.tell("fault", verb, one.name, other.name, *words)
    yield
    cluster.tell("fault", "heal")


@contextlib.contextmanager
def halves(cluster: FaultyCluster, chance: random.Random) -> Iterator[str]:
    nodes = shuffled(cluster, chance)
    left, right = nodes[::2], nodes[1::2]
    with between(cluster, left, right, "drop"):
        yield f"{names(left)} | {names(right)}"


@contextlib.contextmanager
def bridge(cluster: FaultyCluster, chance: random.Random) -> Iterator[str]:
    middle, *nodes = shuffled(cluster, chance)
    left, right = nodes[::2], nodes[1::2]
    with between(cluster, left, right, "drop"):
        yield f"{names(left)} | {middle.name} | {names(right)}"


@contextlib.contextmanager
def link(cluster: FaultyCluster, chance: random.Random) -> Iterator[str]:
    one, other, *_ = shuffled(cluster, chance)
    with between(cluster, [one], [other], "drop"):
        yield f"{one.name} | {other.name}"


@contextlib.contextmanager
def one_way(cluster: FaultyCluster, chance: random.Random) -> Iterator[str]:
    nodes = shuffled(cluster, chance)
    count = chance.randrange(1, len(nodes))
    senders, receivers = nodes[:count], nodes[count:]
    with between(cluster, senders, receivers, "drop", "--one-way"):
        yield f"{names(receivers)} cannot hear {names(senders)}"


@contextlib.contextmanager
def delay(cluster: FaultyCluster, chance: random.Random) -> Iterator[str]:
    slow, *others = shuffled(cluster, chance)
    milliseconds = chance.choice((20, 150, 700))
    with between(cluster, [slow], others, "delay", str(milliseconds)):
        yield f"{slow.name} by {milliseconds} ms"


@contextlib.contextmanager
def cut_sites(cluster: FaultyCluster, chance: random.Random) -> Iterator[str]:
    """A member that is leaving is not cut off, because it may have exited by now."""
    one, other = map(cluster.staying, cluster.sites)
    with between(cluster, one, other, "drop"):
        yield f"{names(one)} | {names(other)}"


@contextlib.contextmanager
def far_sites(cluster: FaultyCluster, chance: random.Random) -> Iterator[str]:
    milliseconds = chance.choice((75, 150))
    one, other = map(cluster.staying, cluster.sites)
    with between(cluster, one, other, "delay", str(milliseconds)):
        yield f"by {milliseconds} ms"


@contextlib.contextmanager
def clock(cluster: FaultyCluster, chance: random.Random) -> Iterator[str]:
    name = chance.choice(cluster.staying()).name
    seconds = f"{chance.choice((-1, 1)) * chance.choice((3, 60, 3600, 864000)):+}"
    cluster.tell("fault", "clock", "--", name, seconds)
    yield f"{name} by {seconds} s"
    cluster.tell("fault", "clock", name, "0")


@contextlib.contextmanager
def disk_full(cluster: FaultyCluster, chance: random.Random) -> Iterator[str]:
    nodes = victims(cluster, chance)
    for node in nodes:
        (node.directory / "no-space").touch()
    yield names(nodes)
    for node in nodes:
        (node.directory / "no-space").unlink()


@contextlib.contextmanager
def fsync(cluster: FaultyCluster, chance: random.Random) -> Iterator[str]:
    nodes = victims(cluster, chance)
    for node in nodes:
        (node.directory / "fail-sync").touch()
    yield names(nodes)
    for node in nodes:
        (node.directory / "fail-sync").unlink(missing_ok=True)


@contextlib.contextmanager
def join(cluster: FaultyCluster, chance: random.Random) -> Iterator[str]:
    """It returns before the data has moved, so the next faults hit the change. The same holds for leave()."""
    cluster.finish_change()
    yield cluster.grow().name


@contextlib.contextmanager
def leave(cluster: FaultyCluster, chance: random.Random) -> Iterator[str]:
    cluster.finish_change()
    cluster.leaving = chance.choice(cluster.dispensable())
    change(cluster["n1"], f"leave {cluster.leaving.name}")
    yield cluster.leaving.name


SITE_FAULTS: dict[str, Fault] = {"cut-sites": cut_sites, "far-sites": far_sites}  # They need two sites.
# Two faults at once are of different groups, and begin in this order. Those of the first two groups need nodes that
# answer.
GROUPS: list[dict[str, Fault]] = [
    {"join": join, "leave": leave},
    {"halves": halves, "bridge": bridge, "link": link, "one-way": one_way, "delay": delay, "clock": clock,
     **SITE_FAULTS},
    {"kill": kill, "pause": pause, "disk-full": disk_full, "fsync": fsync},
]
FAULTS = {name: fault for group in GROUPS for name, fault in group.items()}
