// Records that are gone from one disk though no checksum fails.
#include <gtest/gtest.h>

#include "base/text.h"
#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {
namespace {

// The lost records lie under n1's floor, where an absence counts as a delete.
class VanishedRecords : public testing::Test {
 protected:
  using Values = std::vector<std::string>;

  static constexpr int kKeys = 40;
  static constexpr int kEachVanishes = 8;  // in several partitions

  VanishedRecords() {
    ring_.found();
    for (int number = 0; number < kKeys; ++number) put(key_of(number), "v");
  }

  static std::string key_of(int number) { return cat("key ", number); }
  static Place place(const std::string& key) { return place_of({.partitions = 64}, "", key); }
  static std::string neighbour_of(const std::string& key) {
    for (int number = 0;; ++number) {
      if (place(cat("near ", number)).leaf == place(key).leaf) return cat("near ", number);
    }
  }

  void put(const std::string& key, const std::string& value, uint32_t w = 3) {
    ASSERT_TRUE(ring_.ask(client_, ClientPut{.key = key, .change = PutValue{value}, .w = w}).status.ok());
  }
  // The request that finds the loss may fail, because n1 then reopens its store.
  ClientReply ask_until_ok(const ClientRequest::Body& request) {
    ClientReply reply = ring_.ask(client_, request);
    if (reply.status.ok()) return reply;
    EXPECT_EQ(reply.status.code(), StatusCode::kUnavailable) << reply.status.to_string();
    ring_.pass(std::chrono::seconds(5));
    reply = ring_.ask(client_, request);
    EXPECT_TRUE(reply.status.ok()) << reply.status.to_string();
    return reply;
  }
  Values get(const std::string& key) {
    Values values = std::get<GetResult>(ask_until_ok(ClientGet{.key = key}).body).values;
    std::sort(values.begin(), values.end());
    return values;
  }

  // After a crash, the build of the bucket map would find the loss before any request does.
  void change_disk_of_n1(const std::function<void(Engine&, Batch&)>& change) {
    SimulatedNode& node = ring_.node(1);
    if (node.running()) node.stop();
    ASSERT_TRUE(ring_.pass_until([&node] { return !node.running(); }));
    SimulatedNode::DiskCopy copy = node.copy_disk();
    std::unique_ptr<MemoryDisk> disk = copy.disk->copy();
    {
      MemoryEngine engine(*disk);
      const std::unique_ptr<Batch> batch = engine.new_batch();
      change(engine, *batch);
      ASSERT_TRUE(engine.write(*batch, true).ok());
    }
    copy.disk = std::move(disk);
    node.put_back(copy);
    node.start();
    ring_.pass(std::chrono::seconds(3));
  }
  void lose_records() {
    change_disk_of_n1([](Engine&, Batch& batch) {
      for (int number = 0; number < kKeys; number += kEachVanishes)
        batch.erase(Family::kData, place(key_of(number)).storage_key);
    });
  }

  void expect_all_hold(uint64_t keys) {
    ring_.pass(std::chrono::seconds(5));
    for (const uint32_t number : {1, 2, 3}) ring_.node(number).ask(ClientRepair{}, "repairs");
    ring_.pass(std::chrono::seconds(5));
    for (const uint32_t number : {1, 2, 3}) {
      ASSERT_TRUE(ring_.node(number).serving());
      EXPECT_EQ(ring_.node(number).life()->store().leaves().keys(), keys) << "n" << number;
      EXPECT_EQ(ring_.node(number).life()->wholeness().incomplete(), 0U);
    }
    const ClientReply scrubbed = ask_until_ok(ClientScrub{});
    EXPECT_EQ(get_body<ScrubReport>(scrubbed.body).wrong_leaves, 0U) << "n1 has its records back";
  }
  uint64_t leaf_reads() {
    uint64_t reads = 0;
    for (const uint32_t number : {1, 2, 3})
      reads += ring_.node(number).life()->replica_statistics().leaf_reads;
    return reads;
  }
  // Has a context that covers nothing, as after a get that found nothing.
  static ClientPut insert(const std::string& key, const std::string& value) {
    return {.key = key, .change = PutValue{value}, .context = ""};
  }

