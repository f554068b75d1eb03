#include "ports/redis/scripts/script_cache.h"

#include <gtest/gtest.h>

#include <cstddef>
#include <string>

namespace ringkv {
namespace {

std::string add_to_cache(ScriptCache& cache, const std::string& source) {
  cache.add(ScriptCache::digest_of(source), source);
  return ScriptCache::digest_of(source);
}

TEST(ScriptCache, FindsAScriptByItsDigestInEitherCase) {
  ScriptCache cache;
  EXPECT_EQ(add_to_cache(cache, "return 1"), "e0e1f9fabfc9d4800c877a703b823ac0578ff8db");

  const std::string* found = cache.find("E0E1F9FABFC9D4800C877A703B823AC0578FF8DB");
  EXPECT_TRUE(found != nullptr && *found == "return 1");
  EXPECT_EQ(cache.find("e0e1"), nullptr);
}

TEST(ScriptCache, DropsTheLeastRecentlyUsedScriptBeyondItsCount) {
  ScriptCache cache;
  for (size_t i = 0; i < ScriptCache::kScriptsMax; ++i) add_to_cache(cache, std::to_string(i));
  EXPECT_NE(cache.find(ScriptCache::digest_of("0")), nullptr);

  add_to_cache(cache, "one more");

  EXPECT_NE(cache.find(ScriptCache::digest_of("0")), nullptr);
  EXPECT_EQ(cache.find(ScriptCache::digest_of("1")), nullptr);
  EXPECT_NE(cache.find(ScriptCache::digest_of("2")), nullptr);
}

TEST(ScriptCache, DropsScriptsBeyondItsBytes) {
  ScriptCache cache;
  const std::string first = add_to_cache(cache, "a");
  const std::string second = add_to_cache(cache, "b");

  add_to_cache(cache, std::string(ScriptCache::kBytesMax - 1, 'c'));

  EXPECT_EQ(cache.find(first), nullptr);
  EXPECT_NE(cache.find(second), nullptr);
}

}  // namespace
}  // namespace ringkv
