#include "client/api/json/json_entries.h"

namespace ringkv {

void write_type_fields(JsonWriter& out, ValueType type, const std::vector<ValueEntry>& entries) {
  if (type == ValueType::kString) return;
  out.field("type").text(name_of(type));
  if (entries.empty()) return;
  if (type == ValueType::kHash) {
    out.field("fields_b64").begin_object();
    for (const ValueEntry& entry : entries) out.base64_field(entry.name).base64_text(entry.value);
    out.end_object();
  } else {
    out.field("members_b64").begin_array();
    for (const ValueEntry& entry : entries) out.base64_text(entry.name);
    out.end_array();
  }
}

std::string type_fields_json(ValueType type, const std::vector<ValueEntry>& entries) {
  JsonWriter out;
  write_type_fields(out, type, entries);
  std::string fields = out.take();
  if (!fields.empty()) fields.insert(fields.begin(), ',');
  return fields;
}

}  // namespace ringkv
