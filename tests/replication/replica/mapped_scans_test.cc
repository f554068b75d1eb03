// How a replica's scans use the bucket map.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "base/text.h"
#include "storage/record/storage_key.h"
#include "tests/replication/support/replica_floor_fixture.h"

namespace ringkv {
namespace {

class MappedScans : public ReplicaFloor {
 protected:
  // The record gets the token of the key "k", as in a group, or one in the same leaf.
  Place hold_beside_k(const std::string& key, Token other_bits = 0) {
    Place place = StoreFixture::place("k");
    place.token ^= other_bits;
    place.identity = StoreFixture::place(key).identity;
    place.digest = StoreFixture::place(key).digest;
    place.storage_key = storage_key(place.token, "", key);
    const Record record{.versions = {{.dot = fixture_.store->next_dot(), .value = "v"}}};
    fixture_.store->stage(place, fixture_.store->encoded(place, key, record), {});
    return place;
  }
  const ReplicaScanReply& scanned() {
    read_disk();
    return *last<ReplicaScanReply>();
  }
};

TEST_F(MappedScans, FindTheRestOfAGroupAfterAnErasure) {
  const Place erased = hold_beside_k("one");
  hold_beside_k("two");
  hold_beside_k("at another position", Token{1} << 48);
  commit();
  fixture_.store->discard(erased, **fixture_.store->newest_head(erased));
  commit();

  scan();

  EXPECT_EQ(scanned().entries.size(), 2U);
}

// The floor covers the staged write, so its absence would read as a delete.
TEST_F(MappedScans, IncludeWhatTheirFloorClaims) {
  stamp("v");
  scan(/*with_floors=*/true);

  commit();

  EXPECT_EQ(scanned().entries.size(), 1U);
}

TEST_F(MappedScans, NoticeAVanishedRecordUnderAFloor) {
  stamp("v");
  commit();
  const std::unique_ptr<Batch> batch = fixture_.engine->new_batch();
  batch->erase(Family::kData, StoreFixture::place("k").storage_key);
  ASSERT_EQ(fixture_.engine->write(*batch, true), Status());

  scan(/*with_floors=*/true);
  read_disk();

  EXPECT_TRUE(fixture_.store->has_noted_loss());
}

TEST_F(MappedScans, RefusePartitionsThatAreOutOfOrder) {
  MessageOutbox outbox;
  replica_->on(kOther, ReplicaScan{.partitions = {2, 1}, .records_max = 1, .deadline = kDeadline}, {kNow},
               outbox);
  carry(outbox);

  EXPECT_EQ(scanned().status.code(), StatusCode::kInvalidArgument);
}

}  // namespace
}  // namespace ringkv
