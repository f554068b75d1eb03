// GET /v1/watch: answers when a key has changed.
#pragma once

#include "node/doors/door_budget.h"
#include "node/doors/http/http_routes.h"

namespace ringkv {

void add_watch_route(HttpRoutes& routes, DoorBudget& budget);

}  // namespace ringkv
