// The context of a key in a consistent bucket. It holds only the key's revision, so a write with that context
// is a compare-and-set.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/ring/token.h"
#include "ringkv/status.h"

namespace ringkv {

std::string encode_revision_context(uint64_t revision, KeyTag key);

// An empty context stands for revision 0. Returns INVALID_ARGUMENT if the context is damaged, is of another
// key, or does not come from a consistent bucket.
Result<uint64_t> decode_revision_context(std::string_view bytes, KeyTag key);

// Returns nothing unless the bytes are an intact context of this format, of whatever key. A get's context
// therefore tells whether its bucket is consistent.
std::optional<uint64_t> revision_in(std::string_view bytes);

}  // namespace ringkv
