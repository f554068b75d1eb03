// When a batch of retired boots may be closed. A floor with the mark takes every write of those boots that it
// lacks for deleted, so each scenario keeps a write out of the owners' sight for as long as it can.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "base/text.h"
#include "tests/simulation/retirement/retiring_ring.h"

namespace ringkv::simulation {
namespace {

// By then the network has given up the copies that were sent into a cut.
constexpr Duration kGivenUpAfter = std::chrono::seconds(25);

TEST(RunningBoots, KeepTheirWritesAfterABatchIsClosed) {
  RetiringRing ring({});
  ring.put(2, "before", "v");
  ASSERT_TRUE(ring.retires(ring.age(1)));
  ring.restart(3);

  for (const uint32_t number : {1U, 2U, 3U}) ring.put(number, cat("after", number), "v", 3);
  ring.settle();

  EXPECT_EQ(ring.lost_keys(1), Values());
}

// All three owners hold v1. The writer replaces it with v2, and then loses the end of its log. That ends the
// boot that makes a batch due.
class LostTail : public testing::Test {
 protected:
  void SetUp() override { choose_key(); }

  void age_and_write_v1() {
    ring_.age(writer_, RetiringRing::kBootsDue - 1);
    boot_ = ring_.store_at(writer_).actor();
    ring_.put(writer_, key_, "v1", 3);
    ring_.settle();
    before_v2_ = ring_.node(writer_).copy_disk();
  }

  // The keeper must not be the member that appends batches, because one scenario hides a restart from it.
  void choose_key() {
    keeper_ = ring_.node(3).node() < ring_.node(4).node() ? 4 : 3;
    for (uint32_t i = 0; key_.empty() || ring_.owns(keeper_, key_); ++i) key_ = cat("k", i);
    const std::vector<uint32_t> owners = ring_.owners_of(key_);
    writer_ = owners.at(0);
    intended_ = owners.at(1);
    third_ = owners.at(2);
  }

  Status put_v2(uint32_t w) {
    const ClientPut put{.key = key_, .change = PutValue{"v2"}, .w = w, .durability = Durability::kBuffered};
    return ring_.ask_at(writer_, put).status;
  }
  void lose_v2_at_the_writer() {
    ring_.node(writer_).kill();
    ring_.node(writer_).put_back(before_v2_);
  }

  // The writer and the keeper acknowledge v2. Afterwards the writer is down, and the keeper can't deliver its
  // hint. The cut comes before all restarts, or its two members could report the earlier boots without the
  // last.
  void leave_v2_only_in_a_hint() {
    ring_.cut(keeper_, intended_);
    age_and_write_v1();
    for (const uint32_t owner : {intended_, third_}) ring_.cut(writer_, owner);
    ASSERT_EQ(put_v2(2), Status());
    lose_v2_at_the_writer();
    ring_.pass(kGivenUpAfter);
    for (const uint32_t owner : {intended_, third_}) ring_.heal(writer_, owner);
  }

  bool all_list_the_boot() {
    return ring_.pass_until_all([this](uint32_t number) { return ring_.lists(number, boot_); });
  }
  Values values_in_the_end() {
    ring_.network().heal_all();
    EXPECT_TRUE(ring_.retires(boot_));
    ring_.settle();
    return ring_.get(third_, key_).values;
  }

