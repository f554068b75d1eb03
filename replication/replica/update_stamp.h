// The part of stamping that is specific to updates. It merges the other owners' copies into the key's newest
// record, and applies the operations to the result. It reads the store's floors and does not change the
// store.
#pragma once

#include <optional>

#include "replication/protocol/messages.h"
#include "storage/record_store.h"
#include "storage/typed/apply_update.h"

namespace ringkv {

// `current` is the newest record, with its context filled. Its versions may be left out unless
// needs_present_value() says otherwise. On return it includes what was read. If the update writes, `put` has
// become the blind put of its result, and the caller must add the result's siblings.
Result<AppliedUpdate> prepare_update(StampPut& put, Record& current, const RecordStore& store,
                                     WallMicros wall_now);

// Call this for an update that wrote nothing. Returns the record that enough owners must hold before the
// update is answered, or nothing if it can be answered at once.
std::optional<Record> record_to_confirm(const StampUpdate& update, Record current);

}  // namespace ringkv
