// Rounds that make several writes, and gets that take the place of a round.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>

#include "tests/simulation/consistent/scripted_ring.h"

namespace ringkv::simulation {
namespace {

// The round is chosen, but its proposer never learns that. The false condition keeps the count below the
// ballot.
TEST(BusyKey, AppliesALostRoundOnlyOnce) {
  ScriptedRing ring(3, "123");
  EXPECT_TRUE(ring.write("123", put_of("old")).is_ok());
  const ScriptedRing::Call& first = ring.begin('1', put_of("first"));
  const ScriptedRing::Call& last = ring.begin('1', put_of("last"));
  const ScriptedRing::Call& refused = ring.begin('1', put_of("refused", kIfAbsent));
  ring.flow("12", of_type(FrameType::kRegisterVote));
  ring.mail.lose_held();
  const ScriptedRing::Call& seen = ring.get("21");
  EXPECT_EQ(seen.value, "last");

  ring.flow_until_end_of(last, "13");

  EXPECT_TRUE(first.is_ok());
  EXPECT_LT(first.revision, last.revision);
  EXPECT_EQ(last.revision, seen.revision);
  EXPECT_EQ(refused.revision, seen.revision);
  EXPECT_EQ(ring.violation(), "");
}

TEST(BusyKey, AFalseConditionNeedsNoRoundAndLeavesNoMarker) {
  ScriptedRing ring(3, "123");

  EXPECT_EQ(ring.write("123", put_of("early", 7)).status.code(), StatusCode::kConditionFailed);
  EXPECT_FALSE(ring.holds_record('1'));
  const uint64_t revision = ring.write("123", put_of("kept", kIfAbsent)).revision;
  EXPECT_EQ(ring.write("123", put_of("late", kIfAbsent)).status.revision(), revision);

  EXPECT_EQ(ring.statistics_at('1').rounds, 1U);
  EXPECT_EQ(ring.violation(), "");
}

TEST(BusyKey, AStaleCopyAtTheProposerMakesNoConditionFalse) {
  ScriptedRing ring(3, "123");
  EXPECT_TRUE(ring.write("123", put_of("old")).is_ok());
  const uint64_t revision = ring.write("32", put_of("missed")).revision;

  EXPECT_EQ(ring.write("123", put_of("new", revision)).status, Status());
  EXPECT_EQ(ring.violation(), "");
}

// n2's answer to n1's get is on its way while n3 writes.
TEST(BusyKey, AnswersNoConditionByAnOlderGet) {
  ScriptedRing ring(3, "123");
  EXPECT_TRUE(ring.write("123", put_of("old")).is_ok());
  ring.aim_forwarder_at('3');
  ring.mail.open({.rounds = "12", .hold = of_type(FrameType::kReplicaGetReply)});
  const ScriptedRing::Call& early = ring.begin('1', put_of("refused", kIfAbsent));
  ring.pass(std::chrono::milliseconds(50));
  ring.mail.close();
  const ScriptedRing::Call& rival = ring.begin('3', put_of("rival"));
  ring.flow_until_end_of(rival, "32");

  EXPECT_FALSE(early.has_ended());
  const ScriptedRing::Call& late = ring.begin('1', put_of("new", rival.revision));
  ring.flow_until_end_of(late, "12");

  EXPECT_EQ(late.status, Status());
  EXPECT_EQ(ring.violation(), "");
}

}  // namespace
}  // namespace ringkv::simulation
