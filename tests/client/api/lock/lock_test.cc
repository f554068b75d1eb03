#include "ringkv/lock.h"

#include <gtest/gtest.h>

#include <atomic>
#include <future>
#include <string>
#include <utility>

#include "base/requests/client_message.h"
#include "base/requests/revision_context.h"
#include "tests/client/support/scripted_store.h"

namespace ringkv {
namespace {

using namespace std::chrono_literals;

// It grants every acquisition and every delete, and never answers a renewal.
class StoreWithoutRenewals final : public Store {
 public:
  std::atomic<int> deletes = 0;
  // If it is set, it gets a function that applies and answers the acquisition.
  std::function<void(std::function<void()>)> delay_acquisition;

 private:
  void submit(ClientRequest request, std::function<void(ClientReply)> done) override {
    const auto* put = std::get_if<ClientPut>(&request.body);
    if (put != nullptr && !put->is_delete() && put->if_revision != uint64_t{0}) return;
    if (put == nullptr) {
      GetResult state{.context = Context(encode_revision_context(0, {}))};
      if (!value_.empty()) state = {.values = {value_}, .context = state.context, .revision = 7};
      return done({.body = std::move(state)});
    }
    if (const auto delay = std::exchange(delay_acquisition, nullptr))
      return delay([=, this] { submit(request, done); });
    deletes += put->is_delete() ? 1 : 0;
    value_ = put->is_delete() ? "" : std::string(payload_of(put->change));
    done({.body = PutReceipt{.revision = put->is_delete() ? 0U : 7U}});
  }

  std::string value_;
};

TEST(Lock, ReportsTheLossWhileARenewalHangsAndKeepsTheKeyUntilTheRelease) {
  StoreWithoutRenewals store;
  std::promise<Status> loss;
  Lock lock(store, "job", {.lease = 2s, .on_lost = [&](const Status& why) { loss.set_value(why); }});
  EXPECT_EQ(*lock.acquire(), 7U);

  EXPECT_TRUE(lock.wait_lost());

  EXPECT_EQ(loss.get_future().get().code(), StatusCode::kConditionFailed);
  EXPECT_FALSE(lock.held());
  EXPECT_EQ(lock.check().code(), StatusCode::kConditionFailed);
  EXPECT_EQ(store.deletes, 0);
  EXPECT_TRUE(lock.release().ok());
  EXPECT_EQ(store.deletes, 1);
}

TEST(Lock, IsAcquiredOnceAndReleasedByItsDestructor) {
  StoreWithoutRenewals store;
  {
    Lock lock(store, "job", {.lease = kLeaseMax, .on_lost = [](const Status&) { ADD_FAILURE(); }});
    EXPECT_FALSE(lock.held());
    EXPECT_EQ(*lock.acquire(0ms), 7U);
    EXPECT_TRUE(lock.check().ok());
    EXPECT_LE(lock.remaining(), kLeaseMax * 3 / 4);
    EXPECT_FALSE(lock.wait_lost(0ms));
    EXPECT_EQ(lock.acquire().status().code(), StatusCode::kInvalidArgument);
  }
  EXPECT_EQ(store.deletes, 1);
}

TEST(Lock, AReleaseDeletesTheKeyOfAnAcquisitionThatWasUnderWay) {
  StoreWithoutRenewals store;
  std::promise<std::function<void()>> sent;
  store.delay_acquisition = [&](std::function<void()> apply) { sent.set_value(std::move(apply)); };
  Lock lock(store, "job", {.lease = kLeaseMax, .timeout = 10min});
  [[maybe_unused]] const auto acquired = std::async(std::launch::async, [&] { return lock.acquire(); });
  const std::function<void()> apply = sent.get_future().get();

  auto released = std::async(std::launch::async, [&] { return lock.release(); });
  EXPECT_EQ(released.wait_for(100ms), std::future_status::timeout);
  apply();

  EXPECT_TRUE(released.get().ok());
  EXPECT_EQ(store.deletes, 1);
}

TEST(Lock, DeletesTheKeyOfAnAcquisitionThatEndedUnknown) {
  GetResult state{.context = Context(encode_revision_context(0, {}))};
  ScriptedStore store([&](const ClientRequest& request) -> ClientReply {
    const auto* put = std::get_if<ClientPut>(&request.body);
    if (put == nullptr) return {.body = state};
    state.values.clear();
    if (put->is_delete()) return {.body = PutReceipt{}};
    state.values.emplace_back(payload_of(put->change));
    ++state.revision;
    return {.status = unknown_outcome("no answer")};
  });
  Lock lock(store, "job", {.lease = kLeaseMin, .timeout = 1ms});

  EXPECT_EQ(lock.acquire(0ms).status().code(), StatusCode::kUnknownOutcome);

  EXPECT_TRUE(lock.release().ok());
  EXPECT_FALSE(state.found());
}

TEST(Lock, CannotBeAcquiredAfterItsRelease) {
  StoreWithoutRenewals store;
  Lock lock(store, "job");

  EXPECT_TRUE(lock.release().ok());

  EXPECT_EQ(lock.acquire().status().reason(), StatusReason::kWaitCancelled);
}

TEST(Lock, RefusesOptionsOutOfRange) {
  StoreWithoutRenewals store;
  const auto code_of = [&](const LockOptions& options, std::chrono::milliseconds wait) {
    return Lock(store, "job", options).acquire(wait).status().code();
  };

  EXPECT_EQ(code_of({.lease = kLeaseMin - 1ms}, 0ms), StatusCode::kInvalidArgument);
  EXPECT_EQ(code_of({.lease = kLeaseMax + 1ms}, 0ms), StatusCode::kInvalidArgument);
  EXPECT_EQ(code_of({.owner = std::string(kLockOwnerBytesMax + 1, 'x')}, 0ms), StatusCode::kInvalidArgument);
  EXPECT_EQ(code_of({.timeout = 0ms}, 0ms), StatusCode::kInvalidArgument);
  EXPECT_EQ(code_of({}, -1ms), StatusCode::kInvalidArgument);
  EXPECT_EQ(code_of({}, kLockWaitMax + 1ms), StatusCode::kInvalidArgument);
}

}  // namespace
}  // namespace ringkv
