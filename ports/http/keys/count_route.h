// GET /v1/count counts the keys of a bucket, or those with a prefix.
#pragma once

#include "base/time.h"
#include "ports/http/http_routes.h"

namespace ringkv {

// The clock outlives the routes.
void add_count_route(HttpRoutes& routes, const Clock& clock);

}  // namespace ringkv
