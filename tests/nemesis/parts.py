"""The part that each workload plays in a run: its buckets, its clients, its last reads and its checker."""
import contextlib
import itertools
import math
import random
from typing import Any, Iterable, Sequence, TypeVar

from clients import Load
from faulty_cluster import SETTLE_S, FaultyCluster
from history import Call, Fields, History, Violation
from index_audit import corrections_around_scrub, read_bucket_and_index
from index_ports import HttpIndexPort, NativeIndexPort
from indexes import INDEXED_BUCKETS, IndexWorkload
from indexes_checker import FIELDS, INDEX, check_index_end, check_index_scrub, check_indexes
from locks import LockWorkload
from locks_checker import check_locks
from mirrors import MirroredWriters, MirrorPort, read_group
from order import VERBS, NativeOrderPort, OrderWorkload, RedisOrderPort
from order_checker import check_order
from ports import HttpPort, NativePort, Port, RedisPort
from processes import DONE, wait_until
from ranges import ORDERED_BUCKET, RangeWorkload
from ranges_checker import check_ranges
from register_ports import REGISTER_BUCKET, HttpRegisterPort, NativeRegisterPort, RedisRegisterPort
from registers import RegisterWorkload
from schedule import Episode
from service import SERVICE_BUCKETS, SelectingRedisPort, ServiceWorkload
from service_checker import check_service
from settings import Settings
from sites_checker import check_sites_agree, writes_during
from transfer_backups import TransferBackups
from transfer_ports import ACCOUNT_BUCKET, LEDGER_BUCKET, HttpTransferPort, NativeTransferPort
from transfers import TransferWorkload
from transfers_checker import ACCOUNTS, OPENING_BALANCE, check_backup, check_progress, check_transfers, has_succeeded
from values_checker import check_values, has_written
from watches import WatchedWriters, Watchers
from watches_checker import check_watches
from workload import PLAIN_BUCKET, Workload

AnyLoad = TypeVar("AnyLoad", bound=Load)


def opened_in(stack: contextlib.ExitStack, ports: Iterable[Port]) -> list[Any]:
    return [stack.enter_context(contextlib.closing(port)) for port in ports]


def require(evidence: object, lack: str) -> None:
    if not evidence:
        raise Violation(f"{lack}, so the run shows nothing about that")


def require_writes_on_every_port(calls: list[Call], what: str) -> None:
    served = {call.asked["port"] for call in calls if has_written(call)}
    for port in (NativePort.name, HttpPort.name, RedisPort.name):
        require(port in served, f"no write of {what} through the {port} port was acknowledged")


class Part:
    def __init__(self, history: History, settings: Settings) -> None:
        self._history = history
        self._settings = settings

    def buckets(self) -> dict[str, Sequence[str]]:
        """Returns the buckets that it needs, with their flags for kvctl."""
        return {}

    def start(self, cluster: FaultyCluster, busy: contextlib.ExitStack, opened: contextlib.ExitStack) -> None:
        """What it enters into `busy` ends with the faults, and what it enters into `opened` after the last reads."""
        raise NotImplementedError

    def finish(self, cluster: FaultyCluster, opened: contextlib.ExitStack) -> None:
        """Makes the last reads, on the healed cluster."""

    def judge(self, episodes: list[Episode]) -> str:
        """Returns what was checked, or raises a Violation."""
        raise NotImplementedError

    def _chance(self, role: str, number: int) -> random.Random:
        return random.Random(f"{self._settings.seed} {role} {number}")

    def _pairs(self, cluster: FaultyCluster, stack: contextlib.ExitStack, role: str, count: int) -> list[Port]:
        """Returns `count` native clients, and then as many HTTP clients."""
        return (opened_in(stack, (NativePort(cluster, route=number == 0) for number in range(count)))
                + opened_in(stack, (HttpPort(cluster, self._chance(role, number)) for number in range(count))))

    def _run(self, stack: contextlib.ExitStack, load: AnyLoad) -> AnyLoad:
        load.pause *= self._settings.slowdown
        stack.enter_context(load)
        return load


