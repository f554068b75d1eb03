// How the JSON documents of gets, scans and dumps show a hash or a set.
#pragma once

#include <string>
#include <vector>

#include "ringkv/update.h"

namespace ringkv {

// Returns more fields for an object, each with a comma in front: `type`, and unless `entries` is empty either
// `fields_b64` (an object) or `members_b64` (an array). A string has none of them.
std::string type_fields_json(ValueType type, const std::vector<ValueEntry>& entries);

}  // namespace ringkv
