#include "node/doors/http/update_route.h"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/requests/update_codec.h"
#include "base/text.h"
#include "node/doors/http/json_fields.h"

namespace ringkv {
namespace {

constexpr size_t kHttpUpdateOperationsMax = 1'000;
// A hash holds at most 1 MiB. JSON may spell each of its bytes with six.
constexpr size_t kHttpUpdateBytesMax = size_t{8} << 20;

std::string required_bytes(JsonFields& fields, const std::string& name) {
  std::optional<std::string> bytes = fields.bytes(name);
  if (!bytes) fields.require(name);
  return std::move(bytes).value_or("");
}

// A number or a decimal string. The parser reads a number that is too large as a floating-point one.
int64_t amount_of(JsonFields& fields) {
  const nlohmann::json* by = fields.find("by");
  if (by == nullptr) return 1;
  const std::string text = by->is_string() ? by->get<std::string>() : by->dump();
  int64_t amount = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), amount);
  if (error != std::errc() || end != text.data() + text.size())
    fields.refuse("by", "must be a whole number that fits into 64 bits, or a string that holds one");
  return amount;
}

Operation read_incr(JsonFields& fields) {
  const int64_t amount = amount_of(fields);
  std::optional<std::string> field = fields.bytes("field");
  return field ? Operation::hash_increment(*std::move(field), amount) : Operation::increment(amount);
}

Operation read_hset(JsonFields& fields) {
  std::string field = required_bytes(fields, "field");
  return Operation::hash_set(std::move(field), required_bytes(fields, "value"));
}

Operation read_hdel(JsonFields& fields) { return Operation::hash_delete(required_bytes(fields, "field")); }
Operation read_sadd(JsonFields& fields) { return Operation::set_add(required_bytes(fields, "member")); }
Operation read_srem(JsonFields& fields) { return Operation::set_remove(required_bytes(fields, "member")); }

Operation read_append(JsonFields& fields) { return Operation::append(required_bytes(fields, "value")); }

// Reads ttl, expires_at_ms or keep_ttl. A ttl of zero means never.
Expiry expiry_of(JsonFields& fields) {
  const std::optional<std::chrono::milliseconds> ttl = fields.duration("ttl");
  const std::optional<uint64_t> at_ms =
      fields.number("expires_at_ms", 1, std::numeric_limits<int64_t>::max());
  const bool keeps = fields.flag("keep_ttl");
  if (ttl && at_ms) fields.refuse("expires_at_ms", "can't be combined with ttl");
  if (keeps && (ttl || at_ms)) fields.refuse("keep_ttl", "can't be combined with ttl or expires_at_ms");
  if (at_ms) return {Expiry::Kind::kAt, static_cast<int64_t>(*at_ms)};
  if (ttl) return {ttl->count() == 0 ? Expiry::Kind::kNever : Expiry::Kind::kAfter, ttl->count()};
  return {keeps ? Expiry::Kind::kKeep : Expiry::Kind::kDefault};
}

Operation read_set(JsonFields& fields) {
  std::string value = required_bytes(fields, "value");
  return Operation::set(std::move(value), expiry_of(fields));
}

Operation read_expire(JsonFields& fields) {
  const Expiry expiry = expiry_of(fields);
  if (expiry.kind == Expiry::Kind::kDefault) fields.refuse("ttl", "is missing: give ttl or expires_at_ms");
  if (expiry.kind == Expiry::Kind::kNever) fields.refuse("ttl", "must be at least 1ms");
  return {.kind = Operation::Kind::kExpire, .expiry = expiry};
}

void read_flags(JsonFields& fields, Operation& operation) {
  operation.if_absent = fields.flag("if_absent");
  operation.if_present = fields.flag("if_present");
  operation.if_later = fields.flag("if_later");
  operation.if_earlier = fields.flag("if_earlier");
  operation.get = fields.flag("get");
  if (operation.if_absent && operation.if_present)
    fields.refuse("if_present", "can't be combined with if_absent");
}

struct HttpUpdateOp {
  std::string name;
  std::vector<std::string> fields;
  Operation (*read)(JsonFields&);
};

const std::vector<HttpUpdateOp>& http_update_ops() {
  static const std::vector<HttpUpdateOp> kOps = {
      {"incr", {"by", "field", "field_b64"}, read_incr},
      {"hset", {"field", "field_b64", "value", "value_b64", "if_absent"}, read_hset},
      {"hdel", {"field", "field_b64"}, read_hdel},
      {"sadd", {"member", "member_b64"}, read_sadd},
      {"srem", {"member", "member_b64"}, read_srem},
      {"set",
       {"value", "value_b64", "ttl", "expires_at_ms", "keep_ttl", "if_absent", "if_present", "get"},
       read_set},
      {"append", {"value", "value_b64"}, read_append},
      {"delete", {"get"}, [](JsonFields&) { return Operation::remove(); }},
      {"read", {}, [](JsonFields&) { return Operation::read(); }},
      {"persist", {"get"}, [](JsonFields&) { return Operation::persist(); }},
      {"expire",
       {"ttl", "expires_at_ms", "if_absent", "if_present", "if_later", "if_earlier", "get"},
       read_expire}};
  return kOps;
}

