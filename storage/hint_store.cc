#include "storage/hint_store.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "base/text.h"
#include "storage/hint_entry.h"
#include "storage/record_store.h"

namespace ringkv {
namespace {

// Behind all hints of the node.
std::string end_of(NodeId node) {
  return node.value == UINT64_MAX ? std::string() : hint_entry_key(NodeId{node.value + 1}, {});
}

// "": there is none, or it is damaged.
std::string record_in(Lookup found, std::string_view key, std::string_view value) {
  const std::optional<HintEntry> hint = found == Lookup::kFound ? parse_hint(key, value) : std::nullopt;
  return hint ? std::string(hint->record) : std::string();
}

uint64_t bytes_of(std::string_view storage_key, std::string_view record) {
  return storage_key.size() + record.size();
}

size_t spare_bytes_of(std::string_view storage_key) {
  constexpr size_t kSetEntryBytes = 64;
  return storage_key.size() + kSetEntryBytes;
}

}  // namespace

Result<RecoveredHints> recover_hints(Engine& engine) {
  RecoveredHints hints;
  const std::unique_ptr<Cursor> cursor = engine.seek(Family::kHints, "", "");
  for (; cursor->valid(); cursor->next()) {
    const std::optional<HintEntry> hint = parse_hint(cursor->key(), cursor->value());
    if (!hint) {
      ++hints.damaged;
      continue;
    }
    HintCount& count = hints.counts[hint->intended];
    ++count.hints;
    count.bytes += bytes_of(hint->storage_key, hint->record);
  }
  if (!cursor->status().ok()) return cursor->status();
  return hints;
}

HintStore::HintStore(Engine& engine, RecordStore& store, RecoveredHints recovered)
    : engine_(engine), store_(store), counts_(std::move(recovered.counts)), damaged_(recovered.damaged) {}

std::string HintStore::hint_key(NodeId intended, std::string_view storage_key) {
  return hint_entry_key(intended, storage_key);
}

Result<std::optional<std::string>> HintStore::newest(NodeId intended, std::string_view storage_key) const {
  if (!counts_.contains(intended)) return std::optional<std::string>("");
  const std::string key = hint_key(intended, storage_key);
  const auto pinned = pinned_.find(key);
  if (pinned != pinned_.end()) return std::optional<std::string>(pinned->second.record);
  std::string value;
  const Result<Lookup> found = engine_.get_cached(Family::kHints, key, value);
  if (!found.ok()) return found.status();
  if (*found == Lookup::kWouldBlock) return std::optional<std::string>();
  return std::optional<std::string>(record_in(*found, key, value));
}

void HintStore::stage(NodeId intended, std::string_view storage_key, std::string_view record,
                      std::string_view before) {
  const std::string key = hint_key(intended, storage_key);
  store_.stage(Family::kHints, key, hint_entry_value(record));
  HintCount& count = counts_[intended];
  if (before.empty()) {
    ++count.hints;
  } else {
    count.bytes -= bytes_of(storage_key, before);
  }
  count.bytes += bytes_of(storage_key, record);
  pinned_[key] = {std::string(record), store_.open_batch()};
}

void HintStore::erase(NodeId intended, std::string_view storage_key, std::string_view before) {
  const std::string key = hint_key(intended, storage_key);
  store_.stage_erasure(Family::kHints, key);
  pinned_[key] = {"", store_.open_batch()};
  mark_counted(intended, storage_key);
  const auto count = counts_.find(intended);
  if (before.empty() || count == counts_.end()) return;
  count->second.bytes -= bytes_of(storage_key, before);
  if (--count->second.hints > 0) return;
  counts_.erase(count);
}

void HintStore::mark_spare(NodeId intended, std::string_view storage_key) {
  if (spare_bytes_ + spare_bytes_of(storage_key) > kSpareBytesMax) return;
  if (spare_[intended].emplace(storage_key).second) spare_bytes_ += spare_bytes_of(storage_key);
}

void HintStore::mark_counted(NodeId intended, std::string_view storage_key) {
  const auto spare = spare_.find(intended);
  if (spare == spare_.end() || spare->second.erase(std::string(storage_key)) == 0) return;
  spare_bytes_ -= spare_bytes_of(storage_key);
  if (spare->second.empty()) spare_.erase(spare);
}

uint64_t HintStore::counted_for(NodeId intended) const {
  const auto count = counts_.find(intended);
  if (count == counts_.end()) return 0;
  const auto spare = spare_.find(intended);
  const uint64_t spares = spare == spare_.end() ? 0 : spare->second.size();
  return count->second.hints - std::min(spares, count->second.hints);
}

void HintStore::committed(BatchNumber batch) {
  std::erase_if(pinned_, [batch](const auto& pinned) { return pinned.second.batch <= batch; });
}

HintCount HintStore::total() const {
  HintCount total;
  for (const auto& [node, count] : counts_) {
    total.hints += count.hints;
    total.bytes += count.bytes;
  }
  return total;
}

Result<HintSlice> hint_slice(Engine& engine, const HintStep& step) {
  HintSlice slice;
  const std::string from = HintStore::hint_key(step.intended, step.after);
  const std::unique_ptr<Cursor> cursor =
      engine.seek(Family::kHints, step.after.empty() ? from : from + '\0', end_of(step.intended));
  size_t bytes = 0;
  for (; cursor->valid(); cursor->next()) {
    if (slice.hints.size() >= step.hints_max || bytes >= step.bytes_max) return slice;
    const std::optional<HintEntry> hint = parse_hint(cursor->key(), cursor->value());
    if (!hint) continue;  // set aside
    bytes += cursor->key().size() + hint->record.size();
    slice.hints.push_back({std::string(hint->storage_key), std::string(hint->record)});
  }
  if (!cursor->status().ok()) return cursor->status();
  slice.at_end = true;
  return slice;
}

Result<std::string> read_hint(Engine& engine, NodeId intended, std::string_view storage_key) {
  std::string value;
  const std::string key = hint_entry_key(intended, storage_key);
  const Result<Lookup> found = engine.get(Family::kHints, key, value);
  if (!found.ok()) return found.status();
  return record_in(*found, key, value);
}

}  // namespace ringkv
