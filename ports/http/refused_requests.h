// Records the requests for keys that the HTTP port refuses itself, among the node's failed requests.
#pragma once

#include <string_view>

#include "base/security/principal.h"
#include "ports/http/http_routes.h"
#include "ports/slow/slow_log.h"
#include "wire/http/http_message.h"

namespace ringkv {

// `target` is the request's path and query. Does nothing unless the route is one for keys, and the response
// is an error.
void log_if_refused(SlowLog& log, const Caller& caller, const HttpRoute& route, std::string_view target,
                    const HttpResponse& response);

}  // namespace ringkv
