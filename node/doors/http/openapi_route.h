// GET /openapi.json, which serves the file openapi.json of this folder. Whoever adds a route describes it
// there.
#pragma once

#include "node/doors/http/http_routes.h"

namespace ringkv {

void add_openapi_route(HttpRoutes& routes);

}  // namespace ringkv
