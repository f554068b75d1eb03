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

TEST(ErasureCounts, TheRestOfAMassDeletionIsDueOnceWhenItHasEnded) {
  ErasureCounts counts;
  const auto erase = [&counts](uint64_t records) {
    for (uint64_t erased = 0; erased < records; ++erased) counts.on_erased(7);
  };
  erase(ErasureCounts::kWorthCompaction);
  ASSERT_TRUE(counts.take_due().has_value());

  erase(ErasureCounts::kRestWorthCompaction);
  EXPECT_FALSE(counts.take_due().has_value());
  EXPECT_EQ(counts.take_due(), std::optional<LeafId>(7));

  erase(ErasureCounts::kRestWorthCompaction);
  EXPECT_FALSE(counts.take_due().has_value());
  EXPECT_FALSE(counts.take_due().has_value());
}

}  // namespace
}  // namespace ringkv
