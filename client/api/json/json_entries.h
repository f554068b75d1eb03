// How the JSON documents of gets, scans and dumps show a key, a hash or a set.
#pragma once

#include <string>
#include <vector>

#include "client/api/json/json_writer.h"
#include "ringkv/group_watch.h"
#include "ringkv/update.h"

namespace ringkv {

// Adds fields to the open object: `type`, and unless `entries` is empty either `fields_b64` (an object) or
// `members_b64` (an array). A string has none of them.
void write_type_fields(JsonWriter& out, ValueType type, const std::vector<ValueEntry>& entries);
// Adds the field NAME_b64, and NAME if the key is UTF-8.
void write_key_fields(JsonWriter& out, std::string_view key, const std::string& name = "key");
void write_scan_fields(JsonWriter& out, const ScanEntry& entry, bool with_values);
void write_change_fields(JsonWriter& out, const GroupChange& change);

}  // namespace ringkv
