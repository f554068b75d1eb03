// The gets of a hot key: how they share reads, and how they are spread and counted.
#include "replication/coordinator/reads/shared_gets.h"

#include <gtest/gtest.h>

#include "tests/replication/support/cluster_fixture.h"

namespace ringkv {
namespace {

// n1, n2 and n3 own the key, and n4 coordinates its gets.
class HotGets : public testing::Test {
 protected:
  HotGets() {
    write("old");
    for (int i = 0; i < 8; ++i) cluster_.get(4, key_);
  }

  void write(const std::string& value) {
    ASSERT_TRUE(cluster_.put(1, {.key = key_, .change = PutValue{value}, .w = 3}).status.ok());
  }
  uint64_t ask(Duration timeout = std::chrono::seconds(5)) {
    return cluster_.ask(4, ClientGet{.key = key_}, timeout);
  }
  std::string value_of(uint64_t request) {
    const ClientReply* reply = cluster_.answer(request);
    if (reply == nullptr) return "no answer";
    return reply->status.ok() ? std::get<GetResult>(reply->body).values.at(0) : "failed";
  }
  void hold_replies() {
    cluster_.hold = [](const auto& letter) { return letter.to == NodeId{4}; };
    cluster_.run();
  }
  void release() {
    cluster_.hold = nullptr;
    cluster_.run();
    EXPECT_EQ(coordinator().under_way(), 0U);
    EXPECT_EQ(cluster_.answered_twice, 0U);
  }
  Coordinator& coordinator() { return *cluster_.node(4).coordinator; }
  double figure(const std::string& name) {
    Metrics metrics;
    coordinator().statistics().add_to(metrics);
    return metrics.statistics().at(name);
  }

  ClusterFixture cluster_{4};
  const std::string key_ = cluster_.key_of(1);
};

TEST_F(HotGets, ThatArriveDuringAReadShareTheNextOne) {
  const uint64_t early = ask();
  hold_replies();
  write("new");
  const std::vector<uint64_t> late = {ask(), ask(), ask()};
  EXPECT_EQ(cluster_.count_in_flight<ReplicaGet>(), 0U);
  EXPECT_EQ(coordinator().under_way(), 4U);
  release();

  EXPECT_EQ(value_of(early), "old");
  for (const uint64_t request : late) EXPECT_EQ(value_of(request), "new");
  EXPECT_EQ(figure("get.coalesced"), 2);
  EXPECT_EQ(figure("get.count"), 12);
}

TEST_F(HotGets, DoNotWaitLongForAReadThatIsStuck) {
  const uint64_t stuck = ask();
  cluster_.in_flight.clear();
  const uint64_t next = ask();
  cluster_.pass(SharedGets::kPatience);
  cluster_.run();
  EXPECT_EQ(value_of(next), "old");
  EXPECT_EQ(value_of(stuck), "no answer");
}

TEST_F(HotGets, ShareNothingWithAnotherQuorumOrAShortTimeout) {
  ask();
  cluster_.ask(4, ClientGet{.key = key_, .r = 3});
  ask(std::chrono::milliseconds(500));
  EXPECT_EQ(cluster_.count_in_flight<ReplicaGet>(), 2U + 3U + 2U);
}

TEST_F(HotGets, EachKeepTheirOwnDeadline) {
  ask();
  const uint64_t hurried = ask(std::chrono::seconds(2));
  const uint64_t patient = ask();
  hold_replies();
  cluster_.pass(SharedGets::kPatience);
  cluster_.pass(std::chrono::seconds(2));
  EXPECT_EQ(value_of(hurried), "failed");
  EXPECT_EQ(value_of(patient), "no answer");
  release();
  EXPECT_EQ(value_of(patient), "old");
}

TEST_F(HotGets, CopyALargeAnswerOnlyAFewTimes) {
  const std::string large(SharedGets::kCopiedBytesMax * 2 / 3, 'v');
  write(large);
  const std::vector<uint64_t> requests = {ask(), ask(), ask(), ask(), ask()};
  release();
  for (const uint64_t request : requests) EXPECT_EQ(value_of(request).size(), large.size());
  EXPECT_EQ(figure("get.coalesced"), 1);
}

TEST_F(HotGets, AllFailWithTheStore) {
  const std::vector<uint64_t> requests = {ask(), ask()};
  MessageOutbox outbox;
  coordinator().fail_all(unavailable("the disk failed"), cluster_.now, outbox);
  cluster_.carry(cluster_.node(4), outbox);
  release();
  for (const uint64_t request : requests) EXPECT_EQ(cluster_.code(request), StatusCode::kUnavailable);
}

TEST_F(HotGets, AskAllOwnersInTurnAndStillTwoAtATime) {
  std::map<uint64_t, int> asked;
  cluster_.observe = [&asked](const auto& letter) {
    if (std::holds_alternative<ReplicaGet>(letter.message)) ++asked[letter.to.value];
  };
  for (int i = 0; i < 900; ++i) cluster_.get(4, key_);
  EXPECT_EQ(asked[1] + asked[2] + asked[3], 1800);
  for (const uint64_t owner : {1, 2, 3}) EXPECT_LE(asked[owner], 662) << owner;
}

TEST_F(HotGets, AreReportedForTwoWindowsWithTheirOwners) {
  const std::string long_key(2000, 'k');
  for (int i = 0; i < 3; ++i) cluster_.put(4, {.bucket = "lww", .key = long_key});
  const auto report = [this](const ClientHotKeys& question = {}) {
    return coordinator().hot_keys().report(question, coordinator().view(), cluster_.wall_now);
  };
  cluster_.pass(std::chrono::seconds(19));

  const HotKeyReport all = report();
  EXPECT_EQ(all.requests, 11U);
  ASSERT_EQ(all.keys.size(), 2U);
  EXPECT_EQ(std::tie(all.keys[0].key, all.keys[0].gets, all.keys[0].writes), std::tuple(key_, 8U, 0U));
  EXPECT_EQ(all.keys[0].owners, (std::vector<std::string>{"n1", "n2", "n3"}));
  const HotKeyReport of_bucket = report({.all_buckets = false, .buckets = {"lww"}});
  ASSERT_EQ(of_bucket.keys.size(), 1U);
  EXPECT_EQ(of_bucket.keys[0].key, long_key.substr(0, 1024));
  EXPECT_TRUE(of_bucket.keys[0].truncated);
  EXPECT_EQ(of_bucket.keys[0].writes, 3U);

  cluster_.pass(std::chrono::seconds(1));
  EXPECT_EQ(report().requests, 0U);
}

}  // namespace
}  // namespace ringkv
