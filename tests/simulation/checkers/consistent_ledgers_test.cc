#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tools/simulation/consistent/clock_readings.h"
#include "tools/simulation/consistent/lapses.h"
#include "tools/simulation/consistent/proposal_ledger.h"

namespace ringkv::simulation {
namespace {

class ProposalLedgerTest : public testing::Test {
 protected:
  using Voters = std::vector<std::string>;

  void propose(HybridTime ballot, uint64_t revision, const std::string& value, const Voters& voters,
               uint64_t replaced = 0) {
    const Version version{.dot = {.counter = ++step_},
                          .time = ballot,
                          .expires_at_ms = value.empty() ? kMarkerExpiryMs : 0,
                          .value = value,
                          .revision = revision,
                          .owner_mark = 1};
    ledger_.proposed(version, lists_, step_, replaced);
    for (const std::string& voter : voters) ledger_.voted(version, voter, step_);
  }
  void put(HybridTime ballot, const std::string& value, std::optional<uint64_t> condition,
           const Voters& voters) {
    calls_.push_back({.kind = RegisterCall::Kind::kPut, .value = value, .if_revision = condition});
    propose(ballot, ballot, value, voters);
  }
  std::string verdict() const { return ledger_.check(calls_).value_or("fine"); }

  ProposalLedger::OwnerLists lists_ = {{"a", "b", "c"}};
  ProposalLedger ledger_;
  std::vector<RegisterCall> calls_;
  Step step_ = 0;
};

TEST_F(ProposalLedgerTest, AProposalMayFollowOrPassOverOneThatWasNotChosen) {
  put(10, "x", 0, {"a", "b"});
  put(20, "y", 10, {"a"});
  put(30, "z", 10, {"b"});
  propose(40, 20, "y", {"a", "c"});
  put(50, "w", 20, {"a", "c"});
  EXPECT_EQ(verdict(), "fine");
}

TEST_F(ProposalLedgerTest, RejectsAProposalThatPassesOverAChosenOne) {
  put(10, "x", 0, {"a", "b"});
  put(20, "y", 10, {"a", "c"});
  put(30, "z", 10, {});
  EXPECT_EQ(verdict(),
            "ballot 30 (z, revision 30) doesn't descend from ballot 20 (y, revision 20), which was chosen");
  EXPECT_FALSE(ledger_.check(calls_, 2).has_value());
}

TEST_F(ProposalLedgerTest, RejectsTheReturnOfAStateThatHasLost) {
  put(10, "x", {}, {"a", "b"});
  put(20, "y", {}, {"a"});
  propose(30, 10, "x", {"b", "c"});
  propose(40, 20, "y", {"a"});
  EXPECT_TRUE(verdict().starts_with("ballot 40")) << verdict();
}

TEST_F(ProposalLedgerTest, AMajorityOfOneListChoosesNothing) {
  lists_.push_back({"b", "c", "d"});
  put(10, "x", 0, {"a", "b"});
  put(20, "y", 0, {"b", "c"});
  EXPECT_EQ(verdict(), "fine");
  propose(30, 30, "", {});
  EXPECT_TRUE(verdict().starts_with("ballot 30 (a marker")) << verdict();
}

TEST_F(ProposalLedgerTest, ACountFollowsTheCountBelowIt) {
  propose(10, 10, "1", {"a", "b"});
  propose(20, 20, "2", {"a", "b"});
  EXPECT_EQ(verdict(), "fine");
  propose(30, 30, "2", {"c"});
  EXPECT_TRUE(verdict().starts_with("ballot 30")) << verdict();
}

TEST_F(ProposalLedgerTest, JudgesSeveralWritesByTheRevisionThatTheyReplace) {
  propose(10, 10, "1", {"a", "b"});
  propose(20, 20, "5", {"a", "b"}, 10);
  EXPECT_EQ(verdict(), "fine");
  propose(30, 30, "6", {"c"}, 10);
  EXPECT_TRUE(verdict().starts_with("ballot 30")) << verdict();
}

TEST_F(ProposalLedgerTest, RejectsTwoProposalsWithOneBallot) {
  put(10, "x", {}, {"a"});
  put(10, "y", {}, {"b"});
  EXPECT_EQ(verdict(), "two proposals have ballot 10");
}

TEST_F(ProposalLedgerTest, RejectsTheProposalOfAPutThatHasFailed) {
  put(10, "x", {}, {"a"});
  calls_.back().outcome = RegisterCall::Outcome::kFailed;
  EXPECT_TRUE(verdict().ends_with("which had failed")) << verdict();
}

// Three members own all eight partitions.
class LapsesTest : public testing::Test {
 protected:
  static Ring ring_of_three() {
    RingDescription ring;
    for (uint64_t i = 1; i <= 3; ++i)
      ring.members.push_back({.node = NodeId{i}, .disk = DiskId{i}, .name = "n" + std::to_string(i)});
    ring.replicas = 3;
    ring.owners = {0, 1, 2, 0, 1, 2, 0, 1};
    ring.buckets = {BucketDescription()};
    ring.secret = std::string(32, 's');
    return Ring(ring);
  }

