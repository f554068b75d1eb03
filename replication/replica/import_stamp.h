// Stamps the siblings of an import. The siblings get new dots. Their old dots would lie under the floors of
// the cluster that they came from, and would count as deleted there.
#pragma once

#include "replication/protocol/messages.h"
#include "storage/record_store.h"

namespace ringkv {

// Returns the record that results. The first sibling replaces what the put's context covers, and each further
// one is later than the one before. This function takes one dot from the store for each sibling.
Record imported_record(const StampPut& put, Record current, RecordStore& store, WallMicros wall_now);

// Returns the encoded state of an imported hash or set, whose entries all get this dot and time.
ValueBytes fresh_state(const WholeKey& whole, const Dot& dot, HybridTime time);

}  // namespace ringkv
