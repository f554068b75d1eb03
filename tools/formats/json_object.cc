#include "tools/formats/json_object.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "ringkv/text.h"
#include "tools/formats/encoding.h"

namespace ringkv::tools {
namespace {

using Json = nlohmann::json;

// Builds nothing, so a deep or long text needs little memory.
struct SyntaxCheck {
  std::string_view text;
  std::string error;

  static bool null() { return true; }
  static bool boolean(bool) { return true; }
  static bool number_integer(Json::number_integer_t) { return true; }
  static bool number_unsigned(Json::number_unsigned_t) { return true; }
  static bool number_float(Json::number_float_t, const std::string&) { return true; }
  static bool string(std::string&) { return true; }
  static bool binary(Json::binary_t&) { return true; }
  static bool start_object(size_t) { return true; }
  static bool key(std::string&) { return true; }
  static bool end_object() { return true; }
  static bool start_array(size_t) { return true; }
  static bool end_array() { return true; }

  // The library's message is "[ID] PLACE - CAUSE; last read: TOKEN", and the token can be huge.
  bool parse_error(size_t position, const std::string&, const Json::exception& why) {
    constexpr size_t kCauseBytesMax = 120;
    std::string_view cause = why.what();
    cause = cause.substr(0, cause.find("; last read"));
    if (const size_t dash = cause.find(" - "); dash != std::string_view::npos) cause.remove_prefix(dash + 3);
    // Python's json module writes these.
    const std::string_view rest = text.substr(std::min(position - 1, text.size()));
    if (rest.starts_with("NaN") || rest.starts_with("Infinity"))
      cause = "JSON has no NaN or Infinity; write null or a string instead";
    error = "at byte " + std::to_string(position) + ", " + std::string(cause.substr(0, kCauseBytesMax));
    return false;
  }
};

size_t closing_quote(std::string_view json, size_t opening) {
  size_t at = opening;
  for (bool is_escaped = true; is_escaped;) {
    at = json.find('"', at + 1);
    is_escaped = (at - json.find_last_not_of('\\', at - 1)) % 2 == 0;
  }
  return at;
}

// Cuts a valid object or list at its own colons and commas.
Result<std::vector<std::string_view>> json_parts(std::string_view json) {
  const size_t parts_max = json.front() == '{' ? 2 * kJsonItemsMax : kJsonItemsMax;
  std::vector<std::string_view> parts;
  size_t depth = 0;
  size_t start = 1;
  for (size_t at = 0; at < json.size(); ++at) {
    const char byte = json[at];
    if (byte == '"') at = closing_quote(json, at);
    if (byte == '{' || byte == '[') ++depth;
    const bool closes = byte == '}' || byte == ']';
    if (depth == 1 && (closes || byte == ',' || byte == ':')) {
      const std::string_view part = without_blanks(json.substr(start, at - start));
      if (!part.empty()) parts.push_back(part);
      if (parts.size() > parts_max)
        return too_large("a JSON object or list has more than " + std::to_string(kJsonItemsMax) + " items");
      start = at + 1;
    }
    if (closes && --depth == 0) break;
  }
  return parts;
}

bool is_same_but_for_case(std::string_view one, std::string_view other) {
  return one.size() == other.size() && lower_case(one) == lower_case(other);
}

Status not_an_object(std::string_view text) {
  if (text.starts_with("```")) return invalid_argument("isn't a JSON object, but a Markdown code fence");
  if (text.starts_with("//") || text.starts_with('#'))
    return invalid_argument("isn't a JSON object, but a comment, which JSON doesn't allow");
  if (!text.starts_with('[') && text.find_first_of(",;\t") != std::string_view::npos)
    return invalid_argument("isn't a JSON object; if the file is a table, give --format csv");
  return invalid_argument("isn't a JSON object");
}

}  // namespace

std::string json_content(std::string_view json) {
  if (!is_json_string(json)) return std::string(json);
  if (!json.contains('\\')) return std::string(json.substr(1, json.size() - 2));
  return Json::parse(json).get<std::string>();
}

Result<std::vector<std::string_view>> json_elements(std::string_view json) {
  if (json.front() != '[') return invalid_argument("isn't a list");
  return json_parts(json);
}

std::string json_string(std::string_view text) { return Json(text).dump(); }

Result<JsonObject> JsonObject::parse(std::string_view text) {
  text = without_blanks(text);
  if (!text.starts_with('{')) return not_an_object(text);
  if (SyntaxCheck check{text}; !Json::sax_parse(text, &check)) {
    if (!is_utf8(text)) return invalid_argument(kNotUtf8);
    return invalid_argument("isn't a JSON object: " + check.error);
  }
  // The parser takes a zero byte for the end of the text. More zero bytes are only padding.
  if (text.find_first_not_of('\0', text.find('\0')) != std::string_view::npos)
    return invalid_argument("isn't a JSON object: a zero byte and more text follow its end");
  const Result<std::vector<std::string_view>> parts = json_parts(text);
  if (!parts.ok()) return parts.status();
  JsonObject object;
  for (size_t i = 0; i + 1 < parts->size(); i += 2)
    object.fields_.push_back({json_content((*parts)[i]), (*parts)[i + 1]});
  return object;
}

JsonField* JsonObject::find(std::initializer_list<std::string_view> names) {
  for (const bool exactly : {true, false}) {
    for (const std::string_view name : names) {
      const auto found = std::find_if(fields_.rbegin(), fields_.rend(), [&](const JsonField& field) {
        return exactly ? field.name == name : is_same_but_for_case(field.name, name);
      });
      if (found != fields_.rend()) return &*found;
    }
  }
  return nullptr;
}

JsonField* JsonObject::use(std::initializer_list<std::string_view> names) {
  JsonField* field = find(names);
  if (field != nullptr) field->used = true;
  return field;
}

}  // namespace ringkv::tools
