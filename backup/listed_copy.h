// Copies one slice into a backup of format 1 or 2. Such a backup is made for a caller who may read only one
// bucket. An increment lists all keys, and fetches those whose hashes have changed.
#pragma once

#include "backup/slice_merge.h"

namespace ringkv::backup {

Result<Slice> copy_by_listing(PageReader& pages, const CopyPlan& plan, SliceMerge& merge);

}  // namespace ringkv::backup
