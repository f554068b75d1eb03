// One call on a key, as its user sees it: what was asked, when, and what the answer was.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"

namespace ringkv::simulation {

struct KeyCall {
  // The kinds from kRead on are updates.
  enum class Kind : uint8_t {
    kGet,
    kPut,
    kImport,
    kDelete,
    kRead,
    kSet,
    kRemove,
    kAppend,
    kIncrement,
    kExpire,  // Without `expiry_days`, this is persist.
    kAddMember,
    kRemoveMember,
    kSetField,
  };
  enum class Port : uint8_t { kLibrary, kRedis, kScript };
  enum class Condition : uint8_t { kNone, kIfAbsent, kIfPresent };
  enum class Refusal : uint8_t { kNone, kTooManySiblings, kWrongType, kNotAnInteger, kStaleContext };

  // The get that a context stems from.
  struct Shown {
    std::vector<std::string> values;
    Time asked_at{};
  };

  // A port tells only some of these.
  struct Answer {
    Refusal refusal = Refusal::kNone;
    std::optional<int64_t> number = {};                   // as in OperationResult
    std::optional<std::vector<std::string>> values = {};  // as in GetResult, but sorted
    std::optional<uint64_t> expiry_days = {};             // of the value that expires first
  };

  Kind kind = Kind::kGet;
  Port port = Port::kLibrary;
  std::string value = {};    // It may also be an amount or a member. No two puts or sets have the same value.
  std::string field = {};    // of kSetField
  uint64_t expiry_days = 0;  // 0: never. No value expires within a history.
  Condition condition = Condition::kNone;  // of kSet
  bool returns_old = false;                // of kSet
  bool reads_first = false;                // of kPut
  std::optional<Shown> context = {};       // of a put or delete
  std::string client = {};

  Time invoked{};
  Time completed{};
  Answer answer = {};

  bool is_update() const { return kind >= Kind::kRead; }
  bool is_put() const { return kind == Kind::kPut || kind == Kind::kImport; }
  bool precedes(const KeyCall& other) const { return completed < other.invoked; }

  // For example "12.0031 to 12.0074 s, r2: set 3000 if absent -> 1".
  std::string text() const;
};

}  // namespace ringkv::simulation
