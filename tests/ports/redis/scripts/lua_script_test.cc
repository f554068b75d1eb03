// The expected replies and error texts are those of redis-server 7.0, except for the limits.
#include "ports/redis/scripts/lua_script.h"

#include <gtest/gtest.h>

#include <initializer_list>
#include <string>
#include <utility>
#include <vector>

namespace ringkv {
namespace {

class LuaScript : public testing::Test, public ScriptCommands, public Clock {
 protected:
  using Cases = std::initializer_list<std::pair<std::string, std::string>>;

  Reply call(RespArguments arguments, RespVersion version) override {
    calls_.push_back(std::move(arguments));
    call_version_ = version;
    return reply_;
  }
  Time now() const override { return now_ += tick_; }
  WallMicros wall_now() const override { return 0; }

  ScriptEnd run(const std::string& source) {
    ScriptRun script = run_;
    script.source = source;
    return run_lua_script(script, *this, *this);
  }

  void expect_replies(Cases cases) {
    for (const auto& [source, reply] : cases) {
      const ProgramEnd end = run(source).end;
      EXPECT_EQ(end.reply, reply) << source;
      EXPECT_FALSE(end.has_failed) << source;
    }
  }

  // The second of each pair is a part of the error's text.
  void expect_failures(Cases cases) {
    for (const auto& [source, text] : cases) {
      const ProgramEnd end = run(source).end;
      EXPECT_TRUE(end.has_failed) << source;
      EXPECT_TRUE(end.reply.starts_with('-')) << source;
      EXPECT_EQ(end.reply.find("\r\n"), end.reply.size() - 2) << source;
      EXPECT_NE(end.reply.find(text), std::string::npos) << source << " gave " << end.reply.substr(0, 200);
    }
  }

