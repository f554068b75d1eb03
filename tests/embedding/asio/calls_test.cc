// The data calls of ringkv/asio.h, with each kind of token.
#include <gtest/gtest.h>

#include <atomic>
#include <future>
#include <optional>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#include "tests/embedding/asio/asio_fixture.h"
// These need the includes above.
#include <boost/asio/detached.hpp>
#include <boost/asio/strand.hpp>
#include <boost/asio/thread_pool.hpp>
#include <boost/asio/use_future.hpp>

namespace ringkv {
namespace {

using namespace std::chrono_literals;
using Values = std::vector<std::string>;

class AsioCalls : public AsioFixture {
 protected:
  // The store answers nothing until the result is set.
  std::promise<void> stall_store() {
    std::promise<void> end;
    std::promise<void> begun;
    db_->get("stall", {}, [&begun, ended = end.get_future().share()](const Result<GetResult>&) {
      begun.set_value();
      ended.wait();
    });
    begun.get_future().wait();
    return end;
  }

  template <class T, class Start>
  T cancelled(const Start& start) {
    asio::cancellation_signal signal;
    std::optional<T> result;
    start(asio::bind_cancellation_slot(signal.slot(),
                                       [&result](T given) { result.emplace(std::move(given)); }));
    io_.restart();
    io_.poll();
    signal.emit(asio::cancellation_type::terminal);
    io_.run();
    return std::move(result).value();
  }

