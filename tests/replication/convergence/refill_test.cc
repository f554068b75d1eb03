// Rounds of a node, or of a partition, whose data have gone.
#include <gtest/gtest.h>

#include "replication/convergence/rounds.h"
#include "tests/replication/support/round_samples.h"

namespace ringkv {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// Lists of keys and records come in as many pieces as it takes.
TEST(Refill, OfAnEmptiedNodeComesPieceByPiece) {
  RoundFixture cluster(3, kNever);
  cluster.slice_bytes_max = 1;
  for (int i = 0; i < 100; ++i)
    cluster.put_everywhere("k" + std::to_string(i), std::string(i % 2 == 0 ? 10 : 5000, 'v'));
  cluster.kill(3);
  cluster.node(3).disk->wipe();
  cluster.start(3);
  cluster.node(3).wholeness->lose_all();

  const RepairReport report = cluster.repaired(3);

  EXPECT_EQ(report.differences, 100U);
  EXPECT_EQ(report.keys_sent, 100U);
  for (int i = 0; i < 100; ++i) EXPECT_EQ(cluster.values(3, "k" + std::to_string(i)).size(), 1U);
  EXPECT_EQ(cluster.node(3).wholeness->incomplete(), 0U);
}

// The rounds find equal leaves here, because the record is staged already.
TEST(Refill, IsReadOnlyOnceItsRecordsAreCommitted) {
  RoundFixture cluster(3, kNever);
  cluster.put_everywhere("k", "v");
  cluster.run();
  Record record = cluster.stored(1, "k");
  cluster.node(1).store->restore(record.context);
  cluster.kill(3);
  RoundFixture::Node& wiped = cluster.node(3);
  wiped.disk->wipe();
  cluster.start(3);
  wiped.wholeness->lose_all();
  const Place place = RoundFixture::place("k");
  const Time deadline = cluster.now + seconds(60);
  cluster.in_flight.push_back({NodeId{1}, wiped.id,
                               ReplicaPut{.place = place,
                                          .key = "k",
                                          .record = wiped.store->encoded(place, "k", record).bytes,
                                          .source = Source::kAntiEntropy,
                                          .deadline = deadline}});
  cluster.deliver_all();
  ASSERT_TRUE(wiped.store->has_staged());
  cluster.repair(3);
  for (int i = 0; i < 100 && wiped.wholeness->incomplete() > 0; ++i) {
    cluster.deliver_all();
    cluster.pass(milliseconds(20));
  }
  ASSERT_EQ(wiped.wholeness->incomplete(), 0U);
  EXPECT_FALSE(wiped.wholeness->is_all_readable(wiped.store->last_committed()));

  std::vector<size_t> versions_answered;
  std::vector<size_t> keys_listed;
  cluster.hold = [&](const RoundFixture::Letter& letter) {
    return std::holds_alternative<ReplicaGetReply>(letter.message) ||
           std::holds_alternative<ReplicaScanReply>(letter.message);
  };
  cluster.receive({NodeId{1}, wiped.id, ReplicaGet{.request = 7, .key = "k", .deadline = deadline}});
  cluster.receive(
      {NodeId{1}, wiped.id,
       ReplicaScan{.request = 8, .partitions = {place.partition}, .records_max = 10, .deadline = deadline}});
  cluster.run();
  for (const RoundFixture::Letter& letter : cluster.in_flight) {
    if (const auto* reply = std::get_if<ReplicaGetReply>(&letter.message))
      versions_answered.push_back(reply->record.versions.size());
    if (const auto* reply = std::get_if<ReplicaScanReply>(&letter.message))
      keys_listed.push_back(reply->entries.size());
  }
  EXPECT_EQ(versions_answered, std::vector<size_t>{1});
  EXPECT_EQ(keys_listed, std::vector<size_t>{1});
  EXPECT_TRUE(wiped.wholeness->is_all_readable(wiped.store->last_committed()));
}

// A delete that an owner has let go is known by its floor alone: it looks as empty as a disk that was wiped.
TEST(Refill, BringsWhatAnEqualSourceKnowsToBeSuperseded) {
  RoundFixture cluster(3, kNever);
  const std::string key = key_in(3);
  const Dot value = cluster.put(2, key, "x");
  cluster.copy(2, 1, key);
  cluster.repaired(1);
  const Dot tombstone = cluster.put(1, key, "", true, seen(value));
  cluster.copy(1, 3, key);
  cluster.run_for(seconds(63), milliseconds(500));  // swept
  ASSERT_TRUE(cluster.stored(1, key).versions.empty());
  cluster.kill(3);
  cluster.node(3).disk->wipe();
  cluster.start(3);
  cluster.node(3).wholeness->lose_all();

  cluster.see_reachable(3, 2, false);
  cluster.repaired(3);
  cluster.see_reachable(3, 2, true);
  cluster.repaired(3);

  EXPECT_EQ(cluster.node(3).wholeness->incomplete(), 0U);
  EXPECT_TRUE(cluster.node(3).store->floor_covers(3, tombstone));
  EXPECT_TRUE(cluster.values(3, key).empty());
}

// A partition whose data went once, and that the node owns again: of what it has stamped before it says
// nothing, of what it has stamped since it does (simulator seed 509).
TEST(Refill, IsNotWaitedForToClaimWhatWasStampedSince) {
  RoundFixture cluster(3, kNever);
  const Dot before = cluster.put(1, key_in(3), "x");
  cluster.repaired(2);
  cluster.node(1).store->drop(3, cluster.node(1).store->own_lives().vector);
  cluster.run();

  const Dot since = cluster.put(1, key_in(3, 1), "y");
  cluster.see_reachable(3, 2, false);
  cluster.repaired(2);
  cluster.repaired(3);

  ASSERT_TRUE(cluster.node(1).store->floors().is_limited(3));
  EXPECT_TRUE(cluster.node(2).store->floor_covers(3, since));
  EXPECT_FALSE(cluster.node(3).store->floor_covers(3, since)) << "who lacks what was before claims nothing";
  EXPECT_FALSE(cluster.node(3).store->floor_covers(3, before));
}

// n2 had learnt that nothing of n1's life was lacking, and told it in its writes' contexts; then its disk
// went. n1 owns nothing of the partition any more, and is the only one to know (simulator seed 509).
TEST(Refill, LearnsFromWhoOwnsNothingThatNothingOfItIsLacking) {
  RoundFixture cluster(3, seconds(10), 2);
  const std::string key = key_in(1);  // of n2 and n3
  cluster.run_for(seconds(30));
  const Dot elsewhere = cluster.put(1, key_in(3), "x");
  const Dot later = cluster.put(1, key_in(3), "y");
  CausalContext context = seen(elsewhere);
  const Dot tombstone = cluster.put(2, key, "", true, context);

  cluster.run_for(seconds(30));

  EXPECT_TRUE(cluster.node(2).store->floor_covers(1, elsewhere));
  EXPECT_TRUE(cluster.node(3).store->floor_covers(1, elsewhere));
  EXPECT_TRUE(cluster.node(3).store->floor_covers(1, tombstone));
  EXPECT_FALSE(cluster.node(2).store->floor_covers(1, later)) << "or the next delete would wait for that";
  EXPECT_TRUE(cluster.stored(2, key).versions.empty()) << "let go";
  EXPECT_TRUE(cluster.stored(3, key).versions.empty());
}

}  // namespace
}  // namespace ringkv
