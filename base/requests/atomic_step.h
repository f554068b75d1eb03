// The register writes that make up an atomic write (docs/internals/atomic.md).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "base/ids.h"
#include "base/time.h"

namespace ringkv {

// The first three fields identify an attempt. The others are the same in all its intents.
struct AtomicAttempt {
  Boot boot;
  uint64_t slot = 0;
  uint64_t number = 0;
  WallMicros began = 0;        // The request arrived then. Older requests go first.
  Duration patience{};         // Others wait this long for its intents.
  OperationId operation = {};  // The written versions get this id.

  bool is(const AtomicAttempt& other) const {
    return boot == other.boot && slot == other.slot && number == other.number;
  }
  std::string slot_key() const;
};

// Intents store this encoding, so it must stay the same in every release.
void write_attempt(const AtomicAttempt& attempt, ByteWriter& out);
AtomicAttempt read_attempt(ByteReader& in);

// Only kPlace uses the change of its ClientPut. The other kinds travel as deletes, which a full disk takes.
struct AtomicStep {
  enum class Kind : uint8_t { kPlace = 0, kPlaceCheck = 1, kCommit = 2, kAbort = 3, kApply = 4, kRemove = 5 };

  Kind kind = Kind::kPlace;
  AtomicAttempt attempt;
  bool goes_alone = false;  // It has failed before, perhaps because of another write in its round.

  bool places() const { return kind == Kind::kPlace || kind == Kind::kPlaceCheck; }
  bool settles() const { return kind == Kind::kApply || kind == Kind::kRemove; }
};

// The reply to kCommit or kAbort has this `outcome` if the attempt is committed.
inline constexpr std::string_view kCommittedOutcome = "committed";

std::string encode_step(const AtomicStep& step);
std::optional<AtomicStep> decode_step(std::string_view bytes);

}  // namespace ringkv
