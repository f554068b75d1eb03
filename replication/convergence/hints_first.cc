#include "replication/convergence/hints_first.h"

#include <algorithm>

#include "base/check.h"
#include "base/plants.h"

namespace ringkv {

// A link that is restored again and again doesn't renew the patience.
void HintsFirst::on_return(NodeId node, Time now) {
  if (hints_.counts().contains(node)) backlogs_.try_emplace(node, now);
}

void HintsFirst::on_delivered(NodeId node, Time now) {
  if (planted(Plant::kWaitForLaterHints)) backlogs_[node] = now;
  if (backlogs_.contains(node)) backlogs_[node] = now;
}

// The hints of an unreachable member are only looked through.
void HintsFirst::on_walk_ended(NodeId node) {
  if (planted(Plant::kWaitForLaterHints)) return;
  if (view_.is_reachable(node)) backlogs_.erase(node);
}

void HintsFirst::on_unreachable(NodeId node) {
  backlogs_.erase(node);
  reports_.erase(node);
}

bool HintsFirst::has_backlog_for(NodeId node, Time now) const {
  const auto backlog = backlogs_.find(node);
  if (backlog == backlogs_.end() || !hints_.counts().contains(node)) return false;
  if (planted(Plant::kWaitForStuckHints)) return true;
  return now < backlog->second + kPatience;
}

// A member may ask before this node has noticed its return.
void HintsFirst::report(NodeId to, Time now, RoundDigests& digests) {
  if (!view_.is_reachable(to)) on_return(to, now);
  digests.has_hints = has_backlog_for(to, now);
  digests.awaits_hints = awaits_hints();
}

void HintsFirst::on_report(NodeId from, const RoundDigests& digests, Time now) {
  CHECK(from != view_.self());
  reports_.erase(from);
  if (digests.has_hints || digests.awaits_hints)
    reports_.emplace(from, Report{now, digests.has_hints, digests.awaits_hints});
}

std::vector<NodeId> HintsFirst::poll(Time now) {
  if (now < polls_at_) return {};
  polls_at_ = now + kPollPause;
  std::erase_if(backlogs_, [this](const auto& backlog) { return !hints_.counts().contains(backlog.first); });
  std::erase_if(reports_, [now](const auto& report) { return now >= report.second.heard_at + kPatience; });
  std::vector<NodeId> members;
  members.reserve(reports_.size());
  for (const auto& [member, report] : reports_) members.push_back(member);
  return members;
}

bool HintsFirst::awaits_hints() const {
  return std::any_of(reports_.begin(), reports_.end(),
                     [](const auto& report) { return report.second.has_backlog; });
}

bool HintsFirst::must_wait(NodeId source, Time now) const {
  if (planted(Plant::kPullBesideHints)) return false;
  return awaits_hints() || reports_.contains(source) || has_backlog_for(source, now);
}

std::vector<NodeId> HintsFirst::catching_up(Time now) const {
  std::vector<NodeId> members;
  if (awaits_hints()) members.push_back(view_.self());
  for (const auto& [member, report] : reports_) {
    if (report.awaits_hints) members.push_back(member);
  }
  for (const auto& [member, progressed_at] : backlogs_) {
    if (has_backlog_for(member, now)) members.push_back(member);
  }
  return members;
}

}  // namespace ringkv
