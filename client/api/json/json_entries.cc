#include "client/api/json/json_entries.h"

#include "client/api/json/json_document.h"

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

void write_key_fields(JsonWriter& out, std::string_view key) {
  out.field("key_b64").base64_text(key);
  if (is_utf8(key)) out.field("key").text(key);
}

}  // namespace ringkv
