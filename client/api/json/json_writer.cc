#include "client/api/json/json_writer.h"

#include <algorithm>

#include "base/check.h"
#include "client/api/json/json_document.h"
#include "ringkv/text.h"

namespace ringkv {

JsonWriter& JsonWriter::field(std::string_view name) {
  text(name);
  json_ += ':';
  return *this;
}

JsonWriter& JsonWriter::base64_field(std::string_view name) {
  base64_text(name);
  json_ += ':';
  return *this;
}

void JsonWriter::text(std::string_view value) {
  const auto needs_no_escape = [](char c) { return c >= ' ' && c <= '~' && c != '"' && c != '\\'; };
  if (!std::all_of(value.begin(), value.end(), needs_no_escape)) return document(one_line(Json(value)));
  next().append(1, '"').append(value).append(1, '"');
}

void JsonWriter::base64_text(std::string_view bytes) {
  next().append(1, '"').append(base64(bytes)).append(1, '"');
}

void JsonWriter::fields_of(std::string_view object) {
  CHECK(object.starts_with('{') && object.ends_with('}'));
  if (object.size() > 2) next() += object.substr(1, object.size() - 2);
}

std::string& JsonWriter::next() {
  if (!json_.empty() && json_.back() != '{' && json_.back() != '[' && json_.back() != ':') json_ += ',';
  return json_;
}

}  // namespace ringkv
