#include "ports/http/pages/openapi_route.h"

#include <string>
#include <string_view>

namespace ringkv {

std::string_view embedded_openapi_file(std::string_view name);  // see node/CMakeLists.txt

void add_openapi_route(HttpRoutes& routes) {
  const auto handle = [](const HttpCallPtr& call) {
    call->respond({.body = std::string(embedded_openapi_file("openapi.json"))});
  };
  routes.add({.method = "GET", .path = "/openapi.json", .role = Role::kNone, .handle = handle});
}

}  // namespace ringkv
