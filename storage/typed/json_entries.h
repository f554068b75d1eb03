// A hash as a JSON object, and a set as a JSON array. Bytes that are not UTF-8 become U+FFFD.
#pragma once

#include <string>
#include <vector>

#include "ringkv/update.h"

namespace ringkv {

std::string entries_json(ValueType type, const std::vector<ValueEntry>& entries);

}  // namespace ringkv
