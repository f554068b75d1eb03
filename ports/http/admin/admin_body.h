// A helper for the administration routes that take a small JSON object. Only .cc files include this header,
// because it is slow to compile.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "client/api/json/json_fields.h"
#include "ports/http/admin/admin_calls.h"
#include "ports/http/http_routes.h"

namespace ringkv {

// Returns a route for administrators, whose JSON body may have `fields`. `handle` must check the status of
// its JsonFields.
inline HttpRoute admin_route(std::string_view method, std::string_view path, std::vector<std::string> fields,
                             std::function<void(const HttpCallPtr&, JsonFields&)> handle) {
  return {.method = method,
          .path = path,
          .role = Role::kAdmin,
          .parameters = {"timeout"},
          .body = HttpRoute::Body::kJson,
          .body_bytes_max = kAdminBodyBytesMax,
          .handle = [fields = std::move(fields), handle = std::move(handle)](const HttpCallPtr& call) {
            const Result<nlohmann::json> body = parse_json_body(call->request.body);
            if (call->failed(body.status())) return;
            JsonFields given(*body, "the body", fields);
            handle(call, given);
          }};
}

}  // namespace ringkv
