// A lone store that runs only for a moment, and that several processes share.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <string>

#include "base/text.h"
#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {
namespace {

class EmbeddedStore : public testing::Test, public SmallRing {
 protected:
  EmbeddedStore()
      : SmallRing(1, nullptr, [](SimulatedNode::Settings& settings) {
          settings.is_embedded = true;
          settings.replicas = 1;
        }) {
    found();
  }

  void restart(bool is_killed) {
    is_killed ? node(1).kill() : node(1).stop();
    CHECK(pass_until([this] { return !node(1).running(); }));
    node(1).start();
    CHECK(pass_until([this] { return node(1).serving(); }));
  }

  ClientReply ask_node(const ClientRequest::Body& request) {
    std::optional<ClientReply> answer;
    node(1).submit(request, "asks", [&answer](const ClientReply& reply) { answer = reply; });
    CHECK(pass_until([&answer] { return answer.has_value(); }));
    return *answer;
  }
  GetResult get(const std::string& key) { return std::get<GetResult>(ask_node(ClientGet{.key = key}).body); }

  SimulatedClient process_{
      world(), network(), {.name = "p1", .nodes = node(1).client_addresses(), .route = false}};
};

using SharedStores = EmbeddedStore;
using LoneStores = EmbeddedStore;

TEST_F(SharedStores, LoseNoWriteOfASlowProcessInAHandover) {
  ASSERT_EQ(ask(process_, ClientPut{.key = "first", .change = PutValue{"v"}}).status, Status());
  network().delay({"p1", "n1"}, std::chrono::milliseconds(150));
  std::optional<Status> outcome;
  process_.submit({ClientPut{.key = "late", .change = PutValue{"v"}}, std::chrono::seconds(5)},
                  [&outcome](const ClientReply& reply) { outcome = reply.status; });
  process_.end_turn();

  restart(/*is_killed=*/false);

  ASSERT_TRUE(pass_until([&outcome] { return outcome.has_value(); }));
  EXPECT_EQ(*outcome, Status());
  EXPECT_TRUE(get("late").found());
}

TEST_F(SharedStores, WaitForAFrozenProcessOnlyForTwoSeconds) {
  ASSERT_EQ(ask(process_, ClientPut{.key = "first", .change = PutValue{"v"}}).status, Status());
  network().cut({"p1", "n1"});

  node(1).stop();

  EXPECT_FALSE(pass_until([this] { return !node(1).running(); }, std::chrono::milliseconds(1900)));
  EXPECT_TRUE(pass_until([this] { return !node(1).running(); }, std::chrono::milliseconds(300)));
}

TEST_F(LoneStores, KeepContextsShortThroughShortRuns) {
  size_t longest = 0;
  for (int run = 0; run < 60; ++run) {
    const ClientPut replace{.key = "state", .change = PutValue{cat(run)}, .read_first = true};
    ASSERT_EQ(ask_node(replace).status, Status());
    ASSERT_EQ(ask_node(ClientPut{.key = cat("kept", run), .change = PutValue{"v"}}).status, Status());
    restart(/*is_killed=*/run % 3 == 0);
    const GetResult state = get("state");
    ASSERT_EQ(state.values, std::vector{cat(run)});
    longest = std::max(longest, state.context.bytes().size());
  }

  EXPECT_LT(longest, 300U);
  pass(std::chrono::minutes(2));
  for (int run = 0; run < 60; ++run) EXPECT_TRUE(get(cat("kept", run)).found()) << run;
}

}  // namespace
}  // namespace ringkv::simulation
