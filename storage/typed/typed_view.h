// What gets, scans and `explain` show of a record with typed versions. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "ringkv/status.h"
#include "ringkv/store.h"
#include "ringkv/update.h"
#include "storage/record/record.h"

namespace ringkv {

// If this is false, readers see each live sibling by itself (as_plain_value() in renewed_values.h).
bool shows_joined_value(const Record& record, uint64_t now_ms);

// The join of the live siblings, or nothing if the key does not exist.
Result<std::optional<Value>> joined_value(const Record& record, uint64_t now_ms);

// A string's bytes, a JSON object for a hash, or a JSON array for a set.
std::string shown_value(const Value& value);
// Sets the fields of the result that describe the value.
void show_in(GetResult& result, Value value);

struct VersionView {
  std::string type;
  std::string value;
  std::vector<std::string> lines;  // one for each share, field or member, up to 1,000
};
// The version must be typed.
VersionView view_of(const Version& version, const RetiredBoots* retired = nullptr);

std::string dot_text(const Dot& dot);

}  // namespace ringkv
