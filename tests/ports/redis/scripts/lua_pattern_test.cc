#include "ports/redis/scripts/lua_pattern.h"

#include <gtest/gtest.h>

#include <memory>
#include <random>
#include <string>
#include <vector>

#include "ports/redis/scripts/lua_state.h"

namespace ringkv {
namespace {

class LuaPattern : public testing::Test {
 protected:
  using Values = std::vector<std::string>;

  LuaPattern() { luaL_openlibs(lua_.get()); }

  // Gives the result or the error of Lua's own string.find for a match at exactly this position.
  Values expected(const std::string& subject, size_t position, const std::string& pattern) {
    lua_State* lua = lua_.get();
    lua_settop(lua, 0);
    lua_getglobal(lua, "string");
    lua_getfield(lua, 1, "find");
    lua_pushlstring(lua, subject.data(), subject.size());
    lua_pushlstring(lua, ("^" + pattern).data(), pattern.size() + 1);
    lua_pushinteger(lua, position + 1);
    lua_pcall(lua, 3, LUA_MULTRET, 0);
    Values values;
    for (int i = 2; i <= lua_gettop(lua) && !lua_isnil(lua, i); ++i) {
      size_t size = 0;
      const char* data = lua_tolstring(lua, i, &size);
      values.emplace_back(data, size);
    }
    return values;
  }

  static Values actual(const std::string& subject, size_t position, const std::string& pattern) {
    uint64_t steps = 1'000'000;
    const LuaMatch match = match_lua_pattern_at(subject, position, pattern, steps);
    if (match.outcome == LuaMatch::Outcome::kNotFound) return {};
    if (match.outcome == LuaMatch::Outcome::kOutOfSteps) return {"out of steps"};
    if (match.outcome == LuaMatch::Outcome::kBadPattern) return {match.error};
    Values values = {std::to_string(match.begin + 1), std::to_string(match.end)};
    for (size_t i = 0; i < match.capture_count; ++i) {
      const LuaCapture& capture = match.captures[i];
      values.push_back(capture.is_position ? std::to_string(capture.begin + 1)
                                           : subject.substr(capture.begin, capture.size));
    }
    return values;
  }

  // Returns the number of positions at which the pattern matches.
  size_t compare_everywhere(const std::string& subject, const std::string& pattern) {
    size_t matches = 0;
    for (size_t position = 0; position <= subject.size(); ++position) {
      const Values values = expected(subject, position, pattern);
      EXPECT_EQ(actual(subject, position, pattern), values)
          << testing::PrintToString(Values{subject, pattern}) << " at " << position;
      if (values.size() >= 2) ++matches;
    }
    return matches;
  }

  static std::string repeated(const std::string& text, size_t count) {
    std::string result;
    while (count-- > 0) result += text;
    return result;
  }

 private:
  std::unique_ptr<lua_State, void (*)(lua_State*)> lua_{luaL_newstate(), lua_close};
};

TEST_F(LuaPattern, EveryClassHasTheSameBytesAsInLua) {
  std::string bytes;
  for (int byte = 0; byte < 256; ++byte) bytes += static_cast<char>(byte);
  for (const char name : bytes) compare_everywhere(bytes, {'%', name});
  EXPECT_EQ(compare_everywhere(bytes, "[\x7f-\xf0]"), 0xf0U - 0x7f + 1);
}

TEST_F(LuaPattern, AgreesWithLuaOnChosenPatterns) {
  for (const char* pattern : {"",
                              "(%w+) = (%b())",
                              "%f[%w]%w+%f[%W]",
                              "%f[%z]",
                              "(['\"])(.-)%1",
                              "%b''",
                              "()a*()",
                              "()%1",
                              "((a)(.))%3",
                              "[]]",
                              "[^]]",
                              "[a-]",
                              "[%a-z]",
                              "[a-%%]",
                              "[]-a]",
                              "a$",
                              "$a",
                              "^",
                              "[",
                              "[^",
                              "[%",
                              "%",
                              "%b",
                              "%b(",
                              "%f",
                              "%fa",
                              "(",
                              ")",
                              "(%1)",
                              "%0"})
    compare_everywhere("key = (a(b)c) 'it' \"x'y\" ]-^$a% abb a", pattern);
  for (const size_t count : {kLuaCapturesMax, kLuaCapturesMax + 1})
    compare_everywhere("ab", repeated("(.?)", count));
}

TEST_F(LuaPattern, AgreesWithLuaOnRandomPatterns) {
  const Values pieces = {"a",  "b",    "a",    ".",    ".",     "*",      "+",    "-",      "?",
                         "(",  ")",    "()",   "(.)",  "%1",    "(a*)",   "(.-)", "%2",     "%a",
                         "%D", "%z",   "%",    "[ab]", "[^a]",  "[",      "]",    "[a-c1]", "^",
                         "$",  "%b()", "%bab", "%f",   "%f[a]", "%f[^b]", {'\0'}};
  const std::string letters("aaabb1()]-^%\0", 13);
  std::mt19937 random(58);
  size_t matches = 0;
  for (int round = 0; round < 30'000 && !HasFailure(); ++round) {
    std::string pattern;
    std::string subject;
    for (size_t left = 1 + random() % 7; left > 0; --left) pattern += pieces[random() % pieces.size()];
    for (size_t left = random() % 10; left > 0; --left) subject += letters[random() % letters.size()];
    matches += compare_everywhere(subject, pattern);
  }
  EXPECT_GT(matches, 5'000U);
}

TEST_F(LuaPattern, StopsWhenTheStepsAreUsedUp) {
  const Values stopped = {"out of steps"};
  const std::string many(100'000, 'a');
  EXPECT_EQ(actual(many.substr(0, 60), 0, repeated("a*", 30) + "b"), stopped);
  EXPECT_EQ(actual(many.substr(0, 60), 0, repeated("a?", 60) + "b"), stopped);
  EXPECT_EQ(actual(many, 0, ".-.-b"), stopped);
  EXPECT_EQ(actual(many, 0, ".-%bab"), stopped);
  EXPECT_EQ(actual(many, 0, "(a-)%1b"), stopped);
  EXPECT_EQ(actual(many, 0, "[" + std::string(10'000, 'b') + "a]*"), stopped);
  EXPECT_EQ(actual(many, 0, ".-%f[" + std::string(10'000, 'b') + "]"), stopped);
}

TEST_F(LuaPattern, LimitsTheDepthButNotTheLength) {
  const std::string many(10'000, 'a');
  EXPECT_EQ(actual(many, 0, repeated("a?", kLuaPatternDepthMax)), (Values{"1", "200"}));
  EXPECT_EQ(actual(many, 0, repeated("a?", kLuaPatternDepthMax + 1)), Values{"pattern too complex"});
  EXPECT_EQ(actual(many, 0, many), (Values{"1", "10000"}));
}

}  // namespace
}  // namespace ringkv
