#include "client/api/admin/drop_progress.h"

#include <algorithm>

namespace ringkv {
namespace {

double drop_figure(const MemberFigures& member, const std::string& name) {
  if (!member.figures.ok()) return 0;
  const auto figure = member.figures->find("bucket_drop." + name);
  return figure == member.figures->end() ? 0 : figure->second;
}

}  // namespace

DropProgress drop_progress_of(const std::vector<MemberFigures>& members) {
  double last_drop = 0;
  for (const MemberFigures& member : members) last_drop = std::max(last_drop, drop_figure(member, "epoch"));
  DropProgress progress;
  double all = 0;
  double all_left = 0;
  for (const MemberFigures& member : members) {
    if (!member.figures.ok()) {
      progress.unknown.push_back(member.name);
      continue;
    }
    // The figures of a member that hasn't heard of the last drop describe an earlier one.
    const bool has_begun = drop_figure(member, "epoch") == last_drop;
    const double left = has_begun ? drop_figure(member, "partitions_left") : member.partitions;
    if (has_begun) progress.erased += static_cast<uint64_t>(drop_figure(member, "erased"));
    if (!has_begun || left > 0) progress.working.push_back(member.name);
    all += std::max(member.partitions, left);
    all_left += left;
  }
  if (all > 0) progress.share_done = 1 - all_left / all;
  return progress;
}

}  // namespace ringkv
