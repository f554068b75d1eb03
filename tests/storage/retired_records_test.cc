#include "storage/retired_records.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

#include "base/text.h"
#include "tests/storage/support/store_fixture.h"

namespace ringkv {
namespace {

// One node has written and deleted a key in each of many boots.
class AgedStore : public testing::Test {
 protected:
  static constexpr size_t kBoots = 20;

  void SetUp() override {
    for (size_t boot = 0; boot < kBoots; ++boot) {
      ended_.push_back(fixture_.put("kept", "v").actor);
      fixture_.put("gone", "", VersionKind::kTombstone);
      const RecordHead head = **store().newest_head(gone_);
      store().erase(gone_, head, head.context);
      ASSERT_EQ(fixture_.commit(), Status());
      fixture_.kill();
    }
    store().learn({{}, ended_});
    mark_ = store().retired().head();
  }

  RecordStore& store() const { return *fixture_.store; }
  void retire_everywhere() const {
    for (Partition partition = 0; partition < kTestPartitions; ++partition) store().retire(partition, mark_);
    store().outgrow(mark_);
  }

  StoreFixture fixture_;
  const Place gone_ = StoreFixture::place("gone");
  std::vector<Actor> ended_;
  Mark mark_;
};

TEST_F(AgedStore, HasOnlyTheMarkInItsFloorsAfterARestart) {
  store().close_lives({ended_.front()});
  ASSERT_EQ(store().erased(gone_.partition).vector.entries().size(), kBoots);
  retire_everywhere();
  ASSERT_EQ(fixture_.commit(), Status());

  fixture_.kill();

  EXPECT_EQ(store().floor(gone_.partition).vector.entries().size(), 1U);
  EXPECT_EQ(store().erased(gone_.partition).vector.entries().size(), 1U);
  EXPECT_TRUE(store().own_lives().vector.empty());
  EXPECT_TRUE(store().floors().closed().empty());
  EXPECT_TRUE(store().floor_covers(gone_.partition, {ended_.back(), UINT64_MAX}));
}

TEST_F(AgedStore, OffersAMarkToReadsOnlyOnceItIsCommitted) {
  store().retire(3, mark_);
  EXPECT_EQ(store().committed_marks()[3], Mark());

  ASSERT_EQ(fixture_.commit(), Status());

  EXPECT_EQ(store().committed_marks()[3], mark_);
  EXPECT_EQ(store().committed_marks()[4], Mark());
}

TEST_F(AgedStore, ClaimsNoRetiredBootInAPartitionThatItHasDropped) {
  store().drop(3, store().own_lives().vector);
  store().outgrow(mark_);
  store().retire(4, mark_);
  store().drop(4, store().own_lives().vector);
  ASSERT_EQ(fixture_.commit(), Status());
  EXPECT_EQ(store().committed_marks()[4], Mark());

  fixture_.kill();

  for (const Partition partition : {3U, 4U})
    EXPECT_FALSE(store().floor_covers(partition, {ended_.front(), 1}));
}

TEST_F(AgedStore, FillsAStrippedContextWithTheMark) {
  retire_everywhere();
  CausalContext with_mark = fixture_.read("kept").context;
  ASSERT_TRUE(with_mark.stripped);
  CausalContext without_mark = with_mark;

  store().restore(with_mark, mark_);
  store().restore(without_mark);

  EXPECT_EQ(with_mark.vector.entries().size(), 1U);
  EXPECT_EQ(without_mark.vector.entries().size(), kBoots);
  EXPECT_TRUE(with_mark.vector.covers(without_mark.vector));
}

TEST_F(AgedStore, DoesNotOpenWithADamagedList) {
  ASSERT_EQ(fixture_.commit(), Status());
  const MetaRecord stored = retired_record(store().retired(), 0);
  for (const std::string& value :
       {stored.value.substr(0, 20), stored.value + "x", cat("\2", stored.value.substr(1))}) {
    ASSERT_EQ(write_meta(*fixture_.engine, stored.key, value), Status());

    EXPECT_EQ(recover_retired_boots(*fixture_.engine).status().code(), StatusCode::kCorruption);
  }
}

}  // namespace
}  // namespace ringkv