  // Every member must finish its rounds before it reports the earlier boots, or the batch leaves out the
  // last.
  RetiringRing ring_{{.members = 4, .round_interval = std::chrono::seconds(1)}};
  std::string key_;
  uint32_t writer_ = 0;
  uint32_t intended_ = 0;  // the owner for which the hint is kept
  uint32_t third_ = 0;
  uint32_t keeper_ = 0;  // the member that does not own the key
  Actor boot_;
  SimulatedNode::DiskCopy before_v2_;
};

TEST_F(LostTail, SurvivesInAHintThatCannotBeDeliveredYet) {
  ASSERT_NO_FATAL_FAILURE(leave_v2_only_in_a_hint());
  ring_.start(writer_);
  ASSERT_TRUE(all_list_the_boot());

  ring_.pass(RetiringRing::kClosingTime);

  EXPECT_EQ(values_in_the_end(), Values{"v2"});
}

// The keeper takes the boot for a running one, so it reports that it has no hint of an ended boot.
TEST_F(LostTail, SurvivesAtAMemberThatHasNotSeenTheRestart) {
  ASSERT_NO_FATAL_FAILURE(leave_v2_only_in_a_hint());
  ring_.cut(writer_, keeper_);
  ring_.start(writer_);

  ring_.pass(RetiringRing::kClosingTime);

  EXPECT_EQ(values_in_the_end(), Values{"v2"});
}

// The writer hears that no hint is left, but its last rounds with the other owners are older than that.
TEST_F(LostTail, SurvivesWhenItsHintIsDeliveredAfterTheLastRound) {
  ASSERT_NO_FATAL_FAILURE(leave_v2_only_in_a_hint());
  ring_.start(writer_);
  ASSERT_TRUE(all_list_the_boot());
  ring_.settle();

  for (const uint32_t owner : {intended_, third_}) ring_.cut(writer_, owner);
  ring_.heal(keeper_, intended_);
  ring_.pass(RetiringRing::kClosingTime);

  EXPECT_EQ(values_in_the_end(), Values{"v2"});
}

// An owner that took the late copy would drop v2 because of the mark, and v1 because v2 has replaced it.
TEST_F(LostTail, DoesNotEraseTheEarlierValueWhenItArrivesAfterTheClosing) {
  const auto delay_the_writer = [this](Duration delay) {
    for (const uint32_t other : {intended_, third_, keeper_})
      ring_.network().delay({ring_.node(writer_).name(), ring_.node(other).name()}, delay);
  };
  age_and_write_v1();
  delay_the_writer(RetiringRing::kClosingTime);
  ASSERT_EQ(put_v2(1), Status());
  ring_.pass(std::chrono::milliseconds(20));
  lose_v2_at_the_writer();
  delay_the_writer({});
  ring_.start(writer_);
  ASSERT_TRUE(ring_.retires(boot_, RetiringRing::kClosingTime - std::chrono::seconds(5)));

  ring_.pass(RetiringRing::kClosingTime);

  EXPECT_EQ(values_in_the_end(), Values{"v1"});
}

// n5 reaches only n1. It takes writes, and then gives up all of its partitions. No owner needs a round with
// it any more, and without hints only its former partitions tell that it holds something.
TEST(FormerOwner, KeepsTheWritesThatOnlyItHoldsUntilTheOwnersHaveThem) {
  RetiringRing ring({.members = 5, .hints = false});
  ring.age(5, RetiringRing::kBootsDue - 1);
  const Actor boot = ring.store_at(5).actor();
  ring.settle();
  const auto cut_off = [&ring] {
    for (const uint32_t other : {2U, 3U, 4U}) ring.cut(5, other);
  };
  cut_off();
  for (uint32_t i = 0; i < 64; ++i) {
    const std::string key = cat("k", i);
    if (ring.owns(5, key)) ring.put(5, key, "v", 1);
  }
  ring.node(5).kill();
  ring.pass(kGivenUpAfter);
  // Every member meets the next boot, but has no time for a round with it.
  ring.network().heal_all();
  ring.node(5).start();
  ASSERT_TRUE(ring.pass_until([&] { return ring.node(5).serving(); }));
  cut_off();
  ring.settle();

  ASSERT_EQ(ring.carry_out(PlanLeave{"n5"}), Status());
  ASSERT_TRUE(ring.pass_until([&] { return ring.node(5).member_state().former_partitions > 0; },
                              std::chrono::minutes(3)));
  ring.pass(RetiringRing::kClosingTime);
  ring.network().heal_all();

  EXPECT_TRUE(ring.retires(boot));
  ring.settle();
  EXPECT_EQ(ring.lost_keys(1), Values());
}

TEST(AbsentMember, IsNamedInTheStatusWhileItHoldsUpTheRetirement) {
  RetiringRing ring({});
  const auto retirement = [&ring] {
    return get_body<ClusterStatus>(ring.ask_at(1, ClientStatus()).body).retirement.value();
  };
  ring.node(3).kill();
  ring.settle();
  EXPECT_EQ(retirement().held_up_by, Values()) << "no batch is due yet";

  const Actor last = ring.age(1);
  ring.pass(RetiringRing::kClosingTime);
  EXPECT_EQ(retirement().held_up_by, Values{"n3"});
  EXPECT_EQ(retirement().waiting_boots, RetiringRing::kBootsDue);
  EXPECT_EQ(retirement().retired_boots, 0U);

  ring.start(3);
  ASSERT_TRUE(ring.retires(last));
  EXPECT_EQ(retirement().held_up_by, Values());
  EXPECT_EQ(retirement().waiting_boots, 0U);
  EXPECT_EQ(retirement().retired_boots, RetiringRing::kBootsDue);
  EXPECT_EQ(ring.lost_keys(3), Values());
}

}  // namespace
}  // namespace ringkv::simulation
