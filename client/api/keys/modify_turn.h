// Lets the calls that compete for one key through one store take turns, in the order of their arrival.
//
// A store sends its writes of a key one after another. Without turns, each call's write would wait behind
// those of all the others, and be out of date by then. Turns only save work; correctness doesn't need them.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <tuple>

#include "base/time.h"
#include "client/api/calls/steps.h"
#include "client/api/calls/waiter.h"
#include "ringkv/store.h"

namespace ringkv {

class ModifyTurn {
 public:
  using Name = std::tuple<const Store*, std::string, std::string>;

  ModifyTurn(const Store& store, std::string_view bucket, std::string_view key)
      : name_(&store, bucket, key) {}
  // The next call gets its turn.
  ~ModifyTurn();
  ModifyTurn(const ModifyTurn&) = delete;
  ModifyTurn& operator=(const ModifyTurn&) = delete;

  // Returns true if some call has or awaits a turn for the key.
  bool is_contended() const;
  // Waits at most for `patience`, because the call that has the turn runs a user's function. Returns whether
  // it has the turn. A second call doesn't wait.
  Steps<bool> await(Waiter& waiter, Duration patience);

 private:
  bool is_first() const;

  const Name name_;
  std::shared_ptr<Waiter> waiter_;  // It is set once the call is in the line.
};

}  // namespace ringkv
