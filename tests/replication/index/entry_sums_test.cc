#include "replication/index/entry_sums.h"

#include <gtest/gtest.h>

#include "storage/record/storage_key.h"

namespace ringkv {
namespace {

constexpr Token kSharedToken = Token{5} << 52;

TokenSums sums_of(std::initializer_list<const char*> entries) {
  TokenSums sums;
  for (const char* entry : entries) sums.toggle(kSharedToken, entry);
  return sums;
}

// All keys have one token, as in a group of an ordered bucket.
EntryChange change_of(const std::string& key) { return {storage_key(kSharedToken, "queue", key), key}; }

TEST(EntrySums, DoubtOnlyTheRangeOfAMissingEntry) {
  EntrySums sums;

  sums.on_step(sums_of({"a", "b"}), "");
  sums.on_step(sums_of({"b"}), "");

  EXPECT_EQ(sums.doubted(), (TokenRanges{{kSharedToken, (Token{6} << 52) - 1}}));
}

TEST(EntrySums, FollowChangesOnBothSidesOfEachWalk) {
  EntrySums sums;

  sums.on_step(sums_of({"a", "b"}), change_of("m").storage_key);
  sums.on_committed(change_of("a"));  // It is removed.
  sums.on_committed(change_of("x"));  // It is added.
  sums.on_step(sums_of({"m", "x"}), "");
  sums.on_step(sums_of({"b"}), "m");
  sums.on_committed(change_of("c"));  // It is added.
  sums.on_committed(change_of("m"));  // It is removed.
  sums.on_step(sums_of({"x"}), "");

  EXPECT_EQ(sums.doubted(), TokenRanges());
}

}  // namespace
}  // namespace ringkv
