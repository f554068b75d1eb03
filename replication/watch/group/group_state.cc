#include "replication/watch/group/group_state.h"

#include <algorithm>
#include <charconv>

#include "base/bytes.h"
#include "base/crc32c.h"
#include "base/plants.h"
#include "base/text.h"
#include "replication/watch/watch_query.h"

namespace ringkv {
namespace {

// Clients keep cursors, so their format and the slices of keys must stay the same in every release:
//
//   base64 of   u8 format | u64 view | u8 next slice | u64 each slice's hash | u32 CRC-32C of all before
constexpr uint8_t kGroupCursorFormat = 1;

size_t slice_of(std::string_view key) { return identity_of("", key).bytes.front() >> 2; }

uint64_t hash_in(std::string_view watch_cursor) {
  const std::string_view digits = watch_cursor.substr(0, 2 * sizeof(uint64_t));
  uint64_t hash = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), hash, 16);
  return hash;
}

std::string encode_group_cursor(const GroupCursor& cursor) {
  std::string bytes;
  ByteWriter out(bytes);
  out.u8(kGroupCursorFormat);
  out.u64(cursor.view);
  out.u8(cursor.next_slice);
  for (const uint64_t hash : cursor.hashes) out.u64(hash);
  out.u32(crc32c(bytes));
  return base64(bytes);
}

}  // namespace

Result<GroupCursor> decode_group_cursor(std::string_view text) {
  if (text.empty()) return GroupCursor();
  const std::string bytes = from_base64(text).value_or("");
  ByteReader in(bytes);
  const uint8_t format = in.u8();
  GroupCursor cursor{in.u64(), in.u8()};
  for (uint64_t& hash : cursor.hashes) hash = in.u64();
  const uint32_t checksum = in.u32();
  if (in.finished() && format == kGroupCursorFormat &&
      checksum == crc32c(std::string_view(bytes).substr(0, bytes.size() - sizeof checksum)))
    return cursor;
  return invalid_argument(
      cat("cursor ", display_key(text),
          " is damaged, or is not one that the watch of a group gave; begin again without a cursor"));
}

void GroupState::set(const std::string& key, WatchResult&& result) {
  GetResult& state = result.state;
  Slice& slice = slices_.at(slice_of(key));
  const uint64_t hash_before = slice.hash;
  if (const auto old = slice.keys.extract(key)) {
    slice.hash ^= old.mapped().hash;
    --size_;
    bytes_ -= WatchQuery::cost_of(old.mapped().entry);
    expiries_.erase({old.mapped().entry.expires_at_ms, key});
  }
  if (state.found()) {
    Key& added = slice.keys[key];
    added = {{key, std::move(state.values), state.expires_at_ms, state.type, std::move(state.entries),
              std::move(state.context)},
             hash_in(result.after)};
    slice.hash ^= added.hash;
    ++size_;
    bytes_ += WatchQuery::cost_of(added.entry);
    if (state.expires_at_ms != 0) expiries_.emplace(state.expires_at_ms, key);
  }
  if (slice.hash == hash_before) return;
  if (slice.changes.size() == kChangesKept) slice.changes.erase(slice.changes.begin());
  slice.changes.emplace_back(hash_before, key);
}

bool GroupState::Slice::add_changes_since(uint64_t known, std::vector<ScanEntry>& entries) const {
  std::set<std::string> changed;
  // A client without keys needs no deletes.
  for (auto change = changes.rbegin(); change != changes.rend() && known != 0; ++change) {
    changed.insert(change->second);
    if (change->first != known) continue;
    for (const std::string& key : changed) {
      const auto found = keys.find(key);
      entries.push_back(found == keys.end() ? ScanEntry{key} : found->second.entry);
    }
    return false;
  }
  for (const auto& [name, key] : keys) entries.push_back(key.entry);
  if (planted(Plant::kMirrorKeepsMissing)) return false;
  return known != 0;
}

GroupAnswer GroupState::answer(GroupCursor cursor) const {
  ScanPage page;
  std::string slices_of_entries;
  uint64_t replaced = 0;
  size_t bytes = 0;
  bool more = false;
  // A client that was told `more` learns at once that it is complete, even if the rest has been deleted.
  bool has_news = cursor.next_slice != 0;
  // `more` ends with one pass over the slices, however quickly the first ones change again.
  for (size_t number = std::exchange(cursor.next_slice, 0); number < kGroupSlices; ++number) {
    const Slice& slice = slices_.at(number);
    if (slice.hash == cursor.hashes.at(number)) continue;
    has_news = true;
    more = bytes >= kAnswerBytes;
    if (more) {
      cursor.next_slice = static_cast<uint8_t>(number);
      break;
    }
    if (slice.add_changes_since(std::exchange(cursor.hashes.at(number), slice.hash), page.entries))
      replaced |= uint64_t{1} << number;
    for (size_t i = slices_of_entries.size(); i < page.entries.size(); ++i)
      bytes += WatchQuery::cost_of(page.entries[i]);
    slices_of_entries.resize(page.entries.size(), static_cast<char>(number));
  }
  cursor.view = id_;
  page.after = encode_group_cursor(cursor);
  GroupAnswer answer{{.body = std::move(page)}, has_news};
  ByteWriter out(answer.reply.outcome);
  out.u8(more ? 1 : 0);
  out.u64(replaced);
  out.bytes(slices_of_entries);
  return answer;
}

bool GroupState::confirm(const ScanEntry& listed, uint64_t listing) {
  auto& keys = slices_.at(slice_of(listed.key)).keys;
  const auto found = keys.find(listed.key);
  if (found == keys.end()) return false;
  found->second.last_listing = listing;
  return !listed.values.empty() && hash_in(listed.values.front()) == found->second.hash;
}

std::vector<std::string> GroupState::missing_from(uint64_t listing) const {
  std::vector<std::string> missing;
  for (const Slice& slice : slices_) {
    for (const auto& [name, key] : slice.keys) {
      if (key.last_listing != listing) missing.push_back(name);
    }
  }
  return missing;
}

std::vector<std::string> GroupState::expired_by(uint64_t now_ms) const {
  std::vector<std::string> expired;
  for (auto at = expiries_.begin(); at != expiries_.end() && at->first <= now_ms; ++at)
    expired.push_back(at->second);
  return expired;
}

}  // namespace ringkv
