#include "node/membership/roll_call.h"

#include <gtest/gtest.h>

#include <optional>
#include <vector>

namespace ringkv {
namespace {

using std::chrono::milliseconds;

class RollCallTest : public testing::Test {
 protected:
  void add(std::optional<Status>& outcome, size_t bytes = 1) {
    roll_.add({bytes, now_ + milliseconds(1000), [&outcome](Status status) { outcome = std::move(status); }});
    pass({});
  }
  // Who is asked meanwhile.
  std::vector<uint64_t> pass(Duration duration) {
    now_ += duration;
    GossipOutbox outbox;
    roll_.advance(ring_, now_, outbox);
    std::vector<uint64_t> asked;
    for (const auto& sent : outbox.envelopes()) {
      asked.push_back(sent.to.value);
      call_ = std::get<EpochAsked>(sent.message).call;
    }
    return asked;
  }
  EpochHeld held(uint64_t node, uint64_t epoch = 8) const { return {call_, {{node}, {node}, {1}}, 1, epoch}; }
  void hear(const EpochHeld& answer) {
    roll_.on(answer.voter.node, answer);
    pass({});
  }

  Electorate ring_{.epoch = 8, .digest = {}, .seats = {{{1}, {1}}, {{2}, {2}}, {{3}, {3}}}};
  Time now_{};
  uint64_t call_ = 0;
  SeededRandom random_{1};
  RollCall roll_{random_};
  std::optional<Status> first_, second_;
};

TEST_F(RollCallTest, AReadWaitsForAMajorityThatHoldsNoLaterRing) {
  add(first_);
  hear(held(1));
  hear(held(1));
  hear(held(2, 9));
  EXPECT_FALSE(first_);
  hear(held(3, 7));
  EXPECT_EQ(first_, Status());
}

TEST_F(RollCallTest, ALaterRingCountsOnceItIsHere) {
  add(first_);
  hear(held(1));
  hear(held(2, 9));
  ring_.epoch = 9;
  pass({});
  EXPECT_EQ(first_, Status());
}

TEST_F(RollCallTest, WhatWasSaidBeforeAReadCameDoesNotCountForIt) {
  add(first_);
  const std::vector<EpochHeld> early = {held(1), held(2), held(3)};
  add(second_);
  for (const EpochHeld& answer : early) hear(answer);
  for (const EpochHeld& answer : early) hear(answer);
  EXPECT_EQ(first_, Status());
  EXPECT_FALSE(second_);
  for (const uint64_t node : {2, 3}) hear(held(node));
  EXPECT_EQ(second_, Status());
}

TEST_F(RollCallTest, AnotherDiskHasNoSayAndAnOlderCopyOnlyWithAllOthers) {
  add(first_);
  EpochHeld wiped = held(1), older = held(2);
  wiped.voter.disk = {99};
  older.voter.forgetful = true;
  for (const EpochHeld& answer : {wiped, older, held(3)}) hear(answer);
  EXPECT_FALSE(first_);
  ring_.seats[0].disk = {99};
  pass({});
  EXPECT_EQ(first_, Status());
}

TEST_F(RollCallTest, TheSilentAreAskedAgainUntilTheDeadline) {
  add(first_);
  hear(held(1));
  EXPECT_EQ(pass(milliseconds(300)), (std::vector<uint64_t>{2, 3}));
  EXPECT_TRUE(pass(milliseconds(700)).empty());
  EXPECT_EQ(first_, unavailable("timed out: 1 of 3 voters answered"));
}

TEST_F(RollCallTest, WhatWaitsIsBoundedAndItsRoomComesBack) {
  constexpr size_t kLarge = size_t{40} << 20;
  add(first_, kLarge);
  add(second_, kLarge);
  ASSERT_TRUE(second_);
  EXPECT_EQ(second_->code(), StatusCode::kOverloaded);
  roll_.end_all({});
  EXPECT_EQ(first_, Status());
  second_.reset();
  add(second_, kLarge);
  EXPECT_FALSE(second_);
}

}  // namespace
}  // namespace ringkv
