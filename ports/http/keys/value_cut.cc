#include "ports/http/keys/value_cut.h"

#include "ringkv/store.h"

namespace ringkv {

void ValueCut::write_to(JsonWriter& out) const {
  out.field("sizes").begin_array();
  for (const size_t size : sizes) out.number(size);
  out.end_array();
  out.field("truncated").document(is_truncated ? "true" : "false");
  if (entry_count > 0) out.field("entry_count").number(entry_count);
}

std::optional<size_t> value_bytes_of(Parameters& parameters) {
  return parameters.number("value_bytes", 0, kValueBytesMax);
}

ValueCut cut_values(std::vector<std::string>& values, std::vector<ValueEntry>& entries, size_t bytes_max) {
  ValueCut cut{.sizes = {}, .entry_count = entries.size()};
  for (std::string& value : values) {
    cut.sizes.push_back(value.size());
    if (value.size() <= bytes_max) continue;
    value.resize(bytes_max);
    cut.is_truncated = true;
  }
  size_t bytes = 0;
  for (size_t kept = 0; kept < entries.size(); ++kept) {
    bytes += entries[kept].name.size() + entries[kept].value.size();
    if (bytes <= bytes_max) continue;
    entries.resize(kept);
    cut.is_truncated = true;
  }
  return cut;
}

}  // namespace ringkv
