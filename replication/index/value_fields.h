// Takes from one value the top-level fields that some indexes name. This class is pure.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/ring/index_description.h"
#include "ringkv/update.h"

namespace ringkv {

class ValueFields {
 public:
  struct Field {
    std::string_view name;
    std::string text = {};
    const char* fault = "is missing";  // nullptr: `text` is its value
  };

  // The indexes must outlive the result. The value must be a JSON object as a whole. Of duplicate fields,
  // the last one counts.
  static ValueFields of_json(std::span<const IndexDescription> indexes, std::string_view json);
  // Only consistent buckets index hashes. Elsewhere, the hash that a get merges may exist on no replica.
  static ValueFields of_typed(std::span<const IndexDescription> indexes, ValueType type,
                              const std::vector<ValueEntry>& entries, bool is_consistent);

  // The index must be one of those above. Returns false if it skips the value, and `out` is then useless.
  bool append_terms(const IndexDescription& index, std::string& out) const;
  // Returns the cause, if append_terms() has returned false.
  std::string why_skipped(const IndexDescription& index) const;
  // One of the indexes must name the field.
  const Field& field_named(std::string_view name) const;

 private:
  explicit ValueFields(std::span<const IndexDescription> indexes);

  std::vector<Field> fields_;
  const char* fault_ = nullptr;  // of the whole value
};

}  // namespace ringkv