class ValuesPart(Part):
    """check_history.cc judges these calls."""

    def buckets(self) -> dict[str, Sequence[str]]:
        return {PLAIN_BUCKET: ("--scope", "local") if self._settings.sites > 1 else ()}

    def start(self, cluster: FaultyCluster, busy: contextlib.ExitStack, opened: contextlib.ExitStack) -> None:
        ports = [port for number in range(4) for port in opened_in(busy, (
            NativePort(cluster, route=number > 0), HttpPort(cluster, self._chance("http", number)),
            RedisPort(cluster, self._chance("redis", number))))]
        self._work = self._run(busy, Workload(ports, self._history, self._settings.seed))

    def finish(self, cluster: FaultyCluster, opened: contextlib.ExitStack) -> None:
        for port in opened_in(opened, (NativePort(cluster) for _ in range(self._settings.sites))):
            for key in self._work.keys():
                wait_until(lambda: self._work.get(port, key)["outcome"] == "ok", f"the last get of {key}")

    def judge(self, episodes: list[Episode]) -> str:
        calls = self._history.read_calls("plain", "counter", "set")
        require_writes_on_every_port(calls, "a value")
        checked = f"{sum(map(has_written, calls))} writes of values, counters and sets"
        if self._settings.sites == 1:
            return checked
        check_sites_agree(calls)
        cuts = [(each.ready, each.undone) for each in episodes if each.fault == "cut-sites"]
        written = writes_during(cuts, calls)
        require(len(written) == self._settings.sites or not cuts, "not every site acknowledged a write while cut off")
        return checked + "".join(f", {count} in {site} while cut off" for site, count in sorted(written.items()))


class RangesPart(Part):
    def buckets(self) -> dict[str, Sequence[str]]:
        return {ORDERED_BUCKET: ("--separator", "/")}

    def start(self, cluster: FaultyCluster, busy: contextlib.ExitStack, opened: contextlib.ExitStack) -> None:
        ports = self._pairs(cluster, busy, "range", 1)
        self._work = self._run(busy, RangeWorkload(ports, self._history, self._settings.seed))

    def finish(self, cluster: FaultyCluster, opened: contextlib.ExitStack) -> None:
        port, = opened_in(opened, [NativePort(cluster)])
        for group in self._work.groups():
            wait_until(lambda: self._work.scan(port, group, {})["outcome"] == "ok", f"the last scan of group {group}")

    def judge(self, episodes: list[Episode]) -> str:
        calls = self._history.read_calls("ranged")
        check_ranges(calls)
        scans = sum(bool(call.answer.get("entries")) for call in calls if not call.is_after_healing)
        require(scans, "no scan found a key")
        return f"{scans} scans with keys"


class WatchesPart(Part):
    def buckets(self) -> dict[str, Sequence[str]]:
        return {ORDERED_BUCKET: ("--separator", "/")}

    def start(self, cluster: FaultyCluster, busy: contextlib.ExitStack, opened: contextlib.ExitStack) -> None:
        self._watchers = self._run(opened, Watchers(self._pairs(cluster, opened, "watch", 2), self._history))
        self._run(busy, WatchedWriters(self._pairs(cluster, busy, "write", 1), self._history, self._settings.seed))

    def finish(self, cluster: FaultyCluster, opened: contextlib.ExitStack) -> None:
        self._watchers.wait_for_final_states(*opened_in(opened, [NativePort(cluster)]))

    def judge(self, episodes: list[Episode]) -> str:
        calls = self._history.read_calls("watched")
        check_watches(calls)
        changes = sum(bool(call.answer.get("changed") and call.asked["after"]) for call in calls)
        require(changes, "no watcher saw a change")
        return f"{changes} changes seen by watchers"


