#include "ports/slow/slow_log.h"

#include <gtest/gtest.h>

#include <map>
#include <string>
#include <vector>

#include "base/requests/admin_requests.h"
#include "base/text.h"
#include "tests/base/support/fake_transport.h"

namespace ringkv {
namespace {

class SlowLogTest : public testing::Test, public Log {
 protected:
  using Texts = std::vector<std::string>;
  using Counts = std::map<std::string, int>;

  bool wants(LogLevel) const override { return true; }
  void write(LogLevel, std::string_view, std::string_view message) override { lines.emplace_back(message); }

  void add(int times, const FinishedRequest& request) {
    for (int i = 0; i < times; ++i) slow.add(request);
  }
  void pass(Duration time) {
    clock.advance(time);
    slow.on_tick(clock.now());
  }
  Counts entries() const {
    Counts counts;
    for (const SlowRequest& request : slow.report({}).requests) ++counts[request.client];
    return counts;
  }
  Texts keys_for(const Principal& principal, ClientSlowRequests question = {}) const {
    narrow_to_visible(principal, question);
    narrow_to_visible(forwarding_member().principal, question);
    Texts keys;
    for (const SlowRequest& request : slow.report(question).requests) keys.push_back(request.key);
    return keys;
  }

  FakeClock clock;
  Texts lines;
  SlowLog slow{clock, *this, Duration(100)};
};

TEST_F(SlowLogTest, WantsFailuresAndSlowAnswers) {
  EXPECT_FALSE(slow.wants(StatusCode::kOk, Duration(99)));
  EXPECT_FALSE(slow.wants(StatusCode::kConditionFailed, Duration(99)));
  EXPECT_TRUE(slow.wants(StatusCode::kOk, Duration(100)));
  EXPECT_TRUE(slow.wants(StatusCode::kOverloaded, Duration(0)));
}

TEST_F(SlowLogTest, AFloodLosesOnlyItsOwnOldestEntries) {
  add(6, {.party = "quiet"});
  add(1000, {.party = "flood"});
  EXPECT_EQ(entries(), (Counts{{"quiet", 6}, {"flood", 250}}));
  EXPECT_EQ(slow.report({}).requests.at(0).id, 1005U);
  EXPECT_EQ(slow.report({}).requests.at(249).id, 756U);
}

TEST_F(SlowLogTest, PartiesThatHaveLongGoneMakeRoom) {
  for (int i = 0; i < 1000; ++i) add(1, {.party = cat("p", i)});
  EXPECT_EQ(entries().size(), 256U);
  EXPECT_EQ(entries().begin()->first, "p744");
  pass(std::chrono::minutes(15));
  add(200, {.party = "new"});
  EXPECT_EQ(entries()["new"], 200);
}

TEST_F(SlowLogTest, CountsAFloodAmongManyPartiesInBoundedSpace) {
  const std::string long_name(1000, 'b');
  for (int i = 0; i < 1100; ++i) {
    add(1, {.party = cat("p", i), .bucket = long_name, .key = long_name});
    if (i >= 100) add(1, {.party = "flood", .bucket = long_name, .code = StatusCode::kOverloaded});
  }
  const SlowReport report = slow.report({});
  EXPECT_EQ(report.clients.size(), 32U);
  EXPECT_EQ(report.buckets.at(0).name.size(), 64U);
  EXPECT_EQ(report.requests.at(1).key.size(), 64U);
  const SlowCount busiest = together(Asked<SlowReport>{{{"n1", report}, {"n2", report}}, {}}).clients.at(0);
  EXPECT_EQ(cat(busiest.name, " ", busiest.slow, " ", busiest.failed), "flood 0 2000");
  pass(std::chrono::minutes(15));
  EXPECT_TRUE(slow.report({}).clients.empty());
}

TEST_F(SlowLogTest, ATokenSeesItsOwnEntriesAndOnlyTheKeysThatItMayRead) {
  add(1, {.token = 1, .bucket = "a", .key = "1a"});
  add(1, {.token = 1, .bucket = "b", .key = "1b"});
  add(1, {.token = 2, .bucket = "a", .key = "2a"});
  const Principal app{"app", Role::kNone, {{Role::kWrite, "a"}}, 1};
  EXPECT_EQ(keys_for(app), (Texts{"", "1a"}));
  EXPECT_EQ(keys_for(app, {.token = 2, .readable_buckets = {"b"}}), (Texts{"", "1a"}));
  EXPECT_EQ(keys_for({"monitor", Role::kMonitor}), (Texts{"", "", ""}));
  EXPECT_EQ(keys_for({"both", Role::kMonitor, {{Role::kRead, "b"}}}), (Texts{"", "1b", ""}));
  EXPECT_EQ(keys_for({"admin", Role::kAdmin}), (Texts{"2a", "1b", "1a"}));
  EXPECT_TRUE(slow.report({.token = 1}).clients.empty());
}

TEST_F(SlowLogTest, AReasonQuotesKeysOnlyToWhoMayReadAllBuckets) {
  const std::string cut = cat("key 'a' and key '", std::string(400, 's'), "' are locked");
  add(1, {.code = StatusCode::kUnavailable, .reason = cut});
  add(1, {.code = StatusCode::kUnavailable, .reason = "key 'a' can't be read with rkt1.00ff"});

  EXPECT_EQ(slow.report({}).requests.at(0).reason, "key 'a' can't be read with rkt1.(hidden)");
  ClientSlowRequests question;
  narrow_to_visible({.role = Role::kMonitor}, question);
  EXPECT_EQ(slow.report(question).requests.at(0).reason, "key (hidden) can't be read with rkt1.(hidden)");
  EXPECT_EQ(slow.report(question).requests.at(1).reason, "key (hidden)...");
}

TEST_F(SlowLogTest, LogsOneLineWithoutKeysAfterAMinuteWithEntries) {
  add(2, {.party = "shop", .key = "secret", .timing = {.write = Duration(900)}});
  add(500, {.party = "import", .code = StatusCode::kOverloaded, .timing = {.queue = Duration(10)}});
  pass(std::chrono::seconds(59));
  EXPECT_TRUE(lines.empty());
  pass(std::chrono::seconds(1));
  pass(std::chrono::minutes(2));
  EXPECT_EQ(lines,
            Texts{"slow or failed requests in the last minute: 2 OK, 500 OVERLOADED; the longest stage "
                  "was queue; the busiest client was import with 500; see `kvctl slow`"});
}

}  // namespace
}  // namespace ringkv
