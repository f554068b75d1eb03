// This model says what each call does to a key if the calls come one after another. It describes what users
// see, and knows nothing of versions or owners.
//
// A key holds a set of values. A write with a context replaces exactly what its get has shown. Every other
// write replaces all values, except that expire and persist keep them all, and that CallRules may let it miss
// other puts. In a last-writer-wins bucket, every write replaces the one value.
//
// A write with a context may instead be refused, if the key has had an update that can't stay as a sibling.
#pragma once

#include <chrono>
#include <cstdint>
#include <vector>

#include "ringkv/update.h"
#include "tools/simulation/history/key_call.h"

namespace ringkv::simulation {

// A blind put may miss a put that has ended at most this long before it began.
inline constexpr Duration kBlindPutLag = std::chrono::milliseconds(200);

struct HeldValue {
  const KeyCall* writer = nullptr;  // Expire and persist don't change it.
  Value value = {};                 // Its own expiry is not used.
  uint64_t expiry_days = 0;
};
using HeldValues = std::vector<HeldValue>;

struct CallRules {
  bool last_writer_wins = false;
  bool may_miss_concurrent_puts = false;  // It applies to a put or delete without a context.
  bool may_refuse_context = false;
};

// Returns all that the key may hold after the call. The list is empty if the call can't have had its answer.
// The results point to `call`.
std::vector<HeldValues> states_after(const HeldValues& held, const KeyCall& call, CallRules rules);

}  // namespace ringkv::simulation
