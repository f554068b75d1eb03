// Reads the operations of an update from JSON, for a single update and for an entry of an atomic write.
#pragma once

#include <vector>

#include "client/api/json/json_fields.h"
#include "ringkv/update.h"

namespace ringkv {

// Returns the array "ops", which must not be empty. Check the status of `fields` before using it.
const nlohmann::json* required_ops(JsonFields& fields);

Result<std::vector<Operation>> operations_from_json(const nlohmann::json& list);

}  // namespace ringkv
