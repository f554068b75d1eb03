// One command's wait for work that the members do as tasks.
#pragma once

#include <chrono>
#include <optional>

#include "tools/kvctl/session.h"
#include "util/work_patience.h"

namespace ringkv::tools {

// Says on standard error if the tasks are paused, because the command would seem to hang.
void warn_of_paused_tasks(Session& session);

class TaskWait {
 public:
  // `timeout` is as in WorkPatience.
  explicit TaskWait(std::optional<std::chrono::milliseconds> timeout) : patience_(timeout) {}

  // Any change of `figure` is progress.
  bool is_over(double figure);
  // A long wait asks less often.
  void sleep() const;

 private:
  WorkPatience::Span waited() const;

  WorkPatience patience_;
  const std::chrono::steady_clock::time_point begun_ = std::chrono::steady_clock::now();
};

}  // namespace ringkv::tools
