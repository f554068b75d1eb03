// The routes /v1/kv and /v1/keys.
#pragma once

#include <memory>

#include "ports/door_budget.h"
#include "ports/http/http_routes.h"
#include "ports/http/keys/key_operations.h"

namespace ringkv {

void add_key_routes(HttpRoutes& routes, const std::shared_ptr<KeyOperations>& operations, DoorBudget& budget);

}  // namespace ringkv
