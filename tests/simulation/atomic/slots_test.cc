// Intents whose slots lose owners, in a ring in which all five nodes own keys.
#include <gtest/gtest.h>

#include "tests/simulation/atomic/atomic_ring.h"

namespace ringkv::simulation {
namespace {

// n1 to n3 own the key kKey.
class AtomicSlots : public AtomicRing {
 protected:
  AtomicSlots() : AtomicRing("123+45") {}

  // n4 commits a write of the key, and dies before it has applied it. Returns the owners of the slot.
  std::string leave_intent() {
    hold("n4 apply");
    EXPECT_EQ(write({Entry::put(kKey, "v", {.bucket = "plain"})}), Status());
    at('4').kill();
    const RingView& view = at('1').life()->ring_view();
    std::string owners;
    for (const NodeId owner : view.owners_of(view.place(kSlotBucket, last_attempt().slot_key()).partition))
      owners += view.name_of(owner).back();
    return owners;
  }
  Status read_at(char node) { return ask_at(node, ClientGet{"plain", kKey}, 3 * kSecond).status; }
  ClusterHealth health() {
    return get_body<ClusterStatus>(ask_at('1', ClientStatus{.check_health = true}).body)
        .health.value_or(ClusterHealth());
  }
};

TEST_F(AtomicSlots, OutliveTheirCoordinatorAndOneMoreNode) {
  const char second = leave_intent().back();
  at(second).kill();
  pass(5 * kSecond);

  EXPECT_EQ(read_at(second == '1' ? '2' : '1'), Status());
}

// Only the slot's rounds are lost, so the health check has no other cause to fail.
TEST_F(AtomicSlots, WithoutAMajorityFailTheHealthCheck) {
  leave_intent();
  lose_rounds_of_slots();
  EXPECT_EQ(read_at('1').code(), StatusCode::kUnavailable);
  pass(20 * kSecond);
  EXPECT_FALSE(health().healthy);
  EXPECT_EQ(health().summary,
            "The cluster cannot serve some consistent keys because n1 can't learn the outcome of an atomic "
            "write that has locked keys; bring back the nodes or links that are down.");

  mail.also_lost = nullptr;
  pass(10 * kSecond);

  EXPECT_TRUE(health().healthy);
  EXPECT_EQ(value(kKey, "plain"), "v");
}

}  // namespace
}  // namespace ringkv::simulation
