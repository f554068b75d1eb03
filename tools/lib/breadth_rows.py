"""Lists the rows of `tools/demo breadth`: each load, the interfaces that run it, and the peer of each."""
import random
from collections.abc import Iterator
from dataclasses import dataclass, replace

# A seed chooses each size from its range.
SIZE_RANGES = {
    "keys": (40_000, 80_000),
    "small_bytes": (80, 160),
    "large_bytes": (32_000, 256_000),
    "batch": (60, 160),
    "large_batch": (600, 1000),
    "page": (10, 30),
    "pipeline": (12, 20),
    "callers": (32, 64),
    "small_entries": (6, 16),
    "large_entries": (2000, 6000),
}
LARGE_VALUES = 50
BATCH_CALLERS = 8

# The verbs that each peer has. tests/bench/breadth/README.md describes them.
KEY_VERBS = {"get", "exists", "put", "put_delete", "get_many", "put_many"}
TYPE_VERBS = {"increment", "hash_set", "hash_get", "hash_read", "set_add", "set_has"}
ROCKSDB_VERBS = KEY_VERBS | {"modify", "atomic", "scan", "first_rows", "range"}
KVROCKS_VERBS = KEY_VERBS | TYPE_VERBS | {"put_expiring", "script", "key_page"}
DICT_VERBS = KEY_VERBS - {"get_many"} | {"modify", "scan", "count"}


@dataclass(frozen=True)
class Data:
    """A bucket. The verb `fill` runs on each of its keys before the first measurement."""
    bucket: str
    keys: int
    value_bytes: int
    fill: str | None = "put_many"


@dataclass(frozen=True)
class Load:
    title: str
    verb: str
    data: Data
    batch: int = 1  # The time of a call is divided by this number.
    callers: int = 1


@dataclass(frozen=True)
class Side:
    interface: str
    nodes: int = 0  # 0: The store is not one of our clusters.


@dataclass(frozen=True)
class Row:
    load: Load
    side: Side
    peer: Side
    compares_cpu: bool = False

    @property
    def name(self) -> str:
        nodes = {0: "", 1: ", 1 node"}.get(self.side.nodes, f", {self.side.nodes} nodes")
        return f"{self.side.interface}{nodes}: {self.load.title}"


EMBEDDED = Side("embedded C++")
KVROCKS = Side("Kvrocks")
REDIS_CLI = Side("redis-cli")


def sizes_of(seed: int) -> dict[str, int]:
    chance = random.Random(seed)
    return {name: chance.randint(*bounds) for name, bounds in SIZE_RANGES.items()}


def small_values(sizes: dict[str, int]) -> Data:
    return Data("small", sizes["keys"], sizes["small_bytes"])


def unfilled(sizes: dict[str, int], bucket: str) -> Data:
    return replace(small_values(sizes), bucket=bucket, fill=None)


