#include "tools/kvctl/text/tasks_text.h"

#include <algorithm>
#include <cmath>
#include <vector>

#include "ringkv/text.h"
#include "tools/kvctl/text/table.h"

namespace ringkv::tools {
namespace {

std::string time_left_text(double seconds) {
  constexpr double kHoursShownMax = 999;
  if (seconds > kHoursShownMax * 3600) return "-";
  const auto whole = static_cast<uint64_t>(std::ceil(seconds));
  if (whole < 60) return std::to_string(whole) + "s";
  if (whole < 3600) return std::to_string(whole / 60) + "m " + std::to_string(whole % 60) + "s";
  return std::to_string(whole / 3600) + "h " + std::to_string(whole / 60 % 60) + "m";
}

Row row_of_task(const std::string& member, const TaskInfo& task) {
  return {member,
          task.kind,
          task.subject.empty() ? "-" : task.subject,
          task.state,
          decimal(std::floor(1000 * task.share_done) / 10, 1) + "%",
          human_bytes(task.bytes_per_second) + "/s",
          task.seconds_left ? time_left_text(*task.seconds_left) : "-"};
}

}  // namespace

std::string pause_in_words(uint64_t seconds_left) {
  return "background work is paused for " + time_left_text(static_cast<double>(seconds_left)) +
         " more; `kvctl tasks resume` ends the pause";
}

std::string tasks_text(const TasksOfAll& tasks, size_t rows_max) {
  std::vector<Row> rows = {{"NAME", "TASK", "OF", "STATE", "DONE", "READING", "LEFT"}};
  size_t count = 0;
  uint64_t paused_seconds = 0;
  for (const TasksOfAll::Member& member : tasks.members) {
    paused_seconds = std::max(paused_seconds, member.report.paused_seconds);
    for (const TaskInfo& task : member.report.tasks) {
      if (++count <= rows_max) rows.push_back(row_of_task(member.name, task));
    }
  }
  std::string text = count > 0 ? table(rows, {4, 5, 6})
                               : "no task is under way; `kvctl transfers` and `kvctl hints` show the copying "
                                 "between members\n";
  if (count > rows_max) text += "and " + std::to_string(count - rows_max) + " more; --all lists them\n";
  return paused_seconds == 0 ? text : text + pause_in_words(paused_seconds) + '\n';
}

}  // namespace ringkv::tools
