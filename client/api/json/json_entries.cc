#include "client/api/json/json_entries.h"

#include <optional>

#include "base/requests/revision_context.h"
#include "base/text.h"
#include "client/api/json/json_document.h"
#include "ringkv/json.h"
#include "util/utf8.h"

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

void write_key_fields(JsonWriter& out, std::string_view key, const std::string& name) {
  out.field(name + "_b64").base64_text(key);
  if (is_utf8(key)) out.field(name).text(key);
}

void write_scan_fields(JsonWriter& out, const ScanEntry& entry, bool with_values) {
  write_key_fields(out, entry.key);
  if (with_values) {
    out.field("values").begin_array();
    for (const std::string& value : entry.values) out.base64_text(value);
    out.end_array();
  }
  if (!entry.context.empty()) out.field("context").base64_text(entry.context.bytes());
  // The row of an index has a revision even without its context.
  const std::optional<uint64_t> revision =
      entry.revision != 0 ? entry.revision : revision_in(entry.context.bytes());
  if (revision) out.field("revision").number(*revision);
  if (entry.expires_at_ms != 0) out.field("expires_at").text(utc_text(entry.expires_at_ms));
  write_type_fields(out, entry.type, entry.entries);
}

void write_change_fields(JsonWriter& out, const GroupChange& change) {
  write_scan_fields(out, change.entry, /*with_values=*/!change.deleted());
  out.field("slice").number(change.slice);
  if (change.deleted()) out.field("deleted").boolean(true);
}

std::string to_json(const GroupChange& change) {
  return written_object([&](JsonWriter& out) { write_change_fields(out, change); });
}

}  // namespace ringkv
