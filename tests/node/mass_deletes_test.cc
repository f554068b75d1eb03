#include <gtest/gtest.h>

#include <chrono>

#include "base/requests/admin_requests.h"
#include "base/text.h"
#include "tests/node/support/node_fixture.h"

namespace ringkv {
namespace {

// About seven pairs among the thousand keys of a sweeper's step share a promise slot.
TEST(MassDeletes, InAConsistentGroupAreErasedWithinSeconds) {
  constexpr int kKeys = 3000;
  NodeFixture fixture;
  ASSERT_EQ(fixture.ask(ClientCreateBucket{{.name = "q", .conflict = "consistent", .separator = "/"}}).status,
            Status());
  const auto write_all = [&fixture](const WriteChange& change) {
    for (int i = 0; i < kKeys; ++i)
      ASSERT_EQ(fixture.ask(ClientPut{.bucket = "q", .key = cat("g/", i), .change = change}).status,
                Status());
  };
  write_all(PutValue{"v"});
  fixture.pass(std::chrono::seconds(2));
  write_all(Delete());

  for (int tick = 0; tick < 300; ++tick) fixture.pass(kLoopTick);

  EXPECT_EQ(fixture.node->metrics().statistics().at("tombstones.erased"), kKeys);
}

}  // namespace
}  // namespace ringkv
