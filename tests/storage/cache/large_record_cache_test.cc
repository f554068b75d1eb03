#include "storage/cache/large_record_cache.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>

namespace ringkv {
namespace {

SharedRecord record_with_value(std::string value) {
  const Dot dot{{{1}, {1}}, 1};
  Record record{{}, {{.dot = dot, .value = std::move(value)}}};
  record.context.vector.raise(dot.actor, dot.counter);
  auto bytes = std::make_shared<std::string>();
  encode_record(record, {}, 0, *bytes);
  return share_record(bytes);
}

TEST(LargeRecordCache, DropsTheLeastRecentlyUsedRecordAndTakesNoneBeyondItsLimit) {
  LargeRecordCache cache;
  cache.set_limit(250'000);
  cache.insert(identity_of("", "a"), record_with_value(std::string(100'000, 'a')));
  cache.insert(identity_of("", "b"), record_with_value(std::string(100'000, 'b')));
  cache.find(identity_of("", "a"));

  cache.insert(identity_of("", "c"), record_with_value(std::string(100'000, 'c')));
  cache.insert(identity_of("", "d"), record_with_value(std::string(300'000, 'd')));

  EXPECT_NE(cache.find(identity_of("", "a")), nullptr);
  EXPECT_EQ(cache.find(identity_of("", "b")), nullptr);
  EXPECT_NE(cache.find(identity_of("", "c")), nullptr);
  EXPECT_EQ(cache.find(identity_of("", "d")), nullptr);
  EXPECT_LE(cache.memory_bytes(), 250'000U);
}

TEST(StoredRecord, ItsReadersShareALargeValueUntilOneChangesIt) {
  const StoredRecord stored(record_with_value(std::string(100'000, 'v')));
  const Record one = *stored.decode();
  Record other = *stored.decode();
  EXPECT_EQ(one.versions[0].value.view().data(), other.versions[0].value.view().data());

  other.versions[0].value.append("w");

  EXPECT_TRUE(one.versions[0].value == std::string(100'000, 'v'));
  EXPECT_TRUE(other.versions[0].value == std::string(100'000, 'v') + "w");
}

}  // namespace
}  // namespace ringkv
