// What a replica tells others of its floor, and whom it refuses.
#include "tests/replication/support/replica_floor_fixture.h"

namespace ringkv {
namespace {

using sample::context;
using sample::kB;
using sample::kC;
using sample::record_of;
using sample::tombstone;
using sample::value;
using Values = std::vector<std::string>;

// ---- What others are told

TEST_F(ReplicaFloor, IsToldWithTheRecordOnceAllThatItClaimsIsOnDisk) {
  stamp("v");
  raise_floor({{kC, 9}});
  ask({.with_floor = true});
  EXPECT_EQ(last<ReplicaGetReply>(), nullptr);
  commit();
  ASSERT_NE(last<ReplicaGetReply>(), nullptr);
  EXPECT_TRUE(reply().with_floor);
  EXPECT_TRUE(reply().floor.covers({kC, 9}));
  EXPECT_TRUE(reply().floor.covers({fixture_.store->actor(), 1}));
  EXPECT_EQ(sample::values_of(reply().record), Values{"v"});
  EXPECT_EQ(reply().record.context.vector.counter_of(kC), 0U) << "beside the context, not in it";
}

TEST_F(ReplicaFloor, IsNotToldUnlessItIsAskedFor) {
  raise_floor({{kC, 9}});
  commit();
  ask({});
  EXPECT_FALSE(reply().with_floor);
  EXPECT_TRUE(reply().floor.empty());
}

TEST_F(ReplicaFloor, ClosedLivesAreToldBesideIt) {
  fixture_.store->close_lives({kB});
  commit();
  ask({.with_floor = true});
  EXPECT_EQ(reply().closed, std::vector<Actor>{kB});
}

// What was read may be from before the round that allowed it.
TEST_F(ReplicaFloor, ALifeThatIsClosedWhileAGetWaitsIsNotTold) {
  fixture_.put("other", "x");
  ask({.with_floor = true});
  fixture_.store->close_lives({kB});
  commit();
  EXPECT_TRUE(reply().closed.empty());
}

// The floor that was noted doesn't cover it yet: who held the value that was deleted would win.
TEST_F(ReplicaFloor, ARecordThatIsErasedBetweenItsFloorAndItsReadIsRemembered) {
  merge(record_of(tombstone({kB, 2}), {{kC, 3}}));
  commit();
  stamp("of another batch", context({{kC, 1}}));  // keeps the answer waiting
  fixture_.put("other", "x");
  ask({.with_floor = true});
  ASSERT_EQ(last<ReplicaGetReply>(), nullptr);
  merge(bare({{kB, 2}, {kC, 3}, {fixture_.store->actor(), 1}}));
  raise_floor({{kB, 2}, {kC, 3}});
  erase();
  commit();
  ASSERT_NE(last<ReplicaGetReply>(), nullptr);
  ASSERT_TRUE(is_absent());
  EXPECT_FALSE(reply().floor.covers({kC, 3}));
  EXPECT_TRUE(reply().record.context.covers({kC, 3}));
  EXPECT_TRUE(reply().record.context.covers({kB, 2}));

  ask({.with_floor = true});
  EXPECT_TRUE(reply().record.context.vector.empty()) << "its floor says so now";
}

// Simulator, liveness seed 5702.
TEST_F(ReplicaFloor, AValueThatWasReadBeforeItsDeleteIsNotToldWithTheContextOfThat) {
  merge(record_of(value({kB, 1}, "v")));
  commit();
  fixture_.disk.set_blocking_share(1, 1);
  ask({.with_floor = true});
  RecordRead read = read_from(*fixture_.engine, reads_.at(0));
  fixture_.disk.set_blocking_share(0, 1);
  merge(record_of(tombstone({kB, 2})));
  raise_floor({{kB, 2}});
  erase();
  commit();
  ASSERT_TRUE(is_absent());

  MessageOutbox outbox;
  replica_->on(std::move(read), {kNow, kWallNow}, outbox);
  carry(outbox);

  EXPECT_EQ(sample::values_of(reply().record), Values{"v"});
  EXPECT_FALSE(reply().record.context.covers({kB, 2}));
}

TEST_F(ReplicaFloor, AScanThatAsksForFloorsIsToldThemOnceWhatTheyClaimIsOnDisk) {
  raise_floor({{kB, 5}});
  fixture_.put("other", "x");
  scan(true);
  EXPECT_TRUE(slices_.empty()) << "it waits for what is staged";
  commit();
  ASSERT_EQ(slices_.size(), 1U);
  read_disk();
  ASSERT_EQ(last<ReplicaScanReply>()->floors.size(), 1U);
  EXPECT_TRUE(last<ReplicaScanReply>()->floors[0].floor.covers({kB, 5}));
}

TEST_F(ReplicaFloor, AScanThatAsksForNoFloorWaitsForNothing) {
  raise_floor({{kB, 5}}, {{kB, 5}});
  fixture_.put("other", "x");
  scan();
  EXPECT_EQ(slices_.size(), 1U);
  read_disk();
  EXPECT_TRUE(last<ReplicaScanReply>()->floors.empty());
}

TEST_F(ReplicaFloor, ARecordThatIsErasedWhileAScanReadsIsRememberedThere) {
  merge(record_of(tombstone({kB, 2}), {{kC, 3}}));
  commit();
  scan(true);
  raise_floor({{kB, 2}, {kC, 3}});
  erase();
  commit();
  read_disk();
  const auto* reply = last<ReplicaScanReply>();
  EXPECT_FALSE(reply->floors.at(0).floor.covers({kC, 3}));
  ASSERT_EQ(reply->entries.size(), 1U);
  EXPECT_EQ(reply->entries[0].storage_key, StoreFixture::place("k").storage_key);
  const Record remembered = *decode_record(reply->entries[0].record);
  EXPECT_TRUE(remembered.versions.empty());
  EXPECT_TRUE(remembered.context.covers({kC, 3}));
}

TEST_F(ReplicaFloor, AScanThatHasReadTheRecordBeforeItWentTellsItOnce) {
  merge(record_of(tombstone({kB, 2})));
  commit();
  scan(true);
  SliceRead read = read_from(*fixture_.engine, slices_.at(0));
  raise_floor({{kB, 2}});
  erase();
  commit();
  answer(std::move(read));
  ASSERT_EQ(last<ReplicaScanReply>()->entries.size(), 1U);
  EXPECT_EQ(decode_record(last<ReplicaScanReply>()->entries[0].record)->versions.size(), 1U);
}

TEST_F(ReplicaFloor, WhatIsFilledInCountsTowardsTheSizeOfAScansAnswer) {
  constexpr size_t kLives = 200, kKeys = 3000;
  for (size_t life = 0; life < kLives; ++life) {
    fixture_.put("k", "v");
    commit();
    fixture_.kill();
  }
  restart();
  for (size_t i = 0; i < kKeys; ++i) {
    const std::string key = std::to_string(i);
    MessageOutbox outbox;
    replica_->on(
        StampPut{.request = ++request_, .place = StoreFixture::place(key), .key = key, .deadline = kDeadline},
        {kNow, kWallNow}, outbox);
  }
  commit();

  ReplicaScan scan{.records_max = 10'000, .deadline = kDeadline};
  for (Partition partition = 0; partition < kTestPartitions; ++partition)
    scan.partitions.push_back(partition);
  size_t keys = 0, pages = 0;
  for (bool at_end = false; !at_end; ++pages) {
    MessageOutbox outbox;
    replica_->on(kOther, ReplicaScan(scan), {kNow}, outbox);
    carry(outbox);
    read_disk();
    const ReplicaScanReply& page = *last<ReplicaScanReply>();
    size_t bytes = 0;
    for (const ReplicaScanReply::Entry& entry : page.entries) bytes += entry.record.size();
    EXPECT_LT(bytes, size_t{5} << 20);
    keys += page.entries.size();
    scan.after = page.last;
    at_end = page.at_end;
  }
  EXPECT_EQ(keys, kKeys + 1);
  EXPECT_GT(pages, 1U);
}

TEST_F(ReplicaFloor, GetsThatWaitForOneCommitAreAnsweredAStepAtATime) {
  restart(/*step_bytes_max=*/16 << 20);
  stamp(std::string(4 << 20, 'v'));
  begin_commit();
  for (int i = 0; i < 100; ++i) ask({});
  const auto given = [this] {
    return std::count_if(sent_.begin(), sent_.end(), [](const Message& message) {
      const auto* reply = std::get_if<ReplicaGetReply>(&message);
      return reply != nullptr && reply->status.ok();
    });
  };

  finish_commit();

  for (int expected = 4; expected < 100; expected += 4) {
    ASSERT_EQ(given(), expected);
    ASSERT_TRUE(replica_->has_backlog());
    MessageOutbox outbox;
    replica_->begin_step();
    replica_->resume({kNow, kWallNow}, outbox);
    carry(outbox);
  }
  EXPECT_EQ(given(), 100);
  EXPECT_FALSE(replica_->has_backlog());
}

TEST_F(ReplicaFloor, AnswersOfScansDoNotPileUpBehindACommitThatHangs) {
  stamp(std::string(4 << 20, 'v'));
  commit();
  const auto scan_values = [&] {
    MessageOutbox outbox;
    const std::vector<Partition> partitions = {StoreFixture::place("k").partition};
    replica_->on(
        kOther,
        ReplicaScan{.partitions = partitions, .records_max = 1, .values = true, .deadline = kDeadline},
        {kNow}, outbox);
    carry(outbox);
    read_disk();
  };
  for (int stall = 0; stall < 2; ++stall) {
    sent_.clear();
    fixture_.put("other", "x");
    begin_commit();
    for (int i = 0; i < 15; ++i) scan_values();
    EXPECT_EQ(last<ReplicaScanReply>(), nullptr);
    scan_values();
    ASSERT_NE(last<ReplicaScanReply>(), nullptr);
    EXPECT_EQ(last<ReplicaScanReply>()->status.code(), StatusCode::kOverloaded);
    finish_commit();
  }
}

TEST_F(ReplicaFloor, ASmallAnswerWaitsBesideLargeOnesThatExceedTheLimit) {
  for (uint64_t i = 1; i <= 5; ++i) {
    merge(record_of(sample::value({kB, i}, std::string(13 << 20, 'v'))));
    commit();
  }
  fixture_.put("other", "x");
  begin_commit();
  const Partition large = StoreFixture::place("k").partition;
  for (const Partition partition : {large, (large + 1) % kTestPartitions}) {
    MessageOutbox outbox;
    replica_->on(
        kOther,
        ReplicaScan{.partitions = {partition}, .records_max = 1, .values = true, .deadline = kDeadline},
        {kNow}, outbox);
    carry(outbox);
    read_disk();
  }
  EXPECT_EQ(last<ReplicaScanReply>(), nullptr);
  finish_commit();
  ASSERT_NE(last<ReplicaScanReply>(), nullptr);
  EXPECT_TRUE(last<ReplicaScanReply>()->status.ok());
}

// ---- Who may ask

TEST_F(ReplicaFloor, KeysOfOthersAreForbiddenAndNamed) {
  RingDescription description = PeerFixture::one_member();
  description.members.push_back({.node = kOther, .disk = DiskId{2}, .name = "n2", .rack = "b"});
  description.owners.assign(kTestPartitions, 1);
  const Ring foreign(std::move(description));
  merge(record_of(value({kB, 1}, "v")));
  commit();
  MessageOutbox nothing;
  replica_->set_ring(foreign, nothing);
  const auto is_refusal = [](const Status& status) {
    return status.code() == StatusCode::kForbidden && status.message().find('k') != std::string::npos;
  };
  merge(record_of(value({kB, 2}, "w"), {{kB, 1}}));
  EXPECT_TRUE(is_refusal(last<ReplicaPutAck>()->status));
  stamp("w");
  EXPECT_TRUE(is_refusal(last<StampPutAck>()->status));
  ask({});
  EXPECT_TRUE(is_refusal(reply().status));
  ask({.digest = true});
  EXPECT_TRUE(is_refusal(reply().status));
  EXPECT_FALSE(fixture_.store->has_staged());
  ask({.inspect = true});
  EXPECT_EQ(sample::values_of(reply().record), Values{"v"}) << "people may look";
}

// ---- Inspections

TEST_F(ReplicaFloor, AnInspectionTellsWhatATombstoneWaitsFor) {
  merge(record_of(tombstone({kB, 2}), {{kC, 3}}));
  raise_floor({{kB, 2}});
  commit();
  ask({.inspect = true});
  EXPECT_EQ(reply().blocked_by, (std::vector<Dot>{{kC, 3}}));
  raise_floor({{kC, 3}});
  commit();
  ask({.inspect = true});
  EXPECT_TRUE(reply().blocked_by.empty());
}

TEST_F(ReplicaFloor, AnInspectionOfAValueThatStaysIsBlockedByNothing) {
  merge(record_of(value({kB, 2}, "v")));
  commit();
  ask({.inspect = true});
  EXPECT_TRUE(reply().blocked_by.empty());
}

TEST_F(ReplicaFloor, AnInspectionShowsHintsFromTheDiskToo) {
  const std::string& storage_key = StoreFixture::place("k").storage_key;
  for (const uint64_t intended : {7, 8}) {
    const Record hint = record_of(value({kB, intended}, std::to_string(intended)));
    hints_.stage(NodeId{intended}, storage_key, *StoreFixture::encoded("k", hint), "");
  }
  ask({.inspect = true});
  EXPECT_EQ(reply().hints.size(), 2U) << "those that are staged";
  commit();
  hints_.committed(commit_.number);
  fixture_.disk.set_blocking_share(1, 1);
  ask({.inspect = true});
  for (int i = 0; i < 3; ++i) {
    ASSERT_EQ(reads_.size(), 1U) << "one after the other, then the record";
    read_disk();
  }
  ASSERT_EQ(reply().request, request_);
  ASSERT_EQ(reply().hints.size(), 2U);
  std::map<NodeId, Values> shown;
  for (const auto& hint : reply().hints) shown[hint.intended] = sample::values_of(hint.record);
  EXPECT_EQ(shown, (std::map<NodeId, Values>{{NodeId{7}, {"7"}}, {NodeId{8}, {"8"}}}));
}

}  // namespace
}  // namespace ringkv
