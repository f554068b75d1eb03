// Races in which an owner forgets what it has promised, or for which version it has voted. Like the other
// scenarios that catch a planted fault, each asserts only what holds with the fault too, and then has the
// history checked.
#include <gtest/gtest.h>

#include <chrono>
#include <string>

#include "tests/simulation/consistent/scripted_ring.h"

namespace ringkv::simulation {
namespace {

// Later proposals get lower ballots, unless they hear of this one.
void stamp_with_a_high_ballot(ScriptedRing& ring, const std::string& group, const ClientPut& put) {
  ring.set_all_clocks_wrong_by(std::chrono::hours(1));
  ring.stamp_alone(group, put);
  ring.set_all_clocks_wrong_by(Duration::zero());
}

TEST(RegisterPromises, SurviveARestart) {
  ScriptedRing ring(3, "123");
  stamp_with_a_high_ballot(ring, "32", put_of("stale", kIfAbsent));
  ring.restart('2');

  EXPECT_TRUE(ring.write("12", put_of("winner", kIfAbsent)).is_ok());
  ring.pull("12", "3");
  EXPECT_TRUE(ring.get("12").is_ok());

  EXPECT_EQ(ring.violation(), "");
}

TEST(RegisterPromises, ReturnToAnEmptiedOwnerAsAFence) {
  ScriptedRing ring(5, "12345");
  stamp_with_a_high_ballot(ring, "524", put_of("stale", kIfAbsent));
  ring.replace_disk('2');
  ring.catch_up('2', "134");

  EXPECT_TRUE(ring.write("123", put_of("winner", kIfAbsent)).is_ok());
  ring.pull("123", "5");
  EXPECT_TRUE(ring.get("123").is_ok());

  EXPECT_EQ(ring.violation(), "");
}

TEST(RegisterVotes, AreNotCastByAnOwnerThatIsCatchingUp) {
  ScriptedRing ring(3, "123");
  EXPECT_TRUE(ring.write("12", put_of("first", kIfAbsent)).is_ok());
  ring.replace_disk('2');

  ring.write("32", put_of("second", kIfAbsent));

  EXPECT_EQ(ring.violation(), "");
}

// An emptied disk causes a new epoch in any case, so n2 loses its vote to a damaged log.
TEST(RegisterVotes, ThatTheirOwnerHasLostAreNotCounted) {
  ScriptedRing ring(5, "12345");
  const SimulatedNode::DiskCopy before_the_vote = ring.copy_disk('2');
  const ScriptedRing::Call& put = ring.begin('1', put_of("a"));
  // A proposer waits longer after each round that has had no answer. The sixth one outlasts a restart.
  ring.await("a patient round", [&ring] { return ring.statistics_at('1').rounds == 6; });
  ring.flow("123", of_type(FrameType::kRegisterAccept));
  ring.flow("12");
  ring.restart('2', [&](SimulatedNode& node) { node.lose_log_since(before_the_vote); });
  ring.catch_up('2', "345");

  ring.flow("13");
  EXPECT_TRUE(ring.get("245").is_ok());
  ring.flow_until_end_of(put, ring.all());

  EXPECT_EQ(put.status, Status());
  EXPECT_EQ(ring.violation(), "");
}

}  // namespace
}  // namespace ringkv::simulation
