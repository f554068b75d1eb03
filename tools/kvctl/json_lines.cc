#include "tools/kvctl/json_lines.h"

#include <nlohmann/json.hpp>

#include "ringkv/text.h"

namespace ringkv::tools {
namespace {

using Json = nlohmann::json;

Result<std::string> bytes_of(const Json& value, const std::string& field) {
  if (!value.is_string()) return invalid_argument(field + " isn't a string");
  std::optional<std::string> bytes = from_base64(value.get_ref<const std::string&>());
  if (!bytes) return invalid_argument(field + " isn't base64");
  return *std::move(bytes);
}

Result<std::vector<std::string>> values_of(const Json& line) {
  const auto value = line.find("value_b64");
  const auto siblings = line.find("siblings_b64");
  if ((value == line.end()) == (siblings == line.end()))
    return invalid_argument("needs exactly one of value_b64 and siblings_b64");
  if (value != line.end()) {
    Result<std::string> bytes = bytes_of(*value, "value_b64");
    if (!bytes.ok()) return bytes.status();
    return std::vector<std::string>{*std::move(bytes)};
  }
  if (!siblings->is_array() || siblings->empty())
    return invalid_argument("siblings_b64 isn't a list of values");
  std::vector<std::string> values;
  for (const Json& sibling : *siblings) {
    Result<std::string> bytes = bytes_of(sibling, "siblings_b64");
    if (!bytes.ok()) return bytes.status();
    values.push_back(*std::move(bytes));
  }
  return values;
}

// A line may have a field `type` that means something else, so other words are left alone.
Result<ValueType> type_of_line(const Json& line) {
  const auto named = line.find("type");
  const bool is_hash = named != line.end() && *named == "hash";
  const bool is_set = named != line.end() && *named == "set";
  if (!is_hash && line.contains("fields_b64")) return invalid_argument("fields_b64 needs the type hash");
  if (!is_set && line.contains("members_b64")) return invalid_argument("members_b64 needs the type set");
  if (is_hash) return ValueType::kHash;
  return is_set ? ValueType::kSet : ValueType::kString;
}

Result<std::vector<ValueEntry>> fields_of(const Json& line) {
  const auto fields = line.find("fields_b64");
  if (fields == line.end() || !fields->is_object() || fields->empty())
    return invalid_argument("a hash needs fields_b64, an object with at least one field");
  std::vector<ValueEntry> entries;
  for (const auto& field : fields->items()) {
    Result<std::string> name = bytes_of(field.key(), "a name in fields_b64");
    if (!name.ok()) return name.status();
    Result<std::string> value = bytes_of(field.value(), "a value in fields_b64");
    if (!value.ok()) return value.status();
    entries.push_back({*std::move(name), *std::move(value)});
  }
  return entries;
}

Result<std::vector<ValueEntry>> members_of(const Json& line) {
  const auto members = line.find("members_b64");
  if (members == line.end() || !members->is_array() || members->empty())
    return invalid_argument("a set needs members_b64, a list with at least one member");
  std::vector<ValueEntry> entries;
  for (const Json& member : *members) {
    Result<std::string> name = bytes_of(member, "a member in members_b64");
    if (!name.ok()) return name.status();
    entries.push_back({*std::move(name)});
  }
  return entries;
}

}  // namespace

Result<LoadEntry> parse_load_line(std::string_view line) {
  const Json json = Json::parse(line, nullptr, /*allow_exceptions=*/false);
  if (!json.is_object()) return invalid_argument("isn't a JSON object");
  const auto key = json.find("key_b64");
  if (key == json.end()) return invalid_argument("key_b64 is missing");
  Result<std::string> key_bytes = bytes_of(*key, "key_b64");
  if (!key_bytes.ok()) return key_bytes.status();
  const Result<ValueType> type = type_of_line(json);
  if (!type.ok()) return type.status();
  if (*type != ValueType::kString) {
    Result<std::vector<ValueEntry>> entries = *type == ValueType::kHash ? fields_of(json) : members_of(json);
    if (!entries.ok()) return entries.status();
    return LoadEntry{*std::move(key_bytes), {}, *type, *std::move(entries)};
  }
  Result<std::vector<std::string>> values = values_of(json);
  if (!values.ok()) return values.status();
  return LoadEntry{*std::move(key_bytes), *std::move(values)};
}

}  // namespace ringkv::tools
