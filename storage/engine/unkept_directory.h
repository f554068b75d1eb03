// The data directory of a store in memory. That store never restarts, so its small files need not be kept.
#pragma once

#include <memory>

#include "ringkv/status.h"
#include "storage/engine/data_directory.h"

namespace ringkv {

// The directory is always new, and its path names no real file.
Result<std::unique_ptr<DataDirectory>> open_unkept_directory();

}  // namespace ringkv
