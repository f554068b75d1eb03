#include "tools/simulation/machines/state_text.h"

#include "base/ring/sites.h"
#include "base/text.h"

namespace ringkv::simulation {

std::string state_text(const Ring& ring) {
  const RingDescription& description = ring.description();
  std::string text = cat("epoch ", ring.epoch(), ", ", total_replicas(description), " copies");
  if (description.plan) text += ", a draft";
  if (const auto& change = description.change)
    text += cat(change->switched ? ", a switched" : ", a begun", " change to ", total_replicas(*change),
                " copies");
  text += ":";
  for (const Member& member : description.members) {
    text += cat(" ", member.name);
    if (member.status != MemberStatus::kNormal)
      text += member.status == MemberStatus::kLeaving ? " (leaves)" : " (joins)";
    if (!member.voter) text += " (no vote)";
    if (member.lost) text += " (lost)";
  }
  for (const SiteTable& table : site_tables(description)) {
    text += cat("; ", table.replicas, " copies in site ", site_name(table, description.members),
                ", partitions of");
    for (const uint16_t owner : table.owners) text += cat(" ", description.members[owner].name);
  }
  return text;
}

std::string state_text(const SimulatedNode& node) {
  if (!node.running()) return "doesn't run";
  if (!node.serving()) return "doesn't serve";
  const PeerState state = node.member_state();
  std::string text =
      cat("node ", hex(state.node.value), ", epoch ", state.epoch, ", ", state.hints,
          " hints; partitions: ", state.incomplete_partitions, " not whole, ", state.takeover_ready, " of ",
          state.takeover_partitions, " taken over, ", state.former_partitions, " former, ",
          state.former_untaken, " untaken; out of reach:");
  for (const Member& member : node.life()->ring().description().members) {
    if (!node.can_reach(member.node)) text += cat(" ", member.name);
  }
  return text;
}

}  // namespace ringkv::simulation
