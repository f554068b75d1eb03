// A typed state as the value of a version. The format is drawn in state_codec.cc. The state's expiry is not
// part of it, because the version carries that.
#pragma once

#include <string>
#include <string_view>

#include "storage/typed/typed_state.h"

namespace ringkv {

std::string encode_state(const TypedState& state);
// CORRUPTION if the bytes are malformed.
Result<TypedState> decode_state(ValueType type, std::string_view bytes);

}  // namespace ringkv
