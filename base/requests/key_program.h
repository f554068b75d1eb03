// A program is an operation of an update that decides for itself which other operations to apply. The node
// that applies the update runs it, so it is as atomic as they are. Scripts of the Redis port are programs.
//
// Storage and replication know only this interface. Replicas get the resulting record, never the program.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "ringkv/update.h"

namespace ringkv {

// Operation::value holds the program, and the bytes of the result's value hold its reply. The public API has
// no such kind.
inline constexpr auto kProgramOperation = static_cast<Operation::Kind>(11);

inline constexpr uint32_t kNearlyFullPercent = 80;

// The key as a program sees it, including the program's own changes.
class ProgramKey {
 public:
  virtual ~ProgramKey() = default;

  // The operation must be valid, and must not be a program. If it has a fault, it changes nothing.
  virtual OperationResult apply(const Operation& operation) = 0;
  // The cluster's time, by which expiry is judged. It stands still while the program runs.
  virtual uint64_t now_ms() const = 0;
  virtual bool is_in_consistent_bucket() const = 0;
};

struct ProgramEnd {
  std::string reply;        // An empty one means that the node is too busy, which fails the whole update.
  bool has_failed = false;  // Its changes are then undone.
};

// What an update needs from the node that applies it.
class ProgramRunner {
 public:
  virtual ~ProgramRunner() = default;

  // `program` is untrusted input. The call does no I/O, and its time and memory are bounded. A write to a
  // consistent bucket may run it several times, and only one run counts.
  virtual ProgramEnd run(std::string_view program, ProgramKey& key) = 0;
  // An update has left a hash or set at this share of its limit, which is at least kNearlyFullPercent.
  virtual void on_nearly_full(std::string_view /*bucket*/, std::string_view /*key*/, uint32_t /*percent*/) {}
};

}  // namespace ringkv
