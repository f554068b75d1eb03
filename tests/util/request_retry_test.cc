#include "util/request_retry.h"

#include <gtest/gtest.h>

#include <chrono>
#include <vector>

namespace ringkv {
namespace {

using namespace std::chrono_literals;

constexpr RequestRetry::TimePoint kFirstFailure{1000s};

TEST(RequestRetry, TriesThreeTimesEvenWithoutTime) {
  RequestRetry retry(RetryRule::for_timeout(0ms));

  EXPECT_TRUE(retry.after(unknown_outcome("silence"), kFirstFailure).has_value());
  EXPECT_TRUE(retry.after(unavailable("down"), kFirstFailure).has_value());
  EXPECT_FALSE(retry.after(unavailable("down"), kFirstFailure).has_value());
}

TEST(RequestRetry, RepeatsNeitherASuccessNorARefusal) {
  RequestRetry retry(RetryRule::for_timeout(5s));

  EXPECT_FALSE(retry.after(Status(), kFirstFailure).has_value());
  EXPECT_FALSE(retry.after(forbidden("no role"), kFirstFailure).has_value());
  for (const StatusReason reason : {StatusReason::kStoreClosed, StatusReason::kCutLost})
    EXPECT_FALSE(retry.after(unavailable("gone").with_reason(reason), kFirstFailure).has_value());
}

TEST(RequestRetry, PausesLongerAndLongerForTwoTimeoutsOrTwelveIfOverloaded) {
  RequestRetry retry(RetryRule::for_timeout(5s));

  EXPECT_EQ(retry.after(unavailable("down"), kFirstFailure), kFirstFailure + 50ms);
  EXPECT_EQ(retry.after(unavailable("down"), kFirstFailure + 400ms), kFirstFailure + 600ms);
  EXPECT_EQ(retry.after(unavailable("down"), kFirstFailure + 9s), kFirstFailure + 10s);
  EXPECT_FALSE(retry.after(unavailable("down"), kFirstFailure + 10s).has_value());
  EXPECT_TRUE(retry.after(overloaded("busy"), kFirstFailure + 59s).has_value());
  EXPECT_FALSE(retry.after(overloaded("busy"), kFirstFailure + 60s).has_value());
}

TEST(RetryRule, TakesTheLongestTimeoutWithoutOverflow) {
  const RetryRule rule = RetryRule::for_timeout(std::chrono::milliseconds::max());

  EXPECT_GT(rule.patience, std::chrono::years(1));
  EXPECT_GT(rule.overload_patience, rule.patience);
}

TEST(WithRetries, ReturnsTheFirstSuccessOrTheLastFailure) {
  const RetryRule three_tries{.pause_min = 0ms, .pause_max = 0ms};
  const std::vector<Result<int>> answers = {unavailable("1"), unavailable("2"), unavailable("3"),
                                            overloaded("4"), 5};
  size_t tries = 0;
  const auto request = [&] { return answers.at(tries++); };

  EXPECT_EQ(with_retries(three_tries, request).status(), unavailable("3"));
  EXPECT_EQ(*with_retries(three_tries, request), 5);
}

}  // namespace
}  // namespace ringkv
