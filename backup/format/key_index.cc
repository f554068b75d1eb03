#include "backup/format/key_index.h"

#include <algorithm>
#include <bit>
#include <tuple>
#include <utility>

#include "base/requests/whole_key_codec.h"
#include "ringkv/token.h"

namespace ringkv::backup {
namespace {

constexpr uint64_t kIndexedKeysMax = 1'000'000;

uint64_t name_hash_of(const std::string& bucket, const std::string& key) {
  return std::hash<std::string>()(bucket + '/' + key);
}

uint64_t earliest_expiry_of(const WholeKey& whole) {
  uint64_t first = 0;
  for (const Sibling& sibling : whole.siblings) {
    if (sibling.expires_at_ms != 0 && (first == 0 || sibling.expires_at_ms < first))
      first = sibling.expires_at_ms;
  }
  return first;
}

bool is_indexed_before(const KeyIndex::Entry& a, const KeyIndex::Entry& b) {
  return std::tie(a.token, a.name_hash) < std::tie(b.token, b.name_hash);
}

}  // namespace

std::vector<TokenSpan> KeyIndex::spans_for(const Chain& chain) {
  const uint64_t count = std::bit_ceil(info_of(chain.newest()).keys / kIndexedKeysMax + 1);
  const uint64_t width_less_one = TokenSpan{}.last / count;
  std::vector<TokenSpan> spans;
  for (uint64_t i = 0; i < count; ++i) {
    const uint64_t first = i * width_less_one + i;
    spans.push_back({first, first + width_less_one});
  }
  return spans;
}

KeyIndex::Entry KeyIndex::entry_of(const SelectedKey& selected) {
  const WholeKey& whole = selected.whole;
  return {selected.token, name_hash_of(selected.bucket, whole.key), content_hash_of(whole),
          earliest_expiry_of(whole)};
}

KeyIndex::KeyIndex(std::vector<Entry> entries) : entries_(std::move(entries)) {
  std::sort(entries_.begin(), entries_.end(), is_indexed_before);
}

KeyIndex::Entry* KeyIndex::find(uint64_t token, const std::string& bucket, const std::string& key) {
  const Entry wanted{.token = token, .name_hash = name_hash_of(bucket, key)};
  const auto at = std::lower_bound(entries_.begin(), entries_.end(), wanted, is_indexed_before);
  return at == entries_.end() || is_indexed_before(wanted, *at) ? nullptr : &*at;
}

bool KeyIndex::has_unseen() const {
  return std::any_of(entries_.begin(), entries_.end(), [](const Entry& entry) { return !entry.is_seen; });
}

// A token is the first 64 bits of a SHA-1.
uint64_t content_hash_of(const WholeKey& whole) { return token_of_key(encode_import(whole)); }

}  // namespace ringkv::backup
