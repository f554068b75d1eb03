#include "client/api/calls/key_order.h"

#include <gtest/gtest.h>

#include "base/ring/token.h"

namespace ringkv {
namespace {

const KeyIdentity kA = identity_of("", "a");
const KeyIdentity kB = identity_of("", "b");

TEST(KeyOrder, OneWriteOfAKeyIsUnderWayAndTheOthersFollowInOrder) {
  KeyOrder<KeyIdentity> order;
  EXPECT_TRUE(order.enter(kA, 1));
  EXPECT_FALSE(order.enter(kA, 2));
  EXPECT_FALSE(order.enter(kA, 3));
  EXPECT_EQ(order.leave(kA), 2U);
  EXPECT_EQ(order.leave(kA), 3U);
  EXPECT_EQ(order.leave(kA), std::nullopt);
  EXPECT_EQ(order.keys(), 0U);
  EXPECT_TRUE(order.enter(kA, 4));
}

TEST(KeyOrder, KeysDontWaitForEachOther) {
  KeyOrder<KeyIdentity> order;
  EXPECT_TRUE(order.enter(kA, 1));
  EXPECT_TRUE(order.enter(kB, 2));
}

TEST(KeyOrder, OneThatGaveUpIsLeftOut) {
  KeyOrder<KeyIdentity> order;
  EXPECT_TRUE(order.enter(kA, 1));
  EXPECT_FALSE(order.enter(kA, 2));
  EXPECT_FALSE(order.enter(kA, 3));
  order.give_up(kA, 2);
  EXPECT_EQ(order.leave(kA), 3U);
}

}  // namespace
}  // namespace ringkv
