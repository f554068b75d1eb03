#include "client/api/keys/named_entries.h"

#include <set>

#include "base/text.h"
#include "storage/typed/json_entries.h"

namespace ringkv {

Result<GetResult> with_named_entries(Result<GetResult> result, std::string_view key,
                                     const std::vector<std::string>& names) {
  if (names.empty() || !result.ok() || !result->found()) return result;
  if (result->type == ValueType::kString) {
    return invalid_argument(
               cat("key ", display_key(key), " holds a string, and only a hash or set has entries"))
        .with_reason(StatusReason::kWrongType);
  }
  const std::set<std::string_view> named(names.begin(), names.end());
  const size_t left_out = std::erase_if(
      result->entries, [&named](const ValueEntry& entry) { return !named.contains(entry.name); });
  if (left_out > 0) result->values = {entries_json(result->type, result->entries)};
  return result;
}

}  // namespace ringkv
