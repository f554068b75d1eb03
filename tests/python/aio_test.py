"""ringkv.aio on a peer and on a client. tests/clients has the faults of a cluster."""
import asyncio
import gc
import graphlib
import inspect
import os
import re
import unittest
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

from support import ROOT, WAIT_S, TestCase, ringkv, wait_until, waits_at

from ringkv import Code, Operation, aio

SHOP = {"bucket": "shop", "timeout": WAIT_S}


class OnPeer(TestCase, unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self):
        loop, self.unhandled = asyncio.get_running_loop(), []
        loop.set_debug(False)
        loop.set_exception_handler(lambda _, context: self.unhandled.append(context))
        self.peer = self.db = await self.enterAsyncContext(await aio.open(
            self.folder / "data", bootstrap=True, replicas=1, partitions=16, client_address="127.0.0.1:0"))
        await self.db.create_bucket("shop", conflict="consistent", separator="/")

    async def asyncTearDown(self):
        await self.db.close()
        gc.collect()
        self.assertEqual((self.unhandled, asyncio.all_tasks()), ([], {asyncio.current_task()}))

    async def await_waits(self, count):
        await asyncio.to_thread(wait_until, lambda: waits_at(self.peer.client_address) == count, f"{count} waits")

    async def values(self, key):
        return (await self.db.get(key, **SHOP)).values

    async def test_batches_and_scans_keep_their_order(self):
        keys = [b"a/%02d" % number for number in range(40)]
        *_, refused = await self.db.put_many([*((key, key) for key in keys), ("", b"")], **SHOP)
        self.assertIs(refused.code, Code.INVALID_ARGUMENT)
        self.assertEqual([read.values[0] for read in await self.db.get_many(keys, **SHOP)], keys)
        await self.db.delete(keys.pop(), **SHOP)
        self.assertEqual([await self.db.exists(key, **SHOP) for key in ("a/38", "a/39")], [True, False])
        for options in ({}, {"follow": True, "wait": 0}, {"follow": True, "wait": 0.01}):
            self.assertEqual([entry.key async for entry in self.db.scan("a/", page_size=7, **options, **SHOP)], keys)

    async def test_concurrent_writes_of_a_key_are_applied_in_the_order_of_their_start(self):
        receipts = await asyncio.gather(*(self.db.put("a", b"%d" % number, **SHOP) for number in range(20)))
        self.assertEqual(receipts, sorted(receipts, key=lambda receipt: receipt.revision))
        self.assertEqual(await self.values("a"), [b"19"])

    async def test_a_batch_outlasts_overload_but_stops_a_key_after_an_unknown_outcome(self):
        put, faults = self.db.put, {b"a1": ringkv.UnknownOutcomeError(Code.UNKNOWN_OUTCOME, "lost"),
                                    b"b1": ringkv.FailedError(Code.OVERLOADED, "busy")}

        async def faulty_put(key, value, **options):
            if value in faults:
                raise faults.pop(value)
            return await put(key, value, **options)

        with mock.patch.object(self.db, "put", faulty_put):
            results = await self.db.put_many([(value[:1], value) for value in (b"a1", b"b1", b"a2", b"b2")], **SHOP)
        self.assertEqual([getattr(result, "code", None) for result in results],
                         [Code.UNKNOWN_OUTCOME, None, Code.UNAVAILABLE, None])
        self.assertEqual([await self.values(key) for key in "ab"], [[], [b"b2"]])

    async def test_competing_modifies_and_transactions_lose_nothing(self):
        async def append(values):
            return b"".join(values) + b"x"

        async def append_to_both(tx):
            for key, read in zip("ab", await asyncio.gather(tx.get("a"), tx.get("b"))):
                tx.put(key, await append(read.values))

        await asyncio.gather(*(self.db.modify("a", append, **SHOP) for _ in range(20)),
                             *(self.db.transact(append_to_both, **SHOP) for _ in range(4)))
        self.assertEqual([await self.values(key) for key in "ab"], [[b"x" * 24], [b"x" * 4]])

    async def test_a_transaction_merges_changes_and_drops_an_exception_from_stale_reads(self):
        async def change(tx):
            if not await tx.get("a"):
                await self.db.put("a", b"1", **SHOP)
                raise KeyError
            tx.put("a", b"5")
            self.assertEqual((await tx.get("a")).values, [b"5"])
            tx.update("a", [Operation.increment(2)])
            return tx

        ended = await self.db.transact(change, **SHOP)
        self.assertEqual(await self.values("a"), [b"7"])
        self.assertRaisesRegex(ValueError, "has ended", ended.delete, "a")

    async def test_feeds_and_mirrors_lose_nothing_in_a_cancellation(self):
        blocking = self.resources.enter_context(ringkv.connect(self.peer.client_address))
        mirror = await self.db.mirror("a/", **SHOP)
        watch, scan = self.db.watch("a/1", **SHOP), self.db.scan("a/", follow=True, **SHOP)
        await anext(watch)
        tasks = [asyncio.create_task(call) for call in (anext(watch), anext(scan), mirror.changes())]
        await self.await_waits(3)
        blocking.put("a/1", b"new", **SHOP)  # The loop stands still, so the answers stay in the queue.
        wait_until(lambda: "a/1" in mirror, "the mirror has the key")
        for task in tasks:
            task.cancel()
        await asyncio.wait(tasks)
        self.assertEqual([(await anext(feed)).values for feed in (watch, scan)], [[b"new"]] * 2)
        self.assertEqual((await mirror.changes(WAIT_S), await mirror.changes(0)), ({b"a/1"}, set()))

    async def test_waits_hold_no_thread_and_end_at_the_node(self):
        feeds = [self.db.scan("a/", follow=True, **SHOP) for _ in range(50)]
        async with self.db.lock("job", **SHOP):
            threads = len(os.listdir("/proc/self/task"))
            scans = asyncio.gather(*(anext(feed, None) for feed in feeds))
            locks = [asyncio.create_task(self.db.lock("job", **SHOP).acquire()) for _ in range(50)]
            await self.await_waits(100)
            self.assertLess(len(os.listdir("/proc/self/task")), threads + 10)
            for feed, lock in zip(feeds, locks):
                await feed.close()
                lock.cancel()
            self.assertEqual(await scans, [None] * 50)
            await asyncio.wait(locks)
            await self.await_waits(0)

    @mock.patch("ringkv.aio._lock._CLEANUP_WAIT_SECONDS", WAIT_S)
    async def test_an_acquisition_that_is_cancelled_at_any_step_leaves_no_key(self):
        lock = self.db.lock("job", **SHOP)
        for steps in range(20):
            task = asyncio.create_task(lock.acquire())
            for _ in range(steps):
                await (self.db.get("other") if steps % 2 else asyncio.sleep(0))
            if not task.cancel():
                await lock.release()
            await asyncio.wait([task])
            self.assertEqual((lock.held, await self.values("job")), (False, []))

    async def acquire_with_a_held_write(self, lock):
        """Returns the task, and a future that gives the write its answer. The write has been applied."""
        put, written, answer = self.db.put, asyncio.Event(), asyncio.Future()

        async def held_put(*arguments, **options):
            receipt = await put(*arguments, **options)
            written.set()
            await answer
            return receipt

        with mock.patch.object(self.db, "put", held_put):
            task = asyncio.create_task(lock.acquire())
            await written.wait()
        return task, answer

    @mock.patch("ringkv.aio._lock._CLEANUP_WAIT_SECONDS", 0)
    async def test_a_cancelled_acquisition_is_released_in_the_background_through_a_failure(self):
        lock, delete = self.db.lock("job", lease=3600, **SHOP), self.db.delete
        task, answer = await self.acquire_with_a_held_write(lock)

        async def fail_once(*_, **__):
            self.db.delete = delete
            raise ringkv.FailedError(Code.UNAVAILABLE, "no majority")

        self.db.delete = fail_once
        task.cancel()
        ended, _ = await asyncio.wait([task], timeout=WAIT_S)
        answer.set_result(None)
        async with self.db.lock("job", wait=WAIT_S, **SHOP):
            self.assertEqual(ended, {task})

    async def test_an_interrupted_acquisition_with_an_unknown_write_is_unknown(self):
        lock = self.db.lock("job", **SHOP)
        for interrupt in (lock.release, self.db.close):
            task, answer = await self.acquire_with_a_held_write(lock)
            answer.set_exception(ringkv.UnknownOutcomeError(Code.UNKNOWN_OUTCOME, "lost"))
            await interrupt()
            with self.assertRaises(ringkv.UnknownOutcomeError):
                await task

    async def test_a_cancelled_wait_for_the_cluster_frees_its_thread(self):
        asyncio.get_running_loop().set_default_executor(ThreadPoolExecutor(1))
        for wait in (self.db.wait_until_joined, self.db.wait_until_converged, self.db.wait_until_hints_drained):
            with self.assertRaises(asyncio.TimeoutError):
                await asyncio.wait_for(wait(members=2, timeout=2 * WAIT_S), 0.02)
            await asyncio.wait_for(self.db.sites(), WAIT_S)

    async def test_a_lock_is_lost_with_its_key(self):
        with self.assertRaises(ringkv.LockLostError):
            async with self.db.lock("job", lease=2, **SHOP) as lock:
                await self.db.put("job", b"other", **SHOP)
                self.assertTrue(await lock.wait_lost())
        self.assertEqual(await self.values("job"), [b"other"])
        with self.assert_fails(Code.INVALID_ARGUMENT, "consistent"):
            await self.db.lock("job").acquire()

    async def test_closing_leaves_no_write_of_a_busy_task_unknown(self):
        async def write(key):
            while True:
                await self.db.increment(key, **SHOP)

        writers = asyncio.gather(*(write(str(number)) for number in range(30)), return_exceptions=True)
        await self.db.put("a", b"1", **SHOP)
        await self.db.close()
        self.assertEqual({error.code for error in await writers}, {Code.CLOSED})

    async def test_closing_finishes_writes_and_ends_waits(self):
        mirror, lock = await self.db.mirror("a/", **SHOP), self.db.lock("job", **SHOP)
        await lock.acquire()
        waits = [asyncio.create_task(call) for call in (
            mirror.changes(), anext(self.db.scan("a/", follow=True, **SHOP)), self.db.lock("job", **SHOP).acquire())]
        await self.await_waits(3)
        receipt, _ = await asyncio.gather(self.db.put("b", b"1", **SHOP), self.db.close())
        self.assertFalse(lock.held)
        for call in (*waits, self.db.get("b"), mirror.changes(), lock.acquire()):
            with self.assert_fails(Code.CLOSED):
                await call
        with self.assertRaises(ringkv.UnknownOutcomeError):
            await self.db.put("b", b"1", operation_id=receipt.operation_id, **SHOP)
        with self.assertRaisesRegex(RuntimeError, "event loop that has opened it"):
            await asyncio.to_thread(asyncio.run, self.db.get("b"))


class OnClient(OnPeer):
    async def asyncSetUp(self):
        await super().asyncSetUp()
        self.db = await aio.connect(self.peer.client_address)


class Interface(unittest.TestCase):
    def test_the_modules_have_no_circular_imports(self):
        graphlib.TopologicalSorter({path.stem: re.findall(r"from \.(\w+) import", path.read_text())
                                    for path in (ROOT / "python/ringkv/aio").glob("*.py")}).prepare()

    def test_the_calls_and_their_defaults_are_those_of_the_blocking_module(self):
        def calls_of(kind):
            return {name: [(each.name, each.kind, each.default) for each in inspect.signature(call).parameters.values()]
                    for name, call in inspect.getmembers(kind, inspect.isfunction)
                    if not name.startswith("_") and name != "as_dict"}  # A mapping's operators can't be awaited.

        for name in ("Store", "Feed", "Lock", "Mirror", "Transaction"):
            self.assertEqual(calls_of(getattr(aio, name)), calls_of(getattr(ringkv, name)))


if __name__ == "__main__":
    unittest.main()
