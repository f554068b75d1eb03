// What many tests of rounds are made of: keys of a partition, contexts of one dot, letters of one kind.
#pragma once

#include <functional>
#include <string>
#include <variant>

#include "tests/replication/support/round_fixture.h"

namespace ringkv {

// Without rounds of their own accord.
inline constexpr Duration kNever{};

// Keys of different partitions, or of one.
inline std::string key_in(Partition partition, int which = 0) {
  for (int i = 0;; ++i) {
    std::string key = "k" + std::to_string(i);
    if (RoundFixture::place(key).partition == partition && which-- == 0) return key;
  }
}

inline CausalContext seen(const Dot& dot) {
  CausalContext context;
  context.vector.raise(dot.actor, dot.counter);
  return context;
}

// For RoundFixture::hold.
template <class Body>
std::function<bool(const RoundFixture::Letter&)> any() {
  return [](const RoundFixture::Letter& letter) { return std::holds_alternative<Body>(letter.message); };
}

}  // namespace ringkv
