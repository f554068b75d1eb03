// Rounds that lose a message on a live link, or that meet a node which is still starting.
#include <gtest/gtest.h>

#include <chrono>

#include "tests/simulation/consistent/scripted_ring.h"

namespace ringkv::simulation {
namespace {

TEST(InterruptedRound, IsRepeatedWhicheverMessageWasLost) {
  ScriptedRing ring(3, "123");
  uint64_t revision = kIfAbsent;
  for (const FrameType lost : {FrameType::kRegisterPrepare, FrameType::kRegisterPromise,
                               FrameType::kRegisterAccept, FrameType::kRegisterVote}) {
    const ScriptedRing::Call& put =
        ring.submit('1', put_of(cat("after ", revision), revision), std::chrono::seconds(5));
    ring.flow("123", of_type(lost));
    ring.mail.lose_held();
    ASSERT_FALSE(put.has_ended());

    ring.mail.open({.rounds = "123"});
    ring.await("the put", [&put] { return put.has_ended(); });
    ring.mail.close();

    ASSERT_EQ(put.status, Status());
    revision = put.revision;
  }
}

// Only n2 knows of n3's later run and of the write, and n2 is slow to answer n3's greeting.
TEST(StartingOlderCopy, MakesNoQuorumWithAnOwnerThatMissedAWrite) {
  ScriptedRing ring(3, "123");
  ring.at('3').kill();
  const SimulatedNode::DiskCopy copy = ring.at('3').copy_disk();
  ring.at('1').kill();
  ring.at('3').start();
  ring.await("n2 and n3", [&ring] {
    return ring.at('3').serving() && ring.at('2').can_reach(ring.at('3').node()) &&
           !ring.at('2').can_reach(ring.at('1').node());
  });
  ASSERT_EQ(ring.write("23", put_of("chosen", kIfAbsent)).status, Status());
  ring.at('3').kill();
  ring.at('3').put_back(copy);
  ring.at('2').freeze(std::chrono::seconds(30));
  ring.at('4').freeze(std::chrono::seconds(30));
  ring.at('1').start();
  ring.await("n1", [&ring] { return ring.at('1').serving(); });
  ring.at('3').start();
  ring.await("the link to n3", [&ring] { return ring.at('1').can_reach(ring.at('3').node()); });

  const ScriptedRing::Call& second = ring.write("13", put_of("second", kIfAbsent));

  ASSERT_FALSE(ring.at('3').serving());
  EXPECT_EQ(second.status.code(), StatusCode::kUnavailable) << second.status.to_string();
}

}  // namespace
}  // namespace ringkv::simulation
