#include "replication/replica/stamp_rules.h"

#include <gtest/gtest.h>

namespace ringkv {
namespace {

constexpr WallMicros kNow = 1'700'000'000'000'000;
constexpr WallMicros kHour = 3'600'000'000;

HybridTime time_stamped(Conflict conflict, HybridTime claimed) {
  StampPut put;
  put.conflict = conflict;
  put.context = CausalContext{.highest_time = claimed};
  return stamped_record(put, {}, Dot{{NodeId{1}, Boot{1}}, 1}, 0, kNow).context.highest_time;
}

TEST(StampRules, WhereTimeDecidesAWriteIsLaterThanItsContext) {
  EXPECT_GT(time_stamped(Conflict::kLastWriterWins, kNow + kHour), kNow + kHour);
}

// It would become the store's, and through rounds that of every stamp in the cluster.
TEST(StampRules, AmongSiblingsTheTimeThatAContextClaimsIsLeftOut) {
  EXPECT_LT(time_stamped(Conflict::kSiblings, kNow + kHour), kNow + kHour);
}

}  // namespace
}  // namespace ringkv
