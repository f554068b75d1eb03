#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "ringkv/store.h"

namespace ringkv {
namespace {

// Programs for the first release, where an entry had two fields, must keep compiling.
TEST(ScanEntry, BindsToAKeyAndItsValues) {
  ScanEntry entry{"k", {"v"}};
  auto& [key, values] = entry;
  key += "2";
  values.emplace_back("w");

  const auto& [seen_key, seen_values] = entry;
  const auto [const_key, const_values] = entry;
  auto [copied_key, copied_values] = entry;

  EXPECT_EQ(seen_key + const_key + copied_key, "k2k2k2");
  for (const std::vector<std::string>& each : {seen_values, const_values, copied_values})
    EXPECT_EQ(each, (std::vector<std::string>{"v", "w"}));
}

}  // namespace
}  // namespace ringkv
