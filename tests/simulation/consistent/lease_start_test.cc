// The time from which a lease counts if the proposer's clock is wrong, and what the simulator knows of it.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <optional>

#include "tests/simulation/support/small_ring.h"
#include "tools/simulation/consistent/register_run.h"

namespace ringkv::simulation {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

class LeaseStart : public testing::Test, protected SmallRing {
 protected:
  static constexpr const char* kBucket = "locks";
  static constexpr const char* kKey = "lease";
  static constexpr uint64_t kLeaseMs = 60'000;
  static constexpr double kPrecisionMs = ClockReadings::kPrecisionMs;

  LeaseStart() : SmallRing(3) {
    found();
    EXPECT_EQ(ask_at(node(1), ClientCreateBucket{{.name = kBucket, .conflict = "consistent"}}).status,
              Status());
    EXPECT_EQ(ask_at(node(1), lease()).status, Status());
    pass(seconds(3));
    rings_.note(ring(), history_.mark(), world().events.now());
    network().set_interceptor([this](const auto& way, const Frame& frame, const auto&) {
      run_.on_frame(way.from, frame);
      return false;
    });
  }

  static ClientPut lease() {
    return {.bucket = kBucket, .key = kKey, .change = PutValue{"holder"}, .ttl_ms = kLeaseMs};
  }
  const Ring& ring() { return node(1).life()->ring(); }
  // The first owner proposes the key's writes.
  SimulatedNode& owner(size_t place) {
    const std::string& name =
        ring().member(ring().preference_list(ring().partition(kBucket, kKey))[place]).name;
    return node(static_cast<uint32_t>(name.back() - '0'));
  }
  uint64_t true_now_ms() { return SimulatedClock::true_now(world()) / 1000; }

  ClientReply ask_at(SimulatedNode& asked, const ClientRequest::Body& request) {
    std::optional<ClientReply> answer;
    asked.submit(request, "is asked", [&answer](const ClientReply& reply) { answer = reply; });
    CHECK(pass_until([&answer] { return answer.has_value(); }));
    return answer.value_or(ClientReply());
  }
  uint64_t lease_start_ms_at(SimulatedNode& holder) {
    const ClientReply reply = ask_at(holder, ClientLocalGet{holder.name(), kBucket, kKey});
    return get_body<LocalRecord>(reply.body).versions.at(0).expires_at_ms.value_or(0) - kLeaseMs;
  }

  History history_;
  RingHistory rings_;
  RegisterRun run_{{world(), network(), history_, rings_, nodes()},
                   {.bucket = kBucket,
                    .nodes = {node(1).client_addresses()},
                    .may_write = [] { return false; },
                    .calls_per_second = 1}};
};

TEST_F(LeaseStart, IsTheTimeOfTheClusterIfTheProposerIsOffByMoreThanTheSkewBound) {
  owner(0).clock().set_wrong_by(-seconds(6));
  pass(seconds(1));
  const uint64_t asked_at_ms = true_now_ms();

  ASSERT_EQ(ask_at(owner(0), lease()).status, Status());

  EXPECT_NEAR(static_cast<double>(lease_start_ms_at(owner(0))), static_cast<double>(asked_at_ms),
              kPrecisionMs);
}

// The proposer's time steps back by less than the skew bound, so it is not corrected. The proposer dies
// before the simulator's next regular reading of the clocks.
TEST_F(LeaseStart, IsAmongTheReadingsOfTheClocksIfTheProposerStepsBackAndDies) {
  SimulatedNode& proposer = owner(0);
  SimulatedNode& acceptor = owner(1);
  const uint64_t earlier_start_ms = lease_start_ms_at(acceptor);
  run_.look();
  const Step before = history_.mark();

  proposer.clock().set_wrong_by(-seconds(4));
  ASSERT_TRUE(pass_until([&] { return proposer.life()->moment().wall_now / 1000 + 1000 < true_now_ms(); }));
  const uint64_t asked_at_ms = true_now_ms();
  ASSERT_EQ(ask_at(proposer, lease()).status, Status());
  proposer.kill();
  pass(milliseconds(100));
  run_.look();

  const auto start_ms = static_cast<double>(lease_start_ms_at(acceptor));
  ASSERT_NE(start_ms, static_cast<double>(earlier_start_ms));
  EXPECT_NEAR(start_ms, static_cast<double>(asked_at_ms - 4000), kPrecisionMs);
  EXPECT_NEAR(static_cast<double>(run_.clocks().between(before, history_.mark()).earliest_ms), start_ms,
              kPrecisionMs);
}

}  // namespace
}  // namespace ringkv::simulation