Result<Operation> update_operation_from(const nlohmann::json& object, size_t index) {
  static const std::vector<std::string> kKnown = {
      "op",         "by",  "field",         "field_b64", "value",     "value_b64",  "member",
      "member_b64", "ttl", "expires_at_ms", "keep_ttl",  "if_absent", "if_present", "if_later",
      "if_earlier", "get"};
  const std::vector<HttpUpdateOp>& ops = http_update_ops();
  JsonFields fields(object, cat("ops[", index, "]"), kKnown);
  fields.require("op");
  const std::string name = fields.text("op").value_or("");
  const auto op = std::find_if(ops.begin(), ops.end(), [&](const auto& one) { return one.name == name; });
  if (op == ops.end()) {
    std::string names;
    for (const HttpUpdateOp& one : ops) names += cat(one.name, ", ");
    fields.refuse("op", cat("must be one of ", names, "not ", display_key(name)));
    return fields.status();
  }
  for (const std::string& field : kKnown) {
    const bool applies = field == "op" || std::count(op->fields.begin(), op->fields.end(), field) > 0;
    if (!applies && fields.find(field) != nullptr) fields.refuse(field, cat("doesn't apply to ", name));
  }
  Operation operation = op->read(fields);
  read_flags(fields, operation);
  if (!fields.status().ok()) return fields.status();
  return operation;
}

struct HttpUpdateBody {
  std::string key;
  Update update;
  std::optional<uint64_t> if_revision = {};
};

Result<HttpUpdateBody> update_body_from(std::string_view text) {
  const Result<nlohmann::json> json = parse_json_body(text);
  if (!json.ok()) return json.status();
  if (Status status = check_names_no_bucket(*json); !status.ok()) return status;
  JsonFields fields(*json, "the body", {"key", "key_b64", "ops", "keep_going", "if_revision"});
  HttpUpdateBody body{.key = required_bytes(fields, "key"), .update = {}};
  body.update.keep_going = fields.flag("keep_going");
  body.if_revision = fields.revision("if_revision");
  fields.require("ops");
  const nlohmann::json* list = fields.list("ops");
  if (list != nullptr && list->empty()) fields.refuse("ops", "is empty");
  if (list == nullptr || !fields.status().ok()) return fields.status();
  if (list->size() > kHttpUpdateOperationsMax)
    return too_large(cat("an update has at most ", kHttpUpdateOperationsMax, " operations, and this one has ",
                         list->size()));
  for (const nlohmann::json& object : *list) {
    Result<Operation> operation = update_operation_from(object, body.update.operations.size());
    if (!operation.ok()) return operation.status();
    body.update.operations.push_back(*std::move(operation));
  }
  return body;
}

Status read_update_headers(const HttpRequest& request, ClientPut& put) {
  if (request.header("ringkv-context") != nullptr)
    return invalid_argument(
        "an update takes no Ringkv-Context, because it merges with concurrent updates; in a consistent "
        "bucket, send If-Match");
  return read_shared_write_headers(request, put);
}

void handle_update(KeyOperations& operations, const HttpCallPtr& call) {
  ClientPut put = write_settings_of(call->parameters);
  const Duration timeout = call->timeout();
  if (call->failed(call->parameters.status()) || call->failed(read_update_headers(call->request, put)))
    return;
  Result<HttpUpdateBody> body = update_body_from(std::exchange(call->request.body, {}));
  if (call->failed(body.status())) return;
  if (put.if_revision && body->if_revision && put.if_revision != body->if_revision)
    return call->fail(invalid_argument("the body's if_revision differs from the condition in the headers"));
  if (body->if_revision) put.if_revision = body->if_revision;
  put.key = std::move(body->key);
  operations.update(*call, std::move(put), body->update, timeout,
                    [call](const HttpResponse& response) { call->respond(response); });
}

}  // namespace

void add_update_route(HttpRoutes& routes, const std::shared_ptr<KeyOperations>& operations) {
  routes.add({.method = "POST",
              .path = "/v1/update",
              .role = Role::kWrite,
              .parameters = {"w", "durability", "primary", "bucket", "scope", "timeout"},
              .body = HttpRoute::Body::kJson,
              .body_bytes_max = kHttpUpdateBytesMax,
              .handle = [operations](const HttpCallPtr& call) { handle_update(*operations, call); }});
}

}  // namespace ringkv
