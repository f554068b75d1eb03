// What the exports of a cut show.
#include <gtest/gtest.h>

#include "tests/simulation/backups/moment_ring.h"

namespace ringkv::simulation {
namespace {

constexpr const char* kTransferred = "g/a=9 g/b=11";

class MomentExports : public MomentRing {};

TEST_F(MomentExports, AskTheOwnersOfTheirOwnRing) {
  const CutReport cut = take_cut();

  move_to("453");
  hand_over('1');
  hand_over('2');
  EXPECT_EQ(write(transfer()), Status());
  restart('3');

  EXPECT_EQ(text_in(cut), kAtFirst);
}

TEST_F(MomentExports, ReadABucketThatWasDroppedSince) {
  const CutReport cut = take_cut();

  EXPECT_EQ(ask_at('1', ClientDropBucket{"bank"}).status, Status());
  pass(5 * kSecond);

  EXPECT_EQ(text_in(cut), kAtFirst);
}

// Every later backup would otherwise lack this member (seed 27020208).
TEST_F(MomentExports, MakeAMemberSetAsideAFileThatOnlyItsPinReads) {
  const Boot boot = at('1').life()->boot();
  at('1').damage(Family::kDigests);

  take_cut();
  pass(kSecond);

  ASSERT_NE(at('1').life(), nullptr);
  EXPECT_NE(at('1').life()->boot(), boot);
}

// The keeper reads itself and one other owner.
TEST_F(MomentExports, ShowAWriteThatTheKeeperHasMissed) {
  hold(cat("write n", std::string(1, follower())));
  EXPECT_EQ(reply_to(begin_put('4', {.bucket = "bank", .key = "g/a", .change = PutValue{"7"}})).status,
            Status());

  EXPECT_EQ(text_in(take_cut(follower())), "g/a=7 g/b=10");
}

TEST_F(MomentExports, PassOverAnOwnerThatHasRestarted) {
  const CutReport cut = take_cut();
  EXPECT_EQ(write(transfer()), Status());

  restart('1');
  EXPECT_EQ(text_in(cut), kAtFirst);

  restart('2');
  SimulatedBackup copy(cut, {"bank"});
  EXPECT_EQ(copy_rest(*this, '4', copy).reason(), StatusReason::kCutLost);
}

// n3 gets the note only after the moment. Its new floor would say that its pin lacks a deleted note.
TEST_F(MomentExports, UseTheFloorsOfThePins) {
  hold("write n3");
  EXPECT_EQ(reply_to(begin_put('1', note("k"))).status, Status());
  const CutReport cut = take_cut('3');

  EXPECT_EQ(ask_at('3', ClientRepair()).status, Status());
  pass(kSecond);

  EXPECT_EQ(text_in(cut), "k=v g/a=10 g/b=10");
}

TEST_F(MomentExports, ApplyCommittedIntents) {
  hold("n4 apply");
  EXPECT_EQ(write({add("g/a", 1), Entry::remove("g/b"), add("g/c", 1)}), Status());

  EXPECT_EQ(text_in(take_cut()), "g/a=11 g/c=1");
}

TEST_F(MomentExports, IgnoreACommitAfterTheMoment) {
  hold("n4 commit");
  const Call call = begin('4', atomic(transfer()));
  const CutReport cut = take_cut();

  release("n4 commit");

  EXPECT_EQ(reply_to(call).status, Status());
  EXPECT_EQ(text_in(cut), kAtFirst);
}

// Only the slot's proposer has the commit, and it loses its pin between the two pages.
TEST_F(MomentExports, JudgeAllIntentsByOneReadingOfTheSlot) {
  hold("n4 commit");
  begin('4', atomic(transfer()));
  hold("write");
  release("n4 commit");
  const char lone = last_proposer();
  SimulatedBackup copy = back_up_half(take_cut());

  restart(lone);

  EXPECT_EQ(copy_rest(*this, '4', copy), Status());
  EXPECT_EQ(text_in(copy), kTransferred);
}

TEST_F(MomentExports, ShowAValueThatHasExpiredSince) {
  EXPECT_EQ(write({Entry::put("g/a", "gone", {.ttl = std::chrono::milliseconds(50)}),
                   Entry::put("g/b", "brief", {.ttl = std::chrono::seconds(1)})}),
            Status());
  const CutReport cut = take_cut();

  pass(2 * kSecond);

  EXPECT_EQ(text_in(cut), "g/b=brief");
}

class MomentBackups : public MomentRing {};

TEST_F(MomentBackups, HaveABucketThatTheSurveyLacked) {
  const backup::ClusterSurvey before{.buckets = get_body<Survey>(ask_at('5', ClientSurvey()).body).buckets};
  EXPECT_EQ(ask_at('1', ClientCreateBucket{{.name = "late", .conflict = "consistent"}}).status, Status());
  pass(kSecond);
  EXPECT_EQ(write({add("g/a", -1), Entry::put("k", "1", {.bucket = "late"})}), Status());

  SimulatedBackup copy(take_cut(), {.before = before});

  EXPECT_EQ(copy_rest(*this, '4', copy), Status());
  EXPECT_EQ(text_in(copy), "g/a=9 g/b=10 k=1");
}

TEST_F(MomentBackups, AreDegradedByAHintThatTheSurveyLacked) {
  EXPECT_FALSE(back_up(take_cut()).is_degraded());
  hold("write n3");
  at('3').kill();
  await("the death", [this] { return !reaches('1', '3'); });
  EXPECT_EQ(reply_to(begin_put('1', note("k"))).status, Status());
  at('3').start();
  pass(5 * kSecond);
  restart('1');  // It no longer knows that the hint is spare.

  const CutReport cut = take_cut();

  EXPECT_EQ(members_of(cut), "12345");
  EXPECT_TRUE(back_up(cut).is_degraded());
  EXPECT_TRUE(backup::wants_another_cut(cut, 1));
}

// n1 keeps the hint itself, so it has not counted towards W.
TEST_F(MomentBackups, AreNotDegradedByASpareHint) {
  hold("write n3");
  hold("anti-entropy");
  EXPECT_EQ(reply_to(begin_put('1', note("k"))).status, Status());
  pass(kSecond);

  const SimulatedBackup copy = back_up(take_cut());

  EXPECT_EQ(at('1').life()->hints().total().hints, 1U);
  EXPECT_FALSE(copy.is_degraded());
  EXPECT_EQ(copy.value_of("", "k"), "v");
}

TEST_F(MomentBackups, HaveNoMomentIfTheyReadTwoCuts) {
  SimulatedBackup copy = back_up_half(take_cut());
  EXPECT_EQ(write(transfer()), Status());

  copy.continue_in(take_next_cut());

  EXPECT_EQ(copy_rest(*this, '4', copy), Status());
  EXPECT_EQ(text_in(copy), "g/a=10 g/b=11");
  EXPECT_FALSE(copy.sources().is_one_moment());
}

}  // namespace
}  // namespace ringkv::simulation
