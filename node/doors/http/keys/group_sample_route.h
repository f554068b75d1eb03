// GET /v1/groups: lists some groups of an ordered bucket.
#pragma once

#include "base/time.h"
#include "node/doors/http/http_routes.h"
#include "node/doors/present_ring.h"

namespace ringkv {

void add_group_sample_route(HttpRoutes& routes, const PresentRing& ring, const Clock& clock);

}  // namespace ringkv
