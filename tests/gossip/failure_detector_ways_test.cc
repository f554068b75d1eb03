// The way between this node and another, which may be broken while both live.
#include <gtest/gtest.h>

#include "tests/gossip/detector_fixture.h"

namespace ringkv {
namespace {

using namespace detector_fixture;

TEST_F(FailureDetectorTest, WhoAnswersOthersOnlyIsAliveAndNotHeard) {
  begin(nodes(3));
  const auto round_through_b = [this] {
    answer_all({kA});
    run(milliseconds(500));
    receive(kB, ProbeAck{take<ProbeRequest>().front().second.sequence, kA, {}});
    round();
  };
  round_through_b();
  EXPECT_TRUE(hears(kA)) << "one lost answer says nothing";
  round_through_b();
  EXPECT_FALSE(hears(kA));
  EXPECT_TRUE(hears(kB));
  EXPECT_EQ(detector_.health(kA), Health::kAlive);
  round();
  EXPECT_TRUE(hears(kA)) << "one direct answer is enough";
}

TEST_F(FailureDetectorTest, AWayThatIsSilentIsTriedInEachRoundOfALargeClusterToo) {
  begin(nodes(40));
  while (!receivers(sent<Probe>()).contains(kA)) round();
  for (int i = 0; i < 3; ++i) {
    EXPECT_TRUE(receivers(sent<Probe>()).contains(kA)) << "round " << i;
    answer_all({kA});
    run(milliseconds(500));
    for (const auto& [to, request] : take<ProbeRequest>()) receive(to, ProbeAck{request.sequence, kA, {}});
    round();
  }
  EXPECT_FALSE(hears(kA));
  EXPECT_EQ(detector_.health(kA), Health::kAlive);
}

TEST_F(FailureDetectorTest, ALaterLifeIsHeardFromItsGreetingOn) {
  begin(nodes(3));
  for (int i = 0; i < 2; ++i) round({kA});
  EXPECT_FALSE(hears(kA));
  detector_.on_greeted(kA, 1, now_);
  EXPECT_TRUE(hears(kA));
  for (int i = 0; i < 2; ++i) round({kA});
  detector_.on_greeted(kA, 1, now_);
  EXPECT_FALSE(hears(kA)) << "a greeting of the same life comes on its way only, not on ours";
}

TEST_F(FailureDetectorTest, WhoIsDownAndComesBackIsHeardUntilItDoesNotAnswer) {
  begin(nodes(3));
  for (int i = 0; i < 5; ++i) round({kA});
  ASSERT_EQ(detector_.health(kA), Health::kDown);
  detector_.on_greeted(kA, 5, now_);
  EXPECT_TRUE(hears(kA));
}

// Liveness seed 7689: it thawed behind a cut in one direction, and was handed a put.
TEST_F(FailureDetectorTest, WhoRefutesThatItIsDownIsNotHeardUntilItAnswers) {
  begin(nodes(3));
  for (int i = 0; i < 6; ++i) round({kA});
  ASSERT_EQ(detector_.health(kA), Health::kDown);
  receive(kA, Probe{1, {{kA, 0, 1, Health::kAlive, {}}}});
  ASSERT_EQ(detector_.health(kA), Health::kAlive);
  EXPECT_EQ(detector_.way_to(kA), Way::kUntried);
  tick();
  for (int i = 0; i < 2; ++i) {
    round({kA});
    EXPECT_EQ(detector_.way_to(kA), Way::kUntried) << "round " << i;
  }
  round({kA});
  EXPECT_EQ(detector_.way_to(kA), Way::kBroken);
}

TEST_F(FailureDetectorTest, WhoComesBackIsProbedAtOnceAndHeardWithItsAnswer) {
  begin(nodes(3));
  for (int i = 0; i < 6; ++i) round({kA});
  answer_all({kA});
  receive(kB, Probe{1, {{kA, 0, 1, Health::kAlive, {}}}});
  tick();
  tick();
  ASSERT_EQ(sent<Probe>().size(), 1U);
  EXPECT_FALSE(hears(kA));
  answer_all();
  EXPECT_TRUE(hears(kA));
  round();
  EXPECT_TRUE(hears(kA)) << "the probe of the round's beginning isn't held against it";
}

// By hearsay, and back before the round has ended.
TEST_F(FailureDetectorTest, WhoWasDownForAMomentIsTriedToo) {
  begin(nodes(3));
  receive(kB, Probe{1, {{kA, 0, 0, Health::kSuspect, kB}}});
  run(milliseconds(100));
  while (detector_.health(kA) != Health::kDown) {
    answer_all();
    tick();
  }
  receive(kB, Probe{2, {{kA, 0, 1, Health::kAlive, {}}}});
  EXPECT_EQ(detector_.way_to(kA), Way::kUntried);
}

TEST_F(FailureDetectorTest, ALateAnswerOpensTheWayIfItsProbeWasSentAfterTheReturn) {
  begin(nodes(2));
  for (int i = 0; i < 6; ++i) round({kA});
  const auto probe_of_a = [this] {
    for (const auto& [to, probe] : take<Probe>()) {
      if (to == kA) return probe.sequence;
    }
    return uint64_t{0};
  };
  const uint64_t before = probe_of_a();
  receive(kB, Probe{1, {{kA, 0, 1, Health::kAlive, {}}}});
  tick();
  const uint64_t after = probe_of_a();
  now_ += seconds(1);  // this node stands still
  receive(kA, ProbeAck{before, kA, {}});
  EXPECT_FALSE(hears(kA));
  receive(kA, ProbeAck{after, kA, {}});
  EXPECT_TRUE(hears(kA));
}

TEST_F(FailureDetectorTest, WhoGreetsAfterOthersHaveToldOfItsReturnIsTriedAgain) {
  begin(nodes(3));
  for (int i = 0; i < 6; ++i) round({kA});
  receive(kB, Probe{1, {{kA, 5, 0, Health::kAlive, {}}}});
  tick();
  answer_all({kA});
  detector_.on_greeted(kA, 5, now_);
  tick();
  answer_all();
  EXPECT_TRUE(hears(kA));
}

TEST_F(FailureDetectorTest, TimeThatItDidNotLiveThroughIsHeldAgainstNoWay) {
  begin(nodes(3));
  round({kA});
  now_ += seconds(30);
  for (int i = 0; i < 2; ++i) {
    tick();
    EXPECT_TRUE(hears(kA));
    EXPECT_TRUE(hears(kB));
  }
}

}  // namespace
}  // namespace ringkv
