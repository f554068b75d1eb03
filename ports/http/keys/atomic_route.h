// POST /v1/atomic: changes several keys of consistent buckets together, or changes nothing.
#pragma once

#include <memory>

#include "ports/http/http_routes.h"
#include "ports/http/keys/key_operations.h"

namespace ringkv {

void add_atomic_route(HttpRoutes& routes, const std::shared_ptr<KeyOperations>& operations);

}  // namespace ringkv