class MirrorsPart(Part):
    def __init__(self, history: History, settings: Settings) -> None:
        super().__init__(history, settings)
        self._differences: list[str | None] = []  # one for each mirror that was compared

    def buckets(self) -> dict[str, Sequence[str]]:
        return {ORDERED_BUCKET: ("--separator", "/")}

    def start(self, cluster: FaultyCluster, busy: contextlib.ExitStack, opened: contextlib.ExitStack) -> None:
        self._mirrors = opened_in(opened, (MirrorPort(cluster, route=number > 1) for number in range(4)))
        self._run(busy, MirroredWriters(self._pairs(cluster, busy, "mirror", 1), self._history, self._settings.seed))

    def finish(self, cluster: FaultyCluster, opened: contextlib.ExitStack) -> None:
        group = read_group(self._mirrors[0], self._history)
        self._differences = [mirror.wait_for(group) for mirror in self._mirrors]

    def judge(self, episodes: list[Episode]) -> str:
        for difference in self._differences:
            if difference:
                raise Violation(f"mirror end: {difference}")
        verbs = [call.asked["verb"] for call in self._history.read_calls("mirrored") if call.is_ok]
        require("put" in verbs, "no put of a mirrored key was acknowledged")
        return f"{len(self._differences)} mirrors after {verbs.count('put')} puts and {verbs.count('delete')} deletes"


class RegistersPart(Part):
    """check_history.cc also judges the calls that have revisions."""

    def buckets(self) -> dict[str, Sequence[str]]:
        return {REGISTER_BUCKET: ("--conflict", self._settings.conflict)}

    def start(self, cluster: FaultyCluster, busy: contextlib.ExitStack, opened: contextlib.ExitStack) -> None:
        ports = [port for number in range(2) for port in opened_in(busy, (
            NativeRegisterPort(cluster, route=number > 0), HttpRegisterPort(cluster, self._chance("register", number)),
            RedisRegisterPort(cluster, self._chance("claim", number))))]
        self._work = self._run(busy, RegisterWorkload(ports, self._history, self._settings.seed,
                                                      self._settings.conflict == "consistent"))

    def finish(self, cluster: FaultyCluster, opened: contextlib.ExitStack) -> None:
        port, = opened_in(opened, [NativeRegisterPort(cluster)])
        for key in self._work.keys():
            wait_until(lambda: self._work.get(port, key)["outcome"] == "ok", f"the last get of {key}")

    def judge(self, episodes: list[Episode]) -> str:
        calls = self._history.read_calls("register", "valued")
        check_values(calls)
        require_writes_on_every_port(calls, "a register")
        gets = sum(call.is_ok and call.asked["verb"] == "get" for call in calls)
        false = sum(bool(call.answer.get("condition_failed")) for call in calls)
        unknown = sum(call.answer["outcome"] == "unknown" and call.asked["verb"] != "get" for call in calls)
        return (f"{len({call.asked['key'] for call in calls})} registers with {gets} gets, "
                f"{sum(map(has_written, calls))} writes, {false} false conditions and {unknown} unknown outcomes")


class LocksPart(Part):
    def buckets(self) -> dict[str, Sequence[str]]:
        return {REGISTER_BUCKET: ("--conflict", self._settings.conflict)}

    def start(self, cluster: FaultyCluster, busy: contextlib.ExitStack, opened: contextlib.ExitStack) -> None:
        ports = opened_in(busy, (NativeRegisterPort(cluster, route=number > 0) for number in range(3)))
        self._run(busy, LockWorkload(ports, self._history, self._settings.seed))

    def judge(self, episodes: list[Episode]) -> str:
        calls = self._history.read_calls("lock")
        overtaken = check_locks(calls, [(each.begun, each.ended) for each in episodes if each.fault == "clock"])
        acquired = sum(call.is_ok and call.asked["verb"] == "acquire" for call in calls)
        require(acquired, "no lock was acquired")
        uses = [call for call in calls if call.asked["verb"] == "use"]
        lost = {use.asked["acquisition"] for use in uses if not use.answer["held"]}
        fenced = {use.asked["acquisition"] for use in uses if not use.answer["accepted"]}
        return (f"{acquired} acquisitions of locks; {len(lost)} holders lost their lease, {overtaken} were overtaken "
                f"under a wrong clock, and the resource refused {len(fenced)}")


