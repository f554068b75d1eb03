// Counts the memory of one connection to the Redis port, and reserves that memory in the DoorBudget.
#pragma once

#include <cstddef>

#include "ports/door_budget.h"

namespace ringkv {

class RespMemory {
 public:
  explicit RespMemory(DoorBudget& budget) : budget_(budget) {}
  RespMemory(const RespMemory&) = delete;
  RespMemory& operator=(const RespMemory&) = delete;
  ~RespMemory() { budget_.release_upload(reserved_bytes_); }

  // Sets one of the connection's counts to `bytes`. The bytes are counted in any case. If the budget has no
  // room for them, this returns false, and the caller must free them soon.
  bool set(size_t& count, size_t bytes) {
    bytes_ = bytes_ - count + bytes;
    count = bytes;
    const size_t wanted = bytes_ <= DoorBudget::kSmallBytesMax ? 0 : bytes_;
    if (wanted <= reserved_bytes_) {
      budget_.release_upload(reserved_bytes_ - wanted);
    } else if (!budget_.reserve_upload(wanted - reserved_bytes_)) {
      return bytes <= DoorBudget::kSmallBytesMax;
    }
    reserved_bytes_ = wanted;
    return true;
  }

  size_t bytes() const { return bytes_; }

 private:
  DoorBudget& budget_;
  size_t bytes_ = 0;
  size_t reserved_bytes_ = 0;
};

}  // namespace ringkv
