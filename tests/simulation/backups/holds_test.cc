// How a cut is taken, and how its holds and pins end.
#include <gtest/gtest.h>

#include "tests/simulation/backups/moment_ring.h"

namespace ringkv::simulation {
namespace {

class MomentHolds : public MomentRing {};

// The owners have pinned, and the keeper still waits for n4.
TEST_F(MomentHolds, DelayAWriteUntilTheMoment) {
  hold("hold n4");
  const Call cut = begin_cut();
  const Call put = begin_put('1', note("k"));
  pass(kInstant);
  EXPECT_FALSE(put->has_value());

  release("hold n4");

  EXPECT_EQ(reply_to(put).status, Status());
  EXPECT_EQ(text_in(cut_of(cut)), kAtFirst);
}

// Only n1 gets the note, and acknowledges it before the moment.
TEST_F(MomentHolds, PinTheBatchUnderWay) {
  hold("write");
  hold("hold n4");
  at('1').stall_disk(3 * kInstant);
  const Call put = begin_put('1', note("k", 1));
  pass(kInstant);
  const Call cut = begin_cut('1');
  EXPECT_EQ(reply_to(put).status, Status());
  EXPECT_FALSE(cut->has_value());

  release("hold n4");

  EXPECT_EQ(text_in(cut_of(cut)), "k=v g/a=10 g/b=10");
}

TEST_F(MomentHolds, DoNotCountAPinAfterTheMoment) {
  hold("hold n1");
  hold("release n1");
  const Call call = begin_cut('2');
  pass(2 * kMoment);
  EXPECT_EQ(write(transfer()), Status());

  release("hold n1");
  release("release n1");

  const CutReport cut = cut_of(call);
  EXPECT_EQ(members_of(cut), "2345");
  EXPECT_EQ(cut.late_members, 1U);
  EXPECT_EQ(nodes_with_pins(), "2345");
  EXPECT_EQ(text_in(cut), kAtFirst);
}

TEST_F(MomentHolds, DoNotCountThePinOfARepeatedHold) {
  hold("hold n1");
  hold("release n1");
  const Call cut = begin_cut();
  const auto send_hold = take_held("hold n1").at(0);
  send_hold();
  pass(kSecond);
  EXPECT_EQ(write(transfer()), Status());

  send_hold();
  pass(kInstant);
  EXPECT_TRUE(at('1').life()->pins().is_holding());
  release("release n1");

  EXPECT_EQ(members_of(cut_of(cut)), "2345");
  EXPECT_EQ(text_in(cut_of(cut)), kAtFirst);
}

// The keeper stands still before the moment, and the owners acknowledge a note meanwhile.
TEST_F(MomentHolds, DoNotCountOnceTheyHaveLapsed) {
  const Call cut = submit('5', ClientCut());
  at('5').freeze(kSecond);
  pass(kInstant);
  EXPECT_EQ(reply_to(begin_put('1', note("k"))).status, Status());
  EXPECT_TRUE(at('5').frozen());
  pass(kInstant);
  EXPECT_EQ(nodes_with_pins(), "5");

  EXPECT_EQ(reply_to(cut).status.code(), StatusCode::kUnavailable);
}

TEST_F(MomentHolds, EndWithoutTheirKeeper) {
  hold("release");
  begin_cut();
  at('5').kill();
  EXPECT_EQ(nodes_with_pins(), "1234");
  const Call put = begin_put('1', note("k"));

  pass(3 * kMoment);

  EXPECT_TRUE(put->has_value());
  EXPECT_EQ(nodes_with_pins(), "");
}

// The keeper pins the old ring. The others pin a bucket that it doesn't know.
TEST_F(MomentHolds, NeedOneRing) {
  hold("hold");
  const Call cut = begin_cut();
  submit('1', ClientCreateBucket{{.name = "late"}});
  pass(2 * kInstant);
  EXPECT_NE(ring_at('1').description().find_bucket("late"), nullptr);

  release("hold");

  EXPECT_EQ(reply_to(cut).status.code(), StatusCode::kUnavailable);
  EXPECT_EQ(nodes_with_pins(), "");
}

TEST_F(MomentHolds, NeedAMajorityOfCompleteOwners) {
  hold("anti-entropy");
  replace_disk('2');
  EXPECT_FALSE(is_complete('2'));
  EXPECT_EQ(text_in(take_cut()), kAtFirst);

  at('1').kill();
  pass(kSecond);

  EXPECT_EQ(reply_to(begin_cut()).status.code(), StatusCode::kUnavailable);
}

// A retry within the same second would be refused for another reason.
TEST_F(MomentHolds, TellAClientWhyTheyHaveFailed) {
  at('1').kill();
  at('2').kill();

  const Status status = reply_to(begin_as_client(ClientCut())).status;

  EXPECT_EQ(status.code(), StatusCode::kUnavailable);
  EXPECT_EQ(status.message().find("a second"), std::string::npos) << status.message();
}

TEST_F(MomentHolds, DoNotWaitForADeadMember) {
  at('1').kill();
  await("the death", [this] { return !reaches('5', '1'); });

  const Call call = begin_cut();

  EXPECT_TRUE(call->has_value());
  const SimulatedBackup copy = back_up(cut_of(call));
  EXPECT_EQ(text_in(copy), kAtFirst);
  EXPECT_TRUE(copy.is_degraded());
  EXPECT_FALSE(backup::wants_another_cut(copy.cut(), 1));
}

class MomentPins : public MomentRing {};

TEST_F(MomentPins, LastAsLongAsTheirLease) {
  const CutReport cut = take_cut();
  pass(10 * kSecond);
  EXPECT_EQ(ask_at('4', ClientCut{ClientCut::Action::kRenew, cut.keeper, cut.id}).status, Status());
  pass(58 * kSecond);
  EXPECT_EQ(text_in(cut), kAtFirst);

  pass(4 * kSecond);

  EXPECT_EQ(nodes_with_pins(), "");
  EXPECT_EQ(at('5').life()->cuts().size(), 0U);
}

TEST_F(MomentPins, AreLimitedToOneASecondAndFourInAll) {
  const CutReport first = take_cut();
  EXPECT_EQ(reply_to(begin_cut('4')).status.reason(), StatusReason::kCutBusy);
  for (int cuts = 1; cuts < 4; ++cuts) take_next_cut();
  pass(kSecond);
  EXPECT_EQ(reply_to(begin_cut('4')).status.reason(), StatusReason::kCutBusy);

  EXPECT_EQ(ask_at('4', ClientCut{ClientCut::Action::kDrop, first.keeper, first.id}).status, Status());

  EXPECT_EQ(members_of(take_next_cut()), "12345");
}

TEST_F(MomentPins, GoWhenTheDiskFills) {
  const CutReport cut = take_cut();

  at('1').set_space({.free_bytes = 1 << 20});
  pass(15 * kSecond);

  EXPECT_EQ(nodes_with_pins(), "2345");
  EXPECT_EQ(text_in(cut), kAtFirst);
}

}  // namespace
}  // namespace ringkv::simulation
