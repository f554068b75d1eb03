// Answers the operations that only read (base/requests/partial_read.h). A partial read decodes only the
// entries that it returns. These functions are pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "base/requests/update_codec.h"
#include "storage/typed/typed_state.h"

namespace ringkv {

// A hash or set with at most so many entries is scanned in one page, as in Redis.
inline constexpr size_t kEntriesOfOnlyPageMax = 128;

// The operation must be a valid read. The state may be changed into an equal one.
OperationResult read_state(std::optional<TypedState>& state, const Operation& read);

// Applies the reads to the join of the record's live siblings.
Result<UpdateOutcome> read_joined(const Record& record, std::span<const Operation> reads, uint64_t now_ms);
// The same for the bytes of encode_update(). They are untrusted input.
Result<UpdateOutcome> read_joined(const Record& record, std::string_view encoded_reads, uint64_t now_ms);

// Lets a caller that has fetched a whole value answer partial reads of it.
std::optional<TypedState> state_to_read(const std::optional<Value>& value);

// Returns the size of the result's text, and a little for each entry.
size_t result_bytes(const OperationResult& result);

}  // namespace ringkv
