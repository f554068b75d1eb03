// GET /v1/groups: lists some groups of an ordered bucket.
#pragma once

#include "base/time.h"
#include "ports/http/http_routes.h"
#include "ports/present_ring.h"

namespace ringkv {

void add_group_sample_route(HttpRoutes& routes, const PresentRing& ring, const Clock& clock);

}  // namespace ringkv
