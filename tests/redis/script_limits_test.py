"""A script that exceeds a limit gets an error and writes nothing. Its node keeps serving, and stays a member."""
import signal
import time
import unittest

from connections import Connection, Error, encode, plain
from following import done
from processes import LONG, Cluster, Node, wait_joined, wait_until

ENDLESS = "while true do end"
LONG_TEXT = "local s = ('a'):rep(2^20) "
# On a slow machine, any of these scripts may run out of time before it reaches its own limit.
LIMIT = r"^ERR .*limit"


def call(connection, *command):
    """Repeats the command while earlier scripts have used up the node's share of time."""
    replies = []

    def is_taken():
        replies.append(connection.call(*command))
        return not (isinstance(replies[-1], Error) and replies[-1].startswith("OVERLOADED "))

    wait_until(is_taken, "the node to take a script")
    return replies[-1]


class Limits(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(3, ("--partitions", "64", "--durability", "buffered"), resp=True))
        wait_joined(cls.cluster["n1"])
        done(cls.cluster["n1"], "bucket", "create", "db3", "--conflict", "consistent")

    def setUp(self):
        self.connection = self.connect("n1")
        self.assertEqual(self.connection.call("SET", "k", "old"), "OK")

    def tearDown(self):
        self.cluster.wait_all_up()
        for name in self.cluster.nodes:
            self.assertEqual(call(self.connect(name), "EVAL", "return redis.call('GET', KEYS[1])", 1, "k"), b"old")

    def connect(self, name):
        return self.enterContext(Connection(self.cluster[name].resp_port))

    def expect_error(self, pattern, reply):
        self.assertIsInstance(reply, Error, str(reply)[:100])
        self.assertRegex(reply, pattern)

    def expect_stopped(self, *scripts, pattern=LIMIT):
        for script in scripts:
            with self.subTest(script[:100]):
                reply = call(self.connection, "EVAL", "redis.call('SET', KEYS[1], 'new') " + script, 1, "k")
                self.expect_error(pattern, reply)
                self.assertEqual(self.connection.call("GET", "k"), b"old")

    def test_endless_loops(self):
        self.expect_stopped(ENDLESS, "local function f() return f() end f()",
                            "while true do redis.call('GET', KEYS[1]) end",
                            "while true do redis.pcall('NOSUCH') end",
                            "table.sort({1, 2, 3}, function() while true do end end)")
        self.expect_error(LIMIT, call(self.connection, "EVAL", ENDLESS, 0))

    def test_a_script_cannot_catch_the_error_of_a_limit(self):
        loop = f"function() {ENDLESS} end"
        self.expect_stopped(f"pcall({loop}) return 1", f"return pcall({loop})", f"while true do pcall({loop}) end",
                            f"return xpcall({loop}, {loop})", "return pcall(string.rep, 'a', 2^30)",
                            "return pcall(function() local s = 'a' while true do s = s .. s end end)")

    def test_memory(self):
        self.expect_stopped("local s = 'a' while true do s = s .. s end",
                            LONG_TEXT + "local t = {} for i = 1, 1e4 do t[i] = s .. i end",
                            "local t while true do t = {t, {}, {}, {}} end",
                            "return #('a'):rep(2^31 - 1)", "return #('abc'):rep(1e9)",
                            "while true do local s = (''):rep(2^31 - 1) end",
                            LONG_TEXT + "return #s:gsub('.', s)",
                            LONG_TEXT + "local t = {} for i = 1, 1e4 do t[i] = s end return #table.concat(t)",
                            LONG_TEXT + "while true do redis.call('APPEND', KEYS[1], s) redis.call('GET', KEYS[1]) end",
                            LONG_TEXT + "local t = {} for i = 1, 7000 do t[i] = s end "
                                        "redis.call('SADD', KEYS[1], unpack(t))")

    def test_deep_recursion(self):
        self.expect_stopped("local function f() return 1 + f() end f()",
                            "local function f() return (('a'):gsub('a', f)) end f()",
                            "local t = setmetatable({}, {__index = function(t, k) return (t[k]) end}) return t.a",
                            "return " + "(" * 10_000 + "1" + ")" * 10_000, "return " + "{" * 10_000 + "}" * 10_000,
                            "return unpack({}, 1, 1e7)", "return unpack({}, -2^31, 2^31 - 1)",
                            pattern="^ERR .*(limit|stack overflow|too many)")

    def test_huge_and_cyclic_replies(self):
        self.expect_stopped(LONG_TEXT + "local t = {} for i = 1, 1000 do t[i] = s end return t",
                            "local t = {} t[1] = t return t", "local t = {} t.map = {[t] = t} return t",
                            "local t = {} for i = 1, 1e4 do t = {t} end return t",
                            "local t = {} for i = 1, 30 do t = {t, t, t} end return t")

    def test_patterns_that_backtrack(self):
        self.expect_stopped("return ('a'):rep(40):find(('a*'):rep(40) .. 'b')",
                            "return ('a'):rep(40):match(('a?'):rep(40) .. ('a'):rep(40))",
                            LONG_TEXT + "return s:gmatch('.-.-.-b')()", LONG_TEXT + "return s:gsub('a+b', '')",
                            LONG_TEXT + "return s:find(s:sub(2^19) .. 'b', 1, true)",
                            "return ('('):rep(2^20):find('%b()')")
        self.expect_stopped(LONG_TEXT + "return s:find(('a?'):rep(2^18))", pattern="^ERR .*(limit|too complex)")

    def test_single_instructions_and_calls_that_are_slow(self):
        zeros = "local s = ('\\0'):rep(2^20) "  # Lua compares such strings in one call of strcoll for each byte.
        self.expect_stopped(zeros + "local t = s .. 'a' while true do local less = s < t end",
                            "local s = ('1'):rep(2^20) while true do local n = s + 1 end",
                            LONG_TEXT + "while true do redis.sha1hex(s) end")

    def test_bytecode_is_refused(self):
        for command in ["EVAL", b"\x1bLuaQ\0", 0], ["EVAL", b"\x1bLuaQ\0", 1, "k"], ["SCRIPT", "LOAD", b"\x1bLuaQ\0"]:
            self.expect_error("^ERR Error compiling script", call(self.connection, *command))
        self.expect_stopped("return string.dump(function() end)", pattern="^ERR .*'dump'")

    def test_a_script_leaves_nothing_for_the_next_one(self):
        look = "return {type(rawget(_G, 'leaked')), type(string.leaked), type(redis.leaked), ('a'):upper(), #ARGV}"
        for key in (), ("k",):
            for script in ("leaked = 1", "rawset(_G, 'leaked', 1)", "string.leaked = 1", "rawset(redis, 'leaked', 1)",
                           "getmetatable('').__index = {}", "getmetatable('').__index.upper = nil", "ARGV[1] = 1"):
                replies = [call(self.connection, "EVAL", one, len(key), *key) for one in (script, look)]
                self.assertEqual(replies[1], [b"nil", b"nil", b"nil", b"A", 0], script)

    def test_a_script_has_at_most_64_kib(self):
        longest = "return 1".ljust(64 << 10)
        self.assertEqual(call(self.connection, "EVAL", longest, 1, "k"), 1)
        for command in ["EVAL", longest + " ", 1, "k"], ["SCRIPT", "LOAD", longest + " "]:
            self.expect_error("^ERR .*(65536|65,536|64 KiB)", call(self.connection, *command))

    def test_the_cache_forgets_old_scripts(self):
        for count, size in (4097, 0), (257, 64 << 10):  # one more than 4,096 scripts, and than 16 MiB
            scripts = [f"return {i}".ljust(size) for i in range(count)]
            oldest, second, *_ = [call(self.connection, "SCRIPT", "LOAD", script) for script in scripts]
            self.expect_error("^NOSCRIPT ", call(self.connection, "EVALSHA", oldest, 0))
            self.assertEqual(call(self.connection, "EVALSHA", second, 0), 1)

    def test_a_flood_of_endless_loops_from_several_connections(self):
        count = 100 if LONG else 10
        flooders = [self.connect(name) for name in [*self.cluster.nodes] * 3]
        for number, flooder in enumerate(flooders):
            self.assertEqual(flooder.call("SELECT", 3 if number < 3 else 0), "OK")
        for number, flooder in enumerate(flooders):
            keys = [[f"flood{i}"] if number < 6 else [] for i in range(count)]
            flooder.send(b"".join(encode("EVAL", ENDLESS, len(key), *key) for key in keys))
        for _ in range(count):
            self.assertEqual(self.connection.call("GET", "k"), b"old")
            for flooder in flooders:
                self.expect_error(LIMIT + "|^OVERLOADED ", plain(flooder.read()))

    def test_a_flood_of_endless_loops_in_one_transaction(self):
        replies = self.connection.pipeline([["MULTI"], *[["EVAL", ENDLESS, 0]] * 2000, ["EXEC"]])[-1]
        self.assertEqual(len(replies), 2000)
        for reply in replies:
            self.expect_error(LIMIT + "|^OVERLOADED ", reply)

    def test_a_transaction_whose_script_is_refused_for_load_writes_nothing(self):
        commands = [["MULTI"], ["SET", "k", "new"], *[["EVAL", ENDLESS, 1, "k"]] * 2000, ["EXEC"]]
        self.expect_error("^OVERLOADED ", self.connection.pipeline(commands)[-1])
        self.assertEqual(self.connection.call("GET", "k"), b"old")


class Pauses(unittest.TestCase):
    def test_a_frozen_node_finishes_its_script(self):
        count, replies = 20, set()
        with Node(resp=True) as node, Connection(node.resp_port) as connection:
            for _ in range(5):
                connection.send(encode("EVAL", "for i = 1, 9e5 do end return 1", 0) * count)
                time.sleep(0.01)
                node.freeze()
                time.sleep(0.4)
                node.process.send_signal(signal.SIGCONT)
                replies |= {plain(connection.read()) for _ in range(count)}
        self.assertEqual({reply for reply in replies if not str(reply).startswith("OVERLOADED ")}, {1})


if __name__ == "__main__":
    unittest.main()
