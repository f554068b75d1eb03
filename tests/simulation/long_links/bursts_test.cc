// Many gets at once, at a node that is 300 ms away from the other owners.
#include <gtest/gtest.h>

#include <chrono>
#include <map>

#include "base/text.h"
#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {
namespace {

class BurstAtFarNode : public testing::Test, protected SmallRing {
 protected:
  using Outcomes = std::map<StatusCode, int>;

  static constexpr int kGets = 300;

  BurstAtFarNode() : SmallRing(3) {}

  void start() {
    for (const char* other : {"n1", "n2"})
      network().set_round_trip(other, "n3", std::chrono::milliseconds(300));
    found();
    node(1).ask(ClientPut{.key = "first", .change = PutValue{"opens the ring"}}, "is asked");
    pass(std::chrono::seconds(10));
  }

  Outcomes get_at_once(int gets) {
    constexpr Duration kTimeout = std::chrono::seconds(5);
    Outcomes outcomes;
    for (int number = 0; number < gets; ++number) {
      node(3).submit(
          ClientGet{.key = cat("key ", number)}, "is asked",
          [&outcomes](const ClientReply& reply) { ++outcomes[reply.status.code()]; }, kTimeout);
    }
    pass(2 * kTimeout);
    return outcomes;
  }
};

TEST_F(BurstAtFarNode, IsAnsweredWithinTheUsualBounds) {
  start();

  EXPECT_EQ(get_at_once(kGets), (Outcomes{{StatusCode::kOk, kGets}}));
}

// The fault `overload` lets a node take at most 16 requests at once, and each holds its place for a round
// trip. The node must refuse what it can't answer in time, and serve again afterwards.
TEST_F(BurstAtFarNode, IsPartlyRefusedWithinTinyBounds) {
  faults().overload = 1;
  start();

  Outcomes outcomes = get_at_once(kGets);

  EXPECT_GT(outcomes[StatusCode::kOk], 0);
  EXPECT_GT(outcomes[StatusCode::kOverloaded], 0);
  EXPECT_EQ(
      outcomes[StatusCode::kOk] + outcomes[StatusCode::kOverloaded] + outcomes[StatusCode::kUnavailable],
      kGets);
  EXPECT_EQ(get_at_once(1), (Outcomes{{StatusCode::kOk, 1}}));
}

}  // namespace
}  // namespace ringkv::simulation
