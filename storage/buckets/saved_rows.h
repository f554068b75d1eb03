// A clean stop saves the rows of the bucket map, so that the next start need not read the records. The saved
// rows of a partition count only if its hash is still the same. The format is drawn in saved_rows.cc.
//
// Both functions block.
#pragma once

#include "ringkv/status.h"
#include "storage/buckets/row_table.h"
#include "storage/engine/engine.h"

namespace ringkv {

// Writes the built partitions that have changed, without a sync. The table must show the committed records.
Status save_rows(Engine& engine, const RowTable& table);

// A partition stays unbuilt if its saved rows are missing, outdated or malformed.
Result<RowTable> recover_rows(Engine& engine, const LeafTable& leaves, const MapLimits& limits);

}  // namespace ringkv
