#include "ringkv/status.h"

#include <gtest/gtest.h>

namespace ringkv {
namespace {

TEST(Status, CopiesKeepWhatTheyDoNotChange) {
  const Status status = unknown_outcome("first")
                            .with_reason(StatusReason::kConnectionFailed)
                            .with_operation_id("a.1@b")
                            .with_message("second");

  EXPECT_EQ(status, unknown_outcome("second"));
  EXPECT_EQ(status.reason(), StatusReason::kConnectionFailed);
  EXPECT_EQ(status.with_reason(StatusReason::kNone).operation_id(), "a.1@b");
}

TEST(Status, HasNoReasonUnlessAFailureIsGivenOne) {
  EXPECT_EQ(unavailable("n1 is closed").reason(), StatusReason::kNone);
  EXPECT_EQ(Status().with_reason(StatusReason::kWrongType).reason(), StatusReason::kNone);
}

TEST(ResultDeathTest, ReadingAFailedResultPrintsItsStatus) {
  const Result<int> failed = unavailable("n2 is down");

  EXPECT_DEATH(static_cast<void>(*failed), "failed Result.*UNAVAILABLE: n2 is down");
}

}  // namespace
}  // namespace ringkv
