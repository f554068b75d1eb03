// Checks that the calls of one key act as in some order that respects real time (I22).
//
// It searches for an order in which key_model.h gives the same answers, as atomic_checker.h does for several
// keys. All calls must have ended with a known outcome.
//
// In a bucket with siblings, the puts and deletes of a key that has had no update are not ordered among each
// other while they are under way. Two gets may each show another one of two concurrent puts, a put may leave
// another as a sibling, and a delete may miss one that a get has already shown. The search allows this for
// the puts and deletes that begin before the end of the first update that changes the key. The answers of
// updates are always exact.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/simulation/history/key_call.h"

namespace ringkv::simulation {

inline constexpr std::string_view kOrderInvariant = "I22";
inline constexpr size_t kOrderedCallsMax = 64;

// Returns what is wrong, with the calls that led to it, or nothing. The key is absent at first.
std::optional<std::string> check_order(std::vector<KeyCall> calls, bool last_writer_wins);

}  // namespace ringkv::simulation
