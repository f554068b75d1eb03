"""ringkv for asyncio. The results, entries, operations and exceptions are those of the module `ringkv`.

    async with await ringkv.aio.connect("10.0.0.1:7401") as db:
        await db.put("greeting", b"hello")

`open` and `connect` take the arguments of `ringkv.open` and `ringkv.connect`. They, closing and administration run on a
thread of the loop's default executor, and all but the waits go on there after a cancellation. No other call holds a
thread.
"""
from ._feeds import Feed
from ._lock import Lock
from ._mirror import Mirror
from ._store import Store, connect, open
from ._transact import Transaction

__all__ = ["Feed", "Lock", "Mirror", "Store", "Transaction", "connect", "open"]
