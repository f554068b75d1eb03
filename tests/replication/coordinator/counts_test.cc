// Counts through the coordinators of several nodes. Each is compared with a scan.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <optional>
#include <random>
#include <set>
#include <string>
#include <vector>

#include "base/requests/key_count.h"
#include "base/text.h"
#include "tests/replication/support/cluster_fixture.h"

namespace ringkv {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// The nodes keep no hints and run no anti-entropy, so an owner never gets a write that it has missed.
class Counts : public testing::Test {
 protected:
  static constexpr uint64_t kKeys = 100;

  explicit Counts(size_t nodes = 3) : cluster_(nodes, 3, /*hint_budget_bytes=*/0) {
    cluster_.observe = [this](const ClusterFixture::Letter& letter) {
      const auto* scan = std::get_if<ReplicaScan>(&letter.message);
      if (scan != nullptr && scan->counts_at_ms == 0)
        scanned_.insert(scan->partitions.begin(), scan->partitions.end());
    };
    for (const auto& node : cluster_.nodes) node->sweeper->set_time_trusted(true);
    for (uint64_t i = 0; i < kKeys; ++i) put(cat("k", i));
  }

  void write(ClientPut put, uint64_t at = 1) { ASSERT_EQ(cluster_.put(at, std::move(put)).status, Status()); }
  void put(const std::string& key, std::optional<uint64_t> ttl_ms = {}) {
    write({.key = key, .change = PutValue{"v"}, .ttl_ms = ttl_ms});
  }
  // The node `away` never gets this write.
  void write_without(uint64_t away, ClientPut put, uint64_t at) {
    cluster_.node(away).up = false;
    cluster_.see_unreachable({away});
    write(std::move(put), at);
    cluster_.see_unreachable({});
    cluster_.run();
    cluster_.node(away).up = true;
  }
  static ClientPut update(const std::string& key, const std::vector<Operation>& operations) {
    return {.key = key, .change = EncodedUpdate{encode_update(operations, /*keep_going=*/false)}};
  }
  void sweep_for(seconds time) {
    cluster_.sweeps = true;
    for (auto passed = milliseconds(0); passed < time; passed += milliseconds(200)) {
      cluster_.pass(milliseconds(200));
      cluster_.run();
    }
  }

  ClientReply reply_to(uint64_t at, const ClientScan& scan) {
    const uint64_t request = cluster_.ask(at, scan);
    cluster_.run();
    const ClientReply* reply = cluster_.answer(request);
    return reply != nullptr ? *reply : ClientReply{.status = unavailable("no answer")};
  }
  uint64_t keys_of_pages(uint64_t at, ClientScan scan) {
    uint64_t keys = 0;
    do {
      const ClientReply reply = reply_to(at, scan);
      EXPECT_EQ(reply.status, Status());
      if (!reply.status.ok()) break;
      EXPECT_TRUE(!scan.counts || std::get<ScanPage>(reply.body).entries.empty());
      keys += keys_of_page(reply);
      scan.after = std::get<ScanPage>(reply.body).after;
    } while (!scan.after.empty());
    return keys;
  }
  // Afterwards, `scanned_` has the partitions that the count has scanned.
  uint64_t count(uint64_t at = 1, ClientScan scan = {}) {
    const uint64_t listed = keys_of_pages(at, {.bucket = scan.bucket, .prefix = scan.prefix, .values = true});
    scanned_.clear();
    scan.counts = true;
    const uint64_t counted = keys_of_pages(at, scan);
    EXPECT_EQ(counted, listed);
    return counted;
  }
  std::set<Partition> partition_of_key(const std::string& key) { return {cluster_.place(key).partition}; }

