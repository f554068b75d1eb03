// Copies one slice into a backup of format 3. One export reads all buckets. An increment sends the
// fingerprints of its chain to the owners, and exports only the tokens at which they differ.
#pragma once

#include "backup/slice_merge.h"

namespace ringkv::backup {

// Asks whether all members have fingerprints, and whether the caller may read them.
Result<bool> serves_fingerprints(Store& store, const BackupOptions& options);

Result<Slice> copy_by_fingerprints(PageReader& pages, const CopyPlan& plan, SliceMerge& merge);

}  // namespace ringkv::backup
