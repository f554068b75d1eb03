// A node whose disk has gone bad in places.
#include <gtest/gtest.h>

#include "node/node.h"
#include "tests/node/support/node_fixture.h"

namespace ringkv {
namespace {

using Values = std::vector<std::string>;
constexpr uint32_t kPartitions = 16;

Place place(const std::string& key) { return place_of({.partitions = kPartitions}, "", key); }

// Two keys of different partitions.
const std::string kDamaged = "a";
const std::string kOther = "b";

class DamagedNode : public testing::Test {
 protected:
  DamagedNode() {
    EXPECT_NE(place(kDamaged).partition, place(kOther).partition);
    EXPECT_TRUE(fixture_.put(kDamaged, "1").ok());
    EXPECT_TRUE(fixture_.put(kOther, "2").ok());
    fixture_.kill();  // or they would be read from its cache
    fixture_.start();
  }
  void damage_table() {
    fixture_.disk.damage(Family::kData, place(kDamaged).storage_key, place(kDamaged).storage_key);
  }
  // What no checksum sees.
  void spoil_record() {
    write_unseen([](Batch& batch) { batch.put(Family::kData, place(kDamaged).storage_key, "no record"); });
  }
  void write_unseen(const std::function<void(Batch&)>& change) {
    fixture_.kill();
    {
      MemoryEngine engine(fixture_.disk);
      auto batch = engine.new_batch();
      change(*batch);
      ASSERT_TRUE(engine.write(*batch, true).ok());
    }
    fixture_.start();
  }
  Status get(const std::string& key) { return fixture_.ask(ClientGet{.key = key}).status; }
  Status scan() { return fixture_.ask(ClientScan{.limit = 10}).status; }
  double figure(const std::string& name) {
    return get_body<Statistics>(fixture_.ask(ClientStatistics{}).body).at(name);
  }

