#include "replication/index/check_state.h"

#include <gtest/gtest.h>

#include <string>

namespace ringkv {
namespace {

using namespace std::string_literals;

const CheckState kState{{{2, {3, 2, "k", "w"}}}, CheckWalk::kRecords, "at", CheckWalk::kEntries, 9};
const std::string kReady = "\1\2\0\0\0\0\0\0\0\3\2\1k\1w"s;
const std::string kRest = "\2\2at\1\x09";
const std::string kStored = "\1" + kReady + kReady + kRest;

TEST(CheckState, TheStoredBytesNeverChange) {
  EXPECT_EQ(encode_check_state(kState), kStored);
  EXPECT_EQ(decode_check_state(kStored), kState);
}

TEST(CheckState, AnIndexThatRelease050WasBuildingIsNotReady) {
  const std::string building = "\1\1\0\0\0\0\0\0\0\0\0\0\0"s;

  EXPECT_EQ(decode_check_state("\1" + building + kReady + kRest), kState);
}

TEST(CheckState, DamagedBytesLeaveNoIndexReady) {
  for (size_t size = 0; size < kStored.size(); ++size)
    EXPECT_EQ(decode_check_state(kStored.substr(0, size)), std::nullopt);
}

}  // namespace
}  // namespace ringkv