class TransfersPart(Part):
    SECONDS_PER_SUCCESS_MAX = 10  # on average, for the transfers and for the reads of each port

    def __init__(self, history: History, settings: Settings) -> None:
        super().__init__(history, settings)
        self._restored: dict[str, Fields] = {}

    def buckets(self) -> dict[str, Sequence[str]]:
        return dict.fromkeys((ACCOUNT_BUCKET, LEDGER_BUCKET), ("--conflict", "consistent"))

    def start(self, cluster: FaultyCluster, busy: contextlib.ExitStack, opened: contextlib.ExitStack) -> None:
        for account in ACCOUNTS:
            cluster.tell("--bucket", ACCOUNT_BUCKET, "put", account, str(OPENING_BALANCE))
        ports = opened_in(busy, (NativeTransferPort(cluster, route=number > 0) for number in range(2)))
        ports += opened_in(busy, (HttpTransferPort(cluster, self._chance("transfer", number)) for number in range(2)))
        self._work = self._run(busy, TransferWorkload(ports, self._history, self._settings.seed))
        self._backups = self._run(busy, TransferBackups(cluster, self._history, self._history.path.parent,
                                                        self._settings.seconds))

    def finish(self, cluster: FaultyCluster, opened: contextlib.ExitStack) -> None:
        port, = opened_in(opened, [NativeTransferPort(cluster)])
        wait_until(lambda: self._work.audit(port)["outcome"] == "ok", "the last read of the accounts and the ledger")
        wait_until(lambda: self._backups.back_up(cluster["n1"]), "a backup of one moment", SETTLE_S)
        self._backups.check_chain(cluster["n1"])
        self._restored = self._backups.restore_all()

    def judge(self, episodes: list[Episode]) -> str:
        calls = self._history.read_calls("transfer")
        check_transfers(calls)
        fewest = math.ceil(self._settings.seconds / max(1, self._settings.slowdown) / self.SECONDS_PER_SUCCESS_MAX)
        check_progress(calls, (NativePort.name, HttpPort.name), fewest)
        moves = [call for call in calls if call.asked["verb"] == "move"]
        reads = sum(call.is_ok and call.asked["verb"] == "get" for call in calls)
        false = sum(bool(move.answer.get("condition_failed")) for move in moves)
        unknown = sum(move.answer["outcome"] == "unknown" for move in moves)
        backups = self._history.read_calls("backup")
        for backup in backups:
            if restored := self._restored.get(backup.answer.get("backup", "")):
                check_backup(moves, backup, restored)
        return (f"{sum(map(has_succeeded, moves))} transfers and {reads} atomic reads, with {false} false bounds, "
                f"{sum(move.is_refused for move in moves)} refusals and {unknown} unknown outcomes; "
                f"{len(self._restored)} of {len(backups)} backups had a moment and were restored")


