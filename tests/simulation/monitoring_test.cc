// What the nodes of a ring count of their clients' requests, and the history that they make of it.
#include <gtest/gtest.h>

#include "base/text.h"
#include "node/monitoring/request_history.h"
#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {
namespace {

// The client sends everything to n1, which owns only some of the keys and forwards the other puts.
class RequestCounting : public testing::Test {
 protected:
  static constexpr uint32_t kNodes = 5;
  static constexpr uint64_t kPuts = 40;

  RequestCounting() {
    ring_.found();
    ring_.pass(std::chrono::seconds(20));
    for (uint64_t number = 0; number < kPuts; ++number)
      EXPECT_TRUE(
          ring_.ask(client_, ClientPut{.key = cat("key ", number), .change = PutValue{"v"}}).status.ok());
    ring_.pass(3 * kHistoryInterval);
  }

  double sum_over_nodes(std::string_view name) {
    double sum = 0;
    for (uint32_t number = 1; number <= kNodes; ++number) {
      const Metrics metrics = ring_.node(number).monitor().metrics();
      for (const Metric& metric : metrics.all()) sum += metric.name == name ? metric.value : 0;
    }
    return sum;
  }

  uint64_t puts_in_history_of(const std::string& member) {
    const ClientReply reply = ring_.ask(client_, ClientHistory{member});
    uint64_t puts = 0;
    for (const HistorySample& sample : get_body<HistoryReport>(reply.body).samples) puts += sample.puts;
    return puts;
  }

  SmallRing ring_{kNodes};
  SimulatedClient client_{
      ring_.world(),
      ring_.network(),
      {.name = "c1", .nodes = {ring_.node(1).client_addresses().front()}, .route = false}};
};

TEST_F(RequestCounting, AForwardedPutCountsOnlyWhereItsClientAsked) {
  ASSERT_GT(ring_.node(1).figures().at("put.forwarded"), 0);

  EXPECT_EQ(puts_in_history_of("n1"), kPuts);
  for (uint32_t number = 2; number <= kNodes; ++number) EXPECT_EQ(puts_in_history_of(cat("n", number)), 0U);
  EXPECT_EQ(sum_over_nodes("ringkv_requests_total"), kPuts);
}

TEST_F(RequestCounting, TheHistoryOfADeadMemberIsRefusedAndItsTimeDownIsShown) {
  ring_.node(2).kill();
  ring_.pass(std::chrono::seconds(30));

  EXPECT_FALSE(ring_.ask(client_, ClientHistory{"n2"}).status.ok());
  const ClientReply reply = ring_.ask(client_, ClientStatus{});
  for (const MemberInfo& member : get_body<ClusterStatus>(reply.body).members) {
    EXPECT_EQ(member.down_seconds.has_value(), member.name == "n2") << member.name;
    EXPECT_NEAR(member.down_seconds.value_or(25), 25, 10);
  }
}

}  // namespace
}  // namespace ringkv::simulation
