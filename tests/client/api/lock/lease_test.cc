#include "client/api/lock/lease.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <functional>
#include <string>
#include <vector>

#include "base/requests/revision_context.h"

namespace ringkv {
namespace {

using namespace std::chrono_literals;

// One register and a clock. Each write takes the next of the planned fates.
class FakeLeaseKey final : public LeaseKey {
 public:
  enum class Fate : uint8_t { kAnswered, kAppliedButUnknown, kDroppedAndUnknown };

  void store(std::string stored) {
    value = std::move(stored);
    revision = value.empty() ? 0 : ++last_revision;
  }

  Steps<Result<GetResult>> get(const GetOptions&) override {
    if (!failure.ok()) co_return failure;
    GetResult state{.context = Context(is_consistent ? encode_revision_context(revision, {}) : ""),
                    .revision = revision};
    if (!value.empty()) state.values.push_back(value);
    if (!value.empty() && expires) state.expires_at_ms = 1;
    co_return state;
  }

  Steps<Result<WatchResult>> watch(const WatchOptions& options) override {
    if (!options.after.empty()) {
      time += options.wait;
      during_watch();
    }
    co_return WatchResult{.changed = true, .state = *get({}).run(), .after = "cursor"};
  }

  Steps<Result<PutReceipt>> put(const std::string& written, const PutOptions& options) override {
    if (!failure.ok()) co_return failure;
    const Fate fate = fates.empty() ? Fate::kAnswered : fates.front();
    if (!fates.empty()) fates.pop_front();
    time += write_time;
    if (options.if_revision != revision) co_return condition_failed("false", revision);
    if (fate != Fate::kDroppedAndUnknown) store(written);
    after_write();
    if (fate != Fate::kAnswered) co_return unknown_outcome("no answer");
    co_return PutReceipt{.revision = revision};
  }

  Steps<Result<PutReceipt>> remove(const PutOptions& options) override {
    const std::string none;
    co_return co_await put(none, options);
  }

  BootTime now() const override { return time; }
  Steps<bool> sleep_until(BootTime end) override {
    time = std::max(time, end);
    co_return is_released;
  }
  bool is_interrupted() const override { return is_released; }

  std::string value;
  uint64_t revision = 0;
  uint64_t last_revision = 100;
  bool expires = true;
  bool is_consistent = true;
  bool is_released = false;
  Status failure;
  std::deque<Fate> fates;
  BootTime time;
  std::chrono::milliseconds write_time = 10ms;
  std::function<void()> during_watch = [] {};
  std::function<void()> after_write = [] {};
};

class LeaseSteps : public testing::Test {
 protected:
  using Fate = FakeLeaseKey::Fate;