class IndexesPart(Part):
    def __init__(self, history: History, settings: Settings) -> None:
        super().__init__(history, settings)
        self._ends: dict[str, tuple[dict[str, set[str]], list[Fields]]] = {}  # each bucket's values and index
        self._corrections: tuple[dict[str, int], dict[str, int]] = {}, {}

    def buckets(self) -> dict[str, Sequence[str]]:
        return {name: ("--conflict", conflict) for name, conflict in INDEXED_BUCKETS.items()}

    def start(self, cluster: FaultyCluster, busy: contextlib.ExitStack, opened: contextlib.ExitStack) -> None:
        for bucket in INDEXED_BUCKETS:
            created = cluster["n1"].kvctl("index", "create", bucket, INDEX, *(f"--field={field}" for field in FIELDS))
            assert created.returncode == DONE, created.stderr
        ports = opened_in(busy, (NativeIndexPort(cluster, route=number > 0) for number in range(2)))
        ports += opened_in(busy, (HttpIndexPort(cluster, self._chance("index", number)) for number in range(2)))
        self._work = self._run(busy, IndexWorkload(ports, self._history, self._settings.seed))

    def finish(self, cluster: FaultyCluster, opened: contextlib.ExitStack) -> None:
        port, = opened_in(opened, [NativeIndexPort(cluster)])
        self._ends = {name: read_bucket_and_index(cluster["n1"], self._work, port, name) for name in INDEXED_BUCKETS}
        self._corrections = corrections_around_scrub(cluster)

    def judge(self, episodes: list[Episode]) -> str:
        calls = self._history.read_calls("indexed")
        check_indexes(calls)
        for name, (values, entries) in self._ends.items():
            check_index_end(name, values, entries)
        check_index_scrub(*self._corrections)
        scans = [call for call in calls if call.answer.get("entries") and not call.is_after_healing]
        served = {(scan.asked["port"], scan.asked["bucket"]) for scan in scans}
        for port, bucket in itertools.product((NativePort.name, HttpPort.name), INDEXED_BUCKETS):
            require((port, bucket) in served, f"no scan of the index of {bucket} through the {port} port found a key")
        return (f"{len(scans)} index scans with keys, {sum(len(entries) for _, entries in self._ends.values())} rows "
                f"at the end, and a scrub of {len(self._corrections[0])} members")


class ServicePart(Part):
    """It takes part in a run with sick nodes, and judges the calls of the other workloads too."""

    def buckets(self) -> dict[str, Sequence[str]]:
        return SERVICE_BUCKETS

    def start(self, cluster: FaultyCluster, busy: contextlib.ExitStack, opened: contextlib.ExitStack) -> None:
        redis = opened_in(busy, (SelectingRedisPort(cluster, self._chance("select", number)) for number in range(2)))
        self._run(busy, ServiceWorkload(self._pairs(cluster, busy, "service", 2) + redis, self._history))

    def judge(self, episodes: list[Episode]) -> str:
        calls = self._history.read_calls("service", "plain", "counter", "set", "ranged", "watched", "register",
                                         "valued", "lock")
        judged = check_service(calls, [(f"{each.fault} {each.details}", each.ready, each.undone) for each in episodes])
        return f"{judged} calls beside a sick node"


class OrderPart(Part):
    """It is the only part of a run with planned events."""

    def start(self, cluster: FaultyCluster, busy: contextlib.ExitStack, opened: contextlib.ExitStack) -> None:
        ports = opened_in(busy, (NativeOrderPort(cluster, route=number > 0) for number in range(3)))
        ports += opened_in(busy, (RedisOrderPort(cluster, self._chance("order", number)) for number in range(5)))
        self._work = self._run(busy, OrderWorkload(ports, self._history, self._settings.seed))

    def finish(self, cluster: FaultyCluster, opened: contextlib.ExitStack) -> None:
        port, = opened_in(opened, [NativeOrderPort(cluster)])
        for key in self._work.kinds:
            self._work.call(port, key, "get")

    def judge(self, episodes: list[Episode]) -> str:
        calls = self._history.read_calls("order")
        check_order(calls)
        written = [(call.asked["kind"], call.asked["verb"]) for call in calls if has_written(call)]
        for kind, verbs in VERBS.items():
            for verb in verbs:
                require(verb == "get" or (kind, verb) in written, f"no {verb} of a {kind} was acknowledged")
        longest = max(call.answer["time"] - call.asked["time"] for call in calls)
        return f"the order of {len(written)} writes; the longest call took {longest:.2f} s"


PARTS = {"values": ValuesPart, "ranges": RangesPart, "watches": WatchesPart, "registers": RegistersPart,
         "locks": LocksPart, "transfers": TransfersPart, "mirrors": MirrorsPart, "indexes": IndexesPart,
         "order": OrderPart}
