"""Locks and rate limiters that send scripts work unchanged, through two nodes at once."""
import concurrent.futures
import contextlib
import json
import os
import subprocess
import unittest

import django.conf
import redis

from connections import Connection, RedisServer
from processes import DONE, LONG, NODE_MODULES, ROOT, WAIT_S, Cluster, wait_joined

PROGRAMS = ROOT / "tests/redis/clients"
HOUR_S = 3600
servers = contextlib.ExitStack()
cluster = None


def setUpModule():
    global cluster
    unittest.addModuleCleanup(servers.close)
    django.conf.settings.configure()
    cluster = servers.enter_context(Cluster(3, flags=("--partitions", "64", "--durability", "buffered"), resp=True))
    wait_joined(cluster["n1"])
    assert cluster["n1"].kvctl("bucket", "create", "db3", "--conflict", "consistent").returncode == DONE


def up_to(count):
    return list(range(1, count + 1))


def repeat_at_once(users, count, action):
    """Calls `action` `count` times in a row for each of `users`, for all users at once. Returns all results."""
    with concurrent.futures.ThreadPoolExecutor(len(users)) as pool:
        return [result for results in pool.map(lambda user: [action(user) for _ in range(count)], users)
                for result in results]


class Users:
    """The races have four users of one key, two at each of the two ports."""

    database = 0

    def ports(self):
        return [cluster[name].resp_port for name in ("n1", "n2")]

    def setUp(self):
        self.urls = [f"redis://127.0.0.1:{port}/{self.database}" for port in self.ports()]
        for port in self.ports():
            with Connection(port) as connection:
                self.assertEqual(connection.pipeline([["SELECT", self.database], ["FLUSHDB"], ["SCRIPT", "FLUSH"]]),
                                 ["OK"] * 3)
        self.clients = [redis.Redis.from_url(url, socket_timeout=WAIT_S) for url in self.urls]
        for client in self.clients:
            self.addCleanup(client.connection_pool.disconnect)

    def use_npm(self, library):
        answer = subprocess.run(["node", PROGRAMS / "script_clients.cjs", library, *self.urls], capture_output=True,
                                text=True, timeout=WAIT_S, env={**os.environ, "NODE_PATH": str(NODE_MODULES)})
        self.assertEqual((answer.returncode, answer.stdout), (0, "done\n"), answer.stderr)

    def use_php(self, function, count, users=4):
        """Calls a function of script_clients.php `count` times in each of `users` processes. Returns all results."""
        processes = []
        for port in (self.ports() * 2)[:users]:
            command = ["php", PROGRAMS / "script_clients.php", function, port, self.database, count]
            processes.append(self.enterContext(subprocess.Popen(
                list(map(str, command)), stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)))
            self.addCleanup(processes[-1].kill)
        self.assertEqual([process.stdout.readline() for process in processes], [b"ready\n"] * users)
        outputs = repeat_at_once(processes, 1, lambda process: process.communicate(timeout=WAIT_S)[0])
        self.assertEqual([process.returncode for process in processes], [0] * users, outputs)
        return [result for output in outputs for result in json.loads(output)]


