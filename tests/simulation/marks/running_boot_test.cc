// Restored members can retire the boot of a node that their ring doesn't have yet, although it still runs.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/simulation/support/ageing_ring.h"

namespace ringkv::simulation {
namespace {

TEST(RunningBoot, IsReplacedWhenItsNodeLearnsThatItIsRetired) {
  AgeingRing ring;
  ring.retire(1);
  const Actor running = ring.store(2).actor();
  const RetiredBatches batch{{{.follows = ring.store(2).retired().head(), .boots = {running}}}};

  const_cast<Life*>(ring.node(2).life())->on_peer_message(ring.node(1).node(), PeerMessage(batch));

  ASSERT_TRUE(ring.pass_until([&] { return ring.node(2).serving() && ring.store(2).actor() != running; }));
  ring.heal();
  ring.close_everywhere();
  AgeingRing::expect_ok(ring.ask_at(2, ClientPut{.key = "k", .change = PutValue{"v"}, .w = 3}));
  EXPECT_EQ(std::get<GetResult>(ring.ask_at(3, ClientGet{.key = "k", .r = 3}).body).values,
            std::vector<std::string>{"v"});
}

}  // namespace
}  // namespace ringkv::simulation
