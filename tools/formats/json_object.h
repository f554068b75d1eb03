// A JSON object whose values stay the text that they were, so that a number keeps all its digits.
// nlohmann-json checks the text and decodes its strings.
#pragma once

#include <cstddef>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "ringkv/status.h"
#include "ringkv/whole_key_types.h"

namespace ringkv::tools {

inline constexpr size_t kJsonItemsMax = kImportEntriesMax;  // fields of one object, or elements of one list

// The functions that take `json` need valid JSON without blanks around it, such as JsonField::json.
inline bool is_json_string(std::string_view json) { return json.front() == '"'; }
inline bool is_json_number(std::string_view json) {
  return json.front() == '-' || (json.front() >= '0' && json.front() <= '9');
}

// Returns the bytes of a string, and the text of any other value.
std::string json_content(std::string_view json);

Result<std::vector<std::string_view>> json_elements(std::string_view json);

// Quotes text, which must be UTF-8.
std::string json_string(std::string_view text);

struct JsonField {
  std::string name;
  std::string_view json;
  bool used = false;
};

class JsonObject {
 public:
  // The text must outlive the object. An error says what is wrong with the text.
  static Result<JsonObject> parse(std::string_view text);

  // Returns the field with the first of these names that the object has, or null. Letter case is ignored only
  // if no name matches exactly. Of fields with the same name, the last one counts.
  JsonField* find(std::initializer_list<std::string_view> names);

  // Like find(), and marks the field as used.
  JsonField* use(std::initializer_list<std::string_view> names);

  const std::vector<JsonField>& fields() const { return fields_; }

 private:
  std::vector<JsonField> fields_;
};

}  // namespace ringkv::tools