  ScriptRun run_;
  Reply reply_ = {.encoded = "+OK\r\n"};
  std::vector<RespArguments> calls_;
  RespVersion call_version_ = RespVersion::k2;
  mutable Time now_;
  Duration tick_{0};  // for each reading of the clock
};

TEST_F(LuaScript, ConvertsValuesForResp2) {
  expect_replies({
      {"", "$-1\r\n"},
      {"return {1, 3.9, -3.9, 'a', true, false, {}, nil, 1}",
       "*7\r\n:1\r\n:3\r\n:-3\r\n$1\r\na\r\n:1\r\n$-1\r\n*0\r\n"},
      {"return {1e30, 0/0}", "*2\r\n:-9223372036854775808\r\n:-9223372036854775808\r\n"},
      {"return {ok = 'a\\nb'}", "+a b\r\n"},
      {"return {err = 'a'}", "-a\r\n"},
      {"return redis.error_reply('a')", "-ERR a\r\n"},
      {"return redis.error_reply('-MY a\\r\\n')", "-MY a\r\n"},
      {"return redis.status_reply('a')", "+a\r\n"},
      {"return redis.status_reply()", "-ERR wrong number or type of arguments\r\n"},
      {"return {double = 3.1}", "$18\r\n3.1000000000000001\r\n"},
      {"return {map = {a = 1}}", "*2\r\n$1\r\na\r\n:1\r\n"},
      {"return {set = {a = 1}}", "*1\r\n$1\r\na\r\n"},
      {"return {big_number = '12'}", "$2\r\n12\r\n"},
      {"return {verbatim_string = {format = 'txt', string = 'a'}}", "$1\r\na\r\n"},
      {"redis.setresp(3) return {true, false}", "*2\r\n:1\r\n:0\r\n"},
      {"return function() end", "$-1\r\n"},
      {"return setmetatable({}, {__index = function() return 1 end})", "*0\r\n"},
  });
}

TEST_F(LuaScript, ConvertsValuesForResp3) {
  run_.version = RespVersion::k3;
  expect_replies({
      {"return {true, false}", "*2\r\n:1\r\n_\r\n"},
      {"redis.setresp(3) return {true, false}", "*2\r\n#t\r\n#f\r\n"},
      {"return {{double = 0.5}, {double = 1/0}}", "*2\r\n,0.5\r\n,inf\r\n"},
      {"return {map = {[2] = {set = {a = 1}}}}", "%1\r\n:2\r\n~1\r\n$1\r\na\r\n"},
      {"return {big_number = '12'}", "(12\r\n"},
      {"return {verbatim_string = {format = 'md', string = 'a'}}", "=5\r\nmd :a\r\n"},
  });
  expect_failures({{"return {big_number = '1\\r\\n+OK'}", "has a line break"}});
}

TEST_F(LuaScript, PassesKeysArgumentsAndNumbersToCommands) {
  const std::vector<std::string> keys = {"k"};
  const std::vector<std::string> arguments = {std::string("a\0b", 3)};
  run_.keys = keys;
  run_.arguments = arguments;
  expect_replies({{"return redis.call('set', KEYS[1], ARGV[1], 0.1, 1e15, 1e17)", "+OK\r\n"}});
  EXPECT_EQ(calls_, (std::vector<RespArguments>{
                        {"set", "k", arguments[0], "0.10000000000000001", "1000000000000000", "1e+17"}}));
}

TEST_F(LuaScript, ConvertsTheRepliesOfCommands) {
  reply_.encoded = "*5\r\n:-1\r\n$2\r\n\r\n\r\n$-1\r\n*-1\r\n*1\r\n+OK\r\n";
  expect_replies(
      {{"local r = redis.call('x') return #r == 5 and r[1] == -1 and r[2] == '\\r\\n' and "
        "r[3] == false and r[4] == false and r[5][1].ok == 'OK'",
        ":1\r\n"}});
  EXPECT_EQ(call_version_, RespVersion::k2);

  reply_.encoded = "*4\r\n%1\r\n$1\r\na\r\n:2\r\n~1\r\n$1\r\nb\r\n_\r\n=5\r\ntxt:c\r\n";
  expect_replies(
      {{"redis.setresp(3) local r = redis.call('x') return r[1].map.a == 2 and r[2].set.b and "
        "r[3] == nil and r[4].verbatim_string.string == 'c'",
        ":1\r\n"}});
  EXPECT_EQ(call_version_, RespVersion::k3);

  reply_.encoded = "$5\r\na\r\n";
  expect_failures({{"redis.call('x')", "a reply that scripts can't read"}});
}

TEST_F(LuaScript, FailsWithTheErrorOfACommandUnlessItCatchesIt) {
  reply_.encoded = "-WRONGTYPE no\r\n";
  expect_failures(
      {{"\nredis.call('x')", "-WRONGTYPE no script: "}, {"\nredis.call('x')", "@user_script:2."}});
  expect_replies({{"return redis.pcall('x')", "-WRONGTYPE no\r\n"},
                  {"return {pcall(redis.call, 'x')}", "*2\r\n$-1\r\n$12\r\nWRONGTYPE no\r\n"},
                  {"return {pcall(error, {7})}", "*2\r\n$-1\r\n*1\r\n:7\r\n"},
                  {"return {pcall(unpack, {7, 8})}", "*3\r\n:1\r\n:7\r\n:8\r\n"}});
}

TEST_F(LuaScript, ReportsErrorsInTheWordsOfRedis) {
  expect_failures({
      {"error('a')",
       "-ERR user_script:1: a script: 3f8862f632f58c3e896c8feb3d34ba65b6daf85e, on @user_script:1.\r\n"},
      {"error({err = 'MY a'})", "-MY a script: "},
      {"error()", "-ERR nil script: "},
      {"error({})", "-ERR unknown error script: "},
      {"error({err = ''})", "-ERR unknown error script: "},
      {"error('a\\r\\nb', 0)", "-ERR a  b script: "},
      {"return x", "-ERR user_script:1: Script attempted to access nonexistent global variable 'x' script: "},
      {"x = 1", "-ERR user_script:1: Attempt to modify a readonly table script: "},
      {"redis = 1", "Attempt to modify a readonly table"},
      {"redis.call()", "-ERR Please specify at least one argument for this redis lib call script: "},
      {"redis.call('get', {})", "-ERR Lua redis lib command arguments must be strings or integers script: "},
      {"redis.setresp(4)", "-ERR RESP version must be 2 or 3. script: "},
      {"redis.log(9, 'a')", "-ERR Invalid debug level. script: "},
      {"math.random(0)", "bad argument #1 to 'random' (interval is empty)"},
  });
  EXPECT_TRUE(calls_.empty());
  EXPECT_LT(run("error(string.rep('a', 100000))").end.reply.size(), 4200U);
}

TEST_F(LuaScript, OffersTheSmallFunctionsOfRedis) {
  expect_replies({{"return redis.sha1hex('')", "$40\r\nda39a3ee5e6b4b0d3255bfef95601890afd80709\r\n"},
                  {"redis.log(redis.LOG_WARNING, 'a') return redis.replicate_commands()", ":1\r\n"},
                  {"return tonumber('ff', 16) + tonumber('1')", ":256\r\n"},
                  {"return collectgarbage('count') > 0", ":1\r\n"}});
}

TEST_F(LuaScript, CompilesOnlySourceTextOfABoundedSize) {
  EXPECT_EQ(lua_compile_error("while true do end", *this), "");
  EXPECT_EQ(lua_compile_error(std::string(kScriptBytesMax, ' '), *this), "");
  EXPECT_EQ(lua_compile_error("return (", *this),
            "ERR Error compiling script (new function): user_script:1: unexpected symbol near '<eof>'");
  EXPECT_NE(lua_compile_error("\033Lua", *this).find("not bytecode"), std::string::npos);
  expect_failures({{"\033Lua", "not bytecode"},
                   {"#!lua\n\033Lua", "unexpected symbol"},
                   {std::string(kScriptBytesMax + 1, ' '), "limit of 65536 bytes"},
                   {"return " + std::string(60'000, '('), "too many syntax levels"}});
}

TEST_F(LuaScript, ReadsTheShebang) {
  expect_replies({{"#!lua\nreturn 1", ":1\r\n"}, {"#!lua flags=allow-oom,no-cluster\r\nreturn 1", ":1\r\n"}});
  expect_failures({{"#!lua\nerror('a')", "user_script:2: a"},
                   {"#!lua", "Invalid script shebang"},
                   {"#!js\n", "Unexpected engine in script shebang: #!js"},
                   {"#!lua name=x\n", "Unknown lua shebang option: name=x"},
                   {"#!lua flags=x\n", "Unexpected flag in script shebang: x"},
                   {"#!lua flags=no-writes\n", "no-writes is not supported"}});
}

TEST_F(LuaScript, HasNothingThatLeavesTheSandbox) {
  for (const std::string name :
       {"io", "os", "package", "require", "module", "debug", "load", "loadstring", "loadfile", "dofile",
        "getfenv", "setfenv", "print", "coroutine", "newproxy", "gcinfo"})
    expect_failures({{"return " + name, "nonexistent global variable '" + name + "'"}});
  expect_replies({{"return {type(string.dump), type(('').dump)}", "*2\r\n$3\r\nnil\r\n$3\r\nnil\r\n"},
                  {"return next(getmetatable(_G))", "$-1\r\n"}});
  expect_failures({{"setmetatable(_G, nil)", "protected metatable"}, {"collectgarbage('restart')", "only"}});
}

TEST_F(LuaScript, SharesNothingWithTheNextRun) {
  expect_replies({{"rawset(_G, 'x', 1) string.len = nil redis.call = nil", "$-1\r\n"},
                  {"return rawget(_G, 'x') or redis.call and ('abc'):len()", ":3\r\n"}});
}

TEST_F(LuaScript, DrawsRandomNumbersFromItsSeed) {
  const std::string draw = "return math.random(1e9)";
  const std::string first = run(draw).end.reply;
  const std::string seeded = run("math.randomseed(5) " + draw).end.reply;
  EXPECT_EQ(run(draw).end.reply, first);
  run_.seed = 1;
  EXPECT_NE(run(draw).end.reply, first);
  EXPECT_EQ(run("math.randomseed(5) " + draw).end.reply, seeded);
  expect_replies({{"local t = {} for i = 1, 200 do t[math.random(-1, 1) + 2] = 1 end return {t[0] or 0, #t}",
                   "*2\r\n:0\r\n:3\r\n"}});
}

TEST_F(LuaScript, CountsTheStepsOfInstructionsFunctionsAndCommands) {
  EXPECT_NEAR(static_cast<double>(run("for i = 1, 10000 do end").steps), 10'000, 100);
  EXPECT_EQ(run("while true do end").steps, run_.limits.steps);
  run_.limits.steps = 20'000;
  reply_.steps = 8'000;
  expect_failures({{"for i = 1, 5 do unpack({}, 1, 7000) end", "20000 steps"},
                   {"local s = string.rep('1', 8000) for i = 1, 50 do tonumber(s) end", "20000 steps"},
                   {"local s = string.rep('1', 8000) for i = 1, 50 do redis.sha1hex(s) end", "20000 steps"},
                   {"for i = 1, 9 do redis.pcall('x') end", "20000 steps"}});
  EXPECT_EQ(calls_.size(), 3U);
}

TEST_F(LuaScript, CannotCatchAnExceededLimit) {
  run_.limits = {.steps = 100'000, .memory_bytes = size_t{1} << 20};
  for (const auto& [work, limit] : Cases{{"while true do end", "100000 steps"},
                                         {"local s = 'a' while true do s = s .. s end", "bytes of memory"}}) {
    const std::string f = "local function f() " + work + " end ";
    expect_failures({{f + "f()", limit},
                     {f + "pcall(f) redis.call('x')", limit},
                     {f + "return pcall(pcall, f)", limit},
                     {f + "xpcall(f, function() redis.call('x') end)", limit},
                     {f + "xpcall(error, f) redis.call('x')", limit},
                     {f + "pcall(table.sort, {1, 2}, f) redis.call('x')", limit}});
  }
  EXPECT_TRUE(calls_.empty());
}

TEST_F(LuaScript, RunsNoCodeAfterItsEnd) {
  const std::string value =
      "local function f() redis.call('x') end local t = setmetatable({}, {__gc = f, __tostring = f, __index "
      "= f}) ";
  expect_replies({{value + "return t", "*0\r\n"}});
  expect_failures({{value + "error(t)", "unknown error"}});
  EXPECT_TRUE(calls_.empty());
}

TEST_F(LuaScript, CountsGarbageAndTheArgumentsOfCommandsAsMemory) {
  run_.limits.memory_bytes = size_t{1} << 20;
  expect_failures(
      {{"for i = 1, 50000 do local t = {} end", "1048576 bytes of memory"},
       {"local s, t = string.rep('a', 4000), {} for i = 1, 1000 do t[i] = s end redis.call(unpack(t))",
        "1048576 bytes of memory"}});
  EXPECT_TRUE(calls_.empty());
}

TEST_F(LuaScript, FailsCleanlyWhereverItsMemoryEnds) {
  const std::string source = "return {redis.call('x', 1), {map = {a = 'b'}}}";
  for (run_.limits.memory_bytes = 0; run(source).end.has_failed; run_.limits.memory_bytes += 64) {
    expect_failures({{source, "bytes of memory"}});
    ASSERT_LT(run_.limits.memory_bytes, 100'000U);
  }
  EXPECT_GT(run_.limits.memory_bytes, 0U);
}

TEST_F(LuaScript, EndsWhenItsTimeIsUsedUp) {
  tick_ = std::chrono::milliseconds(1);
  expect_failures({{"pcall(function() while true do end end)", "limit of 250 ms"}});
  // With long strings, it reads the clock after each instruction.
  const std::string loop = "for i = 1, 300 do end";
  expect_replies({{loop, "$-1\r\n"}});
  expect_failures({{"local s = 'a' for i = 1, 21 do s = s .. s end " + loop, "limit of 250 ms"}});
}

TEST_F(LuaScript, HasABoundedStack) {
  expect_failures({
      {"local function f() return 1 + f() end f()", "stack overflow"},
      {"return setmetatable({}, {__index = function(t, k) return t[k] end}).a", "C stack"},
      {"local function f() string.gsub('a', 'a', f) end f()", "C stack"},
      {"unpack({}, 1, 1e6)", "too many results to unpack"},
      {"unpack({}, -2147483648, 2147483647)", "too many results to unpack"},
  });
  expect_replies({{"local function f() error() end return (xpcall(f, f))", "$-1\r\n"},
                  {"return select('#', unpack({}, 2147483647, 2147483647))", ":1\r\n"}});
}

TEST_F(LuaScript, HasABoundedReply) {
  const std::string nested = "local t = {} for i = 2, depth do t = {t} end return t";
  EXPECT_FALSE(run("local depth = 100 " + nested).end.has_failed);
  expect_failures({{"local depth = 101 " + nested, "100 nested tables"},
                   {"local t = {} t[1] = t return t", "cyclic"},
                   {"local t = {} t.map = {[t] = t} return t", "cyclic"},
                   {"local t = {} for i = 1, 60 do t = {t, t} end return t", "steps"}});
  run_.limits.reply_bytes = 100;
  EXPECT_EQ(run("return string.rep('a', 93)").end.reply.size(), 100U);
  expect_failures({{"return string.rep('a', 94)", "100 bytes in a reply"},
                   {"return {err = string.rep('a', 200)}", "100 bytes in a reply"},
                   {"local t = {} for i = 1, 50 do t[i] = i end return t", "100 bytes in a reply"}});
}

TEST_F(LuaScript, ACompilationAloneHasTheTimeLimitToo) {
  tick_ = std::chrono::milliseconds(100);

  EXPECT_EQ(lua_compile_error(std::string(kScriptBytesMax, ' '), *this),
            "ERR the script exceeded its limit of 250 ms of time");
}

}  // namespace
}  // namespace ringkv
