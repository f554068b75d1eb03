#include "ringkv/json.h"

#include <array>
#include <ctime>

#include "base/requests/revision_context.h"
#include "client/api/json/json_document.h"
#include "client/api/json/json_entries.h"
#include "ringkv/text.h"
#include "ringkv/token.h"
#include "ringkv/whole_keys.h"

namespace ringkv {
namespace {

Json key_document(std::string_view key) {
  Json json;
  json["key_b64"] = base64(key);
  if (is_utf8(key)) json["key"] = key;
  return json;
}

// Revision 0 is shown too, so the context must tell whether the bucket is consistent.
void add_revision(uint64_t revision, const Context& context, Json& json) {
  if (revision != 0 || revision_in(context.bytes())) json["revision"] = revision;
}

std::string bytes_field_json(const std::string& name, const std::string& bytes, bool plain) {
  if (plain && is_utf8(bytes)) return '"' + name + "\":" + Json(bytes).dump();
  return '"' + name + R"(_b64":")" + base64(bytes) + '"';
}

std::string expiry_field_json(const std::vector<Sibling>& siblings) {
  if (std::all_of(siblings.begin(), siblings.end(),
                  [](const Sibling& one) { return one.expires_at_ms == 0; }))
    return "";
  std::string times;
  for (const Sibling& sibling : siblings)
    times += (times.empty() ? "" : ",") + std::to_string(sibling.expires_at_ms);
  return R"(,"expires_at_ms":)" + (siblings.size() == 1 ? times : '[' + times + ']');
}

Json versions_json(const std::vector<VersionInfo>& versions) {
  Json list = Json::array();
  for (const VersionInfo& version : versions) {
    Json json = {{"value_b64", base64(version.value)},
                 {"dot", version.dot},
                 {"tombstone", version.tombstone},
                 {"time", utc_text(version.time_us / 1000)}};
    if (version.expires_at_ms) json["expires_at"] = utc_text(*version.expires_at_ms);
    json["source"] = version.source;
    if (!version.type.empty()) {
      json["type"] = version.type;
      json["state"] = version.state;
    }
    list.push_back(std::move(json));
  }
  return list;
}

std::string_view kind_text(Acknowledgement::Kind kind) {
  switch (kind) {
    case Acknowledgement::Kind::kSynced:
      return "synced";
    case Acknowledgement::Kind::kBuffered:
      return "buffered";
    case Acknowledgement::Kind::kHint:
      return "hint";
  }
  return "";
}

// `fields` are more fields for the object, each with a comma in front.
std::string with_fields(std::string object, const std::string& fields) {
  object.insert(object.size() - 1, fields);
  return object;
}

std::string result_fault_json(const OperationResult& result) {
  return result.fault == OperationFault::kNone ? "null" : one_line(message_of(result.fault));
}

std::string result_value_json(const OperationResult& result) {
  if (!result.value) return "null";
  const Value& value = *result.value;
  std::string fields = value.type == ValueType::kString ? R"(,"value_b64":")" + base64(value.bytes) + '"'
                                                        : type_fields_json(value.type, value.entries);
  if (value.expires_at_ms != 0) fields += R"(,"expires_at":")" + utc_text(value.expires_at_ms) + '"';
  fields.front() = '{';
  return fields + '}';
}

// A field with one element for each result, or nothing if all of them would be null.
template <class Element>
std::string results_field(const std::string& name, const UpdateResult& update, const Element& element_of) {
  std::string field = ",\"" + name + "\":[";
  bool all_null = true;
  for (const OperationResult& result : update.results) {
    const std::string element = element_of(result);
    all_null = all_null && element == "null";
    field += element + ',';
  }
  field.back() = ']';
  return all_null ? "" : field;
}

}  // namespace

std::string to_json(const NamedKey& key, const GetResult& result) {
  Json json = key_document(key.key);
  json["token"] = hex(result.group_token ? *result.group_token : token_of_key(key.key, key.bucket));
  json["values"] = Json::array();
  for (const std::string& value : result.values) json["values"].push_back(base64(value));
  json["context"] = base64(result.context.bytes());
  json["epoch"] = result.epoch;
  add_revision(result.revision, result.context, json);
  if (result.expires_at_ms != 0) json["expires_at"] = utc_text(result.expires_at_ms);
  if (result.unconfirmed) json["unconfirmed"] = true;
  return with_fields(one_line(json), type_fields_json(result.type, result.entries));
}

std::string to_json(const NamedKey& key, const WatchResult& result) {
  const std::string fields =
      R"(,"changed":)" + one_line(Json(result.changed)) + R"(,"after":)" + one_line(Json(result.after));
  return with_fields(to_json(key, result.state), fields);
}

std::string to_json(const NamedKey& key, bool exists) {
  Json json = key_document(key.key);
  json["exists"] = exists;
  return one_line(json);
}

