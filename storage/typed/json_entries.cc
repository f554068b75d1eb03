#include "storage/typed/json_entries.h"

#include <nlohmann/json.hpp>

namespace ringkv {

std::string entries_json(ValueType type, const std::vector<ValueEntry>& entries) {
  nlohmann::json json = type == ValueType::kHash ? nlohmann::json::object() : nlohmann::json::array();
  for (const ValueEntry& entry : entries) {
    if (type == ValueType::kHash) {
      json[entry.name] = entry.value;
    } else {
      json.push_back(entry.name);
    }
  }
  return json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

}  // namespace ringkv