  NodeFixture fixture_;
};

// Bug log B86, where there is no other owner to ask.
TEST_F(DamagedNode, AReadThatMeetsDamageEndsTheLifeAndTheNextServesTheRest) {
  const Boot boot = fixture_.node->life()->boot();
  damage_table();
  EXPECT_EQ(fixture_.get(kOther), Values{"2"});
  EXPECT_EQ(get(kDamaged).code(), StatusCode::kUnavailable);
  EXPECT_FALSE(fixture_.node->serving());

  fixture_.pass(std::chrono::milliseconds(10));
  ASSERT_TRUE(fixture_.node->serving());
  EXPECT_NE(fixture_.node->life()->boot(), boot);
  EXPECT_EQ(fixture_.get(kOther), Values{"2"});
  EXPECT_EQ(figure("store.damaged_files"), 1);
  EXPECT_EQ(fixture_.node->life()->wholeness().incomplete_partitions(),
            std::vector<Partition>{place(kDamaged).partition});

  const Status refused = get(kDamaged);
  EXPECT_EQ(refused.code(), StatusCode::kUnavailable);
  EXPECT_NE(refused.message().find("damaged/1"), std::string::npos) << refused.message();
  EXPECT_NE(refused.message().find("--accept-loss"), std::string::npos) << refused.message();
  EXPECT_TRUE(fixture_.put(kDamaged, "3").ok()) << "it takes writes";
}

TEST_F(DamagedNode, ARecordThatAScrubFindsMissingIsLostAndNotDeleted) {
  write_unseen([](Batch& batch) { batch.erase(Family::kData, place(kDamaged).storage_key); });
  (void)fixture_.ask(ClientScrub{});
  for (int tick = 0; tick < 10; ++tick) fixture_.pass(std::chrono::milliseconds(10));

  EXPECT_EQ(fixture_.get(kOther), Values{"2"});
  EXPECT_EQ(figure("store.keys"), 1);
  const Status refused = get(kDamaged);
  EXPECT_EQ(refused.code(), StatusCode::kUnavailable);
  EXPECT_NE(refused.message().find("don't match their hashes"), std::string::npos) << refused.message();
}

// The leaves are made anew then, and no scrub could find it any more.
TEST_F(DamagedNode, ARecordThatIsMissingBesideADamagedFileIsLostToo) {
  ASSERT_TRUE(fixture_.put("d", "3").ok());
  write_unseen([](Batch& batch) { batch.erase(Family::kData, place(kOther).storage_key); });
  damage_table();
  (void)get(kDamaged);
  for (int tick = 0; tick < 10; ++tick) fixture_.pass(std::chrono::milliseconds(10));

  EXPECT_EQ(get(kOther).code(), StatusCode::kUnavailable);
  EXPECT_EQ(fixture_.get("d"), Values{"3"});
  EXPECT_EQ(figure("store.misfits"), 1);
}

TEST_F(DamagedNode, AnOperatorMayTakeWhatIsLeftForTheWhole) {
  damage_table();
  (void)get(kDamaged);
  fixture_.pass(std::chrono::milliseconds(10));
  ASSERT_TRUE(fixture_.put(kDamaged, "3").ok());

  const ClientReply repaired = fixture_.ask(ClientRepair{.node = {}, .partition = {}, .accept_loss = true});
  ASSERT_TRUE(repaired.status.ok()) << repaired.status.to_string();
  fixture_.pass(std::chrono::milliseconds(10));
  EXPECT_EQ(fixture_.get(kDamaged), Values{"3"});
  fixture_.kill();
  fixture_.start();
  EXPECT_EQ(fixture_.get(kDamaged), Values{"3"});
}

// Nothing can be set aside: whoever walks over it makes the node look, once, and it serves on.
TEST_F(DamagedNode, ARecordOfOurOwnThatDoesNotDecodeDoesNotReopenTheStoreForEver) {
  spoil_record();
  const uint64_t openings = fixture_.openings;
  EXPECT_EQ(get(kDamaged).code(), StatusCode::kCorruption);
  EXPECT_EQ(fixture_.openings, openings);
  EXPECT_FALSE(scan().ok());
  fixture_.pass(std::chrono::milliseconds(10));
  ASSERT_TRUE(fixture_.node->serving());
  EXPECT_EQ(fixture_.openings, openings + 1);
  EXPECT_EQ(fixture_.node->life()->wholeness().incomplete(), 0U);

  for (int i = 0; i < 100; ++i) {
    EXPECT_EQ(get(kDamaged).code(), StatusCode::kCorruption);
    EXPECT_FALSE(scan().ok());
    EXPECT_EQ(fixture_.get(kOther), Values{"2"});
    fixture_.pass(std::chrono::seconds(10));
  }
  EXPECT_EQ(fixture_.openings, openings + 1);
  EXPECT_NE(scan().message().find(kDamaged), std::string::npos);

  fixture_.pass(std::chrono::hours(1));
  EXPECT_FALSE(scan().ok());
  fixture_.pass(std::chrono::milliseconds(10));
  EXPECT_EQ(fixture_.openings, openings + 2) << "an hour later a file may be damaged";
}

TEST_F(DamagedNode, AStartThatMeetsDamageSetsItAside) {
  fixture_.kill();
  fixture_.disk.damage(Family::kDigests, "", "~");
  fixture_.start();
  ASSERT_TRUE(fixture_.started.ok()) << fixture_.started.to_string();
  EXPECT_EQ(fixture_.node->life()->wholeness().incomplete(), kPartitions);
}

TEST_F(DamagedNode, WithoutItsOwnRecordsItDoesNotStart) {
  fixture_.kill();
  fixture_.disk.damage(Family::kMeta, "", "~");
  fixture_.start();
  EXPECT_EQ(fixture_.started.code(), StatusCode::kCorruption);
}

// It took all files for whole, and left damaged ones in place for an hour (simulator seeds 978, 989).
TEST(NodeWithAFailingDisk, SetsFilesAsideThoughAnEarlierOpeningForThatHasFailed) {
  for (uint64_t failing_write = 1; failing_write <= 20; ++failing_write) {
    NodeFixture fixture;
    ASSERT_TRUE(fixture.put(kDamaged, "1").ok());
    ASSERT_TRUE(fixture.put(kOther, "2").ok());
    fixture.kill();
    fixture.start();
    fixture.disk.fail(DiskCall::kWrite, failing_write, DiskError::kInputOutput);

    for (const std::string& key : {kDamaged, kOther}) {
      fixture.disk.damage(Family::kData, place(key).storage_key, place(key).storage_key);
      for (int second = 0; second < 6; ++second) {
        (void)fixture.get(key);
        fixture.pass(std::chrono::seconds(1));
      }
    }

    ASSERT_TRUE(fixture.node->serving());
    EXPECT_EQ(fixture.node->life()->wholeness().incomplete(), 2U) << "write " << failing_write;
  }
}

// Simulator seed 20091.
TEST(NodeThatWasRefused, StopsInOrderThoughItsLastWriteFails) {
  NodeFixture fixture;
  fixture.kill();
  fixture.start({.rack = "another"});
  fixture.pass(std::chrono::seconds(1));
  ASSERT_EQ(fixture.started.code(), StatusCode::kInvalidArgument);

  const_cast<Life*>(fixture.node->life())->record({"peers", "as it was being greeted"}, [] {});
  fixture.disk.fail(DiskCall::kWrite, 1, DiskError::kInputOutput);
  fixture.work();

  Status stopped;
  fixture.node->stop(std::chrono::seconds(1), [&](Status status) { stopped = std::move(status); });
  fixture.pass(std::chrono::seconds(1));
  EXPECT_EQ(stopped.code(), StatusCode::kUnavailable);
}

}  // namespace
}  // namespace ringkv
