#include "replication/convergence/hint_pacer.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>

namespace ringkv {
namespace {

class HintPacerTest : public testing::Test {
 protected:
  // Returns true if the acknowledgement may leave at once.
  bool write_hint(uint64_t sender, size_t bytes, Status outcome = {}) {
    const ReplicaPut hint{.request = ++request_, .record = std::make_shared<const std::string>(bytes, 'x')};
    pacer_.on_hint(NodeId{sender}, hint, now_);
    return !pacer_.delays(NodeId{sender}, {.request = request_, .status = std::move(outcome)});
  }
  size_t acks_after(Duration time) {
    MessageOutbox outbox;
    pacer_.tick(now_ += time, outbox);
    return outbox.envelopes().size();
  }

  // Ten of these take the hints' share of the first pace one second.
  static constexpr size_t kLargeBytes = TransferPace::kFirst * 3 / 4 / 10 - kTransferCostOfRecord;

  TransferPace pace_;
  HintPacer pacer_{pace_};
  Time now_{std::chrono::hours(1)};
  RequestNumber request_ = 0;
};

TEST_F(HintPacerTest, AFewSmallHintsAreAcknowledgedAtOnce) {
  for (int i = 0; i < 10; ++i) EXPECT_TRUE(write_hint(1, 100));
}

TEST_F(HintPacerTest, AllSendersShareOnePace) {
  for (uint64_t sender = 1; sender <= 8; ++sender) EXPECT_FALSE(write_hint(sender, kLargeBytes));
  for (int i = 0; i < 8; ++i) EXPECT_EQ(acks_after(std::chrono::milliseconds(100)), 1U);
  EXPECT_EQ(acks_after(HintPacer::kDelayMax), 0U);
}

TEST_F(HintPacerTest, NoAcknowledgementWaitsUntilItsSenderGivesUp) {
  for (int i = 0; i < 60; ++i) write_hint(1, kLargeBytes);
  EXPECT_EQ(acks_after(HintPacer::kDelayMax), 60U);
  EXPECT_TRUE(pace_.may_ask(now_)) << "anti-entropy isn't held back for longer either";
}

TEST_F(HintPacerTest, ARefusalIsNotDelayed) { EXPECT_TRUE(write_hint(1, kLargeBytes, overloaded("busy"))); }

TEST_F(HintPacerTest, AntiEntropyGetsWhatTheHintsLeave) {
  uint64_t pulled = 0;
  for (int tenth = 0; tenth < 100; ++tenth) {
    write_hint(1, kLargeBytes);
    for (now_ += std::chrono::milliseconds(100); pace_.may_ask(now_); pulled += 10'000)
      pace_.settle(pace_.reserve(), 10'000, 0);
  }
  EXPECT_NEAR(static_cast<double>(pulled), 25e6, 1.5e6);
}

TEST_F(HintPacerTest, AnOperatorsLimitNeitherCountsNorSlowsHints) {
  pace_.on_second({.limit = TransferPace::kLeastLimit});
  write_hint(1, kLargeBytes);
  EXPECT_TRUE(pace_.may_ask(now_));
  EXPECT_EQ(acks_after(std::chrono::milliseconds(100)), 1U);
}

}  // namespace
}  // namespace ringkv
