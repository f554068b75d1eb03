#include "node/compactions.h"

#include "base/text.h"
#include "node/reclaim_trigger.h"

namespace ringkv {
namespace {

constexpr size_t kCompactRequestsMax = 100;

}  // namespace

void Compactions::add(const Requester& requester, Time deadline) {
  if (requests_.size() >= kCompactRequestsMax)
    return replies_.answer(
        requester,
        overloaded(cat(requests_.size(), " compaction requests are already waiting; try again later")));
  requests_.push_back({requester, deadline});
}

void Compactions::on_tick(Time now) {
  for (const Request& request : std::exchange(requests_, {})) {
    if (now < request.deadline) {
      requests_.push_back(request);
      continue;
    }
    replies_.answer(request.requester, unavailable(cat("compact: timed out; ", name_,
                                                       " will still finish the compaction that is running")));
  }
  if (requests_.empty() || under_way_ || life_.is_reclaiming()) return;
  under_way_ = true;
  life_.measure_disk([this](Life::DiskSpace space) { begin(space); });
}

// A rewrite that runs out of space would make the store fail.
void Compactions::begin(const Life::DiskSpace& space) {
  for (Request& request : requests_) request.begun = true;
  const uint64_t needed = ReclaimTrigger::room_needed(life_.store().leaves().bytes(), space.size_bytes);
  if (space.free_bytes <= needed) {
    return finish(out_of_space(cat(name_, " needs more than ", human_bytes(needed),
                                   " of free disk to compact, and has ", human_bytes(space.free_bytes),
                                   ": free some space, or delete keys")));
  }
  life_.reclaim_all([this](const Result<CompactReport>& report) { finish(report); });
}

void Compactions::finish(const Result<CompactReport>& report) {
  under_way_ = false;
  for (const Request& request : std::exchange(requests_, {})) {
    if (!request.begun) {
      requests_.push_back(request);
    } else if (report.ok()) {
      replies_.answer(request.requester, {}, *report);
    } else {
      replies_.answer(request.requester, report.status());
    }
  }
}

}  // namespace ringkv
