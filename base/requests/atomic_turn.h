// Links the atomic reads and writes of one command that reads keys and then writes them, so that other
// requests can't starve it (docs/internals/atomic.md). The port and the coordinator of one node share it on
// the loop thread. It affects only who waits, because the write still has the revisions as conditions.
#pragma once

#include <cstdint>
#include <optional>

#include "base/time.h"

namespace ringkv {

struct AtomicTurn {
  enum class Stage : uint8_t {
    kFirstTry,
    kLost,       // The port sets this after a false condition. The next read must lock the keys.
    kHoldsKeys,  // The coordinator sets this. The read unlocks the keys after the port has taken its answer.
  };
  // An attempt with this `began` goes before all that wait.
  static constexpr WallMicros kGoesFirst = 0;

  // Returns AtomicAttempt::began for a request that arrives now.
  WallMicros begin_request(WallMicros now) {
    if (!began) began = now;
    return stage == Stage::kHoldsKeys ? kGoesFirst : *began;
  }

  Stage stage = Stage::kFirstTry;
  std::optional<WallMicros> began;
};

}  // namespace ringkv
