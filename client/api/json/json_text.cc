#include "ringkv/json.h"

#include <algorithm>
#include <array>
#include <ctime>

#include "base/requests/revision_context.h"
#include "client/api/json/json_document.h"
#include "client/api/json/json_entries.h"
#include "ringkv/text.h"
#include "ringkv/token.h"
#include "ringkv/whole_keys.h"
#include "util/utf8.h"

namespace ringkv {
namespace {

Json key_document(std::string_view key) {
  Json json;
  json["key_b64"] = base64(key);
  if (is_utf8(key)) json["key"] = key;
  return json;
}

// Revision 0 is shown too, so the context must tell whether the bucket is consistent.
void write_revision(JsonWriter& out, uint64_t revision, const Context& context) {
  if (revision != 0 || revision_in(context.bytes())) out.field("revision").number(revision);
}

void write_bytes_field(JsonWriter& out, const std::string& name, const std::string& bytes, bool plain) {
  if (plain && is_utf8(bytes)) return out.field(name).text(bytes);
  out.field(name + "_b64").base64_text(bytes);
}

void write_base64_array(JsonWriter& out, const std::vector<std::string>& values) {
  out.begin_array();
  for (const std::string& value : values) out.base64_text(value);
  out.end_array();
}

void write_expiry_field(JsonWriter& out, const std::vector<Sibling>& siblings) {
  if (std::all_of(siblings.begin(), siblings.end(),
                  [](const Sibling& one) { return one.expires_at_ms == 0; }))
    return;
  out.field("expires_at_ms");
  if (siblings.size() == 1) return out.number(siblings.front().expires_at_ms);
  out.begin_array();
  for (const Sibling& sibling : siblings) out.number(sibling.expires_at_ms);
  out.end_array();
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

void write_result_faults(JsonWriter& out, const std::vector<OperationResult>& results) {
  const auto has_fault = [](const OperationResult& one) { return one.fault != OperationFault::kNone; };
  if (std::none_of(results.begin(), results.end(), has_fault)) return;
  out.field("faults").begin_array();
  for (const OperationResult& one : results) has_fault(one) ? out.text(message_of(one.fault)) : out.null();
  out.end_array();
}

void write_result_value(JsonWriter& out, const Value& value) {
  out.begin_object();
  if (value.type == ValueType::kString) out.field("value_b64").base64_text(value.bytes);
  write_type_fields(out, value.type, value.entries);
  if (value.expires_at_ms != 0) out.field("expires_at").text(utc_text(value.expires_at_ms));
  out.end_object();
}

void write_result_values(JsonWriter& out, const std::vector<OperationResult>& results) {
  if (std::none_of(results.begin(), results.end(),
                   [](const OperationResult& one) { return one.value.has_value(); }))
    return;
  out.field("values").begin_array();
  for (const OperationResult& one : results) one.value ? write_result_value(out, *one.value) : out.null();
  out.end_array();
}

// The numbers are strings, because many readers of JSON would round them to 53 bits.
void write_update_fields(JsonWriter& out, const std::vector<OperationResult>& results, bool written) {
  out.field("results").begin_array();
  for (const OperationResult& one : results) out.text(std::to_string(one.number));
  out.end_array();
  out.field("written").boolean(written);
  write_result_faults(out, results);
  write_result_values(out, results);
}

void write_state_fields(JsonWriter& out, const GetResult& result) {
  write_base64_array(out.field("values"), result.values);
  out.field("context").base64_text(result.context.bytes());
  out.field("epoch").number(result.epoch);
  write_revision(out, result.revision, result.context);
  if (result.expires_at_ms != 0) out.field("expires_at").text(utc_text(result.expires_at_ms));
  if (result.unconfirmed) out.field("unconfirmed").boolean(true);
  write_type_fields(out, result.type, result.entries);
}

void write_get_fields(JsonWriter& out, const NamedKey& key, const GetResult& result) {
  write_key_fields(out, key.key);
  out.field("token").text(hex(result.group_token ? *result.group_token : token_of_key(key.key, key.bucket)));
  write_state_fields(out, result);
}

void write_receipt_fields(JsonWriter& out, const PutReceipt& receipt) {
  out.field("epoch").number(receipt.epoch);
  out.field("context").base64_text(receipt.context.bytes());
  out.field("acks").begin_array();
  for (const Acknowledgement& ack : receipt.acks) {
    out.begin_object();
    out.field("node").text(ack.node);
    out.field("durability").text(kind_text(ack.kind));
    if (!ack.hint_for.empty()) out.field("hint_for").text(ack.hint_for);
    out.end_object();
  }
  out.end_array();
  out.field("operation_id").text(receipt.operation_id);
  write_revision(out, receipt.revision, receipt.context);
}

void write_entry_fields(JsonWriter& out, std::string_view key, const EntryResult& result) {
  if (result.kind == AtomicEntry::Kind::kGet) {
    // The token is left out, because the reply doesn't have that of an ordered bucket's group.
    write_key_fields(out, key);
    return write_state_fields(out, result.state);
  }
  out.field("revision").number(result.revision);
  if (result.kind == AtomicEntry::Kind::kUpdate) write_update_fields(out, result.results, result.written);
}

}  // namespace

std::string to_json(const NamedKey& key, const GetResult& result) {
  return written_object([&](JsonWriter& out) { write_get_fields(out, key, result); });
}

std::string to_json(const NamedKey& key, const WatchResult& result) {
  return written_object([&](JsonWriter& out) {
    write_get_fields(out, key, result.state);
    out.field("changed").boolean(result.changed);
    out.field("after").text(result.after);
  });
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
  return written_object([&](JsonWriter& out) { write_receipt_fields(out, receipt); });
}

std::string to_json(const UpdateResult& result) {
  return written_object([&](JsonWriter& out) {
    write_update_fields(out, result.results, result.written);
    write_receipt_fields(out, result.receipt);
  });
}

std::string to_json(const std::vector<AtomicEntry>& entries, const AtomicResult& result) {
  return written_object([&](JsonWriter& out) {
    out.field("operation_id").text(result.operation_id);
    out.field("results").begin_array();
    for (size_t i = 0; i < std::min(entries.size(), result.results.size()); ++i) {
      out.begin_object();
      write_entry_fields(out, entries[i].key, result.results[i]);
      out.end_object();
    }
    out.end_array();
  });
}

std::string error_json(const Status& status) {
  const bool is_unknown = status.code() == StatusCode::kUnknownOutcome;
  Json error = {{"code", name_of(status.code())},
                {"message", status.message()},
                {"outcome", is_unknown ? "unknown" : "failed"}};
  if (!status.operation_id().empty()) error["operation_id"] = status.operation_id();
  if (status.reason() == StatusReason::kBucketExists) error["reason"] = "BUCKET_EXISTS";
  if (status.reason() == StatusReason::kBucketFull) error["reason"] = "BUCKET_FULL";
  if (status.reason() == StatusReason::kDropUnconfirmed) error["reason"] = "DROP_UNCONFIRMED";
  if (status.reason() == StatusReason::kOutOfBounds) error["reason"] = "OUT_OF_BOUNDS";
  if (status.reason() == StatusReason::kNoSuchIndex) error["reason"] = "NO_SUCH_INDEX";
  if (status.reason() == StatusReason::kIndexBuilding) error["reason"] = "INDEX_BUILDING";
  if (status.reason() == StatusReason::kOutcomeLost) error["reason"] = "OUTCOME_LOST";
  if (status.code() == StatusCode::kConditionFailed) error["revision"] = status.revision();
  if (const std::optional<size_t> index = status.index()) error["index"] = *index;
  return one_line({{"error", error}});
}

std::string key_json(std::string_view key) { return typed_key_json(key, ValueType::kString); }

std::string typed_key_json(std::string_view key, ValueType type) {
  return written_object([&](JsonWriter& out) {
    write_key_fields(out, key);
    write_type_fields(out, type, {});
  });
}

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
  return written_object([&](JsonWriter& out) {
    out.field("key_b64").base64_text(entry.key);
    // Without value_b64, an older kvctl refuses the line instead of loading it as a string.
    if (entry.type != ValueType::kString) return write_type_fields(out, entry.type, entry.entries);
    if (entry.values.size() == 1) return out.field("value_b64").base64_text(entry.values.front());
    write_base64_array(out.field("siblings_b64"), entry.values);
  });
}

std::string dump_line(const WholeKey& whole, bool plain) {
  return written_object([&](JsonWriter& out) {
    write_bytes_field(out, "key", whole.key, plain);
    if (whole.type != ValueType::kString) {
      write_type_fields(out, whole.type, whole.entries);
    } else if (whole.siblings.size() == 1) {
      write_bytes_field(out, "value", whole.siblings.front().value, plain);
    } else {
      out.field("siblings_b64").begin_array();
      for (const Sibling& sibling : whole.siblings) out.base64_text(sibling.value);
      out.end_array();
    }
    write_expiry_field(out, whole.siblings);
  });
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
