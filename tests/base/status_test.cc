#include "ringkv/status.h"

#include <gtest/gtest.h>

namespace ringkv {
namespace {

TEST(ResultDeathTest, ReadingAFailedResultPrintsItsStatus) {
  const Result<int> failed = unavailable("n2 is down");

  EXPECT_DEATH(static_cast<void>(*failed), "failed Result.*UNAVAILABLE: n2 is down");
}

}  // namespace
}  // namespace ringkv
