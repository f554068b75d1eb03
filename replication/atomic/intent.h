// The stored state of atomic writes: the intents in keys, and the decisions in slots. These functions are
// pure. The caller sets the revision of each returned version.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "base/requests/atomic_step.h"
#include "storage/record/record.h"

namespace ringkv {

// Locks the key for the attempt. `next` is empty if the attempt only reads the key.
Version with_intent(Version state, const AtomicAttempt& attempt, const std::optional<Version>& next);
// Returns the attempt that has locked the key. The version must have an intent.
AtomicAttempt intent_holder(const Version& state);
// Applies or removes the intent. Returns nothing unless it belongs to the step's attempt.
std::optional<Version> settled_version(const Version& state, const AtomicStep& step);

// Returns nothing if the slot has decided this attempt or a later one already.
std::optional<Version> decided_slot(const Version& slot, const AtomicStep& step, uint64_t now_ms);
bool has_decided(const Version& slot, const AtomicAttempt& attempt);
bool has_committed(const Version& slot, const AtomicAttempt& attempt);

// Returns true if a full disk must refuse the write that produced this version. `bucket` is a stored name.
bool needs_disk_space(std::string_view bucket, const Version& written);

}  // namespace ringkv
