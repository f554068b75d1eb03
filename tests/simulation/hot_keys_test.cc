// Many readers of one key beside a writer, through whole nodes.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <string>

#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {
namespace {

// The reads of these nodes then take so long that several writes are acknowledged during each of them.
void delay_answers_to_non_owners(SmallRing& ring, uint32_t nodes, const std::string& key) {
  const RingView& view = ring.node(1).life()->ring_view();
  const auto owners = view.owners_of(view.place("", key).partition);
  for (uint32_t to = 1; to <= nodes; ++to) {
    if (std::find(owners.begin(), owners.end(), ring.node(to).node()) != owners.end()) continue;
    for (uint32_t from = 1; from <= nodes; ++from)
      ring.network().delay({ring.node(from).name(), ring.node(to).name()}, std::chrono::milliseconds(3));
  }
}

TEST(HotKeys, ASharedReadIsNeverOlderThanItsWaitersStart) {
  constexpr Duration kTimeout = std::chrono::seconds(5);
  constexpr uint64_t kWrites = 1000;
  SmallRing ring(5);
  ring.found();
  SimulatedClient writer(ring.world(), ring.network(),
                         {"writer", ring.node(1).client_addresses(), true, 1, 1});
  ASSERT_TRUE(ring.ask(writer, ClientPut{.key = "k", .change = PutValue{"0"}}).status.ok());

  delay_answers_to_non_owners(ring, 5, "k");

  uint64_t acknowledged = 0;
  std::function<void()> write = [&] {
    const ClientPut put{.key = "k",
                        .change = PutValue{std::to_string(acknowledged + 1)},
                        .durability = Durability::kBuffered,
                        .primary = true};
    writer.submit({put, kTimeout}, [&](const ClientReply& reply) {
      EXPECT_EQ(reply.status, Status());
      if (++acknowledged < kWrites) write();
    });
    writer.end_turn();
  };
  write();

  std::vector<std::unique_ptr<SimulatedClient>> readers;
  for (uint32_t node = 1; node <= 5; ++node) {
    readers.push_back(std::make_unique<SimulatedClient>(
        ring.world(), ring.network(),
        SimulatedClient::Settings{"reader" + std::to_string(node), ring.node(node).client_addresses(), false,
                                  1, node + 1}));
  }
  uint64_t unanswered = 0;
  uint64_t stale = 0;
  while (acknowledged < kWrites) {
    SimulatedClient& reader = *readers[ring.random().below(readers.size())];
    ++unanswered;
    reader.submit({ClientGet{.key = "k"}, kTimeout}, [&, owed = acknowledged](const ClientReply& reply) {
      --unanswered;
      ASSERT_EQ(reply.status, Status());
      const std::vector<std::string>& values = std::get<GetResult>(reply.body).values;
      const auto is_recent = [owed](const std::string& value) { return std::stoull(value) >= owed; };
      stale += std::any_of(values.begin(), values.end(), is_recent) ? 0 : 1;
    });
    reader.end_turn();
    ring.pass(std::chrono::microseconds(50));
  }
  ASSERT_TRUE(ring.pass_until([&] { return unanswered == 0; }));

  EXPECT_EQ(stale, 0U);
  EXPECT_GT(get_body<Statistics>(ring.ask(writer, ClientStatistics{}).body).at("get.coalesced"), 100);
}

}  // namespace
}  // namespace ringkv::simulation
