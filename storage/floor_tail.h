// Part of a floor that doesn't begin at the first dot (floor_table.h, limited partitions).
#pragma once

#include "storage/record/version_vector.h"

namespace ringkv {

// What a node claims of a limited partition still: of each own life all dots behind `after`, up to `up_to`,
// have been merged there. Whoever has all that came before may go on to there.
struct FloorTail {
  VersionVector after;
  VersionVector up_to;

  friend bool operator==(const FloorTail&, const FloorTail&) = default;
};

}  // namespace ringkv
