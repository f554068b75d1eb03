#include "replication/index/fetched_keys.h"

#include <optional>
#include <span>
#include <utility>

#include "base/plants.h"
#include "replication/index/entries.h"

namespace ringkv {

size_t FetchedKeys::value_bytes() const {
  size_t bytes = 0;
  for (const Key& key : keys) {
    for (const std::string& value : key.result.values) bytes += value.size();
  }
  return bytes;
}

void FetchedKeys::place() {
  const std::span<const IndexDescription> indexes(&index, 1);
  for (auto& [candidate, result, positions] : keys) {
    for (const std::string& value : result.values) {
      const ValueFields fields =
          result.type == ValueType::kString
              ? ValueFields::of_json(indexes, value)
              : ValueFields::of_typed(indexes, result.type, result.entries, is_consistent);
      std::optional<std::string> entry = entry_of(index, fields, candidate.token, candidate.key());
      if (planted(Plant::kIndexNoRecheck)) entry = candidate.entry;
      if (planted(Plant::kIndexDropsMoved) && entry != candidate.entry) continue;
      if (entry && bounds.contains(*entry)) positions.push_back(*std::move(entry));
    }
  }
}

}  // namespace ringkv
