// Makes the ids by which a node recognises a repeated write. The ids of one object share their random
// client bits, and count from 1.
#pragma once

#include <cstdint>

#include "base/environment/random.h"
#include "base/ids.h"

namespace ringkv {

class OperationIds {
 public:
  explicit OperationIds(uint64_t random_bits) : last_{.client = client_of(random_bits)} {}
  // Draws the bits when the first id is needed, so a port that is never used draws none.
  explicit OperationIds(Random& random) : random_(&random) {}

  OperationId next() {
    if (random_ != nullptr && !last_) last_.client = client_of(random_->next());
    ++last_.sequence;
    return last_;
  }

 private:
  // Zero would mean that the write has no id.
  static uint64_t client_of(uint64_t random_bits) { return random_bits | 1; }

  Random* random_ = nullptr;
  OperationId last_;
};

}  // namespace ringkv
