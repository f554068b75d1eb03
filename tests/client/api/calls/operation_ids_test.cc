#include "client/api/calls/operation_ids.h"

#include <gtest/gtest.h>

namespace ringkv {
namespace {

TEST(OperationIds, CountUnderClientBitsThatAreNeverZero) {
  OperationIds ids(uint64_t{0});
  EXPECT_EQ(ids.next(), (OperationId{1, 1}));
  EXPECT_EQ(ids.next(), (OperationId{1, 2}));
}

TEST(OperationIds, DrawTheirBitsOnceAndOnlyWhenNeeded) {
  SeededRandom random(5);
  SeededRandom twin(5);
  OperationIds ids(random);
  EXPECT_EQ(random.next(), twin.next());

  const uint64_t client = twin.next() | 1;
  EXPECT_EQ(ids.next(), (OperationId{client, 1}));
  EXPECT_EQ(ids.next(), (OperationId{client, 2}));
  EXPECT_EQ(random.next(), twin.next());
}

}  // namespace
}  // namespace ringkv
