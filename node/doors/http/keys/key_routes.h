// The routes /v1/kv and /v1/keys.
#pragma once

#include <memory>

#include "node/doors/door_budget.h"
#include "node/doors/http/http_routes.h"
#include "node/doors/http/keys/key_operations.h"

namespace ringkv {

void add_key_routes(HttpRoutes& routes, const std::shared_ptr<KeyOperations>& operations, DoorBudget& budget);

}  // namespace ringkv
