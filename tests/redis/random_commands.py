"""Seeded random commands whose replies do not depend on when they run."""
import random
import time

INT64_MAX = 2**63 - 1
KEYS = [b"a", b"b", b"ab", b"user:1", b"user:2", b"[x]*", b"\x00\xff\r\n", "schlüssel".encode()]
NAMES = [b"f", b"g", b"ff", b"1", b"-7", b"", b"\x00\r\n\xfe", b"two words"]
NUMBERS = [0, 1, -1, 2, 7, -13, 1000, 2**31, INT64_MAX, INT64_MAX - 1, -INT64_MAX, -INT64_MAX - 1]
NOT_NUMBERS = [b"", b"x", b"1.5", b"+1", b"01", b"-0", b" 1", b"1 ", b"1e3", b"0x10", b"1\x00", 2**63, -2**63 - 1]
FLOATS = [b"0.1", b"-0.25", b"3.0e3", b"1e-17", b"-1e25", b".5", b"1.23456789012345678901", b"inf", b"nan", b"1e5000"]
PATTERNS = [b"*", b"a*", b"*b", b"?", b"??", b"user:[12]", b"user:[^1]", b"[a-f]*", b"[f-a]", b"\\[x\\]\\*", b"*\r*",
            b"f", b"**f**", b"[", b"[]", b"a\\", b"u*:?", b""]
# Any two expiry times are equal or about half of this apart, or more, so GT and LT never depend on the clock.
EXPIRY_STEP_S = 20_000


