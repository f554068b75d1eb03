// Races between register rounds and changes of the key's owners.
#include <gtest/gtest.h>

#include "tests/simulation/consistent/scripted_ring.h"

namespace ringkv::simulation {
namespace {

// The new owners have pulled before the write, and only the agreement on the switch is late.
TEST(MovingRegisters, NeedAMajorityOfTheNextOwnersToo) {
  ScriptedRing ring(5, "123");
  ring.begin_move("345");
  ring.take_over("45");

  ring.write("12", put_of("a"));
  ring.allow_switch();
  ring.await_end_of_move();
  EXPECT_TRUE(ring.get("45").is_ok());

  EXPECT_EQ(ring.violation(), "");
}

TEST(MovingRegisters, TakeNoWriteFromAProposerWithAnOldRing) {
  ScriptedRing ring(5, "123");
  ring.isolate('1');
  ring.move_to("245");
  ring.mail.also_lost = of_type(FrameType::kRingChosen);
  ring.reconnect();
  EXPECT_LT(ring.ring_at('1').epoch(), ring.ring_at('2').epoch());

  ring.write("12", put_of("a"));
  EXPECT_TRUE(ring.get("45").is_ok());

  EXPECT_EQ(ring.violation(), "");
}

// No marker is retired while a former owner has a copy. So n1 gets its stale one back from a backup.
TEST(MovingRegisters, DoNotTakeTheStaleValueOfAFutureOwner) {
  ScriptedRing ring(4, "123");
  EXPECT_TRUE(ring.write("123", put_of("deleted")).is_ok());
  const SimulatedNode::DiskCopy backup = ring.copy_disk('1');
  ring.move_to("234");
  ring.hand_over('1');
  EXPECT_TRUE(ring.write("234", delete_of_key()).is_ok());
  EXPECT_TRUE(ring.collect("234"));
  ring.restart('1', [&backup](SimulatedNode& node) { node.put_back(backup); });
  ring.begin_move("231");

  const ScriptedRing::Call& put = ring.write("214", put_of("new", kIfAbsent));

  EXPECT_NE(put.outcome, RegisterCall::Outcome::kFailed) << put.status.to_string();
  EXPECT_EQ(ring.violation(), "");
}

// Two votes are no quorum of five owners, but they would be one of the three that stay.
TEST(MovingRegisters, DoNotCountVotesThatWereCastForOtherOwners) {
  ScriptedRing ring(5, "12345");
  ring.write("123", put_of("two votes", kIfAbsent), [](const Letter& letter) {
    return letter.type == FrameType::kRegisterAccept && letter.to == '3';
  });
  ring.stamp_alone("534", put_of("higher ballot", kIfAbsent));
  ring.isolate('5');
  ring.move_to("123");

  EXPECT_EQ(ring.get("12").value, "two votes");
  ring.reconnect();
  ring.hand_over('5');
  EXPECT_TRUE(ring.get("12").is_ok());

  EXPECT_EQ(ring.violation(), "");
}

// The first write has been stamped when the ring changes. The others wait behind it.
TEST(MovingRegisters, FinishTheWritesThatWereInFlight) {
  ScriptedRing ring(4, "123");
  const ScriptedRing::Call& stamped = ring.begin('1', put_of("a", kIfAbsent));
  ring.flow("123", of_type(FrameType::kRegisterAccept));
  const ScriptedRing::Call& refused = ring.begin('1', put_of("b", kIfAbsent));
  const ScriptedRing::Call& queued = ring.begin('1', put_of("c"));

  ring.move_to("134");
  EXPECT_FALSE(stamped.has_ended());
  ring.flow(ring.all());

  EXPECT_EQ(stamped.status, Status());
  EXPECT_EQ(refused.status.code(), StatusCode::kConditionFailed);
  EXPECT_EQ(refused.revision, stamped.revision);
  EXPECT_GT(queued.revision, stamped.revision);
  EXPECT_EQ(ring.get("134").value, "c");
  EXPECT_EQ(ring.violation(), "");
}

TEST(MovingRegisters, SendAnUnstampedWriteToTheNewOwners) {
  ScriptedRing ring(4, "123");
  const ScriptedRing::Call& put = ring.begin('1', put_of("a", kIfAbsent));

  ring.move_to("234");
  ring.flow(ring.all());

  EXPECT_TRUE(put.is_ok()) << put.status.to_string();
  EXPECT_EQ(ring.get("234").revision, put.revision);
}

}  // namespace
}  // namespace ringkv::simulation
