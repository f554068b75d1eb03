#include "replication/convergence/bucket_eraser.h"

#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tests/replication/support/round_fixture.h"
#include "tests/storage/support/sample_records.h"

namespace ringkv {
namespace {

// Two nodes that own both partitions. Rounds run only on request. The bucket "lww" is the one that is
// dropped.
class BucketEraserTest : public testing::Test {
 protected:
  // Delivers a hint whose version has this counter, and returns the acknowledgement.
  std::optional<Status> deliver(uint64_t number, const std::string& bucket, const std::string& key,
                                uint64_t counter) {
    RoundFixture::Node& node = cluster_.node(number);
    std::optional<Status> answer;
    cluster_.on_client = [&](auto&, const auto& letter) {
      answer = std::get<ReplicaPutAck>(letter.message).status;
    };
    const Record record{sample::context({{sample::kA, counter}}),
                        {{.dot = {sample::kA, counter}, .value = "v"}}};
    const Place place = place_of({.partitions = 2}, bucket, key);
    cluster_.act(node, [&](auto& outbox) {
      node.replica->on(NodeId{9},
                       ReplicaPut{.request = 1,
                                  .bucket = bucket,
                                  .key = key,
                                  .record = node.store->encoded(place, key, record).bytes,
                                  .source = Source::kHint,
                                  .deadline = cluster_.now + std::chrono::seconds(5)},
                       {cluster_.now, cluster_.wall_now}, outbox);
    });
    cluster_.run();
    cluster_.on_client = nullptr;
    return answer;
  }

  RingDescription after_drop() const {
    RingDescription ring = cluster_.ring.description();
    ring.last_drop_epoch = ++ring.epoch;
    ring.buckets.pop_back();
    return ring;
  }
  void set_ring(uint64_t number, RingDescription description) {
    const Ring& ring = rings_.emplace_back(std::move(description));
    RoundFixture::Node& node = cluster_.node(number);
    cluster_.act(node, [&](auto& outbox) {
      node.replica->set_ring(ring, outbox);
      node.convergence->set_ring(ring, cluster_.moment(), outbox);
    });
  }
  void adopt(uint64_t number, RingDescription description) {
    set_ring(number, std::move(description));
    cluster_.run_for(std::chrono::seconds(2));
  }
  uint64_t records(uint64_t number) { return cluster_.node(number).store->leaves().keys(); }
  std::string saved(uint64_t number) { return *read_meta(*cluster_.node(number).engine, kBucketsErasedKey); }

  std::deque<Ring> rings_;
  RoundFixture cluster_{RoundFixture::Settings{.nodes = 2, .round_interval = Duration(0), .partitions = 2}};
};

TEST_F(BucketEraserTest, ErasesMoreThanOneSliceAndSavesItsPosition) {
  for (uint64_t i = 1; i <= 1200; ++i) deliver(1, "lww", "key" + std::to_string(i), i);
  deliver(1, "", "key1", 1201);

  adopt(1, after_drop());

  EXPECT_EQ(records(1), 1U);
  EXPECT_EQ(cluster_.values(1, "key1"), std::vector<std::string>{"v"});
  EXPECT_EQ(saved(1), "2 2");
}

TEST_F(BucketEraserTest, LooksNoRecordUpAgain) {
  for (uint64_t i = 1; i <= 100; ++i) deliver(1, "lww", "key" + std::to_string(i), i);
  cluster_.kill(1);
  cluster_.start(1);
  cluster_.node(1).disk->set_blocking_share(1, 0);
  size_t look_ups = 0;
  cluster_.on_written = [&look_ups](auto&, const auto& letter) {
    look_ups += std::holds_alternative<ReadRecord>(letter.message) ? 1 : 0;
  };

  adopt(1, after_drop());

  EXPECT_EQ(records(1), 0U);
  EXPECT_EQ(look_ups, 0U);
}

// A round erases the dropped records that it reads, too. A second erasure would leave the leaf wrong.
TEST_F(BucketEraserTest, ARecordThatWasErasedDuringTheReadIsNotErasedAgain) {
  deliver(1, "lww", "key", 1);
  set_ring(1, after_drop());
  RoundFixture::Node& node = cluster_.node(1);
  cluster_.run();
  cluster_.act(node, [&](auto& outbox) { node.convergence->eraser().step(cluster_.moment(), outbox); });
  if (cluster_.begin_commit(node)) cluster_.finish_commit(node);  // The eraser may have saved its position.
  const ReadRange read = std::get<ReadRange>(std::exchange(node.reads, {}).at(0));
  const RangeRead found{read.ticket, {}, *range_slice(*node.engine, read.step)};
  ASSERT_EQ(found.slice.entries.size(), 1U);
  const Place place = place_of({.partitions = 2}, "lww", "key");
  node.store->discard(place, found.slice.entries[0].head);
  cluster_.run();

  cluster_.act(node, [&](auto& outbox) { node.convergence->on(found, cluster_.moment(), outbox); });
  cluster_.run();

  EXPECT_EQ(node.store->leaves().at(place.leaf), Leaf());
}

TEST_F(BucketEraserTest, AHintThatArrivesAfterTheWalkIsAcknowledgedAndNotStored) {
  adopt(1, after_drop());

  EXPECT_EQ(deliver(1, "lww", "late", 1), Status());

  EXPECT_EQ(records(1), 0U);
}

// If an erased record's context were remembered as a tombstone's is, it would cover the earlier write.
TEST_F(BucketEraserTest, AnEarlierWriteOfAnotherBucketIsStillTakenAfterwards) {
  for (uint64_t i = 2; i <= 20; ++i) deliver(1, "lww", "key" + std::to_string(i), i);  // in both partitions
  adopt(1, after_drop());

  deliver(1, "", "delayed", 1);

  EXPECT_EQ(cluster_.values(1, "delayed"), std::vector<std::string>{"v"});
}

TEST_F(BucketEraserTest, ARoundPassesOverWhatItsSourceHasYetToErase) {
  deliver(2, "lww", "dropped", 1);
  deliver(2, "", "kept", 2);
  RingDescription without_drop = cluster_.ring.description();  // keeps n2 from erasing, in n1's epoch
  ++without_drop.epoch;
  adopt(2, without_drop);
  adopt(1, after_drop());

  const RepairReport report = cluster_.repaired(1);

  EXPECT_FALSE(report.partial);
  EXPECT_EQ(report.differences, 1U);
  EXPECT_EQ(records(1), 1U);
}

TEST_F(BucketEraserTest, ErasesAFormerPartitionWhenTheNodeOwnsItAgain) {
  deliver(1, "lww", "dropped", 1);
  RingDescription ring = after_drop();
  ring.replicas = 1;
  ring.owners = {1, 1};
  adopt(1, ring);
  ASSERT_EQ(records(1), 1U);
  ASSERT_EQ(saved(1), "");

  ++ring.epoch;
  ring.owners = {0, 0};
  adopt(1, ring);

  EXPECT_EQ(records(1), 0U);
}

}  // namespace
}  // namespace ringkv