class RandomCommands:
    def __init__(self, seed, consistent=False):
        """With `consistent`, some of the commands need a consistent bucket."""
        self.consistent = consistent
        self.random = random.Random(seed)
        self.start_s = int(time.time())
        self.used_steps = set()

    def one_of(self, *choices):
        return self.random.choice(choices)

    def rarely(self, share=0.1):
        return self.random.random() < share

    def key(self):
        return self.one_of(*KEYS)

    def name(self):
        return self.one_of(*NAMES)

    def number(self):
        return self.one_of(*NOT_NUMBERS) if self.rarely() else self.one_of(*NUMBERS)

    def fraction(self):
        return self.number() if self.rarely(0.3) else self.one_of(*FLOATS)

    def count(self):
        """It asks for all entries or for none, so that chance has no effect."""
        return self.one_of(*NOT_NUMBERS) if self.rarely() else self.one_of(0, 1000, INT64_MAX, -INT64_MAX - 1)

    def value(self):
        if self.rarely(0.6):
            return self.number()
        return self.random.randbytes(self.one_of(0, 1, 5, 20, 100))

    def several(self, *makers):
        return [make() for _ in range(self.random.randint(1, 4)) for make in makers]

    def moment(self, per_second, absolute):
        """A time that is invalid, past, or hours away."""
        if self.rarely(0.2):
            huge = () if absolute and per_second == 1000 else (INT64_MAX, INT64_MAX - 1000)
            return self.one_of(0, -1, -10**6, -INT64_MAX - 1, *huge, self.one_of(*NOT_NUMBERS),
                               *([1000] if absolute else []))
        if absolute:
            return (self.start_s + self.one_of(0, 30_000, 60_000) * EXPIRY_STEP_S + EXPIRY_STEP_S // 2) * per_second
        while (steps := self.random.randint(1, 100_000)) in self.used_steps:
            pass
        self.used_steps.add(steps)
        return steps * EXPIRY_STEP_S * per_second

    def expiry_option(self):
        option = self.one_of("EX", "PX", "EXAT", "PXAT")
        return [option, self.moment(1000 if option[0] == "P" else 1, option.endswith("AT"))]

    def options(self, *flags):
        """Up to three flags and expiries, which may contradict each other."""
        return [word for _ in range(self.one_of(0, 0, 1, 1, 1, 2, 2, 3))
                for word in (self.expiry_option() if self.rarely(0.4) else [self.one_of(*flags)])]

    def expire(self, per_second, absolute):
        conditions = [self.one_of("NX", "XX", "GT", "LT", "gt", "no") for _ in range(self.one_of(0, 0, 1, 1, 2))]
        return [self.moment(per_second, absolute), *conditions]

    def page(self):
        """The count is so high that Redis also answers in one page."""
        return [0, *(["MATCH", self.one_of(*PATTERNS)] if self.rarely(0.6) else []), "COUNT", 1000]

    def on_key(self, key):
        makers = {
            "GET STRLEN GETDEL INCR DECR HGETALL HLEN HKEYS HVALS SMEMBERS SCARD TTL PTTL EXPIRETIME PEXPIRETIME "
            "PERSIST TYPE DEL UNLINK EXISTS TOUCH MGET": list,
            "SET SET SET": lambda: [self.value(), *self.options("NX", "XX", "GET", "KEEPTTL", "nx", "PERSIST")],
            "SETNX GETSET APPEND MSET": lambda: [self.value()],
            "SETEX": lambda: [self.moment(1, False), self.value()],
            "PSETEX": lambda: [self.moment(1000, False), self.value()],
            "GETEX": lambda: self.options("PERSIST", "persist", "KEEPTTL"),
            "GETRANGE": lambda: [self.number(), self.number()],
            "SETRANGE": lambda: [self.one_of(0, 0, 1, 7, 200, -1, 2**31, self.one_of(*NOT_NUMBERS)), self.value()],
            "SRANDMEMBER HRANDFIELD": lambda: [self.count(), *self.one_of([], [], ["WITHVALUES"])],
            "INCRBY DECRBY": lambda: [self.number()],
            "HSET HSET HMSET": lambda: self.several(self.name, self.value),
            "HSETNX": lambda: [self.name(), self.value()],
            "HINCRBY HINCRBY": lambda: [self.name(), self.number()],
            "HGET HEXISTS HSTRLEN SISMEMBER": lambda: [self.name()],
            "HMGET HDEL SADD SADD SADD SREM SMISMEMBER": lambda: self.several(self.name),
            "HSCAN SSCAN": self.page,
            "EXPIRE": lambda: self.expire(1, False),
            "PEXPIRE": lambda: self.expire(1000, False),
            "EXPIREAT": lambda: self.expire(1, True),
            "PEXPIREAT": lambda: self.expire(1000, True),
        }
        if self.consistent:
            makers |= {
                "INCRBYFLOAT INCRBYFLOAT": lambda: [self.fraction()],
                "HINCRBYFLOAT HINCRBYFLOAT": lambda: [self.name(), self.fraction()],
                "SPOP": lambda: [self.count()],
            }
        name, make = self.one_of(*((name, make) for names, make in makers.items() for name in names.split()))
        return [name, key, *make()]

    def on_several_keys(self):
        name = self.one_of("MGET", "MSET", "DEL", "UNLINK", "EXISTS", "TOUCH")
        if self.consistent and self.rarely(0.4):
            name = self.one_of("MSETNX", "RENAME", "RENAMENX")
        if name.startswith("RENAME"):
            return [name, self.key(), self.key()]
        return [name, *(self.several(self.key, self.value) if name.startswith("MSET") else self.several(self.key))]

    def on_connection(self):
        return self.one_of(["PING"], ["PING", self.value()], ["ECHO", self.value()], ["SELECT", 0], ["EXEC"],
                           ["DISCARD"], ["CLIENT", "SETNAME", self.name()], ["CLIENT", "GETNAME"],
                           ["FUNCTION", "FLUSH"], ["CONFIG", "GET", "databases"], ["NOSUCH", self.name(), self.key()])

    def walk(self):
        if self.rarely():
            return [[self.one_of("FLUSHDB", "FLUSHALL"), *self.one_of([], ["SYNC"], ["ASYNC"], ["soon"])]]
        of_type = ["TYPE", self.one_of("string", "hash", "SET", "list")] if self.rarely(0.5) else []
        # Redis counts an expired key until something touches it.
        return self.one_of([["EXISTS", *KEYS], ["DBSIZE"]], [["KEYS", self.one_of(*PATTERNS)]],
                           [["SCAN", *self.page(), *of_type]])

    def distorted(self, command):
        """Sometimes changes the case of the name or the number of arguments."""
        name, *arguments = command
        if name == "SELECT":
            return command  # After a failed one, ringkv differs from Redis on purpose.
        # Without their count, these three would choose by chance.
        if self.rarely(0.03) and name not in ("SRANDMEMBER", "HRANDFIELD", "SPOP"):
            arguments = self.one_of([], arguments[:1], [*arguments, b"b"])
        return [self.one_of(name.lower(), name.title()) if self.rarely() else name, *arguments]

    def transaction(self):
        keys = self.several(self.key) if self.rarely(0.3) else [self.key()]
        queued = [self.distorted(self.on_key(self.one_of(*keys))) for _ in range(self.random.randint(0, 8))]
        if self.rarely(0.2):
            extra = self.one_of(["MULTI"], ["PING"], ["ECHO", "x"], ["NOSUCH"], self.on_several_keys())
            queued.insert(self.random.randint(0, len(queued)), extra)
        return [["MULTI"], *queued, ["DISCARD" if self.rarely() else "EXEC"]]

    def step(self):
        """One command, or a few that belong together."""
        return self.random.choices([
            lambda: [self.distorted(self.on_key(self.key()))],
            lambda: [self.distorted(self.on_several_keys())],
            lambda: [self.distorted(self.on_connection())],
            lambda: [["RENAME", self.key(), self.key()]],
            self.transaction,
            self.walk,
        ], weights=[80, 6, 3, 2, 7, 2])[0]()

    def batches(self, count):
        """Yields pipelines of various lengths, with at least `count` commands in all."""
        while count > 0:
            batch = [command for _ in range(self.one_of(1, 10, 100)) for command in self.step()]
            count -= len(batch)
            yield batch
