#include "replication/coordinator/scoped_operation.h"

#include <gtest/gtest.h>

#include "tests/replication/support/cluster_fixture.h"

namespace ringkv {
namespace {

// Of five nodes, two own no copy of a key, and forward its puts.
TEST(ScopedOperation, AnotherTokensPutWithTheSameIdIsNoRepetition) {
  for (uint64_t at = 1; at <= 5; ++at) {
    ClusterFixture cluster(5);
    ClientPut put{.key = "k", .change = PutValue{"first"}, .context = "", .operation = {7, 1}, .token = 11};
    ASSERT_TRUE(cluster.put(at, put).status.ok());
    put.change = PutValue{"repeated"};
    ASSERT_TRUE(cluster.put(at, put).status.ok());
    put.change = PutValue{"second"};
    put.token = 13;
    ASSERT_TRUE(cluster.put(at, put).status.ok());

    EXPECT_EQ(cluster.get(at, "k").values, (std::vector<std::string>{"first", "second"}));
  }
}

TEST(ScopedOperation, AStoredVersionConfirmsARepetitionOnlyForItsToken) {
  ClusterFixture cluster(3);
  ClientPut put{.key = "k", .change = PutValue{"v"}, .operation = {7, 1}, .token = 11};
  ASSERT_TRUE(cluster.put(1, put).status.ok());
  put.first_tried = Boot{0xDEAD};

  EXPECT_TRUE(cluster.put(2, put).status.ok());
  put.token = 13;
  EXPECT_EQ(cluster.put(2, put).status.code(), StatusCode::kUnknownOutcome);
}

}  // namespace
}  // namespace ringkv
