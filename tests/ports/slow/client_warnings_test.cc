#include "ports/slow/client_warnings.h"

#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

#include "base/text.h"

namespace ringkv {
namespace {

class ClientWarningsTest : public testing::Test, Clock, Log {
 protected:
  Time now() const override { return now_; }
  WallMicros wall_now() const override { return 0; }
  bool wants(LogLevel) const override { return true; }
  void write(LogLevel, std::string_view, std::string_view message) override { logged_.emplace_back(message); }

  void refuse_for(int seconds, const std::string& command) {
    for (int second = 0; second < seconds; ++second) {
      if (!command.empty()) warnings_.on_refused({.command = command, .cause = "why", .client = "app"});
      warnings_.on_tick(now_ += std::chrono::seconds(1));
    }
  }

  Time now_{std::chrono::hours(1)};
  std::vector<std::string> logged_;
  ClientWarnings warnings_{*this, *this};
};

TEST_F(ClientWarningsTest, LogsAKindOnceAMinuteAndForgetsIt) {
  refuse_for(70, "LPUSH");
  EXPECT_EQ(
      logged_,
      (std::vector<std::string>{
          "this node has refused LPUSH once in the last minute, last for the Redis client app: why",
          "this node has refused LPUSH 61 times in the last 2 minutes, last for the Redis client app: why"}));
  refuse_for(14 * 60, "");
  EXPECT_EQ(warnings_.lines("n1", true).size(), 1U);
  EXPECT_EQ(logged_.size(), 3U);
  refuse_for(60, "");
  EXPECT_TRUE(warnings_.lines("n1", true).empty());
}

TEST_F(ClientWarningsTest, AFloodOfKindsIsBoundedAndHidesNoFrequentOne) {
  refuse_for(3, "ZADD");
  for (int kind = 0; kind < 1000; ++kind) warnings_.on_refused({.command = cat(kind), .cause = "why"});
  refuse_for(50, "");
  const std::vector<std::string> lines = warnings_.lines("n1", true);
  EXPECT_EQ(lines.size(), ClientWarnings::kKindsMax);
  EXPECT_TRUE(lines.front().starts_with("n1 has refused ZADD 3 times"));
  EXPECT_EQ(logged_.size(), ClientWarnings::kLinesEachMinuteMax);
}

}  // namespace
}  // namespace ringkv
