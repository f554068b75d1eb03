#include "replication/convergence/catch_up.h"

#include <utility>

#include "base/text.h"

namespace ringkv {

void CatchUp::on_data_lost() {
  has_caught_up_ = false;
  rounds_.forget_pulled();
}

void CatchUp::tick(Time now) {
  if (has_caught_up_ || !started_at_) return;
  const Duration since_start = now - *started_at_;
  awaited_ = rounds_.never_pulled();
  // If it has heard from no member, the fault is probably its own.
  const bool waits_for_all = since_start < kPatienceWithSilent && awaited_.size() == rounds_.sources().size();
  if (!waits_for_all)
    std::erase_if(awaited_, [&](NodeId source) { return !is_awaited(source, since_start); });
  has_caught_up_ = awaited_.empty() && environment_.wholeness.incomplete() == 0;
  if (has_caught_up_) rounds_.set_requested(false);
}

bool CatchUp::is_awaited(NodeId source, Duration since_start) const {
  const RingView& view = environment_.view;
  return view.is_reachable(source) ||
         since_start < (view.is_silent(source) ? kPatienceWithSilent : kPatienceWithUnreachable);
}

std::vector<std::string> CatchUp::ask() {
  if (has_caught_up_) return {};
  rounds_.set_requested(true);
  const RingView& view = environment_.view;
  const std::string self = view.name_of(view.self());
  std::vector<std::string> reasons;
  if (const uint32_t incomplete = environment_.wholeness.incomplete(); incomplete > 0) {
    reasons.push_back(cat(self, " is still fetching ", incomplete,
                          " of its partitions; `kvctl transfers` shows the progress"));
  }
  if (!awaited_.empty())
    reasons.push_back(cat(self, " has not finished a round of anti-entropy with ", view.names_of(awaited_)));
  for (const NodeId source : awaited_) {
    const std::string problem = rounds_.problem_with(source);
    if (problem.empty()) continue;
    reasons.push_back(cat(view.name_of(source), ": ", problem));
    break;
  }
  if (reasons.empty()) reasons.push_back(cat(self, " has only just begun to serve"));
  return reasons;
}

}  // namespace ringkv
