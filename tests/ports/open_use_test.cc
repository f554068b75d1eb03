#include "ports/open_use.h"

#include <gtest/gtest.h>

#include <chrono>

namespace ringkv {
namespace {

TEST(OpenUse, CountsTheLastTenMinutesAndRemembersTheLastUseOfAKey) {
  using std::chrono::minutes;
  const Time start{minutes(60)};
  OpenUse use;
  MemberTls report;
  use.count(false, true, start);
  use.count(true, false, start + minutes(5));

  use.fill(report, start + minutes(9));
  EXPECT_EQ(report.plain_requests, 1U);
  EXPECT_EQ(report.tokenless_requests, 2U);

  use.fill(report, start + minutes(10));
  EXPECT_EQ(report.plain_requests, 0U);
  EXPECT_EQ(report.tokenless_requests, 1U);
  EXPECT_EQ(report.open_key_use_seconds, 600.0);
}

}  // namespace
}  // namespace ringkv
