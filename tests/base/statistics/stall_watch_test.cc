#include "base/statistics/stall_watch.h"

#include <gtest/gtest.h>

namespace ringkv {
namespace {

Time at(int milliseconds) { return Time(std::chrono::milliseconds(milliseconds)); }

// It uses to answer in 10 ms, and was asked at 100.
StallWatch asked(LatencyEstimate& usual) {
  StallWatch watch(usual);
  watch.on_asked(at(0));
  watch.on_heard(at(10));
  watch.on_asked(at(100));
  return watch;
}

TEST(StallWatch, SilenceCountsFromTheFirstQuestionUntilAnythingIsHeard) {
  LatencyEstimate usual;
  StallWatch watch = asked(usual);
  watch.on_asked(at(125));
  EXPECT_FALSE(watch.is_stalled(at(130)));
  EXPECT_TRUE(watch.is_stalled(at(131)));
  watch.on_heard(at(300));
  EXPECT_FALSE(watch.is_stalled(at(400)));
}

TEST(StallWatch, AQuestionThatWasLostDoesNotKeepANodeLastForEver) {
  LatencyEstimate usual;
  StallWatch watch = asked(usual);
  EXPECT_TRUE(watch.is_stalled(at(1099)));
  EXPECT_FALSE(watch.is_stalled(at(1100)));
  watch.on_asked(at(1100));
  EXPECT_TRUE(watch.is_stalled(at(1131)));
}

TEST(StallWatch, ANodeThatWasNeverHeardIsJudgedByTheOthers) {
  LatencyEstimate usual;
  StallWatch watch(usual);
  watch.on_asked(at(0));
  EXPECT_FALSE(watch.is_stalled(at(500))) << "all may just be far";
  asked(usual);
  EXPECT_TRUE(watch.is_stalled(at(500)));
}

}  // namespace
}  // namespace ringkv
