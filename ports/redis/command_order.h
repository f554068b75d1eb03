// Decides when each command of one connection to the Redis port may start.
//
// Commands that share a key run in the order of their arrival. Other commands run concurrently. A command
// without a key waits for all earlier commands, and no command may enter() until it has finished.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <unordered_map>
#include <vector>

#include "client/api/calls/key_order.h"

namespace ringkv {

class CommandOrder {
 public:
  using Number = uint64_t;
  // The hashes of keys. Two keys with the same hash only wait for each other needlessly.
  using Keys = std::vector<size_t>;

  // Once the unfinished commands have this many keys, no more may enter.
  static constexpr size_t kKeysMax = 128;

  bool has_room() const { return !keyless_ && keys_ < kKeysMax; }
  // has_room() must be true, and `number` must be new.
  void enter(Number number, Keys keys);
  // Returns a command that may start now. Each command is returned only once.
  std::optional<Number> take_startable();
  // If the started command has one key, this returns the next command of that key, provided that it has no
  // other key.
  std::optional<Number> next_behind(Number started) const;
  // That next command starts now, and the caller keeps the two in order. Later ones wait for both.
  void join(Number started, Number next);
  // The command must have been started.
  void leave(Number number);

 private:
  struct Entry {
    Keys keys;  // without duplicates
    size_t keys_named = 0;
    size_t waits_for = 0;
    size_t unfinished = 1;  // It also counts the commands that have joined this one.
  };

  std::unordered_map<Number, Entry> entries_;  // the unfinished commands that have keys
  std::unordered_map<Number, Number> joined_;  // leads from a command to the one that it has joined
  KeyOrder<size_t> key_order_;
  size_t keys_ = 0;
  std::optional<Number> keyless_;
  std::deque<Number> startable_;
};

}  // namespace ringkv
