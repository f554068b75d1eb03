// Decides how long a caller waits for work that may take hours. With a timeout, it waits for that long.
// Without one, it gives up only after kWorkTimeoutDefault without progress.
#pragma once

#include <chrono>
#include <optional>

#include "ringkv/admin_input.h"

namespace ringkv {

// All times count from the beginning of the wait.
class WorkPatience {
 public:
  using Span = std::chrono::microseconds;

  explicit WorkPatience(std::optional<Span> timeout) : timeout_(timeout) {}

  // Any change of `figure` is progress.
  void note(double figure, Span now) {
    if (figure != figure_) progressed_at_ = now;
    figure_ = figure;
  }
  // The result is zero or negative once the wait is over.
  Span left(Span now) const { return timeout_.value_or(progressed_at_ + kWorkTimeoutDefault) - now; }
  bool has_timeout() const { return timeout_.has_value(); }

 private:
  std::optional<Span> timeout_;
  double figure_ = 0;
  Span progressed_at_{};
};

}  // namespace ringkv
