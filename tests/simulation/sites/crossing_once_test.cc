// The sites eu (n1 to n3) and us (n4 to n6) have three copies each. All times are simulated.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "base/text.h"
#include "tests/simulation/support/site_ring.h"

namespace ringkv::simulation {
namespace {

class CrossingOnce : public testing::Test {
 protected:
  using Nodes = std::vector<uint32_t>;
  static constexpr uint64_t kKeys = 200;
  static constexpr uint64_t kValueBytes = 20'000;

  // The nodes of us are members from the start, or else spare machines.
  explicit CrossingOnce(bool has_us = true, Duration round_interval = std::chrono::seconds(10))
      : ring_({{"eu", 3, 3}, {"us", has_us ? 3U : 0U, 3, has_us ? 0U : 3U}},
              [round_interval](SimulatedNode::Settings& settings) {
                settings.round_interval = round_interval;
                settings.hint_budget_bytes = 0;
              }) {
    for (uint64_t number = 0; number < kKeys; ++number) put(cat("key ", number));
    ring_.pass(std::chrono::seconds(2));
    ring_.network().set_interceptor(
        [this](const SimulatedNetwork::Way& way, const Frame& frame, const auto&) {
          if (ring_.links().site_of(way.from) != ring_.links().site_of(way.to)) crossed_ += frame.bytes;
          return false;
        });
  }

  void put(const std::string& key, uint32_t w = 0) {
    const ClientPut request{.key = key, .change = PutValue{std::string(kValueBytes, 'v')}, .w = w};
    EXPECT_EQ(ring_.ask_at(1, request).status, Status());
  }
  void add_us() {
    for (const uint32_t number : us_) ring_.node(number).start();
    EXPECT_TRUE(ring_.pass_until([this] { return ring_.ring().waiting.size() == us_.size(); }));
    ring_.begin_change(1, {PlanJoin{"n4"}, PlanJoin{"n5"}, PlanJoin{"n6"}});
  }
  void start_empty(const Nodes& nodes) {
    for (const uint32_t number : nodes) ring_.node(number).kill();
    ring_.pass(std::chrono::seconds(15));
    for (const uint32_t number : nodes) ring_.node(number).wipe();
    for (const uint32_t number : nodes) ring_.node(number).start();
    EXPECT_TRUE(pass_until_all(nodes, [this](uint32_t number) { return ring_.node(number).serving(); }));
  }

  uint64_t keys_at(uint32_t number) { return ring_.node(number).life()->store().leaves().keys(); }
  bool is_complete(uint32_t number) {
    return ring_.node(number).serving() && ring_.node(number).life()->wholeness().incomplete() == 0;
  }
  bool pass_until_all(const Nodes& nodes, const std::function<bool(uint32_t)>& is_so,
                      Duration patience = std::chrono::seconds(60)) {
    return ring_.pass_until([&] { return std::all_of(nodes.begin(), nodes.end(), is_so); }, patience);
  }
  bool are_filled_within(const Nodes& nodes, Duration patience) {
    return pass_until_all(
        nodes, [this](uint32_t number) { return is_complete(number) && keys_at(number) == kKeys; }, patience);
  }
  double copies_crossed() const { return static_cast<double>(crossed_) / (kKeys * kValueBytes); }

  const Nodes us_ = {4, 5, 6};
  SiteRing ring_;
  uint64_t crossed_ = 0;
};

class CrossingOnceToANewSite : public CrossingOnce {
 protected:
  CrossingOnceToANewSite() : CrossingOnce(false) {}
};

class CrossingOnceWithoutPeriodicRounds : public CrossingOnce {
 protected:
  CrossingOnceWithoutPeriodicRounds() : CrossingOnce(false, Duration::zero()) {}
};

TEST_F(CrossingOnceToANewSite, ThreeOwnersGetOneCopy) {
  add_us();
  EXPECT_TRUE(are_filled_within(us_, std::chrono::seconds(9)));
  EXPECT_TRUE(ring_.pass_until([this] { return !ring_.ring().change; }));
  EXPECT_GT(copies_crossed(), 1.0);
  EXPECT_LT(copies_crossed(), 1.3);
}

TEST_F(CrossingOnceToANewSite, TheOthersGoOnWhenAFirstOwnerDies) {
  add_us();
  ASSERT_TRUE(ring_.pass_until([this] { return ring_.node(4).serving() && keys_at(4) > 0; }));
  ring_.node(4).kill();
  EXPECT_TRUE(are_filled_within({5, 6}, std::chrono::seconds(25)));
  EXPECT_LT(copies_crossed(), 1.6);
}

// n4 answers its neighbours, but gets no answer to its questions from afar.
TEST_F(CrossingOnceToANewSite, TheOthersGoOnWhenAFirstOwnerMakesNoProgress) {
  ring_.network().set_interceptor([this](const SimulatedNetwork::Way& way, const Frame& frame, const auto&) {
    return way.to == "n4" && ring_.links().site_of(way.from) == "eu" && frame.type == FrameType::kRoundSlice;
  });
  add_us();
  EXPECT_FALSE(are_filled_within({5, 6}, std::chrono::seconds(20)));
  EXPECT_TRUE(are_filled_within({5, 6}, std::chrono::seconds(30)));
}

TEST_F(CrossingOnceWithoutPeriodicRounds, ANewSiteGetsOneCopy) {
  add_us();
  EXPECT_TRUE(are_filled_within(us_, std::chrono::seconds(9)));
  EXPECT_LT(copies_crossed(), 1.3);
}

TEST_F(CrossingOnce, AWipedNodeIsFilledInItsSite) {
  start_empty({4});
  EXPECT_TRUE(are_filled_within({4}, std::chrono::seconds(9)));
  EXPECT_LT(copies_crossed(), 0.2);
}

TEST_F(CrossingOnce, AWipedSiteGetsOneCopy) {
  // Only a majority of the voters can admit the empty directories, so they come one by one.
  bool holds_back = true;
  ring_.network().set_interceptor([&](const SimulatedNetwork::Way& way, const Frame& frame, const auto&) {
    if (holds_back) return frame.type == FrameType::kRoundSlice;
    if (ring_.links().site_of(way.from) != ring_.links().site_of(way.to)) crossed_ += frame.bytes;
    return false;
  });
  for (const uint32_t number : us_) start_empty({number});
  holds_back = false;
  EXPECT_TRUE(are_filled_within(us_, std::chrono::seconds(60)));
  EXPECT_LT(copies_crossed(), 1.5);
}

TEST_F(CrossingOnce, AWipedNodeStillGetsWhatOnlyTheOtherSiteHas) {
  ring_.links().cut_off("us");
  ring_.pass(std::chrono::seconds(30));
  put("only in eu", 3);
  ring_.pass(std::chrono::seconds(30));
  // n5 and n6 never learn of that key.
  ring_.network().set_interceptor([](const SimulatedNetwork::Way& way, const Frame& frame, const auto&) {
    return (way.to == "n5" || way.to == "n6") && frame.type == FrameType::kRoundSlice;
  });
  ring_.links().heal_all();
  start_empty({4});
  ASSERT_TRUE(ring_.pass_until([this] { return is_complete(4); }));
  EXPECT_EQ(keys_at(5), kKeys);
  EXPECT_EQ(keys_at(4), kKeys + 1);
}

}  // namespace
}  // namespace ringkv::simulation
