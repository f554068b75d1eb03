// Draws the calls that race on one key.
#pragma once

#include <cstdint>
#include <string>

#include "base/environment/random.h"
#include "tools/simulation/history/key_call.h"

namespace ringkv::simulation {

class RaceCalls {
 public:
  // `random` is borrowed.
  RaceCalls(Random& random, bool last_writer_wins);

  KeyCall get();
  KeyCall put_or_delete();
  KeyCall update();
  KeyCall expire() { return {.kind = KeyCall::Kind::kExpire, .expiry_days = new_expiry_days()}; }

 private:
  enum class Use : uint8_t { kPlain, kText, kCounter, kSet, kHash };

  KeyCall library_update();
  KeyCall set();
  KeyCall typed_update();
  std::string new_value();
  uint64_t new_expiry_days() { return ++last_number_; }

  Random& random_;
  const Use use_;
  uint64_t last_number_ = 0;
};

}  // namespace ringkv::simulation
