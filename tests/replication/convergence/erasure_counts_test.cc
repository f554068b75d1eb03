#include "replication/convergence/erasure_counts.h"

#include <gtest/gtest.h>

namespace ringkv {
namespace {

TEST(ErasureCounts, ALeafIsDueOnceForEnoughErasures) {
  ErasureCounts counts;
  for (uint64_t erased = 1; erased < ErasureCounts::kWorthCompaction; ++erased) counts.on_erased(7);
  counts.on_erased(8);
  EXPECT_FALSE(counts.take_due().has_value());
  counts.on_erased(7);
  EXPECT_EQ(counts.take_due(), std::optional<LeafId>(7));
  EXPECT_FALSE(counts.take_due().has_value());
}

TEST(ErasureCounts, ABusyLeafKeepsItsCountAmongManyQuietOnes) {
  ErasureCounts counts;
  for (LeafId quiet = 1; quiet <= ErasureCounts::kWorthCompaction; ++quiet) {
    counts.on_erased(0);
    counts.on_erased(quiet);
    ASSERT_LE(counts.leaves(), ErasureCounts::kLeavesMax);
  }
  EXPECT_EQ(counts.take_due(), std::optional<LeafId>(0));
}

}  // namespace
}  // namespace ringkv