  Step look() {
    std::vector<Lapses::Machine> machines;
    for (size_t i = 0; i < 3; ++i)
      machines.push_back({ring_.member(i).name, boots_[i], &wholeness_[i], wholeness_[i].incomplete() == 8});
    const Step now = history_.mark();
    lapses_.look(history_, ring_, machines, now);
    return now;
  }
  void wipe(size_t node) {
    history_.lose_disk(ring_.member(node).name);
    ++boots_[node].value;
    wholeness_[node].lose_all();
  }
  void catch_up(size_t node) { wholeness_[node] = Wholeness(8); }

  const Ring ring_ = ring_of_three();
  History history_;
  std::vector<Boot> boots_ = {Boot{10}, Boot{20}, Boot{30}};
  std::vector<Wholeness> wholeness_ = std::vector<Wholeness>(3, Wholeness(8));
  Lapses lapses_;
};

TEST_F(LapsesTest, OnlyLossesThatOverlapEndTheGuarantee) {
  look();
  wipe(0);
  look();
  wholeness_[0].make_whole(1);
  const Step before = look();
  wipe(1);
  look();
  catch_up(0);
  const Step after = look();

  EXPECT_EQ(lapses_.first_after(0, 0).value().from, before);
  EXPECT_FALSE(lapses_.first_after(0, after).has_value());
  EXPECT_FALSE(lapses_.first_after(1, 0).has_value());
}

TEST_F(LapsesTest, AnOlderCopyCountsUntilItHasNoticedAndCaughtUp) {
  history_.lose_disk("n1", look());
  ++boots_[0].value;
  look();
  EXPECT_TRUE(lapses_.is_unnoticed_copy("n1"));
  wholeness_[0].lose_all();
  look();
  EXPECT_FALSE(lapses_.is_unnoticed_copy("n1"));
  catch_up(0);
  wipe(1);
  look();
  EXPECT_FALSE(lapses_.first_after(0, 0).has_value());
}

TEST(ClockReadings, TheFastestClockAllowsAnExpiryAndTheSlowestDemandsIt) {
  ClockReadings clocks;
  for (uint64_t second = 1; second <= 10; ++second)
    clocks.add({10 * second, 1000 * second, 1000 * second + 2000});
  EXPECT_EQ(clocks.first_reached(5500, 15), 30U);
  EXPECT_EQ(clocks.passed_by_all(5500, 15, 95), 60U);
  EXPECT_EQ(clocks.first_reached(50'000, 15), kNever);

  clocks.add({110, 0, 13'000});  // One clock is set back.
  EXPECT_EQ(clocks.passed_by_all(5500, 15, 95), 60U);
  EXPECT_EQ(clocks.passed_by_all(5500, 15, 105), kNever);
}

}  // namespace
}  // namespace ringkv::simulation
