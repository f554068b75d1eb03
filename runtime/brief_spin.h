// Waits for another thread without sleeping. Sleeping and waking take longer than a buffered put does.
#pragma once

#include <chrono>
#include <thread>

namespace ringkv {

// Returns when the condition holds or the time is over. It yields, because the awaited thread may need this
// core.
template <class Condition>
void spin_until(std::chrono::microseconds at_most, const Condition& holds) {
  const auto end = std::chrono::steady_clock::now() + at_most;
  while (!holds() && std::chrono::steady_clock::now() < end) std::this_thread::yield();
}

}  // namespace ringkv