class Locks(Users):
    def test_only_the_holder_of_a_lock_of_redis_py_extends_and_releases_it(self):
        mine, theirs = (client.lock("job", timeout=HOUR_S) for client in self.clients)

        def hours_left():
            return round(self.clients[1].ttl("job") / HOUR_S)

        self.assertEqual([mine.acquire(blocking=False), theirs.acquire(blocking=False)], [True, False])
        self.assertEqual([mine.extend(2 * HOUR_S), hours_left()], [True, 3])
        self.assertEqual([mine.extend(5 * HOUR_S, replace_ttl=True), hours_left()], [True, 5])
        self.assertEqual([mine.reacquire(), hours_left()], [True, 1])
        mine.release()
        self.assertTrue(theirs.acquire(blocking=False))

        self.clients[0].pexpire("job", 1)
        self.assertTrue(mine.acquire(blocking_timeout=WAIT_S))
        for too_late in lambda: theirs.extend(HOUR_S), theirs.reacquire, theirs.release:
            self.assertRaises(redis.exceptions.LockNotOwnedError, too_late)
        self.assertEqual([mine.owned(), hours_left()], [True, 1])

    def test_a_lock_of_redis_py_guards_a_read_and_a_write(self):
        def add_one(client):
            with client.lock("job", timeout=HOUR_S, sleep=0.02, blocking_timeout=WAIT_S):
                count = int(client.get("count") or 0) + 1
                client.set("count", count)
                return count

        self.assertCountEqual(repeat_at_once(self.clients * 2, 10, add_one), up_to(40))

    def test_redlock(self):
        self.use_npm("redlock")

    def test_the_cache_lock_of_laravel_guards_a_read_and_a_write(self):
        self.assertCountEqual(self.use_php("laravel_lock", 10), up_to(40))

    def test_locked_sessions_of_php_lose_no_change(self):
        self.assertCountEqual(self.use_php("locked_session", 10), up_to(40))
        self.assertEqual(self.clients[0].keys(), [b"PHPREDIS_SESSION:ada"])


class SeveralKeys(Users):
    def test_redlock_with_two_resources(self):
        self.use_npm("redlockOfTwo")

    def test_the_funnel_of_laravel_admits_exactly_its_limit(self):
        self.assertEqual(self.use_php("laravel_nested_funnel", 2, users=1), [2, 2])
        self.assertLessEqual(set(self.use_php("laravel_funnel", 5)), {1, 2})
        self.assertEqual(self.clients[0].keys(), [b"inside"])


class Counters(Users):
    def test_incr_of_django_redis_loses_no_increment(self):
        from django_redis.cache import RedisCache  # It needs Django's settings.
        caches = [RedisCache(url, {}) for url in self.urls]
        self.assertRaisesRegex(ValueError, "not found", caches[0].incr, "hits")
        caches[0].set("hits", 0, HOUR_S)
        self.assertCountEqual(repeat_at_once(caches * 2, 100, lambda cache: cache.incr("hits")), up_to(400))
        self.assertEqual([caches[1].get("hits"), caches[1].decr("hits", 150)], [400, 250])

    def test_rate_limiter_flexible(self):
        self.use_npm("rateLimiterFlexible")

    def test_rate_limit_redis(self):
        self.use_npm("rateLimitRedis")

    def test_the_rate_limiter_of_laravel_refuses_requests_beyond_its_limit(self):
        # The first hit comes alone. If first hits race, Laravel itself can set its counter back to 1.
        self.assertEqual(self.use_php("laravel_limiter", 1, users=1), [[1, False]])
        self.assertCountEqual(self.use_php("laravel_limiter", 14), [[hit, False] for hit in range(2, 58)])
        self.assertEqual(self.use_php("laravel_limiter", 3, users=1), [[58, False], [59, False], [60, True]])
        self.assertCountEqual(self.use_php("laravel_limiter", 10), [[hit, True] for hit in range(61, 101)])

    def test_the_throttle_of_laravel_allows_exactly_its_limit(self):
        # The first hit comes alone. Laravel resets its counter for a hit that was sent a second before the first one.
        self.assertEqual(self.use_php("laravel_throttle", 1, users=1), [True])
        self.assertCountEqual(self.use_php("laravel_throttle", 25), [True] * 59 + [False] * 41)


class LocksInAConsistentBucket(Locks, SeveralKeys, unittest.TestCase):
    database = 3


class CountersInTheDefaultBucket(Counters, unittest.TestCase):
    pass


@unittest.skipUnless(LONG, "for --long")
class LocksInTheDefaultBucket(Locks, unittest.TestCase):
    pass


@unittest.skipUnless(LONG, "for --long")
class CountersInAConsistentBucket(Counters, unittest.TestCase):
    database = 3


@unittest.skipUnless(LONG, "for --long")
class RealRedis(Locks, SeveralKeys, Counters, unittest.TestCase):
    """Shows that these tests expect what Redis does."""

    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(RedisServer())

    def ports(self):
        return [self.server.resp_port] * 2


if __name__ == "__main__":
    unittest.main()
