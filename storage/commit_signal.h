// Lets the commit thread tell the loop that it has finished its part of a batch's work. The loop may then
// read that part, although the commit has not been reported yet. Neither side waits.
#pragma once

#include <atomic>
#include <memory>

namespace ringkv {

class CommitSignal {
 public:
  void set() { is_set_->store(true); }
  bool is_set() const { return is_set_->load(); }

 private:
  // The pointer keeps the signal's owner movable.
  std::unique_ptr<std::atomic<bool>> is_set_ = std::make_unique<std::atomic<bool>>(false);
};

}  // namespace ringkv
