// An idle node leaves out most ticks, and that delays nothing.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <optional>
#include <utility>

#include "base/environment/loop.h"
#include "tests/simulation/idle/idle_ring.h"
#include "tests/simulation/support/typed_ring.h"

namespace ringkv::simulation {
namespace {

using Milliseconds = std::chrono::milliseconds;
using Seconds = std::chrono::seconds;

// A loop that never rests has 100.
constexpr double kIdleTicksPerSecondMax = 13;

TEST(RestingNodes, TickAboutTenTimesASecond) {
  IdleRing ring(3);

  EXPECT_LT(ring.measure(Seconds(30)).ticks_per_second, kIdleTicksPerSecondMax);
}

TEST(RestingNodes, RestAgainAfterWritesAndWhileTheyHoldHintsForADeadMember) {
  IdleRing ring(4);
  SimulatedClient client(ring.world(), ring.network(),
                         {.name = "c", .nodes = ring.node(1).client_addresses()});
  ASSERT_EQ(ring.ask(client, ClientPut{.key = "first", .change = PutValue{"v"}}).status, Status());
  ring.node(4).kill();
  ring.pass(Seconds(10));
  for (int i = 0; i < 20; ++i) {
    const ClientPut put{.key = cat("k", i), .change = PutValue{"v"}, .ttl_ms = 3'600'000};
    ASSERT_EQ(ring.ask(client, put).status, Status());
  }
  ring.pass(Seconds(30));
  ASSERT_GT(ring.node(1).life()->hints().total().hints, 0U);

  const uint64_t before = ring.node(1).ticks();
  ring.pass(Seconds(30));

  EXPECT_LT(static_cast<double>(ring.node(1).ticks() - before) / 30, kIdleTicksPerSecondMax + 2);
}

// The requests begin at different moments of a rest.
TEST(RestingNodes, AnswerWithinOneTickOfADeadline) {
  constexpr Duration kTimeout = Milliseconds(25);
  TypedRing ring;
  for (int i = 0; i < 10; ++i) {
    ring.pass(Seconds(10) + Milliseconds(13 * i));
    ring.node(3).freeze(Milliseconds(200));
    const Time asked_at = ring.world().events.now();
    std::optional<ClientReply> answer;
    ring.node(1).submit(
        ClientGet{.key = "first", .r = 3}, "gets", [&](const ClientReply& reply) { answer = reply; },
        kTimeout);

    ASSERT_TRUE(ring.pass_until([&] { return answer.has_value(); }));

    EXPECT_EQ(answer->status.code(), StatusCode::kUnavailable);
    EXPECT_LE(ring.world().events.now() - asked_at, kTimeout + kLoopTick) << "request " << i;
  }
}

// It takes one round to send the next probe, and two more without an answer. Each may end 50 ms late.
TEST(RestingNodes, RouteAroundASilentMemberInTime) {
  TypedRing ring;
  for (int i = 0; i < 10; ++i) {
    ring.pass(Seconds(30) + Milliseconds(97 * i));
    ring.node(3).freeze(Seconds(6));

    EXPECT_TRUE(
        ring.pass_until([&] { return !ring.node(1).life()->ring_view().is_reachable(ring.node(3).node()); },
                        Milliseconds(3150)))
        << "freeze " << i;
    EXPECT_TRUE(ring.node(1).life()->ring_view().is_reachable(ring.node(2).node()));
  }
}

}  // namespace
}  // namespace ringkv::simulation
