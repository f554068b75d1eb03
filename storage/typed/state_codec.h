// A typed state as the value of a version. The format is drawn in state_codec.cc. The state's expiry is not
// part of it, because the version carries that.
#pragma once

#include "storage/typed/typed_state.h"

namespace ringkv {

// The result of a large hash or set carries its index.
ValueBytes encode_state(const TypedState& state);
// CORRUPTION if the bytes are malformed. If they carry an index, no entry is read.
Result<TypedState> decode_state(ValueType type, const ValueBytes& bytes);

// Gives a large hash or set its index, unless its state is malformed.
void index_entries(Version& version);

}  // namespace ringkv
