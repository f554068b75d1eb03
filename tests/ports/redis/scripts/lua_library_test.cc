#include "ports/redis/scripts/lua_library.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "ports/redis/scripts/lua_script.h"
#include "ports/redis/scripts/lua_state.h"
#include "tests/base/support/fake_transport.h"

namespace ringkv {
namespace {

class LuaLibrary : public testing::Test, private ScriptCommands {
 protected:
  // The clock stands still, so only steps and memory can stop the script.
  ScriptEnd run(const std::string& source) { return run_lua_script({.source = source}, *this, clock_); }

  // The body's results or its error must be the same in the sandbox and with Lua's own libraries.
  void expect_as_in_lua(const std::string& body) {
    const std::string source = "local function body() " + body + R"( end
      local function show(...)
        local text = ''
        for i = 1, select('#', ...) do
          local value = select(i, ...)
          text = text .. type(value) .. ' ' .. tostring(value) .. ', '
        end
        return text
      end
      return show(pcall(body)))";
    const std::unique_ptr<lua_State, void (*)(lua_State*)> lua(luaL_newstate(), lua_close);
    luaL_openlibs(lua.get());
    ASSERT_EQ(luaL_loadbuffer(lua.get(), source.data(), source.size(), "@user_script"), 0) << body;
    ASSERT_EQ(lua_pcall(lua.get(), 0, 1, 0), 0) << body;
    size_t size = 0;
    const char* data = lua_tolstring(lua.get(), -1, &size);
    EXPECT_EQ(run(source).end.reply, "$" + std::to_string(size) + "\r\n" + std::string(data, size) + "\r\n")
        << body;
  }

  // The preparation must fit into the limits, and the call must then exceed the given one.
  void expect_stopped(const std::string& preparation, const std::string& call, const char* limit = "steps") {
    EXPECT_EQ(run(preparation + " return 1").end.reply, ":1\r\n") << preparation;
    const ProgramEnd end = run(preparation + " " + call + " return 1").end;
    EXPECT_TRUE(end.has_failed) << call;
    EXPECT_NE(end.reply.find(limit), std::string::npos) << call << ": " << end.reply;
  }

 private:
  Reply call(RespArguments, RespVersion) override { return {.encoded = "-ERR no commands here\r\n"}; }

