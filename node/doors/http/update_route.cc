#include "node/doors/http/update_route.h"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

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

Operation read_expire(JsonFields& fields) {
  fields.require("ttl");
  const std::chrono::milliseconds ttl = fields.duration("ttl").value_or(std::chrono::milliseconds(0));
  if (ttl.count() == 0) fields.refuse("ttl", "must be at least 1ms");
  return Operation::expire(ttl);
}

struct HttpUpdateOp {
  std::string name;
  std::vector<std::string> fields;
  Operation (*read)(JsonFields&);
};

Result<Operation> update_operation_from(const nlohmann::json& object, size_t index) {
  static const std::vector<std::string> kKnown = {"op",        "by",     "field",      "field_b64", "value",
                                                  "value_b64", "member", "member_b64", "ttl"};
  static const std::vector<HttpUpdateOp> kOps = {
      {"incr", {"by", "field", "field_b64"}, read_incr},
      {"hset", {"field", "field_b64", "value", "value_b64"}, read_hset},
      {"hdel", {"field", "field_b64"}, read_hdel},
      {"sadd", {"member", "member_b64"}, read_sadd},
      {"srem", {"member", "member_b64"}, read_srem},
      {"expire", {"ttl"}, read_expire}};
  JsonFields fields(object, cat("ops[", index, "]"), kKnown);
  fields.require("op");
  const std::string name = fields.text("op").value_or("");
  const auto op = std::find_if(kOps.begin(), kOps.end(), [&](const auto& one) { return one.name == name; });
  if (op == kOps.end()) {
    fields.refuse("op", cat("must be incr, hset, hdel, sadd, srem or expire, not ", display_key(name)));
    return fields.status();
  }
  for (const std::string& field : kKnown) {
    const bool applies = field == "op" || std::count(op->fields.begin(), op->fields.end(), field) > 0;
    if (!applies && fields.find(field) != nullptr) fields.refuse(field, cat("doesn't apply to ", name));
  }
  Operation operation = op->read(fields);
  if (!fields.status().ok()) return fields.status();
  return operation;
}

struct HttpUpdateBody {
  std::string key;
  std::vector<Operation> operations;
};

Result<HttpUpdateBody> update_body_from(std::string_view text) {
  const Result<nlohmann::json> json = parse_json_body(text);
  if (!json.ok()) return json.status();
  JsonFields fields(*json, "the body", {"key", "key_b64", "ops"});
  HttpUpdateBody body{.key = required_bytes(fields, "key"), .operations = {}};
  fields.require("ops");
  const nlohmann::json* list = fields.list("ops");
  if (list != nullptr && list->empty()) fields.refuse("ops", "is empty");
  if (list == nullptr || !fields.status().ok()) return fields.status();
  if (list->size() > kHttpUpdateOperationsMax)
    return too_large(cat("an update has at most ", kHttpUpdateOperationsMax, " operations, and this one has ",
                         list->size()));
  for (const nlohmann::json& object : *list) {
    Result<Operation> operation = update_operation_from(object, body.operations.size());
    if (!operation.ok()) return operation.status();
    body.operations.push_back(*std::move(operation));
  }
  return body;
}

Status read_update_headers(const HttpRequest& request, ClientPut& put) {
  if (request.header("ringkv-context") != nullptr)
    return invalid_argument("an update takes no Ringkv-Context, because it merges with concurrent updates");
  if (Status status = read_operation_id(request, put); !status.ok()) return status;
  return check_unsupported_headers(request);
}

void handle_update(KeyOperations& operations, const HttpCallPtr& call) {
  ClientPut put = write_settings_of(call->parameters);
  const Duration timeout = call->timeout();
  if (call->failed(call->parameters.status()) || call->failed(read_update_headers(call->request, put)))
    return;
  Result<HttpUpdateBody> body = update_body_from(std::exchange(call->request.body, {}));
  if (call->failed(body.status())) return;
  put.key = std::move(body->key);
  operations.update(*call, std::move(put), body->operations, timeout,
                    [call](const HttpResponse& response) { call->respond(response); });
}

}  // namespace

void add_update_route(HttpRoutes& routes, const std::shared_ptr<KeyOperations>& operations) {
  routes.add({.method = "POST",
              .path = "/v1/update",
              .role = Role::kWrite,
              .parameters = {"w", "durability", "primary", "bucket", "timeout"},
              .body = HttpRoute::Body::kJson,
              .body_bytes_max = kHttpUpdateBytesMax,
              .handle = [operations](const HttpCallPtr& call) { handle_update(*operations, call); }});
}

}  // namespace ringkv
