#include "node/membership/gossiped_setting.h"

#include <gtest/gtest.h>

namespace ringkv {
namespace {

void tell(const GossipedSetting& speaker, GossipedSetting& listener) {
  listener.hear(speaker.value(), speaker.set_at());
}

TEST(GossipedSetting, TheLastOneSetHoldsEverywhere) {
  GossipedSetting one, other;
  EXPECT_EQ(one.value(), 0U);
  one.set(100, 1000);
  tell(one, other);
  EXPECT_EQ(other.value(), 100U);
  other.set(0, 2000);
  tell(other, one);
  EXPECT_EQ(one.value(), 0U) << "none is a setting too";
  tell(GossipedSetting(), other);
  EXPECT_EQ(other.set_at(), 2000U) << "who has never heard of one says nothing";
}

TEST(GossipedSetting, IsSetWhoeversClockIsBehind) {
  GossipedSetting ahead, behind;
  ahead.set(100, 9000);
  tell(ahead, behind);
  behind.set(7, 50);
  tell(behind, ahead);
  EXPECT_EQ(ahead.value(), 7U);
}

TEST(GossipedSetting, TwoSetAtOneMomentBecomeTheSameOne) {
  GossipedSetting one, other;
  one.set(100, 1000);
  other.set(200, 1000);
  const GossipedSetting first = one;
  tell(other, one);
  tell(first, other);
  EXPECT_EQ(one.value(), other.value());
}

}  // namespace
}  // namespace ringkv
