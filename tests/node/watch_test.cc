// Watches and waiting scans through the public API, for a Db and for a Client of it.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <future>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "replication/watch/watches.h"
#include "ringkv/admin.h"
#include "ringkv/client.h"
#include "ringkv/db.h"
#include "ringkv/mirror.h"
#include "tests/storage/support/temp_directory.h"

namespace ringkv {
namespace {

// The parameter says whether the calls go through a Client.
class StoreWaits : public testing::TestWithParam<bool> {
 protected:
  void SetUp() override {
    Options options;
    options.data_directory = (directory_.path() / "n1").string();
    options.bootstrap = true;
    options.replicas = 1;
    options.partitions = 16;
    options.name = "n1";
    options.memory_bytes = uint64_t{32} << 20;
    options.client_address = "127.0.0.1:0";
    Result<std::unique_ptr<Db>> opened = Db::open(options);
    ASSERT_TRUE(opened.ok()) << opened.status().to_string();
    db_ = *std::move(opened);
    ASSERT_EQ(Admin(*db_).create_bucket({.name = "log", .separator = "/"}), Status());
    if (!GetParam()) return;
    Result<std::unique_ptr<Client>> connected = Client::connect({.nodes = {db_->client_address()}});
    ASSERT_TRUE(connected.ok()) << connected.status().to_string();
    client_ = *std::move(connected);
  }

  Store& store() { return GetParam() ? static_cast<Store&>(*client_) : *db_; }
  WatchOptions next_change(const std::string& key) {
    return {.after = store().watch(key)->after, .wait = kWaitMax};
  }
  template <class T>
  static Store::Callback<T> into(std::future<Result<T>>& answer) {
    auto promise = std::make_shared<std::promise<Result<T>>>();
    answer = promise->get_future();
    return [promise](Result<T> result) { promise->set_value(std::move(result)); };
  }
  void wait_until_node_holds(size_t waits) {
    while (Admin(*db_).statistics()->at("watch.waiting") != static_cast<double>(waits))
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }

