// A join that is cancelled while the joiner takes its partitions over.
#include <gtest/gtest.h>

#include <chrono>

#include "tests/simulation/support/scripted_nodes.h"

namespace ringkv::simulation {
namespace {

// The cancellation is accepted, but its proposer never hears of that. The joiner's own proposal completes it,
// so only the joiner learns that it is chosen. If the joiner told nobody, the members would wait ten minutes.
TEST(CancelledJoin, EndsAtOnceIfTheJoinerCompletesTheCancellation) {
  ScriptedNodes ring({.members = "123", .owners = "123", .bucket = {.name = "orders"}, .waiting = "4"});
  ring.begin_join();
  ring.mail.also_lost = of_type(FrameType::kAccepted);
  ASSERT_EQ(ring.ask_at('1', ClientCancelPlan{ring.ring_at('1').epoch()}).status.code(),
            StatusCode::kUnknownOutcome);
  ring.mail.also_lost = nullptr;
  ASSERT_TRUE(ring.ring_at('1').description().change.has_value());

  ring.ask_at('4', ClientCreateBucket{{.name = "carts"}});
  ring.pass(std::chrono::seconds(1));

  EXPECT_TRUE(ring.at('4').has_left());
  for (const char member : {'1', '2', '3'}) {
    EXPECT_FALSE(ring.ring_at(member).description().change.has_value()) << member;
    EXPECT_EQ(ring.members_at(member), 3U) << member;
  }
}

}  // namespace
}  // namespace ringkv::simulation
