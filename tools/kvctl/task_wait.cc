#include "tools/kvctl/task_wait.h"

#include <algorithm>
#include <thread>

#include "tools/kvctl/text/tasks_text.h"

namespace ringkv::tools {

void warn_of_paused_tasks(Session& session) {
  const Result<TaskReport> report = session.admin().tasks();
  if (report.ok() && report->paused_seconds > 0)
    complain("warning: " + pause_in_words(report->paused_seconds));
}

WorkPatience::Span TaskWait::waited() const {
  return std::chrono::duration_cast<WorkPatience::Span>(std::chrono::steady_clock::now() - begun_);
}

bool TaskWait::is_over(double figure) {
  patience_.note(figure, waited());
  return patience_.left(waited()).count() <= 0;
}

void TaskWait::sleep() const {
  std::this_thread::sleep_for(
      std::clamp<WorkPatience::Span>(waited() / 10, std::chrono::milliseconds(200), std::chrono::seconds(1)));
}

}  // namespace ringkv::tools
