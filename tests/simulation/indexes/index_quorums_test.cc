// The members whose entries a scan may rely on. Mostly n1 and n2 have the key, and n3 has missed it.
#include <gtest/gtest.h>

#include "tests/simulation/indexes/indexed_ring.h"

namespace ringkv::simulation {
namespace {

class IndexQuorums : public testing::Test, public IndexedRing {
 protected:
  IndexQuorums() : IndexedRing({"1234567", "123", indexed_rows()}) { write("12", {row_put("k", 'a')}); }

  std::string listed_by_all() {
    mail.open({.rounds = all()});
    return keys_listed(ask_at('7', scan_of_status('a')));
  }
};

TEST_F(IndexQuorums, LeaveOutAMemberThatBuilds) {
  drop_index();
  at('2').set_space({.free_bytes = 1 << 20});
  pass(6 * kSecond);
  change_index();
  pass(kSecond);

  isolate('1');
  EXPECT_EQ(listed("32"), "building");
  reconnect();
  EXPECT_EQ(listed("312"), "k");
}

TEST_F(IndexQuorums, LeaveOutAMemberThatCatchesUp) {
  replace_disk('2');
  ASSERT_TRUE(progress_at('2').ready);

  EXPECT_EQ(listed("32"), "unavailable");

  mail.open({.anti_entropy = all()});
  for (int tries = 0; tries < kTriesMax && at('2').life()->wholeness().incomplete() > 0; ++tries)
    EXPECT_EQ(ask_at('2', ClientRepair()).status, Status());
  EXPECT_EQ(listed("32"), "k");
}

// n7 takes n1 to n3 for the owners, and they have no entries of their own any more.
TEST_F(IndexQuorums, LeaveOutAMemberWithAnotherRing) {
  isolate('7');
  move_to("456");
  mail.also_lost = [](const Letter& letter) {
    const bool has_ring = letter.bytes.find(kByStatus) != std::string::npos;
    return (has_ring && letter.to == '7') ||
           (letter.type == FrameType::kIndexRead && is_in("456", letter.to));
  };
  reconnect();
  ASSERT_LT(ring_at('7').epoch(), ring_at('1').epoch());

  EXPECT_EQ(listed_by_all(), "unavailable");

  mail.also_lost = nullptr;
  await("the ring", [this] { return ring_at('7').epoch() == ring_at('1').epoch(); });
  EXPECT_EQ(listed_by_all(), "k");
}

TEST_F(IndexQuorums, AreNeededForEveryPartition) {
  EXPECT_EQ(listed("34567"), "unavailable");
  EXPECT_EQ(listed("32"), "k");
}

TEST_F(IndexQuorums, DoWithoutADeadMember) {
  at('1').kill();
  EXPECT_EQ(listed_by_all(), "k");
}

TEST_F(IndexQuorums, DoWithoutAFrozenMember) {
  at('1').freeze(60 * kSecond);
  EXPECT_EQ(listed_by_all(), "k");
}

TEST_F(IndexQuorums, DoWithoutAMemberThatIsCutOff) {
  mail.isolated = "1";
  EXPECT_EQ(listed_by_all(), "k");
}

TEST_F(IndexQuorums, DoWithoutAMemberWhoseDiskHangs) {
  at('1').delay_disk(Lane::kRead, 60 * kSecond);
  at('1').stall_disk(60 * kSecond);
  EXPECT_EQ(listed_by_all(), "k");
}

TEST_F(IndexQuorums, IncludeMembersWithFullDisks) {
  write("123", {row_put("k", 'a')});
  for (const char owner : {'1', '2', '3'}) at(owner).set_space({.free_bytes = 1 << 20});
  pass(6 * kSecond);

  EXPECT_EQ(listed_by_all(), "k");
}

TEST_F(IndexQuorums, AreThereInEachPhaseOfAMove) {
  begin_move("456");
  EXPECT_EQ(listed_by_all(), "k");

  take_over("456");
  EXPECT_EQ(listed_by_all(), "k");

  allow_switch();
  finish_move();
  EXPECT_EQ(listed("456"), "k");
}

TEST_F(IndexQuorums, AreAskedAgainIfTheRingChangesDuringAPage) {
  begin_move("456");
  take_over("456");
  const Reply scan = begin('7', scan_of_status('a'));
  pass(kStep);
  ASSERT_FALSE(scan->has_value());

  allow_switch();
  finish_move();
  mail.open({.rounds = "4567"});

  EXPECT_EQ(keys_listed(end(scan)), "k");
}

TEST(IndexSites, ServeALocalScanWhileTheOtherSiteIsCutOff) {
  IndexedRing ring({"123|456", "123|456", indexed_rows(Scope::kLocal)});
  ring.isolate("456");
  ring.write("45", {row_put("k", 'a')});

  EXPECT_EQ(ring.listed("65"), "k");
  EXPECT_EQ(ring.listed("123"), "");
  ClientScan global = scan_of_status('a');
  global.scope.scope = Scope::kGlobal;
  EXPECT_EQ(keys_listed(ring.page("456", global)), "unavailable");
}

}  // namespace
}  // namespace ringkv::simulation
