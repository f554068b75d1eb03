// The routes /v1/kv and /v1/keys.
#pragma once

#include <memory>
#include <string>

#include "ports/door_budget.h"
#include "ports/http/http_routes.h"
#include "ports/http/keys/key_operations.h"

namespace ringkv {

void add_key_routes(HttpRoutes& routes, const std::shared_ptr<KeyOperations>& operations, DoorBudget& budget);

// Returns the cursor of a scan or a count as the parameter `after` takes it.
std::string cursor_for_url(const std::string& cursor);

}  // namespace ringkv
