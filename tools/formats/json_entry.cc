#include "tools/formats/json_entry.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "ringkv/text.h"
#include "ringkv/units.h"
#include "tools/formats/json_object.h"
#include "tools/formats/unread_fields.h"
#include "util/base64.h"

namespace ringkv::tools {
namespace {

Result<std::string> decoded_field(std::string_view json, const std::string& subject) {
  if (!is_json_string(json)) return invalid_argument(subject + " isn't a string");
  std::optional<std::string> bytes = from_base64_in_file(json_content(json));
  if (!bytes) return invalid_argument(subject + " isn't base64");
  return *std::move(bytes);
}

bool holds_base64(const JsonField& field) { return lower_case(field.name).ends_with("_b64"); }

Result<std::string> plain_name(std::string_view json, const std::string& subject) {
  if (is_json_string(json) || is_json_number(json)) return json_content(json);
  return invalid_argument(subject + " is neither a string nor a number");
}

Result<std::string> field_bytes(const JsonField& field) {
  if (holds_base64(field)) return decoded_field(field.json, field.name);
  return json_content(field.json);
}

Result<std::vector<std::string>> decoded_list(const JsonField& field, const std::string& element) {
  const Result<std::vector<std::string_view>> items = json_elements(field.json);
  if (items.status().code() == StatusCode::kTooLarge) return items.status();
  if (!items.ok() || items->empty())
    return invalid_argument(field.name + " isn't a list with at least one " + element);
  std::vector<std::string> list;
  const std::string subject = "a " + element + " in " + field.name;
  const auto decode = holds_base64(field) ? decoded_field : plain_name;
  for (const std::string_view item : *items) {
    Result<std::string> bytes = decode(item, subject);
    if (!bytes.ok()) return bytes.status();
    list.push_back(*std::move(bytes));
  }
  return list;
}

Result<uint64_t> expiry_time(std::string_view json) {
  return parse_row_expiry_time(json == "null" ? "0" : json);
}

// Takes one time for all values, or a list with one time for each.
Result<std::vector<uint64_t>> expiry_times(std::string_view json, size_t values) {
  const Result<uint64_t> for_all = expiry_time(json);
  if (for_all.ok()) return std::vector<uint64_t>(values, *for_all);
  const Result<std::vector<std::string_view>> items = json_elements(json);
  if (!items.ok()) return for_all.status();
  if (items->size() != values)
    return invalid_argument("'expires_at_ms' is a list, but doesn't have one time for each sibling");
  std::vector<uint64_t> times;
  for (const std::string_view item : *items) {
    const Result<uint64_t> time = expiry_time(item);
    if (!time.ok()) return time.status();
    times.push_back(*time);
  }
  return times;
}

class EntryParser {
 public:
  EntryParser(JsonObject object, const FileRow& row, const ReadOptions& options, Remarks& remarks)
      : object_(std::move(object)), row_(row), options_(options), remarks_(remarks) {}

  Result<LoadEntry> parse() {
    const bool is_export = options_.format == FileFormat::kConsul || options_.format == FileFormat::kEtcd;
    Status status = take_key();
    if (status.ok() && (options_.whole_line || (!is_export && is_record()))) return whole_object();
    if (status.ok()) status = is_export ? take_exported_value() : take_values();
    if (status.ok()) status = take_expiry();
    if (status.ok()) status = take_ttl();
    if (status.ok()) status = check_unused_fields();
    if (!status.ok()) return status;
    take_bucket();
    if (has_null_) remark("a value that is null is stored as the text 'null'");
    remark_on_size();
    remark_on_unused_fields();
    return std::move(entry_);
  }

 private:
  void remark(const std::string& text) { remarks_.add(text, row_.lines); }

  Status missing(const std::string& what, const std::string& advice) const {
    constexpr size_t kNamedMax = 8;
    std::string names;
    for (size_t i = 0; i < std::min(object_.fields().size(), kNamedMax); ++i)
      names += (i == 0 ? "" : ", ") + display_key(object_.fields()[i].name);
    if (object_.fields().size() > kNamedMax) names += " and more";
    return invalid_argument(what + " is missing; the object has " + (names.empty() ? "no fields" : names) +
                            advice);
  }

  // With --key-field, an object without a value is stored whole, like a table's row of many columns.
  bool is_record() {
    if (options_.key_field.empty() || !options_.value_field.empty()) return false;
    const bool is_deletion = object_.find({"gone"}) != nullptr && object_.find({"key_b64"}) != nullptr;
    return !is_deletion &&
           object_.find({"value", "value_b64", "siblings_b64", "fields_b64", "members_b64"}) == nullptr;
  }

  Result<LoadEntry> whole_object() {
    for (const JsonField& field : object_.fields()) {
      if (Status status = check_field_of_whole_row(field.name, options_); !status.ok()) return status;
    }
    return LoadEntry{std::move(entry_.key), {row_.text}};
  }

