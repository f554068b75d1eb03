#include "ports/redis/scan_cursor.h"

#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/ring/token.h"
#include "ringkv/text.h"
#include "storage/record/storage_key.h"

namespace ringkv {
namespace {

using KeysByPosition = std::map<std::string, std::string>;

// Many keys share each of the eight prefixes, among them the first and the last of all.
Token token_with_few_prefixes(const Sha1Digest& digest) {
  const Token token = token_of(digest);
  return token % 8 == 7 ? token | ~Token{0x7FF} : token % 8 << 11 | token >> 53;
}

// Appends to the page what a node's scan would answer.
void scan_on(const KeysByPosition& keys, size_t limit, ScanPage& page) {
  auto next = keys.upper_bound(from_base64(page.after).value_or(""));
  for (size_t taken = 0; taken < limit && next != keys.end(); ++taken, ++next) {
    page.entries.push_back({.key = next->second});
    page.after = base64(next->first);
  }
  if (next == keys.end()) page.after.clear();
}

void expect_each_key_once(TokenFunction token, size_t limit) {
  KeysByPosition keys;
  for (int i = 0; i < 200; ++i) {
    const std::string key = std::to_string(i);
    keys[storage_key(token(group_digest_of("b", key, Separator())), "b", key)] = key;
  }

  std::vector<std::string> walked;
  uint64_t cursor = 0;
  do {
    ScanPage page{.after = scan_position_of(cursor)};
    std::optional<uint64_t> next;
    while (!next.has_value()) {
      scan_on(keys, limit, page);
      next = end_scan_page(page, cursor, "b", token);
    }
    for (const ScanEntry& entry : page.entries) walked.push_back(entry.key);
    ASSERT_TRUE(*next == 0 || *next > cursor);
    cursor = *next;
    ASSERT_LT(cursor, uint64_t{1} << 53);
  } while (cursor != 0);

  std::vector<std::string> expected;
  for (const auto& [position, key] : keys) expected.push_back(key);
  EXPECT_EQ(walked, expected) << limit;
}

TEST(ScanCursor, AWalkHasEachKeyOnce) {
  for (const size_t limit : {1U, 2U, 11U, 1000U}) expect_each_key_once(&token_of, limit);
}

TEST(ScanCursor, APageNeverEndsAmongKeysWithOnePrefix) {
  for (const size_t limit : {1U, 2U, 11U, 60U}) expect_each_key_once(&token_with_few_prefixes, limit);
}

}  // namespace
}  // namespace ringkv
