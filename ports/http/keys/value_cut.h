// Truncates a key's values to the size that the parameter value_bytes asks for, and describes what was
// truncated.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "client/api/json/json_writer.h"
#include "ports/http/parameters.h"
#include "ringkv/update.h"

namespace ringkv {

struct ValueCut {
  std::vector<size_t> sizes;  // the values' sizes before truncation
  size_t entry_count = 0;     // the entries of the hash or set before truncation
  bool is_truncated = false;

  // Adds these fields to the JSON object that is open in `out`.
  void write_to(JsonWriter& out) const;
};

std::optional<size_t> value_bytes_of(Parameters& parameters);

// Cuts each value to `bytes_max`, and keeps the first entries that fit in `bytes_max` together.
ValueCut cut_values(std::vector<std::string>& values, std::vector<ValueEntry>& entries, size_t bytes_max);

}  // namespace ringkv
