// Rounds and reads of a group that spans many windows.
#include <gtest/gtest.h>

#include "tests/simulation/large_groups/group_ring.h"

namespace ringkv::simulation {
namespace {

class LargeGroups : public GroupRing {};

// n3 lacks the keys before its first, behind its last, and between any two of its own. With 64 keys or fewer,
// the hashes of the two leaves would tell what it lacks, and no window would be needed.
TEST_F(LargeGroups, ARoundFetchesTheKeysBetweenItsWindows) {
  for (int number = 1; number < 81; number += 2) put(number);
  stop(3);
  for (int number = 0; number < 81; number += 2) put(number, 2);
  start(3);
  repair(3);
  expect_all_hold(81);
  EXPECT_GE(counted(3).windows, 40 / kWindow);
}

TEST_F(LargeGroups, ARoundListsOnlyTheWindowThatDiffers) {
  fill(42);
  stop(3);
  ring_.ask_at(1, put_of(17, 2, "newer"));
  start(3);
  repair(3);
  expect_all_hold(42);
  EXPECT_EQ(counted(3).windows, 11U);
  EXPECT_EQ(counted(3).windows_equal, 10U);
  EXPECT_EQ(counted(3).keys_received, 1U);
}

// The deleted keys lie at the edges of the leaf and of windows, and fill one whole window.
TEST_F(LargeGroups, ARoundErasesJustWhatWasDeleted) {
  fill(30);
  stop(3);
  for (const int number : {0, 3, 4, 12, 13, 14, 15, 29}) remove(number, 2);
  erase_tombstones();
  ASSERT_EQ(counted(1).tombstones_erased, 8U);
  start(3);
  repair(3);
  expect_all_hold(22);
}

TEST_F(LargeGroups, ARoundKeepsWhatOnlyThePullerHas) {
  fill(10);
  stop(3);
  for (int number = 10; number < 80; ++number) put(number, 2);
  start(3);
  stop(1);
  repair(2);
  EXPECT_EQ(leaf_at_node(2).keys, 80U);
  EXPECT_GT(counted(2).windows, 0U);
}

// The listing of the one window spans several slices, and pauses for the fetches.
TEST_F(LargeGroups, ARoundFetchesFarMoreKeysThanItsWindowHolds) {
  put(300);
  stop(3);
  fill(600, 2);
  start(3);
  repair(3);
  expect_all_hold(600);
  EXPECT_EQ(counted(3).keys_received, 600U);
}

// The lost record lies in a late window, and the first window is equal.
TEST_F(LargeGroups, ALostRecordIsNotDeletedByARound) {
  fill(20);
  stop(3);
  put(20, 2);
  lose_at_n1(18);
  stop(2);
  start(3);
  repair(3);
  EXPECT_TRUE(ring_.holds(3, "mail", key_of(18)));
  ring_.pass(std::chrono::seconds(6));
  EXPECT_GT(life(1).wholeness().incomplete(), 0U) << "n1 has found its loss";
}

TEST_F(LargeGroups, ALostRecordIsNotDeletedByAGet) {
  fill(19);
  lose_at_n1_after_an_audit(7, 19);
  EXPECT_EQ(values_at(1, 7), Keys{"v"});
  for (const uint32_t node : {2, 3}) EXPECT_TRUE(ring_.holds(node, "mail", key_of(7))) << node;
}

TEST_F(LargeGroups, ALostRecordIsNotLeftOutOfARange) {
  fill(19);
  lose_at_n1_after_an_audit(7, 19);
  EXPECT_EQ(scan_at(1), keys_of(20));
}

// The older record was stored without the context of n1's earlier boots, which a read fills in.
TEST_F(LargeGroups, AnOlderRecordThatHasComeBackDeletesNothing) {
  fill(20);
  stop(1);
  start(1);
  put(7);
  std::string older;
  ASSERT_TRUE(engine_of(1).get(Family::kData, place(7).storage_key, older).ok());
  ring_.ask_at(1, put_of(7, 3, "newer"));
  lose_at_n1(7, older);
  EXPECT_EQ(values_at(1, 7), Keys{"newer"});
}

TEST_F(LargeGroups, MissedWritesCostReadsOneAuditInABoot) {
  fill(20);
  stop(3);
  put(20, 2);
  put(21, 2);
  start(3);
  EXPECT_EQ(values_at(3, 20), Keys{"v"});
  EXPECT_EQ(scan_at(3), keys_of(22));
  EXPECT_EQ(values_at(3, 21), Keys{"v"});
  EXPECT_EQ(life(3).replica_statistics().leaf_reads, 1U);
}

TEST_F(LargeGroups, AnAuditedAbsenceOverrulesADeletedValue) {
  fill(20);
  stop(3);
  remove(19, 2);
  erase_tombstones();
  stop(2);
  stop(1);
  start(1);
  start(3);
  ASSERT_FALSE(is_audited(1));
  EXPECT_EQ(scan_at(3), keys_of(19));
  EXPECT_TRUE(is_audited(1));
  EXPECT_EQ(values_at(3, 19), Keys());
}

TEST_F(LargeGroups, InsertsAfterARestartShareOneAudit) {
  fill(20);
  stop(1);
  start(1);
  int written = 0;
  for (int number = 20; number < 40; ++number) {
    ClientPut insert = put_of(number, 3);
    insert.context = "";
    ring_.node(1).ask(insert, "inserts",
                      [&written](const Status& status) { written += status.ok() ? 1 : 0; });
  }
  ring_.pass(std::chrono::seconds(6));
  EXPECT_EQ(written, 20);
  EXPECT_EQ(life(1).replica_statistics().leaf_reads, 1U);
  expect_all_hold(40);
}

}  // namespace
}  // namespace ringkv::simulation