std::string to_json(const NamedKey& key, const Explanation& explanation) {
  Json json = key_document(key.key);
  json["token"] = hex(explanation.token);
  json["partition"] = explanation.partition;
  json["epoch"] = explanation.epoch;
  json["replicas"] = Json::array();
  for (const ReplicaInfo& replica : explanation.replicas) {
    Json entry = {{"node", replica.node},
                  {"rack", replica.rack},
                  {"alive", replica.alive},
                  {"versions", versions_json(replica.versions)}};
    if (!replica.site.empty()) entry["site"] = replica.site;
    if (!replica.hint_for.empty()) entry["hint_for"] = replica.hint_for;
    if (!replica.whole) entry["whole"] = false;
    if (!replica.blocked_by.empty()) entry["blocked_by"] = replica.blocked_by;
    json["replicas"].push_back(std::move(entry));
  }
  json["would_answer"] = explanation.would_answer;
  return one_line(json);
}

std::string to_json(const NamedKey& key, const LocalRecord& record) {
  Json json = key_document(key.key);
  json["found"] = record.found;
  json["versions"] = versions_json(record.versions);
  json["context"] = base64(record.context.bytes());
  return one_line(json);
}

std::string to_json(const PutReceipt& receipt) {
  Json json = {
      {"epoch", receipt.epoch}, {"context", base64(receipt.context.bytes())}, {"acks", Json::array()}};
  for (const Acknowledgement& ack : receipt.acks) {
    Json entry = {{"node", ack.node}, {"durability", kind_text(ack.kind)}};
    if (!ack.hint_for.empty()) entry["hint_for"] = ack.hint_for;
    json["acks"].push_back(std::move(entry));
  }
  json["operation_id"] = receipt.operation_id;
  add_revision(receipt.revision, receipt.context, json);
  return one_line(json);
}

// The numbers are strings, because many readers of JSON would round them to 53 bits.
std::string to_json(const UpdateResult& result) {
  Json json = {{"results", Json::array()}, {"written", result.written}};
  for (const OperationResult& one : result.results) json["results"].push_back(std::to_string(one.number));
  const std::string receipt = to_json(result.receipt);
  return with_fields(one_line(json), results_field("faults", result, result_fault_json) +
                                         results_field("values", result, result_value_json) + ',' +
                                         receipt.substr(1, receipt.size() - 2));
}

std::string key_json(std::string_view key) { return one_line(key_document(key)); }

std::string cursor_json(std::string_view cursor) {
  Json json;
  json["after"] = cursor.empty() ? Json(nullptr) : Json(base64(cursor));
  return one_line(json);
}

std::string to_json(const HotKeysOfAll& hot) {
  Json keys = Json::array();
  for (const HotKeysOfAll::Entry& entry : hot.keys) {
    Json& json = keys.emplace_back(key_document(entry.key.key));
    json.update({{"truncated", entry.key.truncated},
                 {"bucket", entry.key.bucket},
                 {"share", entry.share},
                 {"gets", entry.key.gets},
                 {"writes", entry.key.writes},
                 {"owners", entry.key.owners},
                 {"remedy", entry.remedy},
                 {"advice", entry.advice}});
  }
  return one_line(
      {{"keys", keys}, {"requests", hot.requests}, {"seconds", hot.seconds}, {"unknown", hot.unknown}});
}

std::string entry_json(const ScanEntry& entry) {
  std::string line = R"({"key_b64":")" + base64(entry.key);
  // Without value_b64, an older kvctl refuses the line instead of loading it as a string.
  if (entry.type != ValueType::kString) return line + '"' + type_fields_json(entry.type, entry.entries) + '}';
  if (entry.values.size() == 1) return line + R"(","value_b64":")" + base64(entry.values.front()) + "\"}";
  line += R"(","siblings_b64":[)";
  for (size_t i = 0; i < entry.values.size(); ++i)
    line += (i == 0 ? "\"" : ",\"") + base64(entry.values[i]) + "\"";
  return line + "]}";
}

std::string dump_line(const WholeKey& whole, bool plain) {
  std::string line = '{' + bytes_field_json("key", whole.key, plain);
  if (whole.type != ValueType::kString) {
    // Without value_b64, an older kvctl refuses the line instead of loading it as a string.
    line += type_fields_json(whole.type, whole.entries);
  } else if (whole.siblings.size() == 1) {
    line += ',' + bytes_field_json("value", whole.siblings.front().value, plain);
  } else {
    line += R"(,"siblings_b64":[)";
    for (size_t i = 0; i < whole.siblings.size(); ++i)
      line += (i == 0 ? "\"" : ",\"") + base64(whole.siblings[i].value) + '"';
    line += ']';
  }
  line += expiry_field_json(whole.siblings);
  line += '}';
  return line;
}

std::string utc_text(uint64_t unix_ms) {
  const auto seconds = static_cast<std::time_t>(unix_ms / 1000);
  std::tm utc{};
  std::array<char, 64> text{};
  if (::gmtime_r(&seconds, &utc) == nullptr) return "";
  const size_t length = std::strftime(text.data(), text.size(), "%Y-%m-%dT%H:%M:%S", &utc);
  std::snprintf(text.data() + length, text.size() - length, ".%03uZ", static_cast<unsigned>(unix_ms % 1000));
  return text.data();
}

}  // namespace ringkv