  Status take_key() {
    const bool is_named = !options_.key_field.empty();
    const JsonField* key = is_named ? object_.use({options_.key_field}) : object_.use({"key_b64", "key"});
    if (key == nullptr && is_named) return missing("the field " + display_key(options_.key_field), "");
    if (key == nullptr) return missing("key or key_b64", "; --key-field names another field");
    if (!is_json_string(key->json) && !is_json_number(key->json))
      return invalid_argument(escaped(key->name) + " is neither a string nor a number");
    Result<std::string> bytes =
        options_.format == FileFormat::kEtcd ? decoded_field(key->json, "etcd's key") : field_bytes(*key);
    if (!bytes.ok()) return bytes.status();
    entry_.key = *std::move(bytes);
    if (is_json_number(key->json) && key->json.find_first_of(".eE") != std::string_view::npos)
      remark(kFloatKeyRemark);
    // `kvctl get --json` prints the key in both forms.
    JsonField* text = object_.find({"key"});
    if (text != nullptr && !text->used && json_content(text->json) == entry_.key) text->used = true;
    return {};
  }

  // etcd leaves an empty value out, and Consul's HTTP API writes null for it.
  Status take_exported_value() {
    for (const char* name :
         {"create_revision", "mod_revision", "version", "CreateIndex", "ModifyIndex", "LockIndex"})
      object_.use({name});
    for (const char* name : {"flags", "lease"}) {
      if (JsonField* field = object_.find({name})) field->used = field->json == "0";
    }
    const JsonField* value = object_.use({"value"});
    if (value == nullptr && options_.format == FileFormat::kConsul) return missing("value", "");
    if (value == nullptr || value->json == "null") return set_value(std::string());
    return set_value(decoded_field(value->json, "the value of a Consul or etcd export"));
  }

  Status set_value(Result<std::string> bytes) {
    if (!bytes.ok()) return bytes.status();
    entry_.values.push_back(*std::move(bytes));
    return {};
  }

  Status take_value(const JsonField& value) {
    has_null_ = value.json == "null";
    return set_value(field_bytes(value));
  }

  Status take_values() {
    if (!options_.value_field.empty()) {
      const JsonField* value = object_.use({options_.value_field});
      if (value == nullptr) return missing("the field " + display_key(options_.value_field), "");
      return take_value(*value);
    }
    const JsonField* value = object_.use({"value_b64", "siblings_b64", "value"});
    if (value == nullptr) return take_hash_or_set();
    if (JsonField* type = object_.find({"type"})) type->used = type->json == R"("string")";
    if (lower_case(value->name) == "siblings_b64") {
      Result<std::vector<std::string>> values = decoded_list(*value, "value");
      if (!values.ok()) return values.status();
      entry_.values = *std::move(values);
      return {};
    }
    const JsonField* siblings = object_.find({"siblings_b64"});
    if (siblings != nullptr && siblings->name == "siblings_b64")
      return invalid_argument("needs exactly one of value_b64 and siblings_b64");
    return take_value(*value);
  }

  Status take_hash_or_set() {
    const JsonField* type = object_.use({"type"});
    const std::string name = type == nullptr ? "" : lower_case(json_content(type->json));
    const JsonField* fields = object_.use({"fields_b64"});
    const JsonField* members = object_.use({"members_b64"});
    if (name != "hash" && fields != nullptr) return invalid_argument("fields_b64 needs the type hash");
    if (name != "set" && members != nullptr) return invalid_argument("members_b64 needs the type set");
    entry_.values = {""};
    // A dump has this form, and release 0.7.0 doesn't mark the hashes and sets that never expire.
    entry_.skips_bucket_ttl = fields != nullptr || members != nullptr;
    if (name == "hash") return take_hash(fields != nullptr ? fields : object_.use({"fields"}));
    if (name == "set") return take_set(members != nullptr ? members : object_.use({"members"}));
    if (object_.find({"gone"}) != nullptr)
      return invalid_argument("is a deletion from an incremental backup, which only kvctl restore applies");
    std::string advice = "; give --value-field or --whole-line";
    if (object_.find({"fields"}) != nullptr) advice += R"(, or add "type": "hash")";
    if (object_.find({"members"}) != nullptr) advice += R"(, or add "type": "set")";
    return missing("value, value_b64 or siblings_b64", advice);
  }

  Status take_hash(const JsonField* fields) {
    const Result<JsonObject> hash = JsonObject::parse(fields == nullptr ? "{}" : fields->json);
    if (hash.status().code() == StatusCode::kTooLarge) return hash.status();
    if (fields == nullptr || !hash.ok() || hash->fields().empty())
      return invalid_argument("a hash needs fields_b64 or fields, an object with at least one field");
    const bool is_plain = !holds_base64(*fields);
    std::map<std::string, std::string> sorted;
    for (const JsonField& field : hash->fields()) {
      std::optional<std::string> name = is_plain ? field.name : from_base64_in_file(field.name);
      if (!name) return invalid_argument("a name in fields_b64 isn't base64");
      Result<std::string> value =
          is_plain ? json_content(field.json) : decoded_field(field.json, "a value in fields_b64");
      if (!value.ok()) return value.status();
      if (field.json == "null") has_null_ = true;
      sorted[*std::move(name)] = *std::move(value);
    }
    entry_.type = ValueType::kHash;
    for (auto& [name, value] : sorted) entry_.entries.push_back({name, std::move(value)});
    return {};
  }

