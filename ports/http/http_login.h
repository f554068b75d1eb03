// Decides from the header of an HTTP request who its caller is, and whether that caller may use the route.
// The node checks the bucket later, on the decoded request.
#pragma once

#include <variant>

#include "base/environment/transport.h"
#include "base/security/principal.h"
#include "ports/gatekeeper.h"
#include "ports/http/browser_guard.h"
#include "ports/http/http_routes.h"
#include "wire/http/http_message.h"

namespace ringkv {

struct HttpRefusal {
  HttpResponse response;
  bool ends_connection = false;
};

// `route` is nullptr if no route matches the request. Every 401 and 403 is audited.
std::variant<Caller, HttpRefusal> admit_http_request(const Gatekeeper& gatekeeper, const BrowserGuard& guard,
                                                     const Remote& remote, const HttpRequest& request,
                                                     const HttpRoute* route);

// The response to a login that the gatekeeper has refused or ended. It is 401 if a token would help.
HttpResponse login_refusal(const Remote& remote, const Status& why);

}  // namespace ringkv
