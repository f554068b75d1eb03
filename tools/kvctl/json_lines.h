// The lines that `dump` writes and `load` reads: {"key_b64": …, "value_b64": …}, or {"key_b64": …,
// "siblings_b64": […]} for a key with several values. A hash is {"key_b64": …, "type": "hash", "fields_b64":
// {NAME: VALUE, …}}, and a set is {"key_b64": …, "type": "set", "members_b64": […]}.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "ringkv/status.h"
#include "ringkv/update.h"

namespace ringkv::tools {

struct LoadEntry {
  std::string key;
  std::vector<std::string> values;  // of a string: at least one
  ValueType type = ValueType::kString;
  std::vector<ValueEntry> entries = {};  // of a hash or set: at least one
};

// Fields that aren't named above are left alone.
Result<LoadEntry> parse_load_line(std::string_view line);

}  // namespace ringkv::tools
