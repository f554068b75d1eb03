#include "node/membership/health_log.h"

#include <string>
#include <utility>

#include "base/text.h"

namespace ringkv {

std::string log_name(const RingDescription& ring, NodeId node) {
  const Member* member = ring.find_member(node);
  return member == nullptr ? cat("node ", hex(node.value))
                           : cat(member->name, " (node ", hex(node.value), ")");
}

void HealthLog::look(const RingDescription& ring, NodeId node, const FailureDetector& detector,
                     bool is_linked) {
  const FailureDetector::Way way = detector.way_to(node);
  const bool is_down = detector.health(node) == Health::kDown;
  const bool is_undecided =
      way == FailureDetector::Way::kUntried || detector.health(node) == Health::kSuspect;
  if (!is_down && (!is_linked || is_undecided)) return;
  Trouble trouble = way == FailureDetector::Way::kOpen ? Trouble::kNone : Trouble::kUnheard;
  if (is_down) trouble = Trouble::kDown;
  if (std::exchange(told_[node], trouble) == trouble) return;

  const std::string who = log_name(ring, node);
  switch (trouble) {
    case Trouble::kNone:
      return log_.info("gossip", cat(who, " answers this node again"));
    case Trouble::kDown:
      return log_.warning("gossip", cat(who,
                                        " is DOWN: it has not answered probes for several seconds, so "
                                        "requests go to other nodes. Check its process and its network"));
    case Trouble::kUnheard:  // nobody else can say so: to the others all is well
      return log_.warning("gossip", cat(who,
                                        " answers other nodes but not this one, so requests go to other "
                                        "nodes. Check the network between the two"));
  }
}

}  // namespace ringkv
