// GET /v1/watch and POST /v1/watch-group answer when a key or a group has changed.
#pragma once

#include "ports/door_budget.h"
#include "ports/http/http_routes.h"

namespace ringkv {

void add_watch_route(HttpRoutes& routes, DoorBudget& budget);

}  // namespace ringkv