  ClusterFixture cluster_;
  std::set<Partition> scanned_;
};

TEST_F(Counts, ScanNothingWhileTheOwnersAgree) {
  write({.key = "k0", .change = Delete()});
  write({.key = "k1", .change = PutValue{"sibling"}, .context = ""});
  write({.bucket = "lww", .key = "k0", .change = PutValue{"v"}});
  write(update("set", {Operation::set_add("a")}));
  put("expiring", 60'000);

  EXPECT_EQ(count(), kKeys + 1);
  EXPECT_TRUE(scanned_.empty());
  EXPECT_EQ(count(2, {.bucket = "lww"}), 1U);
  EXPECT_TRUE(scanned_.empty());
}

TEST_F(Counts, ScanForAPrefix) { EXPECT_EQ(count(1, {.prefix = "k1", .limit = 3}), 11U); }

TEST_F(Counts, MatchAScanWhileTheOwnersDiffer) {
  write_without(1, {.key = "k0", .change = Delete()}, 2);

  EXPECT_EQ(count(1), kKeys - 1);
  EXPECT_EQ(scanned_, partition_of_key("k0"));
}

TEST_F(Counts, IgnoreWhatIsOnlyStaged) {
  cluster_.auto_commit = false;
  cluster_.ask(1, ClientPut{.key = "staged", .change = PutValue{"v"}});
  cluster_.run();

  EXPECT_EQ(count(), kKeys);
  EXPECT_TRUE(scanned_.empty());
}

TEST_F(Counts, LeaveOutAKeyFromTheMomentOfItsExpiry) {
  put("brief", 1000);
  put("lasting", 60'000);
  cluster_.pass(milliseconds(999));
  EXPECT_EQ(count(), kKeys + 2);
  EXPECT_TRUE(scanned_.empty());

  cluster_.pass(milliseconds(1));

  EXPECT_EQ(count(), kKeys + 1);
  EXPECT_EQ(scanned_, partition_of_key("brief"));
}

// No floor rises here, so only the owner that has stamped a value can erase it.
TEST_F(Counts, LeaveOutTheExpiredKeysOnTheWaitingList) {
  write({.key = "brief", .change = PutValue{"v"}, .ttl_ms = 1000}, 3);
  cluster_.see_unreachable({3});

  sweep_for(seconds(10));

  EXPECT_EQ(count(), kKeys);
  EXPECT_EQ(scanned_, partition_of_key("brief"));
}

TEST_F(Counts, IncludeAKeyOfWhichOnlyOneSiblingHasExpired) {
  write({.key = "k0", .change = PutValue{"brief"}, .context = "", .ttl_ms = 1000});
  write({.key = "both", .change = PutValue{"brief"}, .ttl_ms = 1000});
  write({.key = "both", .change = PutValue{"lasting"}, .context = "", .ttl_ms = 60'000});

  cluster_.pass(seconds(2));

  EXPECT_EQ(count(), kKeys + 1);
  EXPECT_TRUE(scanned_.empty());
}

TEST_F(Counts, LeaveOutASetThatConcurrentRemovalsHaveEmptied) {
  const std::string key = cluster_.key_of(1, "set");
  write(update(key, {Operation::set_add("a"), Operation::set_add("b")}));
  cluster_.hold = [](const auto& letter) { return std::holds_alternative<ReplicaPut>(letter.message); };
  cluster_.ask(1, update(key, {Operation::set_remove("a")}));
  cluster_.run();
  cluster_.pass(seconds(10));
  cluster_.in_flight.clear();
  cluster_.hold = nullptr;
  write_without(1, update(key, {Operation::set_remove("b")}), 2);
  ASSERT_EQ(cluster_.stored(1, key).versions.size(), 1U);
  EXPECT_EQ(count(), kKeys) << "while each owner has one of the siblings";

  EXPECT_FALSE(cluster_.get(1, key, 3).found());
  for (const uint64_t node : {1, 2, 3}) ASSERT_EQ(cluster_.stored(node, key).versions.size(), 2U);
  EXPECT_EQ(count(), kKeys) << "once each owner has both";
  EXPECT_EQ(scanned_, partition_of_key(key));
  EXPECT_TRUE(std::get<ScanPage>(reply_to(1, {.prefix = key}).body).entries.empty())
      << "as in a scan of keys";

  write(update(key, {Operation::set_add("c")}));
  EXPECT_EQ(count(), kKeys + 1);
  EXPECT_TRUE(scanned_.empty());
}

// The marker's intent may be committed, and then creates the key.
TEST_F(Counts, ScanAPartitionWithAnIntent) {
  RecordStore& store = *cluster_.node(1).fixture.store;
  const Place place = cluster_.place("locked");
  const auto is_counted_with = [&](const std::string& intent) {
    Record marker{.versions = {{.dot = store.next_dot(),
                                .expires_at_ms = kMarkerExpiryMs,
                                .revision = 1,
                                .owner_mark = 1,
                                .intent = intent}}};
    marker.context.vector.raise(store.actor(), store.counter());
    store.stage(place, store.encoded(place, "locked", marker), **store.newest_head(place));
    cluster_.run();
    return !store.bucket_map().count("", {&place.partition, 1}).empty();
  };

  EXPECT_FALSE(is_counted_with("intent"));
  EXPECT_TRUE(is_counted_with(""));
}

// n1 and n2 agree, but only n3 has the key.
TEST_F(Counts, NeverTrustAnIncompleteOwner) {
  cluster_.node(3).fixture.put("lost", "v");
  cluster_.run();
  cluster_.node(1).wholeness.lose_all();

  EXPECT_EQ(count(1), kKeys + 1);
  EXPECT_TRUE(scanned_.contains(cluster_.place("lost").partition));
}

TEST_F(Counts, TakeTheCountsOfTheOtherOwnersInPlaceOfAnIncompleteOne) {
  cluster_.node(1).wholeness.lose_all();
  size_t walks = 0;
  cluster_.observe = [&walks](const auto& letter) {
    walks += std::holds_alternative<ReadSlice>(letter.message);
  };

  EXPECT_EQ(keys_of_pages(1, {.counts = true}), kKeys);

  EXPECT_LE(walks, 1U) << "n2 was asked together with n1";
}

TEST_F(Counts, ScanThePartitionsThatAnOwnerHasNotBuilt) {
  cluster_.kill(1);
  cluster_.start(1);

  EXPECT_EQ(count(1, {.limit = 7}), kKeys);
  EXPECT_EQ(scanned_.size(), kTestPartitions);
}

TEST_F(Counts, ScanAndBuildThePartitionsThatThePreviousReleaseHasSaved) {
  BucketMap& map = cluster_.node(1).fixture.store->bucket_map();
  const Partition partition = cluster_.place("k0").partition;
  RowTable table = map.table();
  table.install(partition, table.hash(partition), map.table().rows_of(partition), /*unclear=*/std::nullopt);
  map.adopt(std::move(table));
  EXPECT_FALSE(map.wants_build());

  EXPECT_EQ(count(), kKeys);

  EXPECT_EQ(scanned_, partition_of_key("k0"));
  EXPECT_TRUE(map.wants_build());
}

TEST_F(Counts, GoOnUnderANewRing) {
  const uint64_t request = cluster_.ask(1, ClientScan{.counts = true});
  const Ring& next = cluster_.next_ring([](RingDescription&) {});

  for (const uint64_t node : {2, 3, 1}) {
    cluster_.adopt(node, next);
    if (node == 3) cluster_.run();
  }
  cluster_.run();

  ASSERT_EQ(cluster_.code(request), StatusCode::kOk);
  EXPECT_EQ(cluster_.answer(request)->counted_keys, kKeys);
}

TEST_F(Counts, FailWithoutAQuorum) {
  cluster_.see_unreachable({2, 3});

  EXPECT_EQ(reply_to(1, {.counts = true}).status.code(), StatusCode::kUnavailable);
}

TEST_F(Counts, RefuseWhatOnlyAScanTakes) {
  EXPECT_EQ(reply_to(1, {.values = true, .counts = true}).status.code(), StatusCode::kInvalidArgument);
  EXPECT_EQ(reply_to(1, {.bucket = "none", .counts = true}).status.reason(), StatusReason::kNoSuchBucket);
}

class CountsOfFive : public Counts {
 protected:
  CountsOfFive() : Counts(5) {}
};

// Every write reaches a majority of its owners, so all majorities give the same result.
TEST_F(CountsOfFive, MatchAScanThroughRandomWritesAndOutages) {
  std::mt19937 random(1);
  size_t partly_scanned = 0;
  for (int step = 0; step < 300; ++step) {
    SCOPED_TRACE(cat("step ", step));
    const uint64_t away = 1 + random() % 5;
    const uint64_t at = 1 + (away + random() % 4) % 5;
    ClientPut next{.key = cat("k", random() % (2 * kKeys)), .change = PutValue{"v"}, .read_first = true};
    const uint64_t kind = random() % 8;
    if (kind < 2) next.change = Delete();
    if (kind == 2) next.ttl_ms = 1 + random() % 5000;
    if (kind == 3) next.context = "";
    random() % 10 == 0 ? write_without(away, std::move(next), at) : write(std::move(next), at);
    if (random() % 4 == 0) cluster_.see_unreachable({away});
    if (random() % 4 == 0) sweep_for(seconds(1));

    count(at, {.limit = static_cast<uint32_t>(random() % 2 == 0 ? 0 : 1 + random() % 30)});

    partly_scanned += !scanned_.empty() && scanned_.size() < kTestPartitions ? 1 : 0;
    cluster_.see_unreachable({});
  }
  EXPECT_GT(partly_scanned, 100U);
}

}  // namespace
}  // namespace ringkv
