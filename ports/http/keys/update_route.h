// POST /v1/update: operations on one counter, hash or set, applied in one step.
#pragma once

#include <memory>

#include "ports/http/http_routes.h"
#include "ports/http/keys/key_operations.h"

namespace ringkv {

void add_update_route(HttpRoutes& routes, const std::shared_ptr<KeyOperations>& operations);

}  // namespace ringkv
