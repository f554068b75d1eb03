#include "base/requests/whole_key_codec.h"

#include <gtest/gtest.h>

#include <cstddef>
#include <string>

namespace ringkv {
namespace {

TEST(ImportInParts, CanLeaveOnlyItsFirstParts) {
  WholeKey whole{.key = "k", .siblings = {{}}, .type = ValueType::kHash};
  for (char name = 'a'; name < 'f'; ++name)
    whole.entries.push_back({{name}, std::string(size_t{6} << 20, name)});
  EXPECT_TRUE(takes_several_imports(whole));

  WholeKey found = whole;
  for (size_t entries = 5; entries > 0; --entries) {
    found.entries.resize(entries);
    EXPECT_EQ(may_be_left_by_import(found, whole), entries == 5 || entries % 2 == 0) << entries;
  }
  EXPECT_FALSE(takes_several_imports(found));
}

TEST(ImportInParts, IsRefusedBeforeItsFirstPartIfTheStoredRecordWouldBeTooLarge) {
  WholeKey whole{.key = "k", .siblings = {{}}, .type = ValueType::kHash};
  whole.entries.assign(71, {"f", std::string((size_t{1} << 20) - 10, 'v')});

  EXPECT_EQ(check_import(whole).code(), StatusCode::kTooLarge);
}

}  // namespace
}  // namespace ringkv
