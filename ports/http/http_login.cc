#include "ports/http/http_login.h"

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/environment/listeners.h"
#include "base/security/missing_role.h"
#include "base/text.h"
#include "ports/http/http_errors.h"

namespace ringkv {
namespace {

// Another scheme carries no token. A proxy in front of the node may use Basic for its own login.
std::string_view bearer_token_of(const HttpRequest& request) {
  constexpr std::string_view kScheme = "bearer ";
  const std::string* header = request.header("authorization");
  if (header == nullptr) return {};
  const std::string_view value = *header;
  if (lower_case(value.substr(0, kScheme.size())) != kScheme) return {};
  return without_blanks(value.substr(kScheme.size()));
}

// Nothing if the route's role is not about a bucket.
std::optional<std::string> bucket_named_by(const HttpRequest& request, const HttpRoute& route) {
  if (route.role != Role::kRead && route.role != Role::kWrite) return std::nullopt;
  Result<Parameters> parameters = Parameters::parse(request_query(request), route.parameters);
  return parameters.ok() ? parameters->text("bucket").value_or("") : "";
}

Status check_browser_rules(const Gatekeeper& gatekeeper, const BrowserGuard& guard, const Caller& caller,
                           const HttpRequest& request) {
  // A page that has rebound its own name has no token, and gets nothing where one is demanded.
  if (caller.anonymous && gatekeeper.mode() != TlsMode::kRequired) {
    if (Status status = guard.check_host(request); !status.ok()) return status;
  }
  const std::string_view path = request_path(request);
  if (!path.starts_with("/v1") && path != "/metrics") return {};
  return BrowserGuard::check_origin(request, caller.encrypted);
}

}  // namespace

HttpResponse login_refusal(const Remote& remote, const Status& why) {
  if (why.code() != StatusCode::kForbidden || !remote.identity.encrypted) return error_response(why);
  HttpResponse response = error_response(401, "UNAUTHENTICATED", why.message());
  response.headers.push_back({"WWW-Authenticate", "Bearer"});
  return response;
}

std::variant<Caller, HttpRefusal> admit_http_request(const Gatekeeper& gatekeeper, const BrowserGuard& guard,
                                                     const Remote& remote, const HttpRequest& request,
                                                     const HttpRoute* route) {
  const Role role = route == nullptr ? Role::kNone : route->role;
  const std::string_view token = bearer_token_of(request);
  // A probe must get its answer before the node knows its ring, also if it sends a token.
  const bool is_open = role == Role::kNone && (route == nullptr || !route->takes_any_token);
  const bool is_guest = is_open && (token.empty() || gatekeeper.mode() == TlsMode::kOff);
  Result<Caller> caller = is_guest ? gatekeeper.admit_guest(remote, kHttpListener.id)
                                   : gatekeeper.log_in(remote, kHttpListener.id, token);
  if (!caller.ok()) return HttpRefusal{login_refusal(remote, caller.status()), true};

  Status status = check_browser_rules(gatekeeper, guard, *caller, request);
  if (status.ok() && caller->principal.has(role)) return *std::move(caller);
  // The route's path has a placeholder where the request has a key.
  const std::string action = route == nullptr ? "request" : cat(route->method, " ", route->path);
  const std::optional<std::string> bucket =
      route == nullptr ? std::nullopt : bucket_named_by(request, *route);
  if (status.ok()) status = missing_role(action, caller->principal, role, bucket);
  gatekeeper.report_refusal(*caller, action, bucket.value_or(""), status);
  return HttpRefusal{error_response(status)};
}

}  // namespace ringkv
