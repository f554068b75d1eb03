#include "tools/kvbench/key_names.h"

#include <gtest/gtest.h>

namespace ringkv::tools {
namespace {

TEST(KeyNames, KeysWithoutGroupsAreNumbered) { EXPECT_EQ(KeyNames(0).name_of(42), "bench:42"); }

TEST(KeyNames, NewKeysGoToTheEndOfEachGroupInTurn) {
  const KeyNames names(3);

  EXPECT_EQ(names.name_of(29), "bench:2/0000000000009");
  EXPECT_EQ(names.name_of(30), "bench:0/0000000000010");
  EXPECT_EQ(names.name_of(32), "bench:2/0000000000010");
  EXPECT_EQ(names.prefix_of(32), "bench:2/");
  EXPECT_EQ(names.first_in_group_of(32), 2U);
}

TEST(KeyNames, TheRestOfAGroupIsCounted) {
  const KeyNames names(3);

  EXPECT_EQ(names.count_from(1, 10), 3U);  // 1, 4 and 7
  EXPECT_EQ(names.count_from(1, 11), 4U);
  EXPECT_EQ(names.count_from(9, 10), 1U);
}

}  // namespace
}  // namespace ringkv::tools
