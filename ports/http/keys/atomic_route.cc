#include "ports/http/keys/atomic_route.h"

#include <utility>
#include <vector>

#include "base/text.h"
#include "ringkv/json.h"

namespace ringkv {
namespace {

Status check_atomic_headers(const HttpRequest& request) {
  for (const char* name : {"If-Match", "If-None-Match", "Ringkv-Context"}) {
    if (request.header(lower_case(name)) != nullptr)
      return invalid_argument(
          cat("an atomic write takes no ", name, ": give each entry its own field if_revision"));
  }
  return check_unsupported_headers(request);
}

void handle_atomic(KeyOperations& operations, const HttpCallPtr& call) {
  const Duration timeout = call->timeout();
  if (call->failed(call->parameters.status()) || call->failed(check_atomic_headers(call->request))) return;
  Result<std::vector<AtomicEntry>> entries = atomic_entries_from_json(std::exchange(call->request.body, {}));
  if (call->failed(entries.status())) return;
  operations.atomic(call, *std::move(entries), call->parameters.text("bucket").value_or(""), timeout);
}

}  // namespace

void add_atomic_route(HttpRoutes& routes, const std::shared_ptr<KeyOperations>& operations) {
  // The node checks the role of each entry.
  routes.add({.method = "POST",
              .path = "/v1/atomic",
              .role = Role::kRead,
              .parameters = {"bucket", "timeout"},
              .body = HttpRoute::Body::kJson,
              .body_bytes_max = kAtomicJsonBytesMax,
              .handle = [operations](const HttpCallPtr& call) { handle_atomic(*operations, call); }});
}

}  // namespace ringkv
