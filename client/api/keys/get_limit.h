// Decides how many requests of a get_many may be in flight.
//
// The size of an answer is unknown beforehand. The limit therefore rises gradually, and expects answers as
// large as the recent ones.
#pragma once

#include <algorithm>
#include <cstdint>

#include "util/bulk_window.h"

namespace ringkv {

class GetLimit {
 public:
  uint64_t keys_max() const {
    const BulkLimits limits;
    const uint64_t fitting = limits.bytes_max / std::max<uint64_t>(answer_bytes_, 1);
    return std::clamp<uint64_t>(std::min(kKeysAtFirst + answers_, fitting), 1, limits.keys_max);
  }

  void on_answer(uint64_t bytes) {
    ++answers_;
    answer_bytes_ = std::max(bytes, answer_bytes_ - answer_bytes_ / 8);
  }

 private:
  static constexpr uint64_t kKeysAtFirst = 4;

  uint64_t answers_ = 0;
  uint64_t answer_bytes_ = 0;  // of the largest recent answer
};

}  // namespace ringkv
