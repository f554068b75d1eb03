// Several nodes on one machine.
#include <gtest/gtest.h>

#include "base/text.h"
#include "tests/simulation/distance/distant_ring.h"

namespace ringkv::simulation {
namespace {

// All six nodes are in one rack, so only their hosts keep the copies apart.
TEST(SharedHosts, TakeOnlyOneCopyOfAKeyWithThemWhenTheyFail) {
  constexpr int kKeys = 100;
  DistantRing ring(6, [](SimulatedNode::Settings& settings) {
    settings.rack = "a";
    settings.host = cat("machine", (settings.name.back() - '1') / 2);
  });
  for (int i = 0; i < kKeys; ++i) ring.ask_at(1, ClientPut{.key = cat("k", i), .change = PutValue{"v"}});

  ring.node(5).cut_power();
  ring.node(6).cut_power();
  ring.settle();

  int unreadable = 0;
  for (int i = 0; i < kKeys; ++i)
    unreadable += ring.ask(ring.client(1), ClientGet{.key = cat("k", i)}).status.ok() ? 0 : 1;
  EXPECT_EQ(unreadable, 0);
}

}  // namespace
}  // namespace ringkv::simulation
