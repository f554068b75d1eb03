// The part of stamping that only an update has: it adds what the other owners hold to the key's newest
// record, and applies the operations to that. Reads the store's floors and changes nothing.
#pragma once

#include <optional>

#include "replication/protocol/messages.h"
#include "storage/record_store.h"
#include "storage/typed/apply_update.h"

namespace ringkv {

// `current` is the newest record, with its context filled. Its versions may be left out unless
// needs_present_value() says otherwise. On return it includes what was read. If the update writes, `put` has
// become the blind put of its result.
Result<UpdateOutcome> prepare_update(StampPut& put, Record& current, const RecordStore& store,
                                     WallMicros wall_now);

// For an update that wrote nothing: the record that enough owners must hold before it is answered, or
// nothing.
std::optional<Record> record_to_confirm(const StampUpdate& update, Record current);

}  // namespace ringkv
