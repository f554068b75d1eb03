// The messages between the keeper of a cut and the members (docs/internals/cuts.md). They are valid under
// any ring, and are never sent again.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "base/ids.h"
#include "base/ring/token.h"
#include "base/time.h"
#include "ringkv/status.h"
#include "storage/record/record_hash.h"

namespace ringkv {

// These limits apply to a member's pins, and to a keeper's cuts.
inline constexpr size_t kPinsMax = 4;
inline constexpr Duration kPinLease = std::chrono::seconds(60);
inline constexpr Duration kPinAgeMax = std::chrono::hours(24);

enum class PinStep : uint8_t { kHold = 0, kRelease = 1, kRenew = 2, kDrop = 3 };

struct PinRequest {
  uint64_t cut = 0;
  PinStep step = PinStep::kHold;
  uint64_t pin = 0;    // With kRelease, this is the pin that the keeper knew at the moment, or zero.
  Duration timeout{};  // With kHold, the hold lapses after this time.
};

// Only kHold and kRelease are answered.
struct PinReply {
  uint64_t cut = 0;
  PinStep step = PinStep::kHold;
  uint64_t pin = 0;
  Status status = {};
  // These three describe the pin, and come with kRelease.
  std::string ring_digest = {};
  std::map<NodeId, uint64_t> hints = {};      // by intended node
  std::map<Partition, Hash128> digests = {};  // of the complete partitions whose read list has the member
};

}  // namespace ringkv
