#include "node/peer/refusal_log.h"

#include <gtest/gtest.h>

#include <vector>

namespace ringkv {
namespace {

using std::chrono::seconds;
using Levels = std::vector<LogLevel>;

class RefusalLogTest : public testing::Test, public Log {
 protected:
  bool wants(LogLevel) const override { return true; }
  void write(LogLevel level, std::string_view, std::string_view) override { said_.push_back(level); }

  // Every second.
  Levels refused_for(Duration duration, const Status& why) {
    for (const Time end = now_ + duration; now_ < end; now_ += seconds(1))
      refusals_.tell(NodeId{2}, "refused by n2", why, now_);
    return std::exchange(said_, {});
  }

  RefusalLog refusals_{*this, "node"};
  Time now_{};
  Levels said_;
};

TEST_F(RefusalLogTest, WhatPassesIsNoWarningAtAnyStart) {
  EXPECT_EQ(refused_for(seconds(5), unavailable("opens its store")), Levels{LogLevel::kDebug});
  now_ += std::chrono::hours(1);
  EXPECT_EQ(refused_for(seconds(5), unavailable("opens its store")), Levels{LogLevel::kDebug});
}

TEST_F(RefusalLogTest, TheRefusalOfARestoredNodeIsAWarningOnlyIfItLasts) {
  const Status stale(StatusCode::kStaleEpoch, "reports start number 3");
  EXPECT_EQ(refused_for(seconds(5), stale), Levels{LogLevel::kDebug});
  EXPECT_EQ(refused_for(seconds(10), stale), Levels{LogLevel::kWarning});
}

TEST_F(RefusalLogTest, WhatLastsIsWarnedOfOnce) {
  EXPECT_EQ(refused_for(seconds(100), unavailable("do both advertise one address?")),
            (Levels{LogLevel::kDebug, LogLevel::kWarning}));
}

TEST_F(RefusalLogTest, WhatCannotPassIsWarnedOfAtOnceAndAgainForAnotherReason) {
  EXPECT_EQ(refused_for(seconds(1), forbidden("is a copy")), Levels{LogLevel::kWarning});
  EXPECT_EQ(refused_for(seconds(100), forbidden("is a copy")), Levels());
  EXPECT_EQ(refused_for(seconds(1), forbidden("was removed")), Levels{LogLevel::kWarning});
}

}  // namespace
}  // namespace ringkv