  static std::vector<PutEntry> numbered(size_t count) {
    std::vector<PutEntry> entries;
    for (size_t i = 0; i < count; ++i)
      entries.push_back({"g/" + std::to_string(10'000 + i), std::to_string(i)});
    return entries;
  }

  static Modification appended(const Values& values) { return values.empty() ? "x" : values[0] + "x"; }
};

TEST_F(AsioCalls, SingleKeysGoToTheBucketOfTheHandle) {
  run([this]() -> asio::awaitable<void> {
    const PutOptions expiring{.ttl = 1h};
    const auto put = co_await exact_.put("k", "v", expiring);
    EXPECT_EQ(put.status(), Status());
    const auto got = co_await exact_.get("k");
    EXPECT_EQ(got->values, Values(1, "v"));
    EXPECT_NE(got->expires_at_ms, 0U);
    EXPECT_EQ(db_->bucket("exact").get("k")->revision, put->revision);
    const auto elsewhere = co_await store_.exists("k");
    EXPECT_FALSE(*elsewhere);

    const auto sum = co_await exact_.increment("n", 5);
    EXPECT_EQ(*sum, 5);
    const auto updated = co_await exact_.update("n", std::vector(2, Operation::increment()));
    EXPECT_EQ(updated->results.at(1).number, 7);
    const std::vector entries = {AtomicEntry::remove("n")};
    const auto both = co_await exact_.atomic(entries);
    EXPECT_EQ(both.status(), Status());
    const auto removed = co_await exact_.remove("k");
    EXPECT_EQ(removed.status(), Status());
    const auto left = co_await exact_.count();
    EXPECT_EQ(*left, 0U);
  });
}

TEST_F(AsioCalls, TheBlockingHandleNamesItsBucketUnlessTheOptionsDo) {
  const Bucket exact = db_->bucket("exact");
  ASSERT_EQ(exact.put("k", "here").status(), Status());
  ASSERT_EQ(exact.put("k", "there", {.bucket = "ordered"}).status(), Status());
  ASSERT_EQ(exact.modify("k", appended).status(), Status());

  EXPECT_EQ(db_->get("k", {.bucket = "exact"})->values, Values{"herex"});
  EXPECT_EQ(db_->get("k", {.bucket = "ordered"})->values, Values{"there"});
  EXPECT_TRUE(exact.lock("job").acquire().ok());
}

TEST_F(AsioCalls, BatchesAndScansCoverAllKeys) {
  run([this]() -> asio::awaitable<void> {
    const auto stored = co_await ordered_.put_many(numbered(3000));
    Values keys;
    for (const auto& put : stored) EXPECT_EQ(put.status(), Status());
    const auto visit = [&keys](ScanEntry& entry) {
      keys.push_back(entry.key);
      return true;
    };
    const ScanOptions group{.prefix = "g/"};
    const Status scanned = co_await ordered_.scan_all(visit, group);
    EXPECT_EQ(scanned, Status());
    EXPECT_EQ(keys.size(), 3000U);
    const auto got = co_await ordered_.get_many(keys);
    for (size_t i = 0; i < got.size(); ++i) EXPECT_EQ(got[i]->values, Values(1, std::to_string(i)));
    const auto none = co_await ordered_.get_many(Values());
    EXPECT_TRUE(none.empty());
  });
}

TEST_F(AsioCalls, AHandlerIsNeverCalledFromWithinTheCall) {
  std::optional<Status> status;
  const PutOptions wrong{.ttl = 0ms};
  store_.put("k", "v", wrong, [&status](const Result<PutReceipt>& put) { status = put.status(); });
  EXPECT_FALSE(status);

  io_.run();
  EXPECT_EQ(status.value().code(), StatusCode::kInvalidArgument);
}

TEST_F(AsioCalls, PutsOfOneKeyKeepTheOrderOfTheirCalls) {
  for (int i = 0; i < 100; ++i) store_.put("k", std::to_string(i), {}, asio::detached);
  io_.run();
  EXPECT_EQ(db_->get("k")->values, Values{"99"});
}

TEST_F(AsioCalls, FuturesAndStrandsWorkOnAThreadPool) {
  asio::thread_pool pool(4);
  const AsioStore exact = AsioStore(pool.get_executor(), *db_).bucket("exact");
  const ModifyOptions patient{.timeout = 60s};
  std::vector<std::future<Result<PutReceipt>>> changes;
  changes.reserve(200);
  for (int i = 0; i < 200; ++i) changes.push_back(exact.modify("k", appended, patient, asio::use_future));
  for (auto& change : changes) EXPECT_EQ(change.get().status(), Status());
  EXPECT_EQ(exact.get("k", {}, asio::use_future).get()->values, Values{std::string(200, 'x')});

  const auto strand = asio::make_strand(pool);
  std::atomic<int> on_strand = 0;
  const auto note = [&] { on_strand += strand.running_in_this_thread() ? 1 : 0; };
  const auto function = [&](const Values&) { return note(), Modification("v"); };
  exact.modify("other", function, {},
               asio::bind_executor(strand, [&](const Result<PutReceipt>&) { note(); }));
  pool.join();
  EXPECT_EQ(on_strand, 2);
}

TEST_F(AsioCalls, ConcurrentTransactionsOnOneThreadLoseNoWrite) {
  const auto extend_both = [](AsioTransaction& transaction) -> asio::awaitable<Status> {
    const auto first = co_await transaction.get("first");
    const auto second = co_await transaction.get("second");
    if (!first.ok() || !second.ok()) co_return unavailable("a read has failed");
    if (first->values != second->values) co_return corruption("the keys differ");
    transaction.put("first", appended(first->values).value());
    transaction.put("second", appended(first->values).value());
    co_return Status();
  };
  const TransactOptions patient{.timeout = 60s};
  for (int i = 0; i < 10; ++i)
    exact_.transact(extend_both, patient, [](const Status& status) { EXPECT_EQ(status, Status()); });
  io_.run();
  EXPECT_EQ(db_->bucket("exact").get("second")->values, Values{std::string(10, 'x')});
}

TEST_F(AsioCalls, AFunctionThatThrowsFailsItsCallAndWritesNothing) {
  run([this]() -> asio::awaitable<void> {
    const auto changed =
        co_await exact_.modify("k", [](const Values&) -> Modification { throw std::runtime_error("oops"); });
    EXPECT_EQ(changed.status(), invalid_argument("the call's function has thrown an exception: oops"));
    const auto function = [](AsioTransaction& transaction) -> asio::awaitable<Status> {
      transaction.put("k", "v");
      if (transaction.get("k").valid()) throw std::runtime_error("oops");
      co_return Status();
    };
    const Status status = co_await exact_.transact(function);
    EXPECT_EQ(status, changed.status());
  });
  EXPECT_FALSE(*db_->bucket("exact").exists("k"));
}

TEST_F(AsioCalls, WatchesAndMirrorsReportAChange) {
  run([this]() -> asio::awaitable<void> {
    const auto before = co_await ordered_.watch("g/k");
    const MirrorOptions group{.prefix = "g/"};
    Result<Mirror> mirror = co_await ordered_.mirror(group);
    ordered_.put("g/k", "v", {}, asio::detached);
    const WatchOptions since{.after = before->after};
    const auto after = co_await ordered_.watch("g/k", since);
    EXPECT_EQ(after->state.values, Values(1, "v"));
    const auto keys = co_await ordered_.changes(*mirror);
    EXPECT_EQ(*keys, Values(1, "g/k"));
    const GroupWatchOptions all{.prefix = "g/"};
    const auto changes = co_await ordered_.watch_group(all);
    EXPECT_EQ(changes->changes.size(), 1U);
  });
}

TEST_F(AsioCalls, ACancelledCallSaysWhetherItMayHaveWritten) {
  const auto expect = [](const Status& status, StatusCode code) {
    EXPECT_EQ(status.code(), code) << status.to_string();
    EXPECT_EQ(status.reason(), StatusReason::kWaitCancelled);
  };
  std::promise<void> stall = stall_store();

  expect(cancelled<Result<PutReceipt>>([&](auto token) { store_.put("k", "v", {}, token); }).status(),
         StatusCode::kUnknownOutcome);
  expect(cancelled<Result<GetResult>>([&](auto token) { store_.get("k", {}, token); }).status(),
         StatusCode::kUnavailable);
  expect(cancelled<Result<PutReceipt>>([&](auto token) { store_.modify("m", appended, {}, token); }).status(),
         StatusCode::kUnavailable);
  const auto batch = cancelled<std::vector<Result<PutReceipt>>>(
      [&](auto token) { store_.put_many(numbered(1000), {}, token); });
  expect(batch.front().status(), StatusCode::kUnknownOutcome);
  expect(batch.back().status(), StatusCode::kUnavailable);
  const auto sleeps = [this](AsioTransaction& transaction) -> asio::awaitable<Status> {
    transaction.put("t", "v");
    co_await sleep(1h);
    co_return Status();
  };
  expect(cancelled<Status>([&](auto token) { exact_.transact(sleeps, {}, token); }),
         StatusCode::kUnavailable);

  stall.set_value();
  EXPECT_FALSE(*db_->exists("m"));
  EXPECT_FALSE(*db_->exists("g/10999"));
  EXPECT_FALSE(*db_->bucket("exact").exists("t"));
}

TEST_F(AsioCalls, ACancelledWatchEndsAtItsNode) {
  const WatchOptions since{.after = db_->watch("k")->after, .wait = 10min};
  const auto watched = cancelled<Result<WatchResult>>([&](auto token) { store_.watch("k", since, token); });
  EXPECT_EQ(watched.status().reason(), StatusReason::kWaitCancelled);
  EXPECT_EQ(Admin(*db_).statistics()->at("watch.waiting"), 0);
}

TEST_F(AsioCalls, TheContextMayEndBeforeTheAnswersCome) {
  const auto witness = std::make_shared<int>();
  std::promise<void> stall = stall_store();
  {
    asio::io_context io;
    const AsioStore store(io.get_executor(), *db_);
    store.put("k", "v", {}, [witness](const Result<PutReceipt>&) { FAIL(); });
    store.modify("m", appended, {}, [witness](const Result<PutReceipt>&) { FAIL(); });
    io.poll();
  }
  EXPECT_EQ(witness.use_count(), 1);

  stall.set_value();
  EXPECT_EQ(db_->modify("m", appended).status(), Status());
}

}  // namespace
}  // namespace ringkv
