// POST /v1/batch: many gets, puts and deletes in one request, each with a result of its own.
#pragma once

#include <cstddef>
#include <memory>

#include "base/environment/time_slice.h"
#include "base/time.h"
#include "ports/door_budget.h"
#include "ports/http/http_routes.h"
#include "ports/http/keys/key_operations.h"

namespace ringkv {

inline constexpr size_t kBatchOperationsMax = 1'000;
inline constexpr size_t kBatchBytesMax = size_t{32} << 20;

void add_batch_route(HttpRoutes& routes, const std::shared_ptr<KeyOperations>& operations, const Clock& clock,
                     DoorBudget& budget, Turns& turns);

}  // namespace ringkv
