#include "node/lifecycle.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/text.h"

namespace ringkv {

void Lifecycle::go(std::initializer_list<Phase> from, Phase to) {
  CHECK(std::ranges::contains(from, phase_));
  phase_ = to;
}

void Lifecycle::on_open_begun() { go({Phase::kEntering, Phase::kClosed, Phase::kFailed}, Phase::kOpening); }

// The last welcome may arrive after the store has failed.
void Lifecycle::on_greeted() {
  has_been_greeted_ = true;
  if (phase_ != Phase::kFailed) go({Phase::kGreeting}, Phase::kServing);
}

void Lifecycle::on_ended(Status why) {
  CHECK(!why.ok());
  end_ = std::move(why);
}

Status Lifecycle::refusal(const Circumstances& node) const {
  if (end_.reason() == StatusReason::kNodeLeft) return end_;
  const bool is_full = !has_ended() && !is_stopping_ && node.is_out_of_space;
  return is_full ? out_of_space(why_not_serving(node)) : unavailable(why_not_serving(node));
}

std::string Lifecycle::why_not_serving(const Circumstances& node) const {
  if (has_ended()) return end_.message();
  if (is_stopping_) return cat(node.name, " is stopping: ask another node, or try again when it is back");
  if (node.is_out_of_space) {
    return cat("the disk of ", node.name, " is full (", node.disk_failure,
               "): free some space, and the node resumes automatically");
  }
  if (phase_ == Phase::kFailed || (has_been_greeted_ && !node.disk_failure.empty()))
    return cat(node.name, " is reopening its store after a disk failure (", node.disk_failure,
               "): try again");
  if (talks_to_members())
    return cat(node.name, " is starting and still contacting the other members: try again");
  return node.why_entry_waits.empty() ? cat(node.name, " is opening its store: try again")
                                      : node.why_entry_waits;
}

}  // namespace ringkv
