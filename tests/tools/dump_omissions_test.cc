#include "tools/kvctl/files/dump_omissions.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace ringkv::tools {
namespace {

using DumpWarnings = std::vector<std::string>;

TEST(DumpOmissions, SaysNothingOfACompleteDump) {
  EXPECT_EQ(dump_omissions({BucketInfo()}, ""), DumpWarnings());
}

TEST(DumpOmissions, NamesTheOtherBucketsAndTheSettingsOfItsOwn) {
  const DumpWarnings warnings = dump_omissions(
      {{}, {.name = "carts"}, {.name = "users", .conflict = "lww", .w = 3, .ttl_ms = 60'000}}, "users");
  EXPECT_EQ(
      warnings,
      (DumpWarnings{
          "this dump leaves out the settings of bucket 'users': --conflict lww --w 3 --ttl 1m",
          "this dump leaves out the default bucket, bucket 'carts'; dump each bucket with --bucket NAME"}));
}

TEST(DumpOmissions, NamesTheSeparator) {
  EXPECT_EQ(dump_omissions({{.name = "mail", .separator = "|"}}, "mail"),
            DumpWarnings{"this dump leaves out the settings of bucket 'mail': --separator '|'"});
}

}  // namespace
}  // namespace ringkv::tools
