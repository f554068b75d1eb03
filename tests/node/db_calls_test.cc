// get_many, put_many, modify, transact, scan_all and the waits, on real peers and clients.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <future>
#include <memory>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "ringkv/admin.h"
#include "ringkv/atomic.h"
#include "ringkv/client.h"
#include "ringkv/db.h"
#include "ringkv/wait.h"
#include "tests/long_run.h"
#include "tests/storage/support/temp_directory.h"

namespace ringkv {
namespace {

class RealPeers : public testing::Test {
 protected:
  using Values = std::vector<std::string>;

  static constexpr std::chrono::seconds kSlowMachine{60};

  // The first peer founds the cluster, and the others join it.
  Db& add_peer(uint32_t replicas) {
    const std::string name = "n" + std::to_string(peers_.size() + 1);
    Options options{.data_directory = (directory_.path() / name).string(),
                    .bootstrap = peers_.empty(),
                    .replicas = replicas,
                    .partitions = 64,
                    .name = name,
                    .peer_address = "127.0.0.1:0",
                    .client_address = "127.0.0.1:0",
                    .enable_faults = true,
                    .durability = Durability::kBuffered};
    if (!peers_.empty()) options.join = {peers_.front()->peer_address()};
    return *peers_.emplace_back(*Db::open(options));
  }

  static Values keys_of(const std::vector<PutEntry>& entries) {
    Values keys;
    for (const PutEntry& entry : entries) keys.push_back(entry.key);
    return keys;
  }

  static void expect_round_trip(Store& store, const std::vector<PutEntry>& entries) {
    for (const auto& put : store.put_many(entries, {.timeout = kSlowMachine}))
      ASSERT_TRUE(put.ok()) << put.status().to_string();
    const auto got = store.get_many(keys_of(entries), {.timeout = kSlowMachine});
    ASSERT_EQ(got.size(), entries.size());
    for (size_t i = 0; i < got.size(); ++i) {
      ASSERT_TRUE(got[i].ok()) << got[i].status().to_string();
      ASSERT_TRUE(got[i]->values == Values{entries[i].value}) << entries[i].key;
    }
  }

  static std::vector<PutEntry> numbered_entries(size_t count, size_t padding_bytes = 0) {
    std::vector<PutEntry> entries;
    for (size_t i = 0; i < count; ++i)
      entries.push_back({"key" + std::to_string(i), std::to_string(i) + std::string(padding_bytes, 'v')});
    return entries;
  }

