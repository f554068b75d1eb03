#include "ports/http/pages/console_routes.h"

#include <string>
#include <string_view>

#include "base/text.h"
#include "ports/http/http_errors.h"

namespace ringkv {

std::string_view embedded_console_file(std::string_view name);  // see node/CMakeLists.txt

namespace {

constexpr std::string_view kConsolePage = "index.html";

// Browsers refuse a script or a style sheet with another type, because every answer has "nosniff".
std::string_view console_type_of(std::string_view name) {
  if (name.ends_with(".js")) return "text/javascript; charset=utf-8";
  if (name.ends_with(".css")) return "text/css; charset=utf-8";
  if (name.ends_with(".svg")) return "image/svg+xml";
  return "text/html; charset=utf-8";
}

HttpResponse console_file_response(std::string_view name) {
  const std::string_view bytes = embedded_console_file(name);
  if (bytes.empty())
    return error_response(404, "NO_SUCH_ROUTE", cat("the console has no file ", display_key(name)));
  return {.content_type = console_type_of(name),
          .headers = {{"Content-Security-Policy", "default-src 'self'; frame-ancestors 'none'"}},
          .body = std::string(bytes)};
}

void handle_console_page(const HttpCallPtr& call) { call->respond(console_file_response(kConsolePage)); }

// The page's links are relative, so that it works behind a proxy's path prefix. They would break here.
void handle_console_file(const HttpCallPtr& call) {
  const bool is_page = call->tail.empty() || call->tail == kConsolePage;
  call->respond(is_page ? error_response(404, "NO_SUCH_ROUTE", "the console is at /")
                        : console_file_response(call->tail));
}

}  // namespace

void add_console_routes(HttpRoutes& routes) {
  routes.add({.method = "GET", .path = "/", .role = Role::kNone, .handle = handle_console_page});
  routes.add(
      {.method = "GET", .path = "/console/{file}", .role = Role::kNone, .handle = handle_console_file});
}

}  // namespace ringkv