  FakeLeaseKey key_;
  Lease lease_{key_, "job", {.bucket = "locks", .lease = 8s, .owner = "ada"}, "ID"};
};

TEST_F(LeaseSteps, CountsTheLeaseFromTheSendingOfTheWrite) {
  key_.write_time = 1s;

  ASSERT_TRUE(lease_.take(0ms).run().ok());
  EXPECT_EQ(lease_.token(), 101U);
  EXPECT_EQ(lease_.held_until(), BootTime(6s));

  ASSERT_TRUE(lease_.renew().run().ok());
  EXPECT_EQ(lease_.held_until(), BootTime(2s + 6s));
  EXPECT_EQ(lease_.token(), 101U);
  EXPECT_EQ(key_.value, "ID token=101 ada");
}

TEST_F(LeaseSteps, NamesTheHolderWhenTheWaitEnds) {
  key_.store("OTHER bob");

  const Status status = lease_.take(45s).run();

  EXPECT_EQ(status, condition_failed("lock 'job': it is held by OTHER bob", 0));
  EXPECT_EQ(key_.time, BootTime(45s));
}

TEST_F(LeaseSteps, StopsWaitingWhenTheKeyHasNoExpiry) {
  key_.store("OTHER bob");
  key_.during_watch = [this] { key_.expires = false; };

  EXPECT_EQ(lease_.take(1h).run().code(), StatusCode::kInvalidArgument);
  EXPECT_EQ(key_.time, BootTime(kWaitDefault));
  EXPECT_EQ(key_.value, "OTHER bob");
}

TEST_F(LeaseSteps, TakesTheKeyWhenAWatchShowsItFree) {
  key_.store("OTHER bob");
  key_.during_watch = [this] { key_.store(""); };

  ASSERT_TRUE(lease_.take(std::nullopt).run().ok());
  EXPECT_EQ(lease_.token(), 102U);
}

TEST_F(LeaseSteps, SettlesAnUnknownAcquisitionByWritingAgain) {
  key_.fates = {Fate::kDroppedAndUnknown, Fate::kAppliedButUnknown};

  ASSERT_TRUE(lease_.take(0ms).run().ok());
  EXPECT_EQ(lease_.token(), 102U);
  EXPECT_EQ(key_.revision, 102U);
}

TEST_F(LeaseSteps, AnUnknownAcquisitionThatAnotherHolderWonStaysUnknown) {
  key_.fates = {Fate::kDroppedAndUnknown};
  key_.after_write = [this] { key_.store("OTHER bob"); };

  EXPECT_EQ(lease_.take(0ms).run().code(), StatusCode::kUnknownOutcome);
  EXPECT_EQ(lease_.token(), 0U);
}

TEST_F(LeaseSteps, AnAcquisitionThatCannotBeSettledStaysUnknown) {
  key_.fates = {Fate::kAppliedButUnknown};
  key_.after_write = [this] { key_.failure = unavailable("no majority"); };

  EXPECT_EQ(lease_.take(0ms).run().code(), StatusCode::kUnknownOutcome);
  EXPECT_EQ(lease_.token(), 0U);
}

TEST_F(LeaseSteps, ACancelledAcquisitionWhoseWriteMayStillComeIsUnknown) {
  key_.fates = {Fate::kDroppedAndUnknown};
  key_.after_write = [this] { key_.is_released = true; };

  EXPECT_EQ(lease_.take(std::nullopt).run().code(), StatusCode::kUnknownOutcome);
}

TEST_F(LeaseSteps, DoesNotBeginWithALateAnswer) {
  key_.write_time = 7s;
  key_.after_write = [this] { key_.write_time = 0s; };

  ASSERT_TRUE(lease_.take(1min).run().ok());
  EXPECT_EQ(lease_.token(), 102U);
  EXPECT_EQ(lease_.held_until(), key_.time + 6s);
}

TEST_F(LeaseSteps, RefusesABucketThatIsNotConsistentWithoutWriting) {
  key_.is_consistent = false;

  const Status status = lease_.take(std::nullopt).run();

  EXPECT_EQ(status.code(), StatusCode::kInvalidArgument);
  EXPECT_NE(status.message().find("--conflict consistent"), std::string::npos);
  EXPECT_EQ(key_.value, "");
}

TEST_F(LeaseSteps, SettlesUnknownRenewalsAndKeepsItsToken) {
  ASSERT_TRUE(lease_.take(0ms).run().ok());
  key_.fates = {Fate::kDroppedAndUnknown, Fate::kAppliedButUnknown};

  ASSERT_TRUE(lease_.renew().run().ok());
  EXPECT_EQ(key_.revision, 103U);
  EXPECT_EQ(lease_.token(), 101U);
}

TEST_F(LeaseSteps, UnknownRenewalsDoNotExtendTheLease) {
  ASSERT_TRUE(lease_.take(0ms).run().ok());
  key_.fates.assign(1000, Fate::kAppliedButUnknown);

  EXPECT_EQ(lease_.renew().run().code(), StatusCode::kConditionFailed);
  EXPECT_EQ(lease_.held_until(), BootTime(6s));
}

TEST_F(LeaseSteps, ARenewalThatIsAnsweredAfterTheDeadlineIsALoss) {
  ASSERT_TRUE(lease_.take(0ms).run().ok());
  key_.write_time = 4s;

  EXPECT_EQ(lease_.renew().run().code(), StatusCode::kConditionFailed);
}

TEST_F(LeaseSteps, ADelayedTryOfTheAcquisitionDoesNotContinueTheLease) {
  ASSERT_TRUE(lease_.take(0ms).run().ok());
  key_.store("OTHER bob");
  key_.store("ID ada");

  EXPECT_EQ(lease_.renew().run().code(), StatusCode::kConditionFailed);
  EXPECT_EQ(key_.revision, 103U);
}

TEST_F(LeaseSteps, LeavesTheKeyOfAnotherHolder) {
  ASSERT_TRUE(lease_.take(0ms).run().ok());
  key_.store("OTHER bob");

  EXPECT_TRUE(lease_.give_back(5s).run().ok());
  EXPECT_EQ(key_.value, "OTHER bob");
}

TEST_F(LeaseSteps, GivesBackThroughUnknownOutcomes) {
  ASSERT_TRUE(lease_.take(0ms).run().ok());
  key_.store("ID token=101 ada");
  key_.fates = {Fate::kAnswered, Fate::kDroppedAndUnknown, Fate::kAppliedButUnknown};

  EXPECT_TRUE(lease_.give_back(5s).run().ok());
  EXPECT_EQ(key_.value, "");
}

TEST_F(LeaseSteps, ReportsAReleaseThatWasNotConfirmed) {
  ASSERT_TRUE(lease_.take(0ms).run().ok());
  key_.failure = unavailable("no majority");

  EXPECT_EQ(lease_.give_back(5s).run().code(), StatusCode::kUnknownOutcome);
}

}  // namespace
}  // namespace ringkv