  FakeClock clock_;
};

TEST_F(LuaLibrary, SearchesAsLuaDoes) {
  for (const std::string pattern :
       {"''", "'b'", "'ab'", "'^a'", "'^'", "'c$'", "'a*'", "'(a)(.)'", "'()b()'", "'.'", "'%f[%a]'", "'x'",
        "'a)'", "'\\0c'", "'\\0.'", "'['", "12", "nil"}) {
    const std::string given = "local s, p = 'aab.^a) 12 ab\\0c', " + pattern + " ";
    for (const char* start : {"nil", "0", "3", "-4", "-99", "16", "99"})
      for (const char* call : {"s:find(p, i)", "s:find(p, i, true)", "s:match(p, i)"})
        expect_as_in_lua(given + "local i = " + start + " return " + call);
    expect_as_in_lua(given +
                     "local r = '' for a, b in s:gmatch(p) do r = r .. a .. '/' .. (b or '') end return r");
    for (const char* replacement :
         {"''", "'<%0%1%%%x>'", "'%2'", "'%'", "7", "'-', 2", "'-', 0", "'-', -1",
          "{a = 1, b = false, [3] = 'p'}", "{a = {}}", "function(a, b) return b end", "string.upper", "true"})
      expect_as_in_lua(given + "return s:gsub(p, " + replacement + ")");
  }
}

TEST_F(LuaLibrary, OtherStringFunctionsAreLuas) {
  for (const std::string call :
       {"('ab'):rep(3), ('ab'):rep(-1), (''):rep(5)", "('ab'):rep()", "('aB'):upper(), ('aB'):lower()",
        "string.upper()", "('abc'):reverse(), ('abc'):len()",
        "('abc'):sub(-2), ('abc'):sub(2, 2^40), ('abc'):sub(3, 1)", "('abc'):sub()",
        "('abc'):byte(-2^40, 2^40)", "('abc'):byte()", "string.char(65, 0)", "string.char(256)",
        "('%5.2f %s %q'):format(1, 2, 'a\\n')", "('%d'):format('x')", "string.gfind('ab', '.')()",
        "('ab'):rep(9000):gsub('a', '%0%0')"})
    expect_as_in_lua("return " + call);
  EXPECT_EQ(run("return type(('').dump)").end.reply, "$3\r\nnil\r\n");
}

TEST_F(LuaLibrary, TableFunctionsAreLuas) {
  for (const std::string call : {"insert(t, 9)",
                                 "insert(t, 1, 9)",
                                 "insert(t, 6, 9)",
                                 "insert(t, -1, 9)",
                                 "insert(t, 2^31 - 1, 9)",
                                 "insert(t)",
                                 "insert(t, 1, 2, 3)",
                                 "insert(1, 2)",
                                 "remove(t)",
                                 "remove(t, 1)",
                                 "remove(t, 0)",
                                 "remove(t, 4)",
                                 "remove({})",
                                 "concat(t)",
                                 "concat(t, ', ', 2, 3)",
                                 "concat(t, '', 1, 2^31 - 1)",
                                 "concat({{}})",
                                 "sort(t)",
                                 "sort(t, 1)",
                                 "sort(t, function(a, b) return a > b end)",
                                 "sort({1, 'a'})",
                                 "sort({1, 2, 3, 4}, function() return true end)",
                                 "maxn({[7.5] = 1})",
                                 "getn(t)",
                                 "foreach(t, function(k, v) if v == 1 then return k end end)",
                                 "foreachi(t, function(i, v) t[i] = v * i end)",
                                 "foreach(t)"})
    expect_as_in_lua("local t = {3, 1, 2} local r = {table." + call +
                     "} return #r, r[1], t[-1], t[0], unpack(t, 1, 6)");
}

TEST_F(LuaLibrary, StopsSlowSearches) {
  const std::string given = "local s = ('a'):rep(100000) local p = ('a*'):rep(20) .. 'b'";
  for (const char* call : {"s:find(p)", "s:match(p)", "s:gmatch(p)()", "string.gfind(s, p)()",
                           "s:gsub(p, '')", "pcall(s.find, s, p)", "s:find('.-b')",
                           "s:find(s:sub(50000) .. 'b')", "s:find(s:sub(50000) .. 'b', 1, true)",
                           "s:gsub('', s)", "s:gsub('', ('%0'):rep(1000))", "s:gsub('.', {a = s})"})
    expect_stopped(given, call);
}

// Each loop has so few instructions that it would finish if the calls were free.
TEST_F(LuaLibrary, ChargesForLongStrings) {
  for (const std::string call : {"s:upper()", "s:lower()", "s:reverse()", "s:sub(2)", "s:rep(1)",
                                 "s:byte(1, 7000)", "('%s'):format(s)", "s:find('b')", "table.concat({s})",
                                 "table.concat({1, 2}, s)", "table.sort({s, s})"})
    expect_stopped("local s = ('a'):rep(100000)", "for i = 1, 1000 do " + call + " end");
  expect_stopped("", "string.rep('', 2^31 - 1)");
  expect_stopped("", "string.rep('ab', 2^31 - 1)");
}

TEST_F(LuaLibrary, ChargesForLongTables) {
  for (const std::string call : {"insert(t, 1, '')", "remove(t, 1)", "concat(t)", "sort(t)", "maxn(t)",
                                 "foreach(t, getmetatable)", "foreachi(t, getmetatable)"})
    expect_stopped("local t = {} for i = 1, 10000 do t[i] = '' end",
                   "for i = 1, 1000 do table." + call + " end");
  expect_stopped("", "table.insert({}, -2^31, 1)");
}

TEST_F(LuaLibrary, StopsWalksOverATableThatClaimsAHugeLength) {
  std::string given = "local t = {";
  for (int power = 0; power < 30; ++power) given += "[" + std::to_string(1 << power) + "] = 1, ";
  given += "} assert(#t == 2^29)";
  for (const std::string call :
       {"foreachi(t, getmetatable)", "sort(t, rawequal)", "sort(t, function() return false end)"})
    expect_stopped(given, "table." + call);
  // Moving the holes makes Lua rehash the table again and again.
  expect_stopped(given, "table.insert(t, 1, 1)", "memory");
  expect_stopped(given, "table.remove(t, 1)", "memory");
}

}  // namespace
}  // namespace ringkv