def loads_of_one_caller(sizes: dict[str, int]) -> Iterator[Load]:
    """The large values come last, because they cause compactions."""
    small, page = small_values(sizes), sizes["page"]
    fewer = replace(small, keys=max(small.keys // 10, 2 * page))
    for verb in ("get", "exists", "put"):
        yield Load(verb, verb, small)
    for verb in ("get_many", "put_many"):
        for batch in (sizes["batch"], sizes["large_batch"]):
            yield Load(f"{verb} of {batch}", verb, small, batch)
    yield Load("scan", "scan", small, small.keys)
    yield Load(f"scan that is left after {page} rows", "first_rows", small, page)
    yield Load("count", "count", small)
    yield Load(f"range of {page}", "range", replace(fewer, bucket="ordered"), page)
    yield Load(f"index page of {page}", "index", replace(fewer, bucket="indexed"), page)
    yield Load("modify", "modify", replace(fewer, bucket="consistent"))
    yield Load("atomic write of 2 keys", "atomic", replace(fewer, bucket="consistent"))
    yield Load("put, then delete", "put_delete", unfilled(sizes, "deleted"))
    yield Load("increment", "increment", unfilled(sizes, "counters"))
    for size, entries in (("small", sizes["small_entries"]), ("large", sizes["large_entries"])):
        fields = Data(f"{size}-hash", entries, small.value_bytes, "hash_set")
        yield Load(f"set one of {entries} fields", "hash_set", fields)
        yield Load(f"get one of {entries} fields", "hash_get", fields)
        yield Load(f"get all {entries} fields", "hash_read", fields)
    members = Data("set", sizes["large_entries"], small.value_bytes, "set_add")
    yield Load(f"add one of {members.keys} members", "set_add", members)
    yield Load(f"test one of {members.keys} members", "set_has", members)
    large = Data("large", LARGE_VALUES, sizes["large_bytes"])
    for verb in ("get", "put"):
        yield Load(f"{verb} of {large.value_bytes} bytes", verb, large)


def embedded_rows(load: Load) -> Iterator[Row]:
    if load.verb in ROCKSDB_VERBS:
        yield Row(load, EMBEDDED, Side("RocksDB"))
    if load.verb in ("put", "put_many"):
        yield Row(load, Side("embedded C++, synced"), Side("RocksDB, synced"))
    if load.verb == "put":
        yield Row(load, Side("embedded C++, inline_writes"), Side("RocksDB"))
        yield Row(load, Side("embedded C++, inline_writes, synced"), Side("RocksDB, synced"))
    yield Row(load, Side("embedded Python"), EMBEDDED)
    if load.verb in DICT_VERBS:
        yield Row(load, Side("Python dict"), Side("diskcache, synced"))
        yield Row(load, Side("Python dict, another process"), Side("diskcache, synced"))


def client_rows(load: Load, nodes: int) -> Iterator[Row]:
    native = Side("native client", nodes)
    yield Row(load, native, KVROCKS if load.verb in KVROCKS_VERBS else EMBEDDED)
    if load.verb in KVROCKS_VERBS:
        yield Row(load, Side("Redis", nodes), KVROCKS)
    if load.verb in ("atomic", "count"):
        yield Row(load, Side("Redis", nodes), native)
    for interface in ("Python client", "HTTP", "TypeScript", "Go"):
        lacks_verb = load.verb == "exists" and interface in ("TypeScript", "Go")
        if not lacks_verb:
            yield Row(load, Side(interface, nodes), native)


def busy_rows(sizes: dict[str, int], nodes: int) -> Iterator[Row]:
    small, callers = small_values(sizes), sizes["callers"]
    redis, kvbench = Side("Redis", nodes), Side("kvbench", nodes)
    for verb in ("get", "put"):
        load = Load(f"{verb}, {callers} callers", verb, small, callers=callers)
        yield Row(load, kvbench, KVROCKS)
        yield Row(load, redis, KVROCKS)
        for interface in ("kvbench over HTTP", "asyncio", "TypeScript", "Go"):
            yield Row(load, Side(interface, nodes), kvbench)

    pipeline, batch = sizes["pipeline"], sizes["batch"]
    for load in (
        Load(f"GET in pipelines of {pipeline}", "get", small, pipeline, callers),
        Load(f"SET in pipelines of {pipeline}", "put", small, pipeline, callers),
        Load(f"SET with EX in pipelines of {pipeline}", "put_expiring", unfilled(sizes, "sessions"), pipeline, callers),
        Load(f"INCR in pipelines of {pipeline}", "increment", unfilled(sizes, "counters"), pipeline, callers),
        Load("EVAL of a rate limiter", "script", unfilled(sizes, "limits"), 1, callers),
        Load(f"MGET of {batch}", "get_many", small, batch, BATCH_CALLERS),
        Load(f"MSET of {batch}", "put_many", small, batch, BATCH_CALLERS),
        Load(f"SCAN page of {batch}", "key_page", small, batch, BATCH_CALLERS),
    ):
        yield Row(replace(load, title=f"{load.title}, {load.callers} callers"), redis, KVROCKS)


def kvctl_rows(sizes: dict[str, int], nodes: int) -> Iterator[Row]:
    small, kvctl = small_values(sizes), Side("kvctl", nodes)
    for verb in ("get", "put"):
        yield Row(Load(f"{verb} in a new process", verb, small), kvctl, REDIS_CLI)
    yield Row(Load("dump", "scan", small, small.keys), kvctl, Side("native client", nodes))
    rows = 2 * small.keys
    yield Row(Load(f"CPU time in a new cluster, {rows} rows", "load", small, rows), Side("kvctl load", nodes),
              Side("kvctl restore", nodes), compares_cpu=True)


def all_rows(sizes: dict[str, int]) -> Iterator[Row]:
    for nodes in (1, 3):
        yield from busy_rows(sizes, nodes)
    for load in loads_of_one_caller(sizes):
        yield from embedded_rows(load)
        for nodes in (1, 3):
            yield from client_rows(load, nodes)
    for nodes in (1, 3):
        yield from kvctl_rows(sizes, nodes)
