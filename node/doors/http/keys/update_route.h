// POST /v1/update: operations on one counter, hash or set, applied in one step.
#pragma once

#include <memory>

#include "node/doors/http/http_routes.h"
#include "node/doors/http/keys/key_operations.h"

namespace ringkv {

void add_update_route(HttpRoutes& routes, const std::shared_ptr<KeyOperations>& operations);

}  // namespace ringkv
