// One node is 300 ms away from the two others. All times are simulated.
#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <set>

#include "base/text.h"
#include "tests/simulation/support/secure_ring.h"
#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr Duration kRoundTrip = milliseconds(300);

class FarNode : public testing::Test {
 protected:
  static constexpr uint32_t kPartitions = 1024;

  explicit FarNode(uint64_t hint_budget_bytes = uint64_t{64} << 20) : hint_budget_bytes_(hint_budget_bytes) {}

  void SetUp() override {
    for (const char* other : {"n1", "n2"}) ring_.network().set_round_trip(other, "n3", kRoundTrip);
    ring_.found();
    ring_.pass(seconds(5));
  }

  void put(const std::string& key, size_t value_bytes) {
    const ClientPut request{.key = key, .change = PutValue{std::string(value_bytes, 'v')}};
    ASSERT_TRUE(ring_.ask(client_, request).status.ok());
  }
  // Each of these keys then takes exactly one walk of anti-entropy.
  void put_into_different_partitions(size_t keys, size_t value_bytes) {
    std::set<Partition> filled;
    for (int number = 0; filled.size() < keys; ++number) {
      const std::string key = cat("key ", number);
      if (filled.insert(life(1).ring_view().place("", key).partition).second) put(key, value_bytes);
    }
  }
  void start_n3_empty() {
    ASSERT_TRUE(ring_.pass_until([this] { return keys_at_n3() == kPartitions && hints_left() == 0; }));
    ring_.node(3).kill();
    ring_.pass(seconds(15));
    ring_.node(3).wipe();
    ring_.node(3).start();
    ASSERT_TRUE(ring_.pass_until([this] { return ring_.node(3).serving(); }));
  }

  const Life& life(uint32_t number) { return *ring_.node(number).life(); }
  const ConvergenceStatistics& counted(uint32_t number) { return life(number).convergence().statistics(); }
  uint64_t keys_at_n3() { return life(3).store().leaves().keys(); }
  bool n3_is_complete() { return life(3).wholeness().incomplete() == 0; }
  uint64_t hints_left() { return life(1).hints().total().hints + life(2).hints().total().hints; }
  int64_t milliseconds_until(const std::function<bool()>& is_so) {
    const Time began = ring_.world().events.now();
    EXPECT_TRUE(ring_.pass_until(is_so, seconds(120)));
    return std::chrono::duration_cast<milliseconds>(ring_.world().events.now() - began).count();
  }

  const uint64_t hint_budget_bytes_;
  SmallRing ring_{3, nullptr, [this](SimulatedNode::Settings& settings) {
                    settings.partitions = kPartitions;
                    settings.hint_budget_bytes = hint_budget_bytes_;
                  }};
  SimulatedClient client_{
      ring_.world(), ring_.network(), {"client", ring_.node(1).client_addresses(), false, 1}};
};

