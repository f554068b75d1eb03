// The dots and cells of an encoded state. The format is drawn in state_codec.cc.
//
// A dot names its actor by its place in the state's list of actors. A list that is written must be in order.
// After a wrong field the reader fails and yields zeros.
#pragma once

#include <cstddef>
#include <vector>

#include "base/bytes.h"
#include "storage/typed/cell.h"

namespace ringkv {

inline constexpr size_t kDotBytesMin = 2;

void write_state_dot(const Dot& dot, const std::vector<Actor>& actors, ByteWriter& out);
Dot read_state_dot(const std::vector<Actor>& actors, ByteReader& in);

void write_cell(const Cell& cell, const std::vector<Actor>& actors, ByteWriter& out);
// The reader reads within `bytes`, which a large base then shares.
Cell read_cell(const ValueBytes& bytes, const std::vector<Actor>& actors, ByteReader& in);

}  // namespace ringkv
