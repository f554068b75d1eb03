#include "replication/replica/run_read.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "base/check.h"
#include "base/plants.h"
#include "storage/record/record_codec.h"

namespace ringkv {
namespace {

// Opening a cursor costs about as much as so many look-ups.
constexpr size_t kKeysForCursorMin = 8;
// A look-up costs about as much as so many steps of a cursor.
constexpr size_t kCursorStepsForKey = 4;

}  // namespace

bool RunRead::was_leaf_empty(const Place& place, const RecordStore& store) {
  if (std::exchange(last_leaf_, place.leaf) != place.leaf)
    last_leaf_was_empty_ = store.is_leaf_empty(place.leaf);
  return last_leaf_was_empty_;
}

void RunRead::add(const Place& place) {
  keys_.push_back(place.identity);
  storage_keys_.push_back(place.storage_key);
}

Status RunRead::read(Engine& engine) {
  CHECK(records_.empty());
  records_.reserve(keys_.size());
  Status status;
  if (keys_.size() >= kKeysForCursorMin && std::is_sorted(storage_keys_.begin(), storage_keys_.end()))
    status = read_with_cursor(engine);
  while (status.ok() && wants_more()) status = look_up_next(engine);
  return status;
}

// It stops when the store's records lie much more densely than the keys.
Status RunRead::read_with_cursor(Engine& engine) {
  const std::unique_ptr<Cursor> cursor =
      engine.seek(Family::kData, storage_keys_.front(), storage_keys_.back() + '\0');
  size_t steps = 0;
  while (wants_more() && steps <= kCursorStepsForKey * (records_.size() + kKeysForCursorMin)) {
    const std::string& wanted = storage_keys_[records_.size()];
    const std::optional<std::string_view> reached = cursor->peek();
    if (!reached) {
      if (Status status = cursor->status(); !status.ok()) return status;
      records_.emplace_back();
    } else if (*reached < wanted) {
      cursor->next();
      ++steps;
    } else if (*reached > wanted) {
      records_.emplace_back();
    } else if (!cursor->valid()) {
      return cursor->status();
    } else if (Status status = take_found(std::string(cursor->value())); !status.ok()) {
      return status;
    }
  }
  return {};
}

Status RunRead::look_up_next(Engine& engine) {
  std::string record;
  const Result<Lookup> found = engine.get(Family::kData, storage_keys_[records_.size()], record);
  if (!found.ok()) return found.status();
  if (*found == Lookup::kFound) return take_found(std::move(record));
  records_.emplace_back();
  return {};
}

Status RunRead::take_found(std::string record) {
  if (record.empty()) return empty_record();
  bytes_ += record.size();
  records_.emplace_back(std::move(record));
  return {};
}

const StoredRecord* RunRead::record_at(size_t index) const {
  static const StoredRecord kAbsent;
  if (planted(Plant::kRunUnreadIsAbsent) && index >= records_.size()) return &kAbsent;
  return index < records_.size() ? &records_[index] : nullptr;
}

}  // namespace ringkv
