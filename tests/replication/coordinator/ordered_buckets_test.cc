// Writes, ranges and exports of an ordered bucket, through the coordinators of several nodes.
#include <gtest/gtest.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <string>
#include <vector>

#include "base/environment/random.h"
#include "base/requests/whole_key_codec.h"
#include "base/text.h"
#include "tests/replication/support/cluster_fixture.h"
#include "tests/replication/support/equal_floors.h"

namespace ringkv {
namespace {

class OrderedBucket : public testing::Test {
 protected:
  using Keys = std::vector<std::string>;

  static constexpr const char* kStored = "mail#0/2f";
  static constexpr uint64_t kNodes = 5;

  OrderedBucket() {
    const Ring& ring = cluster_.next_ring(
        [](RingDescription& next) { next.buckets.push_back({.name = "mail", .separator = '/'}); });
    for (uint64_t number = 1; number <= kNodes; ++number) cluster_.adopt(number, ring);
    cluster_.observe = [this](const ClusterFixture::Letter& letter) {
      if (const auto* scan = std::get_if<ReplicaScan>(&letter.message)) asked_.push_back(*scan);
    };
  }

  // Positions 0 to 2 are the owners of the group "ada", and 3 and 4 are the other nodes.
  uint64_t node_at(uint64_t position) const {
    return (cluster_.place("ada", kStored).partition + position) % kNodes + 1;
  }

  Status write(const std::string& key, WriteChange change = PutValue{"v"}) {
    return cluster_.put(node_at(0), {.bucket = "mail", .key = key, .change = std::move(change)}).status;
  }
  Keys fill(int keys) {
    Keys all;
    for (int i = 0; i < keys; ++i) {
      all.push_back(cat("ada/", 100 + i));
      EXPECT_EQ(write(all.back()), Status());
    }
    return all;
  }
  void let_miss_writes(uint64_t number) {
    cluster_.in_flight.clear();
    cluster_.hold = [number](const ClusterFixture::Letter& letter) {
      return std::holds_alternative<ReplicaPut>(letter.message) && letter.to == NodeId{number};
    };
  }

  ClientReply reply_to(uint64_t at, const ClientScan& scan) {
    const uint64_t request = cluster_.ask(at, scan);
    cluster_.run();
    const ClientReply* reply = cluster_.answer(request);
    return reply != nullptr ? *reply : refusal(unavailable("no answer"));
  }
  Keys range(uint64_t at, ClientScan scan) {
    scan.bucket = "mail";
    Keys keys;
    do {
      const ClientReply reply = reply_to(at, scan);
      if (!reply.status.ok()) return {reply.status.to_string()};
      const auto& page = std::get<ScanPage>(reply.body);
      EXPECT_TRUE(scan.limit == 0 || page.entries.size() <= scan.limit);
      for (const ScanEntry& entry : page.entries) keys.push_back(entry.key);
      scan.after = page.after;
    } while (!scan.after.empty());
    return keys;
  }
  Keys exported(const std::string& prefix, const ExportRange& tokens) {
    ClientScan scan{.bucket = "mail", .prefix = prefix, .limit = 4, .exported = tokens};
    Keys keys;
    do {
      const ClientReply reply = reply_to(node_at(3), scan);
      if (!reply.status.ok()) return {reply.status.to_string()};
      const ExportPage page = *decode_export_page(std::get<EncodedExport>(reply.body).bytes);
      for (const ExportedKey& key : page.keys) keys.push_back(key.whole.key);
      scan.after = page.after;
    } while (!scan.after.empty());
    return keys;
  }

