#include "client/api/keys/get_limit.h"

#include <gtest/gtest.h>

#include "ringkv/store.h"

namespace ringkv {
namespace {

TEST(GetLimit, RisesWithEachAnswerUpToItsBound) {
  GetLimit limit;
  EXPECT_EQ(limit.keys_max(), 4U);

  limit.on_answer(0);
  EXPECT_EQ(limit.keys_max(), 5U);

  for (int i = 0; i < 1000; ++i) limit.on_answer(0);
  EXPECT_EQ(limit.keys_max(), 256U);
}

TEST(GetLimit, ExpectsAnswersAsLargeAsRecentOnes) {
  GetLimit limit;
  for (int i = 0; i < 1000; ++i) limit.on_answer(0);

  limit.on_answer(size_t{2} << 20);
  EXPECT_EQ(limit.keys_max(), 4U);

  for (int i = 0; i < 40; ++i) limit.on_answer(0);
  EXPECT_EQ(limit.keys_max(), 256U);

  limit.on_answer(kValueBytesMax);
  EXPECT_EQ(limit.keys_max(), 1U);
}

}  // namespace
}  // namespace ringkv