  TempDirectory directory_;
  std::unique_ptr<Db> db_;
  std::unique_ptr<Client> client_;
};

INSTANTIATE_TEST_SUITE_P(DbAndClient, StoreWaits, testing::Bool());

TEST_P(StoreWaits, AWatchAnswersWithTheNewStateOrWhenItsTimeIsOver) {
  std::future<Result<WatchResult>> answer;
  store().watch("k", next_change("k"), into(answer));
  wait_until_node_holds(1);

  ASSERT_TRUE(store().put("k", "v").ok());

  const Result<WatchResult> changed = answer.get();
  ASSERT_TRUE(changed.ok()) << changed.status().to_string();
  EXPECT_TRUE(changed->changed);
  EXPECT_EQ(changed->state.values, std::vector<std::string>{"v"});
  const Result<WatchResult> same =
      store().watch("k", {.after = changed->after, .wait = std::chrono::milliseconds(20)});
  ASSERT_TRUE(same.ok()) << same.status().to_string();
  EXPECT_FALSE(same->changed);
  EXPECT_EQ(same->after, changed->after);
  EXPECT_EQ(same->state.values, changed->state.values);
}

TEST_P(StoreWaits, MistakesAreRefusedByName) {
  const auto says = [](const Status& status, const std::string& part) {
    return status.code() == StatusCode::kInvalidArgument && status.message().find(part) != std::string::npos;
  };
  const std::chrono::milliseconds little(1);
  EXPECT_PRED2(says, store().watch("k", {.after = "x"}).status(), "is not one that a watch gave");
  EXPECT_PRED2(says, store().watch("k", {.wait = kWaitMax + little}).status(), "between 0 and 10 minutes");
  EXPECT_PRED2(says, store().watch("k", {.wait = -little}).status(), "between 0 and 10 minutes");
  EXPECT_PRED2(says, store().watch("").status(), "key");
  EXPECT_PRED2(says, store().watch("k", {.bucket = "none"}).status(), "there is no bucket");
  EXPECT_PRED2(says, store().scan({.prefix = "a/", .wait = kWaitMax}).status(), "--separator");
  EXPECT_PRED2(says, store().scan({.bucket = "log", .prefix = "a", .wait = kWaitMax}).status(), "'a/'");
}

TEST_P(StoreWaits, ACancellationEndsOnlyItsOwnWait) {
  std::future<Result<WatchResult>> watched;
  std::future<Result<ScanPage>> scanned;
  const WaitHandle watch = store().watch("k", next_change("k"), into(watched));
  const WaitHandle scan = store().scan({.bucket = "log", .prefix = "a/", .wait = kWaitMax}, into(scanned));
  wait_until_node_holds(2);

  watch.cancel();
  EXPECT_EQ(watched.get().status().reason(), StatusReason::kWaitCancelled);
  wait_until_node_holds(1);
  scan.cancel();
  EXPECT_EQ(scanned.get().status().reason(), StatusReason::kWaitCancelled);
  wait_until_node_holds(0);
}

TEST_P(StoreWaits, ClosingTheStoreEndsItsWaits) {
  std::future<Result<WatchResult>> answer;
  const WaitHandle handle = store().watch("k", next_change("k"), into(answer));
  wait_until_node_holds(1);

  if (GetParam()) {
    client_.reset();
    wait_until_node_holds(0);
  }
  db_.reset();

  EXPECT_EQ(answer.get().status().code(), StatusCode::kUnavailable);
  handle.cancel();
}

TEST_P(StoreWaits, AMirrorCallsBackAndOutlivesItsStore) {
  std::future<Result<Mirror>> opened;
  const WaitHandle opening = store().mirror({.bucket = "log", .prefix = "g/"}, into(opened));
  Result<Mirror> mirror = opened.get();
  ASSERT_EQ(mirror.status(), Status());
  opening.cancel();  // It comes too late, and must not close the mirror.

  std::future<Result<Mirror::Keys>> keys;
  mirror->changes(kWaitMax, into(keys)).cancel();
  EXPECT_EQ(keys.get().status().reason(), StatusReason::kWaitCancelled);
  EXPECT_EQ(*mirror->changes(std::chrono::milliseconds(1)), Mirror::Keys());
  mirror->changes(kWaitMax, into(keys));
  ASSERT_TRUE(store().put("g/a", "v", {.bucket = "log"}).ok());
  EXPECT_EQ(*keys.get(), Mirror::Keys{"g/a"});

  mirror->changes(kWaitMax, into(keys));
  client_.reset();
  db_.reset();
  EXPECT_EQ(keys.get().status().reason(), StatusReason::kStoreClosed);
  EXPECT_EQ(mirror->get("g/a")->values, std::vector<std::string>{"v"});
}

TEST_P(StoreWaits, ACancelledOrReplacedMirrorLeavesNoWait) {
  const MirrorOptions options{.bucket = "log", .prefix = "g/"};
  std::future<Result<Mirror>> opened;
  // No answer can come first while the store's thread is in this callback.
  store().get("k", {}, [&, done = into(opened)](const Result<GetResult>&) {
    EXPECT_EQ(store().mirror(options).status().code(), StatusCode::kInvalidArgument);
    store().mirror(options, done).cancel();
  });
  EXPECT_EQ(opened.get().status().reason(), StatusReason::kWaitCancelled);

  Mirror mirror = *store().mirror(options);
  mirror = *store().mirror({.bucket = "log", .prefix = "h/"});
  EXPECT_EQ(mirror.error(), Status());
  mirror.close();
  wait_until_node_holds(0);
}

TEST_P(StoreWaits, ANodeHoldsTenThousandAndServesOtherRequestsMeanwhile) {
  const WatchOptions options = next_change("k");
  const auto changed = std::make_shared<std::atomic<size_t>>(0);
  for (size_t i = 0; i < Watches::kWaitsMax; ++i)
    store().watch("k", options,
                  [changed](const Result<WatchResult>& result) { *changed += result.ok() ? 1 : 0; });
  wait_until_node_holds(Watches::kWaitsMax);

  const WatchOptions impatient{
      .after = options.after, .wait = kWaitMax, .timeout = std::chrono::milliseconds(100)};
  EXPECT_EQ(store().watch("k", impatient).status().code(), StatusCode::kOverloaded);
  ASSERT_TRUE(store().put("k", "v").ok());

  wait_until_node_holds(0);
  ASSERT_TRUE(store().get("k").ok());  // Its answer comes behind those of the watches.
  EXPECT_EQ(*changed, Watches::kWaitsMax);
}

}  // namespace
}  // namespace ringkv
