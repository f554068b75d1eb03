// Checks that the history of one key in a consistent bucket is linearizable, and that its revisions rise
// (I15). It knows nothing of the simulator, so scenario tests and tools/nemesis use it too.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "ringkv/status.h"

namespace ringkv::simulation {

// One call of a client, with all of its retries. Times are readings of any one clock or counter. A call
// precedes another if its `completed` is less than the other's `invoked`.
struct RegisterCall {
  static constexpr uint64_t kNever = std::numeric_limits<uint64_t>::max();

  // An increment adds 1. A key that gets increments must get no puts.
  enum class Kind : uint8_t { kGet, kPut, kDelete, kIncrement };
  enum class Outcome : uint8_t {
    kUnknown,  // A write may take effect at any time after `invoked`, or never.
    kOk,
    kConditionFailed,
    kFailed,  // Nothing was written.
  };

  uint64_t id = 0;  // Messages name the call by it.
  Kind kind = Kind::kGet;
  // What a put writes, what a get has found, or the count after an increment. No two puts of a key may write
  // the same value.
  std::string value = {};
  std::optional<uint64_t> if_revision = {};
  uint64_t invoked = 0;
  uint64_t completed = kNever;
  Outcome outcome = Outcome::kUnknown;
  uint64_t revision =
      0;  // It comes from the result or from the failed condition, and is 0 for an absent key.

  // These two bound the expiry of a put with a time to live. The value can't expire before the first, and no
  // call that begins after the second may find it.
  uint64_t may_expire = kNever;
  uint64_t must_expire = kNever;
};

// Returns the outcome of a call that had one try and ended with this status.
RegisterCall::Outcome register_outcome(const Status& status);

// Returns what is wrong with the calls of one key, or nothing. The key is absent at first. Answers that came
// after `judged_until` count as unknown.
std::optional<std::string> check_register(std::vector<RegisterCall> calls,
                                          uint64_t judged_until = RegisterCall::kNever);

}  // namespace ringkv::simulation
