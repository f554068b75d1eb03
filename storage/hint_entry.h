// A hint as it stands in Family::kHints, in the format that hint_store.h draws. All hints for one node stand
// together, in the order of their keys.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/ids.h"

namespace ringkv {

std::string hint_entry_key(NodeId intended, std::string_view storage_key);
std::string hint_entry_value(std::string_view record);

struct HintEntry {
  NodeId intended;
  std::string_view storage_key;
  std::string_view record;  // encoded
};
// Views into `key` and `value`. Nothing: one of them is damaged.
std::optional<HintEntry> parse_hint(std::string_view key, std::string_view value);

}  // namespace ringkv
