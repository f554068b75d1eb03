#include "replication/index/value_fields.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/json_scalar_reader.h"
#include "base/json_surrogates.h"
#include "base/plants.h"
#include "base/text.h"
#include "replication/index/terms.h"

namespace ringkv {
namespace {

template <class Fields>
auto* find_value_field(Fields& fields, std::string_view name) {
  const auto found =
      std::find_if(fields.begin(), fields.end(), [name](const auto& field) { return field.name == name; });
  return found == fields.end() ? nullptr : &*found;
}

// nlohmann's SAX parser calls these functions. It doesn't recurse, so any depth is safe.
class TopLevelFieldReader : public JsonScalarReader<TopLevelFieldReader> {
 public:
  explicit TopLevelFieldReader(std::vector<ValueFields::Field>& fields) : fields_(fields) {}

  bool null() { return take_fault("is null"); }

  bool start_object(size_t /*elements*/) {
    take_fault("is an object");
    return ++depth_ > 0;
  }
  bool start_array(size_t /*elements*/) { return take_fault("is an array") && ++depth_ > 0; }
  bool end_object() { return depth_-- > 0; }
  bool end_array() { return depth_-- > 0; }
  bool key(const std::string& name) {
    if (depth_ == 1) next_ = find_value_field(fields_, name);
    return true;
  }
  bool parse_error(size_t position, const std::string& /*token*/, const nlohmann::json::exception& error) {
    constexpr int kNumberOverflow = 406;
    has_huge_number_ = error.id == kNumberOverflow;
    bytes_read_ = position;
    return false;
  }

  // Call it after the parser has refused `json`. Python's json.dumps writes NaN and Infinity by default.
  const char* fault_of(std::string_view json) const {
    if (has_huge_number_) return "its value has a number beyond the range of a double";
    const std::string_view rest =
        depth_ == 0 || bytes_read_ == 0 ? "" : json.substr(std::min(bytes_read_ - 1, json.size()));
    return rest.starts_with("NaN") || rest.starts_with("Infinity")
               ? "its value has NaN or Infinity, which JSON doesn't allow"
               : "its value is not a JSON object";
  }

 private:
  friend JsonScalarReader<TopLevelFieldReader>;

  // These two end the parse if the value is outside of any object.
  bool take_text(std::string_view text) {
    if (next_ != nullptr) next_->text = text.substr(0, kIndexedValueBytesMax + 1);
    return take_fault(nullptr);
  }
  bool take_fault(const char* fault) {
    if (next_ != nullptr) std::exchange(next_, nullptr)->fault = fault;
    return depth_ > 0;
  }

  std::vector<ValueFields::Field>& fields_;
  ValueFields::Field* next_ = nullptr;  // The next value belongs to this field.
  size_t depth_ = 0;
  bool has_huge_number_ = false;
  size_t bytes_read_ = 0;  // up to and including the one that was refused
};

}  // namespace

ValueFields::ValueFields(std::span<const IndexDescription> indexes) {
  for (const IndexDescription& index : indexes) {
    for (const IndexField& field : index.fields) {
      if (find_value_field(fields_, field.name) == nullptr) fields_.push_back({field.name});
    }
  }
}

ValueFields ValueFields::of_json(std::span<const IndexDescription> indexes, std::string_view json) {
  ValueFields value(indexes);
  TopLevelFieldReader reader(value.fields_);
  std::string mended;
  if (json.contains("\\u")) json = mended = without_lone_surrogates(json);
  // The parser would take a zero byte for the end of the text.
  if (!json.contains('\0') && nlohmann::json::sax_parse(json.data(), json.data() + json.size(), &reader))
    return value;
  value.fault_ = reader.fault_of(json);
  return value;
}

ValueFields ValueFields::of_typed(std::span<const IndexDescription> indexes, ValueType type,
                                  const std::vector<ValueEntry>& entries, bool is_consistent) {
  if (planted(Plant::kIndexMergedHash)) is_consistent = true;
  ValueFields value(indexes);
  if (type != ValueType::kHash) {
    value.fault_ = "its value is neither a JSON object nor a hash";
  } else if (!is_consistent) {
    value.fault_ = "its value is a hash, and only consistent buckets index hashes";
  }
  for (const ValueEntry& entry : entries) {
    if (Field* field = find_value_field(value.fields_, entry.name))
      *field = {field->name, entry.value, nullptr};
  }
  return value;
}

const ValueFields::Field& ValueFields::field_named(std::string_view name) const {
  return *find_value_field(fields_, name);
}

bool ValueFields::append_terms(const IndexDescription& index, std::string& out) const {
  return fault_ == nullptr &&
         std::all_of(index.fields.begin(), index.fields.end(), [&](const IndexField& wanted) {
           const Field& field = field_named(wanted.name);
           return field.fault == nullptr && append_term(wanted, field.text, out);
         });
}

std::string ValueFields::why_skipped(const IndexDescription& index) const {
  if (fault_ != nullptr) return fault_;
  for (const IndexField& wanted : index.fields) {
    const Field& field = field_named(wanted.name);
    const std::string subject = cat("its field ", display_key(wanted.name), " ");
    if (field.fault != nullptr) return subject + field.fault;
    if (field.text.size() > kIndexedValueBytesMax)
      return cat(subject, "has more than ", kIndexedValueBytesMax, " bytes");
    if (std::string term; !append_term(wanted, field.text, term)) return subject + "is not a number";
  }
  return {};
}

}  // namespace ringkv
