#include "tools/kvctl/dump_omissions.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace ringkv::tools {
namespace {

using DumpWarnings = std::vector<std::string>;

TEST(DumpOmissions, SaysNothingOfACompleteDump) {
  DumpOmissions omissions({BucketInfo()}, "");
  omissions.note({"key", {"value"}});
  EXPECT_EQ(omissions.warnings(), DumpWarnings());
}

TEST(DumpOmissions, NamesTheOtherBucketsAndTheSettingsOfItsOwn) {
  const DumpOmissions omissions(
      {{}, {.name = "carts"}, {.name = "users", .conflict = "lww", .w = 3, .ttl_ms = 60'000}}, "users");
  EXPECT_EQ(
      omissions.warnings(),
      (DumpWarnings{
          "this dump leaves out the settings of bucket 'users': --conflict lww --w 3 --ttl 1m",
          "this dump leaves out the default bucket, bucket 'carts'; dump each bucket with --bucket NAME"}));
}

TEST(DumpOmissions, CountsExpiryTimesAndGivesTheirRange) {
  DumpOmissions omissions({BucketInfo()}, "");
  omissions.note({"late", {"v"}, 9000});
  omissions.note({"lasting", {"v"}});
  omissions.note({"early", {"v"}, 1000});
  EXPECT_EQ(omissions.warnings(),
            DumpWarnings{
                "this dump leaves out the expiry times (ttl) of 2 keys: 'early' expires at "
                "1970-01-01T00:00:01.000Z, the last one at 1970-01-01T00:00:09.000Z. A loaded value expires "
                "only by the ttl of its bucket, counted from the load"});
}

}  // namespace
}  // namespace ringkv::tools
