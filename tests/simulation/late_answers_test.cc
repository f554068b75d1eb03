// Requests reuse the slots of earlier ones, whose answers may still come.
#include <gtest/gtest.h>

#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {
namespace {

TEST(LateAnswers, DoNotReachLaterRequests) {
  SmallRing ring(1, nullptr, [](SimulatedNode::Settings& settings) { settings.replicas = 1; });
  ring.found();
  SimulatedClient client(ring.world(), ring.network(), {"client", ring.node(1).client_addresses(), false, 1});
  ASSERT_TRUE(ring.ask(client, ClientPut{.key = "present", .change = PutValue{"v"}}).status.ok());

  ring.node(1).freeze(std::chrono::milliseconds(600));
  for (int i = 0; i < 24; ++i) {
    client.submit({ClientGet{.key = "absent"}, std::chrono::milliseconds(5)},
                  [](const ClientReply& reply) { EXPECT_FALSE(reply.status.ok()); });
    client.end_turn();
    ring.pass(std::chrono::milliseconds(20));
  }

  const ClientReply reply = ring.ask(client, ClientGet{.key = "present"});
  ASSERT_TRUE(reply.status.ok()) << reply.status.to_string();
  EXPECT_EQ(std::get<GetResult>(reply.body).values, std::vector<std::string>{"v"});
}

}  // namespace
}  // namespace ringkv::simulation
