#include "ports/http/keys/update_route.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/requests/update_codec.h"
#include "client/api/json/json_fields.h"
#include "client/api/json/json_operations.h"

namespace ringkv {
namespace {

// A hash holds at most 1 MiB. JSON may spell each of its bytes with six.
constexpr size_t kHttpUpdateBytesMax = size_t{8} << 20;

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
  HttpUpdateBody body{.key = fields.required_bytes("key"), .update = {}};
  body.update.keep_going = fields.flag("keep_going");
  body.if_revision = fields.revision("if_revision");
  const nlohmann::json* list = required_ops(fields);
  if (!fields.status().ok()) return fields.status();
  Result<std::vector<Operation>> operations = operations_from_json(*list);
  if (!operations.ok()) return operations.status();
  body.update.operations = *std::move(operations);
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
