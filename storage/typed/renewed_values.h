// A new expiry gives a value a new version, whose state still names the writes that made the value
// (docs/internals/typed-values.md#a-new-expiry). These functions treat such a version like the one before it.
// They are pure.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "ringkv/status.h"
#include "storage/record/record.h"

namespace ringkv {

// True if the record has several live versions, and each is a plain value, perhaps with a new expiry.
bool has_plain_siblings(const Record& record, uint64_t now_ms);

// The version must be such a plain value. The result has its bytes, and the time at which they were written.
Version as_plain_value(Version version);

// True if the version is typed, and the context covers all writes that have made its value.
bool has_seen_value(const CausalContext& context, const Version& version);

// Returns CONDITION_FAILED if the record has a live value from an update that the context has not seen, and
// that can't stay as a plain sibling. Readers would join it with the new value, and so lose one of the two.
Status check_hides_no_update(std::string_view key, const CausalContext& context, const Record& record,
                             uint64_t now_ms);

// Returns the dots of the live strings that name no write, because they have no shares.
std::vector<Dot> unnamed_origins(const Record& record, uint64_t now_ms);

}  // namespace ringkv
