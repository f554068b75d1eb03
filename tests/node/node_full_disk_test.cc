// A node whose store can't be opened because its disk is full.
#include <gtest/gtest.h>

#include "node/node.h"
#include "tests/node/support/node_fixture.h"

namespace ringkv {
namespace {

TEST(NodeOnAFullDisk, AnswersOutOfSpaceUntilItsStoreOpensAgain) {
  NodeFixture fixture;
  ASSERT_TRUE(fixture.put("k", "v").ok());
  fixture.disk.fail(DiskCall::kWrite, 1, DiskError::kNoSpace);
  EXPECT_EQ(fixture.put("other", "v").code(), StatusCode::kUnknownOutcome);

  for (int second = 0; second < 3; ++second) {
    fixture.disk.fail(DiskCall::kWrite, 1, DiskError::kNoSpace);
    fixture.pass(std::chrono::seconds(1));
    const ClientReply refused = fixture.ask(ClientPut{.key = "k", .change = PutValue{"v2"}});
    EXPECT_EQ(refused.status.code(), StatusCode::kOutOfSpace);
    EXPECT_FALSE(refused.boot);
  }

  fixture.pass(std::chrono::seconds(1));
  EXPECT_EQ(fixture.get("k"), std::vector<std::string>{"v"});
}

TEST(NodeOnAFullDisk, FailsItsStartByNameUnlessItWasToldToWait) {
  NodeFixture fixture;
  fixture.kill();
  fixture.disk.fail(DiskCall::kWrite, 1, DiskError::kNoSpace);

  fixture.start();

  EXPECT_EQ(fixture.started.code(), StatusCode::kOutOfSpace);
}

}  // namespace
}  // namespace ringkv