  Status take_set(const JsonField* members) {
    if (members == nullptr)
      return invalid_argument("a set needs members_b64 or members, a list with at least one member");
    Result<std::vector<std::string>> names = decoded_list(*members, "member");
    if (!names.ok()) return names.status();
    std::sort(names->begin(), names->end());
    names->erase(std::unique(names->begin(), names->end()), names->end());
    entry_.type = ValueType::kSet;
    for (std::string& name : *names) entry_.entries.push_back({std::move(name)});
    return {};
  }

  const JsonField* use_unless_ignored(std::string_view name) {
    return is_ignored_field(name, options_) ? nullptr : object_.use({name});
  }

  Status take_expiry() {
    const JsonField* field = use_unless_ignored("expires_at_ms");
    if (field == nullptr || field->json == "null") return {};
    Result<std::vector<uint64_t>> times = expiry_times(field->json, entry_.values.size());
    if (!times.ok()) return times.status();
    entry_.skips_bucket_ttl = std::count(times->begin(), times->end(), 0) > 0;
    if (std::any_of(times->begin(), times->end(), [](uint64_t time) { return time != 0; }))
      entry_.expires_at_ms = *std::move(times);
    return {};
  }

  Status take_ttl() {
    const JsonField* field = use_unless_ignored("ttl");
    if (field == nullptr || field->json == "null") return {};
    if (!entry_.expires_at_ms.empty()) {
      remark("the field 'ttl' is ignored beside expires_at_ms");
      return {};
    }
    const std::string text = json_content(field->json);
    const Result<std::chrono::milliseconds> ttl = parse_row_ttl(text);
    if (!ttl.ok()) return ttl.status();
    if (text.find_first_not_of("0123456789.") == std::string::npos)
      remark("a 'ttl' without a unit is taken as seconds");
    entry_.ttl = *ttl;
    return {};
  }

  Status check_unused_fields() const {
    if (entry_.ttl || !entry_.expires_at_ms.empty()) return {};
    for (const JsonField& field : object_.fields()) {
      if (field.used || !names_an_expiry(field.name) || is_ignored_field(field.name, options_)) continue;
      if (Status status = check_unread_expiry(field.name, json_content(field.json)); !status.ok())
        return status;
    }
    return {};
  }

  void take_bucket() {
    const JsonField* field = object_.find({"bucket"});
    if (field == nullptr || field->used || field->json == "null" || is_ignored_field(field->name, options_))
      return;
    entry_.bucket = json_content(field->json);
  }

  // An import may be larger than an update can make a key. Beyond the import's limits, the row is refused.
  void remark_on_size() {
    const size_t count = entry_.entries.size();
    const uint64_t bytes = entries_bytes(entry_);
    if (count < kValueEntriesMax && bytes < kValueEntriesBytesMax) return;
    if (count > kImportEntriesMax || bytes > kImportEntriesBytesMax) return;
    remark("a hash or set is too large to grow, because updates stop at " + std::to_string(kValueEntriesMax) +
           " entries or " + human_bytes(kValueEntriesBytesMax) + "; split it over several keys");
  }

  void remark_on_unused_fields() {
    for (const JsonField& field : object_.fields()) {
      if (field.used || is_ignored_field(field.name, options_)) continue;
      const std::string name = lower_case(field.name);
      // With --value-field, the user has chosen among the fields.
      if (!options_.value_field.empty() && name != "bucket") continue;
      std::string text = "the field " + display_key(field.name) + " is ignored";
      if (name == "bucket") text += "; all keys go into the bucket of --bucket, or the default bucket";
      if (name == "flags" && options_.format != FileFormat::kConsul)
        text += "; if the values are Consul's base64, --format consul decodes them";
      remark(text);
    }
  }

  JsonObject object_;
  const FileRow& row_;
  const ReadOptions& options_;
  Remarks& remarks_;
  LoadEntry entry_;
  bool has_null_ = false;
};

}  // namespace

std::optional<std::string> from_base64_in_file(std::string_view text) {
  if (std::optional<std::string> bytes = from_base64(text)) return bytes;
  std::string digits(without_blanks(text));
  std::erase_if(digits, [](char digit) { return digit == '\n' || digit == '\r'; });
  std::optional<std::string> bytes = from_any_base64(digits);
  if (!bytes || digits.size() % 4 == 0) return bytes;
  // An encoder pads fully or not at all, and leaves the spare bits of the last digit zero. Most plain words
  // and cut-off texts don't.
  return url_safe_base64(*bytes).back() == digits.back() ? bytes : std::nullopt;
}

Result<LoadEntry> parse_json_entry(const FileRow& row, const ReadOptions& options, Remarks& remarks) {
  Result<JsonObject> object = JsonObject::parse(row.text);
  if (!object.ok()) return object.status();
  return EntryParser(*std::move(object), row, options, remarks).parse();
}

}  // namespace ringkv::tools
