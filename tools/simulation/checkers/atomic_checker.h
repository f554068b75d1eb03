// Checks that a history over several keys is strictly serializable (I16).
//
// It searches for an order of the calls that respects real time, and in which a plain map gives the same
// answers (Wing and Gong, with Lowe's table of visited states). The search is exact. Its cost is exponential
// in the number of writes that are under way or unknown at one time, so the caller must keep that small.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "tools/simulation/checkers/register_checker.h"

namespace ringkv::simulation {

// What a call does with one key. All values are numbers.
struct KeyAccess {
  enum class Kind : uint8_t { kRead, kPut, kDelete, kAdd };

  Kind kind = Kind::kRead;
  size_t key = 0;
  int64_t operand = 0;
  std::optional<uint64_t> if_revision = {};
  int64_t bound = std::numeric_limits<int64_t>::max();  // A sum must lie between -bound and bound.
  uint64_t may_expire = RegisterCall::kNever;           // A put's value may vanish from this time on.

  // The answer has told this much about the key's state after the call.
  struct Seen {
    std::optional<uint64_t> revision = {};
    std::optional<int64_t> value = {};
    std::optional<bool> exists = {};
  };
  Seen seen = {};
};

// One call with all of its repetitions. Times and outcomes are as in RegisterCall.
struct AtomicCall {
  uint64_t id = 0;
  std::vector<KeyAccess> accesses = {};
  uint64_t invoked = 0;
  uint64_t completed = RegisterCall::kNever;
  RegisterCall::Outcome outcome = RegisterCall::Outcome::kUnknown;
  size_t refused = 0;  // With kConditionFailed, this was the first access with a false condition or bound.

  bool writes() const;
  bool has_answer() const;
};

// Returns what is wrong, or nothing. All keys are absent at first. Answers that came after `judged_until`
// count as unknown.
std::optional<std::string> check_serializable(std::vector<AtomicCall> calls,
                                              uint64_t judged_until = RegisterCall::kNever);

}  // namespace ringkv::simulation
