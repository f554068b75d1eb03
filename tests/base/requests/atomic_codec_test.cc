#include "base/requests/atomic_codec.h"

#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "base/requests/atomic_step.h"

namespace ringkv {
namespace {

TEST(AtomicCodec, AnEntryKeepsItsBytesAndNoPartOfThemIsARequest) {
  const ClientPut put =
      *atomic_put({AtomicEntry::put("k", "v", {.if_revision = 0, .ttl = std::chrono::milliseconds(9)})}, "s");
  const std::string bytes("\0\1s\1k\1\0\1\x09\1v", 11);
  EXPECT_EQ(payload_of(put.change), bytes);
  for (size_t size = 0; size < bytes.size(); ++size)
    EXPECT_TRUE(atomic_entries({.change = EncodedAtomic{bytes.substr(0, size)}}).empty()) << size;
}

TEST(AtomicCodec, AMistakeNamesItsEntry) {
  const std::vector<std::pair<AtomicEntry, std::string>> mistakes = {
      {AtomicEntry::get("first", {.bucket = "s"}), "is in entry 0 too"},
      {AtomicEntry::get(""), "the key is empty"},
      {AtomicEntry::check("k", {}), "needs if_revision"},
      {AtomicEntry::update("k", {}), "an update needs 1 to"},
      {AtomicEntry::remove("k", {.ttl = std::chrono::seconds(1)}), "only a put takes a ttl"},
      {AtomicEntry::put("k", "v", {.ttl = std::chrono::seconds(-1)}), "longer than 0"},
      {AtomicEntry::put("k", std::string(2 * kValueBytesMax, 'v')), "at most 16"}};
  for (const auto& [entry, words] : mistakes) {
    const Status status = atomic_put({AtomicEntry::get("first"), entry}, "s").status();
    EXPECT_EQ(status.index(), 1U) << words;
    EXPECT_TRUE(status.message().starts_with("entry 1: ")) << status.message();
    EXPECT_NE(status.message().find(words), std::string::npos) << status.message();
  }
  EXPECT_TRUE(atomic_put({AtomicEntry::get("k"), AtomicEntry::get("k", {.bucket = "other"})}, "s").ok());
}

TEST(AtomicCodec, AStepKeepsItsBytes) {
  const std::string bytes(
      "\4\1"
      "\1\0\0\0\0\0\0\0"
      "\2\3\4\5"
      "\6\0\0\0\0\0\0\0"
      "\7",
      23);
  EXPECT_EQ(encode_step({AtomicStep::Kind::kApply, {Boot{1}, 2, 3, 4, Duration(5), {6, 7}}, true}), bytes);
  EXPECT_EQ(encode_step(decode_step(bytes).value()), bytes);
  EXPECT_FALSE(decode_step("\6" + bytes.substr(1)));
  EXPECT_FALSE(decode_step(bytes + "x"));
}

}  // namespace
}  // namespace ringkv
