#include "node/monitoring/recent_warnings.h"

#include <gtest/gtest.h>

#include <string>

#include "base/text.h"

namespace ringkv {
namespace {

class RecentWarningsTest : public testing::Test {
 protected:
  std::string shown(const std::string& message) {
    log_.error("node", message);
    return log_.lines().front().message;
  }

  NoLog next_;
  RecentWarnings log_{next_, [] { return WallMicros{5'000}; }};
};

TEST_F(RecentWarningsTest, KeepsTheLatestLinesAndCountsRepetitions) {
  for (int i = 0; i < 60; ++i) log_.warning("node", cat("line ", i));
  log_.warning("node", "line 30");
  log_.info("node", "no warning");
  const std::vector<LoggedWarning> lines = log_.lines();
  ASSERT_EQ(lines.size(), 50U);
  EXPECT_EQ(lines.front().message, "line 30");
  EXPECT_EQ(lines.front().count, 2U);
  EXPECT_EQ(lines.front().time_ms, 5U);
  EXPECT_EQ(lines.back().message, "line 10");
  EXPECT_EQ(shown(std::string(1000, 'x')), std::string(397, 'x') + "...");
}

TEST_F(RecentWarningsTest, WarningsAboutClientsAreKeptButDisplaceOnlyEachOther) {
  log_.warning("node", "the disk is slow");
  for (int i = 0; i < 60; ++i) log_.warning("clients", cat("refused ", i));
  const std::vector<LoggedWarning> lines = log_.lines();
  ASSERT_EQ(lines.size(), 11U);
  EXPECT_EQ(lines.front().message, "refused 59");
  EXPECT_EQ(lines.back().message, "the disk is slow");
}

TEST_F(RecentWarningsTest, HidesKeysAndTokens) {
  EXPECT_EQ(
      shown(cat("it can't be read, from key ", display_key("a' b"), " to ", display_key("c"), ": lost")),
      "it can't be read, from key (hidden): lost");
  EXPECT_EQ(shown(cat("damaged at ", display_key("secret"))), "damaged at (hidden)");
  EXPECT_EQ(shown("sent 'secr"), "sent (hidden)");
  EXPECT_EQ(shown("node rkj1.00ff.12 was refused"), "node rkj1.(hidden) was refused");
}

}  // namespace
}  // namespace ringkv
