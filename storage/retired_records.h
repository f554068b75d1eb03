// The list of retired boots on disk: one record of Family::kMeta for each batch.
#pragma once

#include <cstddef>

#include "base/outbox.h"
#include "ringkv/status.h"
#include "storage/engine/engine.h"
#include "storage/record/retired_boots.h"

namespace ringkv {

MetaRecord retired_record(const RetiredBoots& retired, size_t index);

// CORRUPTION if a record is damaged or missing. Blocks.
Result<RetiredBoots> recover_retired_boots(Engine& engine);

}  // namespace ringkv