  TempDirectory directory_;
  std::vector<std::unique_ptr<Db>> peers_;
};

TEST_F(RealPeers, PeersThatLeaveAtOnceFinishTheirWritesAndThenRefuse) {
  for (int i = 0; i < 4; ++i) add_peer(2);
  ASSERT_EQ(wait_until_joined(*peers_[0], {.members = 4}), Status());
  // Two puts of a key are always open, so one waits in the Db for the other.
  const auto write_until_refused = [](Db& db) {
    for (int written = 0;; written += 2) {
      std::promise<Status> first;
      db.put(db.name(), "first", {.timeout = kSlowMachine},
             [&first](const Result<PutReceipt>& put) { first.set_value(put.status()); });
      const Status second = db.put(db.name(), "second", {.timeout = kSlowMachine}).status();
      const Status status = first.get_future().get();
      if (!status.ok() || !second.ok()) return std::pair(written, status.ok() ? second : status);
    }
  };
  std::vector<std::future<std::pair<int, Status>>> writers;
  std::vector<std::future<Status>> leaves;
  for (Db* db : {peers_[2].get(), peers_[3].get()}) {
    ASSERT_EQ(db->put("first", "v").status(), Status());
    writers.push_back(std::async(std::launch::async, write_until_refused, std::ref(*db)));
    leaves.push_back(std::async(std::launch::async, [db] { return db->leave(); }));
  }

  for (auto& leave : leaves) EXPECT_EQ(leave.get(), Status());
  for (auto& writer : writers) {
    const auto [written, refusal] = writer.get();
    EXPECT_GT(written, 0);
    EXPECT_EQ(refusal.code(), StatusCode::kUnavailable) << refusal.to_string();
    EXPECT_EQ(refusal.reason(), StatusReason::kNodeLeft);
  }
  EXPECT_EQ(peers_[3]->leave(), Status());
  EXPECT_EQ(peers_[3]->get("first").status().reason(), StatusReason::kNodeLeft);
  EXPECT_EQ(peers_[0]->leave().code(), StatusCode::kForbidden);
  EXPECT_TRUE(peers_[0]->get("n4")->found());
}

TEST_F(RealPeers, ASlowCallbackIsNamedInTheSlowLog) {
  Db& db = add_peer(1);
  db.get("culprit", {},
         [](const Result<GetResult>&) { std::this_thread::sleep_for(std::chrono::milliseconds(150)); });
  ASSERT_EQ(db.put("victim", "v", {.timeout = kSlowMachine}).status(), Status());

  const std::vector<SlowRequest> slow = Admin(db).slow_requests()->requests;
  const auto callback = std::ranges::find(slow, "callback", &SlowRequest::operation);
  ASSERT_NE(callback, slow.end());
  EXPECT_EQ(callback->key, "culprit");
  EXPECT_GE(callback->total_us, 150'000U);
}

// The parameter says whether the calls go through a Client.
class StoreCalls : public RealPeers, public testing::WithParamInterface<bool> {
 protected:
  Db& db_ = add_peer(1);
  const std::unique_ptr<Client> client_ = *Client::connect({.nodes = {db_.client_address()}});
  Store& store_ = GetParam() ? static_cast<Store&>(*client_) : db_;
};

INSTANTIATE_TEST_SUITE_P(DbAndClient, StoreCalls, testing::Bool());

TEST_P(StoreCalls, ARepetitionThatCanNeverSettleSaysSo) {
  ASSERT_EQ(Admin(db_).create_bucket({.name = "b", .conflict = "consistent"}), Status());
  // No node runs these boots.
  const std::vector<Status> repetitions = {
      store_.increment("n", 1, {.operation_id = "00000000000000aa.1@00000000000000bb"}).status(),
      store_.put("k", "v", {.operation_id = "00000000000000aa.2@00000000000000bb"}).status(),
      store_
          .atomic({AtomicEntry::put("k", "v"), AtomicEntry::put("l", "v")},
                  {.bucket = "b", .operation_id = "00000000000000aa.3@00000000000000bb"})
          .status()};

  for (const Status& status : repetitions) {
    EXPECT_EQ(status.code(), StatusCode::kUnknownOutcome) << status.to_string();
    EXPECT_EQ(status.reason(), StatusReason::kOutcomeLost) << status.to_string();
    EXPECT_EQ(status.message().find("repeat it"), std::string::npos) << status.to_string();
    EXPECT_TRUE(status.operation_id().ends_with("bb")) << status.to_string();
  }
  ASSERT_EQ(db_.close(), Status());
  EXPECT_EQ(db_.put("k", "v", {.operation_id = repetitions[1].operation_id()}).status().reason(),
            StatusReason::kStoreClosed);
}

TEST_P(StoreCalls, AScanRefusesABoundOutsideItsGroup) {
  ASSERT_EQ(Admin(db_).create_bucket({.name = "b", .separator = "/"}), Status());
  const Bucket bucket = store_.bucket("b");
  ASSERT_EQ(bucket.put("ada/2027", "v").status(), Status());

  for (const char* bound : {"2028", "ada", "bob/2028"}) {
    EXPECT_EQ(bucket.scan({.prefix = "ada/", .from = bound}).status().code(), StatusCode::kInvalidArgument);
    EXPECT_EQ(bucket.scan({.prefix = "ada/", .until = bound}).status().code(), StatusCode::kInvalidArgument);
  }
  for (const char* until : {"ada/2028", "ada0"})
    EXPECT_EQ(bucket.scan({.prefix = "ada/20", .from = "ada/", .until = until})->entries.size(), 1U);
}

TEST_P(StoreCalls, ConcurrentTransactionsLoseNoWriteAndReportNoStaleView) {
  ASSERT_EQ(Admin(db_).create_bucket({.name = "b", .conflict = "consistent"}), Status());
  const auto extend_both = [](Transaction& tx) {
    const Values first = tx.get("first")->values;
    if (tx.get("second")->values != first) return corruption("the keys differ");
    tx.put("first", first.empty() ? "x" : first.front() + "x");
    tx.update("second", {Operation::append("x")});
    return Status();
  };

  std::vector<std::future<void>> threads(4);
  for (auto& thread : threads) {
    thread = std::async(std::launch::async, [&] {
      for (int i = 0; i < 10; ++i)
        EXPECT_EQ(store_.transact(extend_both, {.bucket = "b", .timeout = kSlowMachine}).to_string(), "OK");
    });
  }
  threads.clear();

  EXPECT_EQ(store_.get("first", {.bucket = "b"})->values, Values{std::string(40, 'x')});
}

TEST_P(StoreCalls, TakeMoreKeysThanTheStoreQueues) {
  // A node takes 20,000 requests, and a client 10,000.
  expect_round_trip(store_, numbered_entries(is_long_run() ? 100'000 : 25'000));
}

TEST_P(StoreCalls, TakeMoreBytesThanTheStoreQueues) {
  // A node takes 64 MiB of requests, and a client 256 MiB.
  expect_round_trip(store_, numbered_entries(is_long_run() ? 80 : 24, size_t{4} << 20));
}

TEST_P(StoreCalls, FailOnlyForTheKeysThatAreWrong) {
  const std::vector<PutEntry> entries = {
      {"a", "1"}, {"", "2"}, {"large", std::string(kValueBytesMax + 1, 'v')}, {"a", "3"}};

  const auto puts = store_.put_many(entries);
  const auto gets = store_.get_many(keys_of(entries));

  EXPECT_TRUE(puts.at(0).ok());
  EXPECT_EQ(puts.at(1).status().code(), StatusCode::kInvalidArgument);
  EXPECT_EQ(puts.at(2).status().code(), StatusCode::kTooLarge);
  EXPECT_EQ(gets.at(1).status().code(), StatusCode::kInvalidArgument);
  EXPECT_FALSE(gets.at(2)->found());
  EXPECT_EQ(gets.at(3)->values, Values{"3"});
}

TEST_P(StoreCalls, ScanAllSeesEachKeyOnce) {
  const std::vector<PutEntry> entries = numbered_entries(100);
  expect_round_trip(store_, entries);
  ASSERT_TRUE(store_.put("other", "v").ok());

  std::multiset<std::string> seen;
  for (const auto& entry : store_.scan_all({.prefix = "key", .limit = 7})) seen.insert(entry->key);

  const Values keys = keys_of(entries);
  EXPECT_EQ(seen, std::multiset<std::string>(keys.begin(), keys.end()));
}

TEST_P(StoreCalls, ModifyIsACompareAndSetInAConsistentBucket) {
  ASSERT_TRUE(Admin(store_).create_bucket({.name = "exact", .conflict = "consistent"}).ok());
  uint64_t theirs = 0;
  const auto interrupted = [&](const Values&) {
    theirs = store_.put("k", "theirs", {.bucket = "exact", .timeout = kSlowMachine})->revision;
    return "ours";
  };

  const Status lost =
      store_.modify("k", interrupted, {.bucket = "exact", .timeout = kSlowMachine, .attempts = 1}).status();

  EXPECT_EQ(lost.code(), StatusCode::kConditionFailed);
  EXPECT_GT(theirs, 0U);
  EXPECT_EQ(lost.revision(), theirs);
  EXPECT_EQ(store_.get("k", {.bucket = "exact", .timeout = kSlowMachine})->values, Values{"theirs"});
}

TEST_P(StoreCalls, EachOfManyContendersModifiesAConsistentKeyOnce) {
  constexpr size_t kContenders = 48;
  ASSERT_TRUE(Admin(store_).create_bucket({.name = "exact", .conflict = "consistent"}).ok());
  const auto lengthen = [](const Values& values) { return (values.empty() ? "" : values.front()) + 'x'; };
  const auto contend = [&] {
    return store_.modify("k", lengthen, {.bucket = "exact", .timeout = kSlowMachine}).status();
  };

  std::vector<std::future<Status>> outcomes(kContenders);
  for (auto& outcome : outcomes) outcome = std::async(std::launch::async, contend);

  for (auto& outcome : outcomes) EXPECT_EQ(outcome.get().to_string(), "OK");
  EXPECT_EQ(store_.get("k", {.bucket = "exact", .timeout = kSlowMachine})->values,
            Values{std::string(kContenders, 'x')});
}

TEST_P(StoreCalls, ModifyKeepsAConcurrentWriteForTheNextModify) {
  const auto interrupted = [&](const Values& siblings) {
    EXPECT_TRUE(siblings.empty());
    EXPECT_TRUE(store_.put("k", "theirs").ok());
    return "ours";
  };
  const auto count = [](const Values& siblings) { return std::to_string(siblings.size()); };
  const auto remove = [](const Values&) { return Modification::remove(); };

  ASSERT_TRUE(store_.modify("k", interrupted).ok());
  ASSERT_TRUE(store_.modify("k", count).ok());
  EXPECT_EQ(store_.get("k")->values, Values{"2"});

  EXPECT_TRUE(store_.modify("k", remove).ok());
  EXPECT_FALSE(store_.get("k")->found());
  EXPECT_TRUE(store_.modify("k", remove).ok());
}

TEST_P(StoreCalls, AGetReportsTheStoredExpiry) {
  ASSERT_TRUE(store_.put("k", "v", {.ttl = std::chrono::hours(1)}).ok());

  EXPECT_EQ(store_.get("k")->expires_at_ms, Admin(store_).local_get("n1", "k")->versions.at(0).expires_at_ms);
}

TEST_P(StoreCalls, FailInACallbackInsteadOfDeadlocking) {
  std::promise<std::vector<Status>> inside;
  store_.get("k", {}, [&](const Result<GetResult>&) {
    inside.set_value({store_.get_many({"k"}).at(0).status(), store_.put_many({{"k", "v"}}).at(0).status(),
                      store_.modify("k", [](const Values&) { return "v"; }).status(),
                      (*store_.scan_all().begin()).status(), wait_until_joined(store_)});
  });

  for (const Status& status : inside.get_future().get())
    EXPECT_NE(status.message().find("would deadlock"), std::string::npos) << status.to_string();
}

TEST_F(RealPeers, ABatchFitsItselfToAClientWithFewRequests) {
  const auto client = *Client::connect({.nodes = {add_peer(1).client_address()}, .requests_max = 3});

  expect_round_trip(*client, numbered_entries(500));
}

TEST_F(RealPeers, AClosedDbFailsWaitsAndBatchesWithItsOwnError) {
  Db& db = add_peer(1);
  ASSERT_TRUE(db.close().ok());

  for (const auto wait : {&wait_until_joined, &wait_until_converged, &wait_until_hints_drained})
    EXPECT_EQ(wait(db, {}), unavailable("n1 is closed"));
  EXPECT_EQ(db.put_many(numbered_entries(1000)).back().status(), unavailable("n1 is closed"));
}

// The full disk refuses the copies of the updates that other owners stamp.
TEST_F(RealPeers, AGetFromOneOwnerSeesTheUpdatesThatItsPeerHasForwarded) {
  add_peer(3);
  add_peer(3);
  Db& db = add_peer(3);
  ASSERT_EQ(wait_until_joined(db, {.timeout = kSlowMachine, .members = 3}), Status());
  ASSERT_TRUE(db.increment("first").ok());
  ASSERT_EQ(Admin(db).simulate_full_disk(true), Status());

  int forwarded = 0;
  for (int i = 0; i < 20; ++i) {
    const std::string key = "k" + std::to_string(i);
    if (!db.increment(key).ok()) continue;  // This peer is the key's first owner.
    ++forwarded;
    EXPECT_EQ(db.get(key, {.r = 1})->values, Values{"1"}) << key;
  }
  EXPECT_GT(forwarded, 0);
}

TEST_F(RealPeers, WaitsEndWhenTheLastPeerHasJoinedAndHasItsCopies) {
  Db& first = add_peer(3);
  add_peer(3);
  ASSERT_EQ(wait_until_converged(first, {.members = 2}), Status());
  ASSERT_TRUE(first.put("k", "v").ok());
  EXPECT_EQ(wait_until_joined(first, {.timeout = {}, .members = 3}).code(), StatusCode::kUnavailable);

  auto joined = std::async(std::launch::async, [&] { return wait_until_joined(first, {.members = 3}); });
  Db& third = add_peer(3);

  EXPECT_EQ(joined.get(), Status());
  EXPECT_EQ(wait_until_converged(third), Status());
  EXPECT_EQ(wait_until_hints_drained(third), Status());
  EXPECT_TRUE(Admin(third).local_get("n3", "k")->found);
}

// n1 stores the write, but n2 is cut off between the read and the write.
TEST_F(RealPeers, AModifyThatStaysUnknownIsAppliedOnceAndCanBeSettledLater) {
  Db& db = add_peer(2);
  add_peer(2);
  ASSERT_EQ(wait_until_converged(db, {.members = 2}), Status());
  ASSERT_TRUE(db.put("other", "v").ok());  // a cluster's first put fails cleanly without a majority
  int calls = 0;
  const auto cut_off = [&](const Values&) {
    ++calls;
    EXPECT_TRUE(Admin(db).drop_traffic("n2").ok());
    return "v";
  };

  const Status unsettled = db.modify("k", cut_off, {.timeout = std::chrono::seconds(2)}).status();
  ASSERT_EQ(unsettled.code(), StatusCode::kUnknownOutcome) << unsettled.to_string();
  ASSERT_TRUE(Admin(db).heal_traffic().ok());
  ASSERT_EQ(wait_until_converged(db), Status());
  const auto repeated = db.put("k", "v", {.context = Context(), .operation_id = unsettled.operation_id()});

  EXPECT_EQ(repeated.status(), Status());
  EXPECT_EQ(calls, 1);
  for (const char* node : {"n1", "n2"})
    EXPECT_EQ(Admin(db).local_get(node, "k")->versions.size(), 1U) << node;
}

}  // namespace
}  // namespace ringkv
