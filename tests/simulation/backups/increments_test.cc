// What an incremental backup finds by its fingerprints, and what it need not read.
#include <gtest/gtest.h>

#include "tests/simulation/backups/moment_ring.h"
#include "tools/simulation/consistent/backups/pinned_state.h"

namespace ringkv::simulation {
namespace {

class Increments : public MomentRing {
 protected:
  void put(ClientPut write, char node = '1') {
    EXPECT_EQ(reply_to(begin_put(node, std::move(write))).status, Status());
  }
  static ClientPut sibling(const std::string& value, uint64_t ttl_ms = 0) {
    return {.key = "k", .change = PutValue{value}, .context = "", .w = 3, .ttl_ms = ttl_ms};
  }

  // Also compares the increment with a full backup of the same cut.
  SimulatedBackup add_to(const SimulatedBackup& parent, char keeper = '5') {
    pass(backup::kCutTryPause);
    const CutReport cut = take_cut(keeper);
    const std::set<Partition> agreed = pinned_state(nodes(), cut).agreed;
    EXPECT_FALSE(agreed.empty());
    SimulatedBackup increment = back_up(cut, &parent);
    EXPECT_EQ(increment.difference_from(back_up(cut), agreed), std::nullopt);
    return increment;
  }
};

TEST_F(Increments, ReadOnlyTheChangedKeysOfAllBuckets) {
  for (const char* key : {"a", "b", "c"}) put(note(key, 3));
  const SimulatedBackup full = back_up(take_cut());
  const SimulatedBackup unchanged = add_to(full);
  EXPECT_EQ(unchanged.keys_read(), 0U);

  put(note("d", 3));
  put({.key = "b", .change = Delete(), .w = 3});
  EXPECT_EQ(write(transfer()), Status());
  const SimulatedBackup changed = add_to(unchanged);

  EXPECT_EQ(text_in(changed), "a=v c=v d=v g/a=9 g/b=11");
  EXPECT_EQ(changed.keys_read(), 3U);
}

// The keeper reads itself and one other owner.
TEST_F(Increments, HaveAWriteThatTheKeeperHasMissed) {
  const SimulatedBackup parent = back_up(take_cut());
  hold("write n3");
  hold("anti-entropy");
  put(note("k"));

  EXPECT_EQ(add_to(parent, '3').value_of("", "k"), "v");
}

TEST_F(Increments, LackAKeyThatWasDeletedAndPurged) {
  put(note("k", 3));
  const SimulatedBackup parent = back_up(take_cut());
  put({.key = "k", .change = Delete(), .w = 3});
  for (int turn = 0; turn < 3; ++turn) {
    for (const char name : all()) begin(name, ClientRepair());
    for (const char name : all()) begin(name, ClientPurge());
  }

  EXPECT_EQ(text_in(add_to(parent)), kAtFirst);
}

// The parent merges n3's old copy with a newer one. The owners then converge on the merged record.
TEST_F(Increments, NeedNotReadAMergedKeyAgain) {
  put(sibling("old"));
  hold("write n3");
  hold("anti-entropy");
  put({.key = "k", .change = PutValue{"new"}, .read_first = true});
  const SimulatedBackup parent = back_up(take_cut('3'));
  EXPECT_EQ(parent.value_of("", "k"), "new");
  release("write n3");

  EXPECT_EQ(add_to(parent).keys_read(), 0U);
}

// Between the two cuts only the slot changes.
TEST_F(Increments, ReadAKeyWithAnIntentAgain) {
  hold("n4 commit");
  hold("n4 apply");
  begin('4', atomic(transfer()));
  const SimulatedBackup parent = back_up(take_cut());
  EXPECT_EQ(text_in(parent), kAtFirst);

  release("n4 commit");

  EXPECT_EQ(text_in(add_to(parent)), "g/a=9 g/b=11");
}

TEST_F(Increments, LackAKeyThatHasExpired) {
  put(sibling("brief", 1500));
  const SimulatedBackup parent = back_up(take_cut());
  EXPECT_EQ(parent.value_of("", "k"), "brief");
  pass(kSecond);

  EXPECT_EQ(text_in(add_to(parent)), kAtFirst);
}

TEST_F(Increments, LoseOnlyTheSiblingThatHasExpired) {
  put(sibling("lasting"));
  put(sibling("brief", 1500));
  const SimulatedBackup parent = back_up(take_cut());
  EXPECT_EQ(parent.keys().at({"", "k"}).whole.siblings.size(), 2U);
  pass(kSecond);

  EXPECT_EQ(add_to(parent).keys().at({"", "k"}).whole.siblings, std::vector<Sibling>{{"lasting"}});
}

// The slow reads keep the owners from erasing the bucket before the cut.
TEST_F(Increments, LackADroppedBucketThatIsNotErasedYet) {
  const SimulatedBackup parent = back_up(take_cut());
  pass(backup::kCutTryPause);
  for (const char name : all()) at(name).delay_disk(Lane::kRead, 3 * kSecond);
  begin('1', ClientDropBucket{"bank"});
  const Call cut = begin_cut();
  for (const char name : all()) at(name).delay_disk(Lane::kRead, Duration());

  EXPECT_EQ(text_in(back_up(cut_of(cut), &parent)), "");
}

TEST_F(Increments, AreRefusedByACoordinatorWithAnOlderRing) {
  CutReport later = take_cut();
  ++later.survey.epoch;
  SimulatedBackup copy(later, {});

  EXPECT_EQ(copy_rest(*this, '4', copy).code(), StatusCode::kUnavailable);
}

}  // namespace
}  // namespace ringkv::simulation
