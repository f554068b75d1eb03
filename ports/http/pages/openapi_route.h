// GET /openapi.json, which serves the file openapi.json of this folder. Describe each new route in that file.
#pragma once

#include "ports/http/http_routes.h"

namespace ringkv {

void add_openapi_route(HttpRoutes& routes);

}  // namespace ringkv