  ClusterFixture cluster_{kNodes, 3, 0};
  std::vector<ReplicaScan> asked_;
};

// Each owner misses a third of the writes.
TEST_F(OrderedBucket, RangesMatchASortedSet) {
  SeededRandom random(1);
  const auto some_key = [&random] {
    return cat("ada/", random.below(4), random.one_in(4) ? "\xff" : "", random.below(9));
  };
  std::set<std::string> live;
  for (const char* outside : {"ada", "ad/1", "ada0", "bob/1"}) ASSERT_EQ(write(outside), Status());
  for (uint64_t i = 0; i < 150; ++i) {
    if (i % 50 == 0) let_miss_writes(node_at(i / 50));
    const std::string key = some_key();
    const bool removes = random.one_in(3);
    const ClientPut put{.bucket = "mail",
                        .key = key,
                        .change = removes ? WriteChange(Delete()) : PutValue{"v"},
                        .read_first = true};
    ASSERT_EQ(cluster_.put(node_at((i / 50 + 1) % 3), put).status, Status());
    live.insert(key);
    if (removes) live.erase(key);
  }
  for (int i = 0; i < 200; ++i) {
    const ClientScan scan{.prefix = random.one_in(3) ? some_key().substr(0, 5) : "ada/",
                          .limit = static_cast<uint32_t>(random.below(4)),
                          .from = random.one_in(2) ? some_key() : "",
                          .until = random.one_in(2) ? some_key() : "",
                          .reverse = random.one_in(2)};
    Keys expected;
    std::copy_if(live.begin(), live.end(), std::back_inserter(expected), [&scan](const std::string& key) {
      return key.starts_with(scan.prefix) && key >= scan.from && (scan.until.empty() || key < scan.until);
    });
    if (scan.reverse) std::reverse(expected.begin(), expected.end());
    ASSERT_EQ(range(1 + random.below(kNodes), scan), expected) << "scan " << i;
  }
}

TEST_F(OrderedBucket, TheLatestKeysTakeOneShortRoundWithTwoOwners) {
  const Keys keys = fill(60);
  const ClientReply reply =
      reply_to(node_at(0), {.bucket = "mail", .prefix = "ada/", .limit = 20, .reverse = true});
  const auto& page = std::get<ScanPage>(reply.body);
  ASSERT_EQ(page.entries.size(), 20U);
  EXPECT_EQ(page.entries.front().key, keys.back());
  EXPECT_TRUE(page.entries.front().context.empty()) << "the scan asked for no values";
  ASSERT_EQ(asked_.size(), 2U);
  EXPECT_EQ(asked_[0].partitions.size(), 1U);
  EXPECT_EQ(asked_[0].records_max, 22U);
}

TEST_F(OrderedBucket, ALongRunOfTombstonesTakesFewRounds) {
  const Keys keys = fill(200);
  for (size_t i = 0; i + 1 < keys.size(); ++i) ASSERT_EQ(write(keys[i], Delete()), Status());
  EXPECT_EQ(range(node_at(0), {.prefix = "ada/", .limit = 1}), Keys{keys.back()});
  EXPECT_EQ(asked_.size(), 2U * 4) << "rounds of 3, 15, 75 and 375 records";
}

TEST_F(OrderedBucket, ARangeWaitsOnlyForTheCommitOfItsOwnGroup) {
  fill(1);
  std::string neighbour = "g";
  while (cluster_.place(neighbour, kStored).partition != cluster_.place("ada", kStored).partition ||
         cluster_.place(neighbour, kStored).leaf == cluster_.place("ada", kStored).leaf)
    neighbour += 'g';
  cluster_.auto_commit = false;
  ClusterFixture::Node& owner = cluster_.node(node_at(0));
  for (const std::string& key : {neighbour, std::string("ada/2")}) {
    cluster_.ask(node_at(0), ClientPut{.bucket = "mail", .key = key, .change = PutValue{"v"}});
    cluster_.read_disk(owner);
    ASSERT_TRUE(cluster_.begin_commit(owner));
    const uint64_t request =
        cluster_.ask(node_at(0), ClientScan{.bucket = "mail", .prefix = "ada/", .until = "ada/2"});
    cluster_.run();
    EXPECT_EQ(cluster_.answer(request) != nullptr, key == neighbour);
    cluster_.finish_commit(owner);
    cluster_.run();
    EXPECT_EQ(cluster_.code(request), StatusCode::kOk);
  }
}

// The tombstone goes after the owner has noted its floor, and before it reads.
TEST_F(OrderedBucket, AReverseRangeDoesNotShowWhatIsErasedWhileItReads) {
  const Keys keys = fill(3);
  raise_floors_of_equal_copies(cluster_);
  let_miss_writes(node_at(1));
  for (const std::string& key : {keys[0], keys[2]}) ASSERT_EQ(write(key, Delete()), Status());
  ClusterFixture::Node& owner = cluster_.node(node_at(0));
  const auto erase = [&](const std::string& key) {
    const Place place = cluster_.place(key, kStored);
    MessageOutbox outbox;
    owner.replica->on(EraseRecord{place, place.storage_key}, {cluster_.now, cluster_.wall_now}, outbox);
    cluster_.commit(owner);
    EXPECT_EQ(cluster_.stored(node_at(0), key, kStored), Record());
  };
  const uint64_t request =
      cluster_.ask(node_at(0), ClientScan{.bucket = "mail", .prefix = "ada/", .reverse = true});
  for (const uint64_t number : {node_at(0), node_at(1)}) {
    cluster_.read_disk(cluster_.node(number));
    cluster_.deliver_all();
  }
  ASSERT_TRUE(asked_.back().with_floors);
  ASSERT_EQ(owner.slices.size(), 1U);
  erase(keys[0]);
  erase(keys[2]);
  cluster_.run();
  ASSERT_EQ(cluster_.code(request), StatusCode::kOk);
  const auto& page = std::get<ScanPage>(cluster_.answer(request)->body);
  ASSERT_EQ(page.entries.size(), 1U);
  EXPECT_EQ(page.entries[0].key, keys[1]);
}

TEST_F(OrderedBucket, OptionsThatDoNotFitSayWhatWould) {
  EXPECT_EQ(reply_to(1, {.prefix = "ada/", .reverse = true}).status,
            invalid_argument(
                "a scan with from, until or reverse needs an ordered bucket, and the default bucket is "
                "not ordered; `kvctl bucket create NAME --separator /` creates one"));
  EXPECT_EQ(
      reply_to(1, {.bucket = "mail", .prefix = "ada", .from = "ada/1"}).status,
      invalid_argument("a scan with from, until or reverse reads one group, so its prefix must contain '/', "
                       "the separator of bucket 'mail', as in 'ada/'"));
  EXPECT_EQ(reply_to(1, {.bucket = "mail", .prefix = "a/", .until = std::string(kKeyBytesMax + 1, 'k')})
                .status.code(),
            StatusCode::kTooLarge);
}

TEST_F(OrderedBucket, ACursorOutsideTheRangeIsRefused) {
  const Keys keys = fill(3);
  const std::string cursor =
      std::get<ScanPage>(reply_to(1, {.bucket = "mail", .prefix = "ada/", .limit = 1}).body).after;
  EXPECT_EQ(range(2, {.prefix = "ada/", .after = cursor}), (Keys{keys[1], keys[2]}));
  EXPECT_EQ(reply_to(1, {.bucket = "mail", .prefix = "bob/", .after = cursor}).status.code(),
            StatusCode::kInvalidArgument);
  EXPECT_EQ(reply_to(1, {.bucket = "mail", .prefix = "ada/", .after = cursor, .from = keys[1]}).status.code(),
            StatusCode::kInvalidArgument);
}

TEST_F(OrderedBucket, AKeyHasAtMost1024Bytes) {
  const std::string longest = "ada/" + std::string(kOrderedKeyBytesMax - 4, 'k');
  EXPECT_EQ(write(longest), Status());
  EXPECT_EQ(write(longest + 'k').code(), StatusCode::kTooLarge);
  EXPECT_EQ(cluster_.put(1, {.key = longest + 'k', .change = PutValue{"v"}}).status, Status());
}

TEST_F(OrderedBucket, AnOperationIdBelongsToOneKeyOfAGroup) {
  for (const uint64_t at : {node_at(0), node_at(3)}) {
    ClientPut put{.bucket = "mail", .key = "ada/1", .change = PutValue{"v"}, .operation = {7, at}};
    ASSERT_EQ(cluster_.put(at, put).status, Status());
    put.first_tried = cluster_.node(at).fixture.store->actor().boot;
    EXPECT_EQ(cluster_.put(at, put).status, Status()) << "a repetition at n" << at;
    put.key = "ada/2";
    EXPECT_EQ(cluster_.put(at, put).status.code(), StatusCode::kInvalidArgument) << "n" << at;
  }
}

TEST_F(OrderedBucket, AGetTellsTheTokenOfItsGroup) {
  EXPECT_EQ(cluster_.get(1, "ada/1", 0, "mail").group_token,
            std::optional(cluster_.place("ada", "mail").token));
  EXPECT_FALSE(cluster_.get(1, "ada/1").group_token.has_value());
}

TEST_F(OrderedBucket, AnExportReadsOneGroupOrContinuesFromAKey) {
  const Keys keys = fill(10);
  ASSERT_EQ(write("bob/1"), Status());
  const Token ada = cluster_.place("ada", kStored).token;
  const Keys from_seventh(keys.begin() + 6, keys.end());

  EXPECT_EQ(exported("ada/", {0, ~Token{0}}), keys);
  EXPECT_EQ(asked_.size(), 2U * 3) << "three pages of one round each";
  EXPECT_EQ(exported("", {0, ~Token{0}}).size(), keys.size() + 1);
  EXPECT_EQ(exported("", {ada, ada, false, keys[6]}), from_seventh);
  EXPECT_EQ(exported("ada/", {ada, ~Token{0}, false, keys[6]}), from_seventh);
  EXPECT_EQ(exported("ada/", {ada + 1, ~Token{0}}), Keys());
  EXPECT_EQ(exported("ada/", {0, ada - 1}), Keys());
}

}  // namespace
}  // namespace ringkv
