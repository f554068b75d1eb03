"""Prints the calls a second of ringkv.aio, or of HTTP on asyncio's streams. bench.py describes the arguments."""
import asyncio
import contextlib
import os
import re
import sys
import time

import ringkv.aio

WAY, METHOD, CALLERS, SECONDS = sys.argv[1:]
VALUE = b"v" * 100 if METHOD == "PUT" else b""


async def plain(key):
    host = os.environ["RINGKV_URL"].removeprefix("http://")
    reader, writer = await asyncio.open_connection(*host.split(":"))
    request = f"{METHOD} /v1/kv/{key} HTTP/1.1\r\nHost: {host}\r\nContent-Length: {len(VALUE)}\r\n\r\n".encode() + VALUE
    with contextlib.closing(writer):
        while True:
            writer.write(request)
            head = await reader.readuntil(b"\r\n\r\n")
            assert head.startswith(b"HTTP/1.1 200"), head
            yield await reader.readexactly(int(re.search(rb"(?i)content-length: (\d+)", head)[1]))


async def client(db, key):
    while True:
        yield await (db.put(key, VALUE) if METHOD == "PUT" else db.get(key))


async def rate(db):
    async def count(key):
        calls = 0
        async for _ in plain(key) if WAY == "plain" else client(db, key):
            calls += 1
            if time.monotonic() - start >= float(SECONDS):
                return calls

    start = time.monotonic()
    counts = await asyncio.gather(*(count(f"key-{caller}") for caller in range(int(CALLERS))))
    return sum(counts) / (time.monotonic() - start)


async def main():
    async with await ringkv.aio.connect(os.environ["RINGKV_NODE"]) as db:
        await rate(db)
        print(await rate(db))


asyncio.run(main())
