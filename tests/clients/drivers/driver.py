"""The driver for ringkv.aio. ../README.md has its protocol."""
import asyncio
import json
import pathlib
import sys

import ringkv
import ringkv.aio

CONVERSIONS = {**dict.fromkeys("key value prefix start until context field member".split(), bytes.fromhex),
               "if_revision": int, "amount": int,
               "equal": lambda values: [index_value_of(value) for value in values],
               "indexes": lambda indexes: {index["name"]: index.get("fields") for index in indexes},
               "keys": lambda keys: [bytes.fromhex(key) for key in keys],
               "items": lambda items: [(bytes.fromhex(each["key"]), bytes.fromhex(each["value"])) for each in items],
               "operations": lambda operations: [operation_of(**arguments_of(each)) for each in operations],
               "entries": lambda entries: [entry_of(**arguments_of(each)) for each in entries]}


def arguments_of(request):
    return {name.removesuffix("_ms"): value / 1000 if name.endswith("_ms") else
            CONVERSIONS[name](value) if name in CONVERSIONS else value
            for name, value in request.items() if value is not None}


def index_value_of(value):
    return int(value["integer"]) if isinstance(value, dict) else value


def operation_of(op, **given):
    make = getattr(ringkv.Operation, op)
    if op == "set":
        return make(**given)
    if op == "hash_set":
        return make({given["field"]: given["value"]})
    if op in ("at_least", "at_most"):
        return make(given["amount"], given.get("field"))
    return make(*(given[name] for name in ("field", "member", "value", "amount", "ttl") if name in given))


def entry_of(op, **given):
    return getattr(ringkv, op.title())(**given)


def json_of(value):
    if isinstance(value, ringkv.Error):
        return {"error": error_of(value)}
    if isinstance(value, bytes):
        return value.hex()
    if isinstance(value, (list, set, frozenset)):
        return [json_of(each) for each in (value if isinstance(value, list) else sorted(value))]
    if isinstance(value, dict):
        return {json_of(name): json_of(each) for name, each in value.items()}
    if isinstance(value, ringkv.UpdateResult):
        return {"revision": str(value.revision), "numbers": [str(number) for number in value.numbers]}
    if isinstance(value, (ringkv.GetResult, ringkv.ScanEntry, ringkv.Receipt)):
        fields = {**vars(value), "revision": str(value.revision)}
        if expires_at := fields.pop("expires_at", None):
            fields["expires_at_ms"] = round(expires_at.timestamp() * 1000)
        return json_of(fields)
    return value


def error_of(error):
    if isinstance(error, ringkv.Error):
        return {"code": error.code.name, "message": error.message, "index": error.index,
                "outcome": "unknown" if isinstance(error, ringkv.UnknownOutcomeError) else "failed",
                "reason": error.reason and error.reason.name,
                **{name: str(getattr(error, name)) for name in ("operation_id", "revision") if hasattr(error, name)}}
    code = "INVALID_ARGUMENT" if isinstance(error, (TypeError, ValueError)) else "FOREIGN"
    return {"code": code, "outcome": "failed", "message": repr(error)}


class Calls:
    """A call without a method here goes to the store as it is."""

    def __init__(self):
        self.db, self.handles, self.requests, self.run_count = None, {}, {}, 0

    async def run(self, call, cancel_ms=None, **request):
        if cancel_ms is not None:
            asyncio.get_running_loop().call_later(cancel_ms / 1000, asyncio.current_task().cancel)
        return json_of(await (getattr(self, call, None) or getattr(self.db, call))(**arguments_of(request)))

    async def connect(self, addresses, token=None, ca_file=None, route=True, **_):
        self.db = await ringkv.aio.connect(addresses, token=token, route=route,
                                           ca_pem=ca_file and pathlib.Path(ca_file).read_text())

    async def close(self, **_):
        if self.db:
            await self.db.close()

    async def create_bucket(self, ordered_by=None, bucket=None, **options):
        await self.db.create_bucket(separator=ordered_by, **options)

    async def update_bucket(self, bucket=None, **options):
        await self.db.change_bucket(**options)

    async def drop_bucket(self, bucket=None, **options):
        await self.db.drop_bucket(**options)

    async def get(self, names=None, **options):
        return await self.db.get(entries=names and [bytes.fromhex(name) for name in names], **options)

    async def increment(self, **options):
        return str(await self.db.increment(**options))

    async def update(self, **options):
        return json_of(await self.db.update(**options))["numbers"]

    async def modify(self, key, value=b"", action=None, **options):
        def change(values):
            self.run_count += 1
            if action == "throw":
                raise RuntimeError("the function has failed")
            return ringkv.Action(action) if action else b"".join(values) + value
        return await self.db.modify(key, change, **options)

    async def transact(self, keys, value=b"", action=None, **options):
        async def change(tx):
            self.run_count += 1
            for key in keys:
                read = await tx.get(key)
                if action == "delete":
                    tx.delete(key)
                elif action != "keep":
                    tx.put(key, b"".join(read.values) + value)
            if action == "throw":
                raise RuntimeError("the function has failed")
        await self.db.transact(change, **options)

    async def runs(self, **_):
        return self.run_count

    async def scan(self, start_value=None, until_value=None, **options):
        if "index" in options:
            options.update(start=index_value_of(start_value), until=index_value_of(until_value))
        return [entry async for entry in self.db.scan(**options)]

    async def watch(self, handle, **options):
        self.handles[handle] = self.db.watch(**options)

    async def follow(self, handle, **options):
        self.handles[handle] = self.db.scan(follow=True, **options)

    async def next(self, handle, **_):
        try:
            return await anext(self.handles[handle], None)
        except asyncio.CancelledError:
            await self.handles[handle].close()
            raise

    async def mirror(self, handle, **options):
        self.handles[handle] = await self.db.mirror(**options)

    async def entries(self, handle, **_):
        return list(self.handles[handle].values())

    async def changes(self, handle, **_):
        return await self.handles[handle].changes()

    async def lock(self, handle, **options):
        lock = self.db.lock(**options)
        await lock.acquire()
        self.handles[handle] = lock
        return str(lock.token)

    async def held(self, handle, **_):
        return self.handles[handle].held

    async def release(self, handle, **_):
        held = self.handles[handle]
        await (held.release() if isinstance(held, ringkv.aio.Lock) else held.close())

    async def cancel(self, request, **_):
        if request in self.requests:
            self.requests[request].cancel()

    async def tasks(self, **_):
        return len(asyncio.all_tasks())


async def answer(calls, number, request):
    try:
        outcome = {"result": await calls.run(**request)}
    except asyncio.CancelledError:
        outcome = {"error": {"code": "CANCELLED", "message": "the task was cancelled"}}
    except Exception as error:
        outcome = {"error": error_of(error)}
    del calls.requests[number]
    print(json.dumps({"id": number, **outcome}), flush=True)


async def main():
    calls, lines = Calls(), asyncio.StreamReader(limit=64 << 20)
    await asyncio.get_running_loop().connect_read_pipe(lambda: asyncio.StreamReaderProtocol(lines), sys.stdin)
    async for line in lines:
        request = json.loads(line)
        number = request.pop("id")
        calls.requests[number] = asyncio.create_task(answer(calls, number, request))
    await asyncio.gather(*(asyncio.all_tasks() - {asyncio.current_task()}))


asyncio.run(main())
