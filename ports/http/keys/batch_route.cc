#include "ports/http/keys/batch_route.h"

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "client/api/json/json_fields.h"
#include "ports/http/keys/batch_run.h"

namespace ringkv {
namespace {

void read_batch_write(JsonFields& fields, ClientPut& put) {
  if (put.is_delete()) {
    fields.refuse_any({"value", "value_b64", "ttl"}, "a delete");
  } else if (std::optional<std::string> value = fields.bytes("value")) {
    put.change = PutValue{*std::move(value)};
  } else {
    fields.require("value");
  }
  if (const auto ttl = fields.duration("ttl")) {
    if (ttl->count() == 0) fields.refuse("ttl", "must be at least 1ms");
    put.ttl_ms = ttl->count();
  }
  put.if_revision = fields.revision("if_revision");
  if (const std::optional<std::string> text = fields.text("context")) {
    const Result<std::string> context = context_from_text(*text);
    if (!context.ok()) fields.refuse("context", cat("is wrong: ", context.status().message()));
    put.context = context.ok() ? *context : "";
  }
}

// `get` and `put` hold what the parameters say.
Result<HttpBatchRun::Operation> batch_operation_from(const nlohmann::json& object, size_t index,
                                                     ClientGet get, ClientPut put) {
  static const auto& kKnown = *new std::vector<std::string>{"op",        "key",     "key_b64", "value",
                                                            "value_b64", "context", "ttl",     "if_revision"};
  JsonFields fields(object, "ops[" + std::to_string(index) + "]", kKnown);
  fields.require("op");
  const std::string op = fields.text("op").value_or("");
  std::optional<std::string> key = fields.bytes("key");
  if (!key) fields.require("key");
  if (op == "delete") put.change = Delete();
  if (op == "get") {
    fields.refuse_any({"value", "value_b64", "context", "ttl", "if_revision"}, "a get");
  } else if (op == "put" || op == "delete") {
    read_batch_write(fields, put);
  } else {
    fields.refuse("op", cat("must be get, put or delete, not ", display_key(op)));
  }
  if (!fields.status().ok()) return fields.status();
  (op == "get" ? get.key : put.key) = *std::move(key);
  return op == "get" ? HttpBatchRun::Operation(std::move(get)) : HttpBatchRun::Operation(std::move(put));
}

Status check_batch_headers(const HttpRequest& request) {
  if (request.header("ringkv-context") != nullptr)
    return invalid_argument("a batch takes no Ringkv-Context: give each write its own field context");
  if (request.header("ringkv-operation-id") != nullptr)
    return invalid_argument(
        "a batch takes no Ringkv-Operation-Id: repeat each write by itself, with PUT or DELETE");
  for (const char* name : {"If-Match", "If-None-Match"}) {
    if (request.header(lower_case(name)) != nullptr)
      return invalid_argument(cat("a batch takes no ", name, ": give each write its own field if_revision"));
  }
  return check_unsupported_headers(request);
}

// If one operation is malformed, none runs.
Result<std::vector<HttpBatchRun::Operation>> batch_operations_of(HttpCall& call) {
  const ClientGet get = read_settings_of(call.parameters);
  const ClientPut put = write_settings_of(call.parameters);
  if (!call.parameters.status().ok()) return call.parameters.status();
  if (Status status = check_batch_headers(call.request); !status.ok()) return status;
  const Result<nlohmann::json> body = parse_json_body(std::exchange(call.request.body, {}));
  if (!body.ok()) return body.status();
  if (Status status = check_names_no_bucket(*body); !status.ok()) return status;
  JsonFields fields(*body, "the body", {"ops"});
  fields.require("ops");
  const nlohmann::json* list = fields.list("ops");
  if (!fields.status().ok()) return fields.status();
  if (list->size() > kBatchOperationsMax)
    return too_large(
        cat("a batch has at most ", kBatchOperationsMax, " operations, and this one has ", list->size()));
  std::vector<HttpBatchRun::Operation> operations;
  for (const nlohmann::json& object : *list) {
    Result<HttpBatchRun::Operation> operation = batch_operation_from(object, operations.size(), get, put);
    if (!operation.ok()) return operation.status();
    operations.push_back(*std::move(operation));
  }
  return operations;
}

}  // namespace

void add_batch_route(HttpRoutes& routes, const std::shared_ptr<KeyOperations>& operations, const Clock& clock,
                     DoorBudget& budget, Turns& turns) {
  const auto handle = [operations, &clock, &budget, &turns](const HttpCallPtr& call) {
    const Duration timeout = call->timeout();
    Result<std::vector<HttpBatchRun::Operation>> batch = batch_operations_of(*call);
    if (call->failed(batch.status())) return;
    std::make_shared<HttpBatchRun>(call, operations, clock, budget, turns, *std::move(batch), timeout)->run();
  };
  // The node checks the role of each write.
  routes.add({.method = "POST",
              .path = "/v1/batch",
              .role = Role::kRead,
              .parameters = {"r", "w", "durability", "primary", "bucket", "scope", "timeout"},
              .body = HttpRoute::Body::kJson,
              .body_bytes_max = kBatchBytesMax,
              .handle = handle});
}

}  // namespace ringkv
