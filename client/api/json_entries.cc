#include "client/api/json_entries.h"

#include "ringkv/text.h"

namespace ringkv {

std::string type_fields_json(ValueType type, const std::vector<ValueEntry>& entries) {
  if (type == ValueType::kString) return "";
  std::string json = R"(,"type":")" + std::string(name_of(type)) + '"';
  if (entries.empty()) return json;
  const bool is_hash = type == ValueType::kHash;
  json += is_hash ? R"(,"fields_b64":{)" : R"(,"members_b64":[)";
  for (const ValueEntry& entry : entries) {
    json += '"' + base64(entry.name);
    if (is_hash) json += R"(":")" + base64(entry.value);
    json += R"(",)";
  }
  json.back() = is_hash ? '}' : ']';
  return json;
}

}  // namespace ringkv
