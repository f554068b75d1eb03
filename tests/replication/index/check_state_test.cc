#include "replication/index/check_state.h"

#include <gtest/gtest.h>

#include <string>

namespace ringkv {
namespace {

using namespace std::string_literals;

const CheckState kState{{{1, {3, 2, "k", "w"}}}, {{2, {}}}, CheckWalk::kRecords, "at",
                        CheckWalk::kEntries,     9};
const std::string kStored =
    "\1"
    "\1\1\0\0\0\0\0\0\0\3\2\1k\1w"
    "\1\2\0\0\0\0\0\0\0\0\0\0\0"
    "\2\2at\1\x09"s;

TEST(CheckState, TheStoredBytesNeverChange) {
  EXPECT_EQ(encode_check_state(kState), kStored);
  EXPECT_EQ(decode_check_state(kStored), kState);
}

TEST(CheckState, DamagedBytesLeaveNoIndexReady) {
  for (size_t size = 0; size < kStored.size(); ++size)
    EXPECT_EQ(decode_check_state(kStored.substr(0, size)), CheckState());
}

}  // namespace
}  // namespace ringkv
