// A store saves the rows of the bucket map, so that the next start need not read the records. The saved rows
// of a partition count only if its hash is still the same. The format is drawn in saved_rows.cc.
//
// The functions that take an engine block.
#pragma once

#include <string>

#include "ringkv/status.h"
#include "storage/buckets/row_table.h"
#include "storage/engine/engine.h"

namespace ringkv {

// An entry of Family::kDigests. The value is empty if the partition has no rows, and the key must be erased.
struct SavedPartition {
  std::string key;
  std::string value;
};

// The partition must be built.
SavedPartition saved_rows_of(const RowTable& table, Partition partition);

// Writes the built partitions that have changed, without a sync. The table must show the committed records.
Status save_rows(Engine& engine, const RowTable& table);

// A partition stays unbuilt if its saved rows are missing, outdated or malformed.
Result<RowTable> recover_rows(Engine& engine, const LeafTable& leaves, const MapLimits& limits);

}  // namespace ringkv
