// tests/redis compares more patterns with redis-server.
#include "ports/redis/glob.h"

#include <gtest/gtest.h>

#include <string>
#include <string_view>

namespace ringkv {
namespace {

bool glob_matches(std::string_view pattern, std::string_view text) {
  return Glob::from(pattern)->matches(text);
}

TEST(Glob, MatchesStarsQuestionMarksClassesAndEscapes) {
  for (const char* pattern : {"*", "user:1", "user:1*", "*:?", "u**r*1", "user:[0-9]", "user:[9-0]",
                              "user:[^2]", "user:[21", "\\user:[\\]1]"})
    EXPECT_TRUE(glob_matches(pattern, "user:1")) << pattern;
  for (const char* pattern :
       {"", "user:", "user:1?", "User*", "*2", "user:[^1]", "user:[]", "user:\\?", "user:1\\", "*u*u*"})
    EXPECT_FALSE(glob_matches(pattern, "user:1")) << pattern;
}

TEST(Glob, TakesAnyBytes) {
  EXPECT_TRUE(glob_matches(std::string("?\0[\x80-\xff]", 7), std::string("\xff\0\xfe", 3)));
  EXPECT_TRUE(Glob().matches(""));
  EXPECT_TRUE(Glob().matches("\xff"));
}

TEST(Glob, TellsTheLiteralPrefix) {
  EXPECT_EQ(Glob::from("user:*:cart")->literal_prefix(), "user:");
  EXPECT_EQ(Glob::from("a\\*b[cd]")->literal_prefix(), "a*b");
  EXPECT_EQ(Glob::from("?a")->literal_prefix(), "");
}

TEST(Glob, CarriesAMatchFromOneWordOfBitsToTheNext) {
  for (const size_t length : {63U, 64U, 65U, 128U, 200U}) {
    const std::string pattern(length, '?');
    EXPECT_TRUE(glob_matches(pattern, std::string(length, 'a'))) << length;
    EXPECT_FALSE(glob_matches(pattern, std::string(length + 1, 'a'))) << length;
    EXPECT_TRUE(glob_matches(pattern + "*b", std::string(length + 5, 'a') + "b")) << length;
  }
}

// A matcher that backtracks would never finish this.
TEST(Glob, AnswersAPatternWithManyStars) {
  std::string pattern;
  for (int i = 0; i < 1000; ++i) pattern += "*a";
  EXPECT_FALSE(glob_matches(pattern + "b", std::string(10'000, 'a')));
  EXPECT_TRUE(glob_matches(pattern + "b", std::string(10'000, 'a') + "b"));
}

TEST(Glob, RefusesALongPattern) {
  EXPECT_TRUE(Glob::from(std::string(Glob::kPatternBytesMax, '?')).ok());
  EXPECT_EQ(Glob::from(std::string(Glob::kPatternBytesMax + 1, '?')).status().code(), StatusCode::kTooLarge);
}

}  // namespace
}  // namespace ringkv
