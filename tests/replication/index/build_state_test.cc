#include "replication/index/build_state.h"

#include <gtest/gtest.h>

#include <string>

#include "storage/engine/memory_engine.h"
#include "storage/recovery.h"

namespace ringkv {
namespace {

using namespace std::string_literals;

const BuildState kState{{3, 2, "k", "w"}, "at", /*is_outdated=*/true};
const std::string kKey = "indexes/\0\0\0\0\0\0\0\5"s;
const std::string kStored = "\1\7\0\2at\1\3\2\1k\1w"s;

BuildState recovered(uint64_t generation, bool has_check_state) {
  MemoryDisk disk;
  MemoryEngine engine(disk);
  EXPECT_EQ(write_meta(engine, kKey, kStored), Status());
  if (has_check_state) {
    EXPECT_EQ(write_meta(engine, kIndexStateKey, encode_check_state({})), Status());
  }
  return recover_indexes(engine, generation)->builds.at(5);
}

TEST(BuildState, TheStoredBytesNeverChange) {
  EXPECT_EQ(build_state_key(5), kKey);
  EXPECT_EQ(encode_build_state(kState, 7), kStored);
  EXPECT_EQ(recovered(8, /*has_check_state=*/true), kState);
  EXPECT_FALSE(decode_build_state(encode_build_state({.position = {}}, 7))->state.position);
}

TEST(BuildState, StartsAnewAfterABootThatDidNotWriteIt) {
  EXPECT_EQ(recovered(9, /*has_check_state=*/true), BuildState());
}

TEST(BuildState, StartsAnewAfterDamage) {
  EXPECT_EQ(recovered(8, /*has_check_state=*/false), BuildState());
  for (size_t size = 0; size < kStored.size(); ++size)
    EXPECT_FALSE(decode_build_state(kStored.substr(0, size)));
}

}  // namespace
}  // namespace ringkv