// Sixteen partitions at a time from each source would take 96 round trips, or 29 s.
TEST_F(FarNode, IsRefilledWithinTenSeconds) {
  put_into_different_partitions(kPartitions, 100);
  start_n3_empty();
  EXPECT_LE(milliseconds_until([this] { return n3_is_complete(); }), 10'000);
  EXPECT_EQ(keys_at_n3(), kPartitions);
}

TEST_F(FarNode, AsksOneSourceForAtMost48WalksInARoundTrip) {
  put_into_different_partitions(kPartitions, 100);
  start_n3_empty();
  uint64_t most = 0;
  constexpr Duration kStep = milliseconds(10);
  std::deque<uint64_t> sent;  // after each step of a little less than a round trip
  for (int step = 0; step < 6000 && !n3_is_complete(); ++step) {
    if (std::ssize(sent) == kRoundTrip / kStep) sent.pop_front();
    sent.push_back(counted(1).keys_sent);
    most = std::max(most, sent.back() - sent.front());
    ring_.pass(kStep);
  }
  EXPECT_EQ(most, 48U);
}

class FarNodeWithoutHints : public FarNode {
 protected:
  FarNodeWithoutHints() : FarNode(0) {}
};

// n3 misses the writes behind a cut, so that it still knows afterwards how far its sources are.
TEST_F(FarNodeWithoutHints, AsksForAtMost32MiBAtATime) {
  constexpr uint64_t kMiB = uint64_t{1} << 20;
  constexpr size_t kKeys = 40;
  for (const char* other : {"n1", "n2"}) {
    ring_.network().cut({other, "n3"});
    ring_.network().cut({"n3", other});
  }
  ring_.pass(seconds(30));
  put_into_different_partitions(kKeys, kMiB);
  ring_.network().heal_all();
  uint64_t most = 0;
  ASSERT_TRUE(ring_.pass_until([&] {
    most = std::max(most, counted(1).bytes_sent + counted(2).bytes_sent - counted(3).bytes_received);
    return keys_at_n3() == kKeys;
  }));
  EXPECT_GT(most, 16 * kMiB);
  EXPECT_LE(most, 32 * kMiB);
}

// A window of 128 hints would take 47 round trips, or 14 s.
TEST_F(FarNode, GetsItsHintsWithinSevenSeconds) {
  constexpr uint64_t kHints = 6'000;
  ring_.node(3).kill();
  ring_.pass(seconds(15));
  for (uint64_t number = 0; number < kHints; ++number) put(cat("key ", number), 10);
  ring_.pass(seconds(10));
  ASSERT_EQ(life(1).hints().total().hints, kHints);
  ring_.node(3).start();
  ASSERT_TRUE(ring_.pass_until([this] { return ring_.node(3).serving(); }));
  EXPECT_LE(milliseconds_until([this] { return hints_left() == 0; }), 7'000);
  EXPECT_EQ(keys_at_n3(), kHints);
}

// The members ask whether the original still runs. With TLS, it takes them 600 ms just to connect to it.
TEST(FarNodeWithTls, IsNotDisplacedByACopyOfItsDirectory) {
  SecureRing ring;
  for (const char* near : {"n1", "n2"}) {
    for (const char* far : {"n3", "n4"}) ring.network().set_round_trip(near, far, kRoundTrip);
  }
  ring.pass(seconds(60));
  ring.node(4).take_copy(ring.node(3).copy_disk());

  const Status started = ring.start(4);

  EXPECT_TRUE(mentions(started.message(), "is already running")) << started.to_string();
  ring.pass(seconds(10));
  EXPECT_TRUE(ring.node(3).serving());
}

// The copy is refused for its old start number, asks for the latest one and greets again. Only then do the
// members ask the original. Each of the four steps takes 900 ms.
TEST(FarNodeWithTls, HasNoOlderCopyServingBesideIt) {
  SecureRing ring;
  const SimulatedNode::DiskCopy copy = ring.node(3).copy_disk();
  ring.node(3).kill();
  ASSERT_EQ(ring.start(3), Status());
  for (const char* near : {"n1", "n2"}) {
    for (const char* far : {"n3", "n4"}) ring.network().set_round_trip(near, far, kRoundTrip);
  }
  ring.pass(seconds(60));
  ring.node(4).take_copy(copy);

  const Status started = ring.start(4);

  EXPECT_TRUE(mentions(started.message(), "is already running")) << started.to_string();
  ring.pass(seconds(10));
  EXPECT_TRUE(ring.node(3).serving());
}

// The members refuse its old start number, so it has to ask for the latest one before it knows any round
// trip.
TEST(FarNodeWithTls, RejoinsFromAnOlderCopyOfItsDirectory) {
  SecureRing ring;
  for (const char* near : {"n1", "n2"}) ring.network().set_round_trip(near, "n3", kRoundTrip);
  ring.pass(seconds(10));
  ring.node(3).kill();
  const SimulatedNode::DiskCopy copy = ring.node(3).copy_disk();
  ASSERT_EQ(ring.start(3), Status());
  ASSERT_TRUE(ring.settles_as({1, 2, 3}));
  ring.node(3).kill();
  ring.node(3).put_back(copy);

  ASSERT_EQ(ring.start(3), Status());
  ring.pass(seconds(20));

  EXPECT_TRUE(ring.settles_as({1, 2, 3}));
}

}  // namespace
}  // namespace ringkv::simulation