  SmallRing ring_{3};
  SimulatedClient client_{
      ring_.world(), ring_.network(), {"client", ring_.node(1).client_addresses(), false, 1}};
};

TEST_F(VanishedRecords, ComeBackFromTheOtherOwnersAfterAScrub) {
  lose_records();
  const ClientReply scrubbed = ring_.ask(client_, ClientScrub{});
  ASSERT_TRUE(scrubbed.status.ok()) << scrubbed.status.to_string();
  EXPECT_EQ(get_body<ScrubReport>(scrubbed.body).problems.size(), 1U);
  expect_all_hold(kKeys);
}

TEST_F(VanishedRecords, AreFoundByTheBuildOfTheBucketMapAfterACrash) {
  ring_.node(1).kill();
  lose_records();
  EXPECT_GT(ring_.node(1).figures().at("store.misfits"), 0);
  expect_all_hold(kKeys);
}

TEST_F(VanishedRecords, AreNotDeletedOnTheOtherOwnersByAGet) {
  lose_records();
  for (int number = 0; number < kKeys; ++number) EXPECT_EQ(get(key_of(number)), Values{"v"}) << number;
  expect_all_hold(kKeys);
}

TEST_F(VanishedRecords, AreNotLeftOutOfAScan) {
  lose_records();
  size_t listed = 0;
  ClientScan scan;
  do {
    const ScanPage page = std::get<ScanPage>(ask_until_ok(scan).body);
    listed += page.entries.size();
    scan.after = page.after;
  } while (!scan.after.empty());
  EXPECT_EQ(listed, size_t{kKeys});
  expect_all_hold(kKeys);
}

// n3 misses a write that is too large for a hint, and opens that leaf at n1 while n2 is down.
TEST_F(VanishedRecords, AreNotDeletedOnAnotherOwnerByAntiEntropy) {
  lose_records();
  ring_.node(3).kill();
  put(neighbour_of(key_of(0)), std::string(size_t{1} << 20, 'x'), 2);
  ring_.node(2).kill();
  ring_.node(3).start();
  ring_.pass(std::chrono::seconds(10));
  ring_.node(2).start();
  expect_all_hold(kKeys + 1);
}

TEST_F(VanishedRecords, AreNotReplacedByAPutThatHasNotSeenThem) {
  lose_records();
  ask_until_ok(insert(key_of(0), "concurrent"));
  expect_all_hold(kKeys);
  EXPECT_EQ(get(key_of(0)), (Values{"concurrent", "v"}));
}

// n2 stamps a sibling and sends both versions. n1 must not drop the lost one, and then stamp over it.
TEST_F(VanishedRecords, AreNotTakenForSupersededWhenACopyArrives) {
  lose_records();
  ring_.node(2).ask(insert(key_of(0), "at n2"), "puts");
  ring_.pass(std::chrono::seconds(1));
  ask_until_ok(insert(key_of(0), "at n1"));
  expect_all_hold(kKeys);
  EXPECT_EQ(get(key_of(0)), (Values{"at n1", "at n2", "v"}));
}

TEST_F(VanishedRecords, AnOlderRecordThatIsBackDoesNotOverruleTheNewerOne) {
  const std::string storage_key = place(key_of(0)).storage_key;
  std::string older;
  change_disk_of_n1(
      [&](Engine& engine, Batch&) { ASSERT_TRUE(engine.get(Family::kData, storage_key, older).ok()); });
  put(key_of(0), "newer");
  change_disk_of_n1([&](Engine&, Batch& batch) { batch.put(Family::kData, storage_key, older); });
  EXPECT_EQ(get(key_of(0)), Values{"newer"});
  expect_all_hold(kKeys);
}

TEST_F(VanishedRecords, TheCheckCostsADeleteNoReadAndInsertsOneReadOfTheirLeafPerBoot) {
  change_disk_of_n1([](Engine&, Batch&) {});
  for (int number = 1; number < kKeys; ++number)
    ask_until_ok(ClientPut{.key = key_of(number), .change = Delete(), .w = 3, .read_first = true});
  EXPECT_EQ(leaf_reads(), 0U);
  ask_until_ok(insert(neighbour_of(key_of(0)), "v"));
  EXPECT_EQ(leaf_reads(), 1U);
  EXPECT_TRUE(ring_.node(1).life()->store().is_leaf_verified(place(key_of(0)).leaf));
  expect_all_hold(2);
}

}  // namespace
}  // namespace ringkv::simulation
