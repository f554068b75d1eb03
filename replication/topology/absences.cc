#include "replication/topology/absences.h"

#include "base/ring/peer_state.h"

namespace ringkv {

static_assert(2 * kGivenUpMax >= kMembersMax);

void Absences::look(const RingView& view, Time now) {
  given_up_.clear();
  if (long_enough_ <= Duration(0)) return;
  if (now > looked_at_ + kLooksApartMax) unreachable_since_.clear();
  looked_at_ = now;
  std::erase_if(unreachable_since_, [&](const auto& one) {
    return view.answers(one.first) || view.ring().description().find_member(one.first) == nullptr;
  });
  for (const Member& member : view.ring().description().members) {
    if (!view.answers(member.node)) unreachable_since_.try_emplace(member.node, now);
  }
  for (const auto& [node, since] : unreachable_since_) {
    if (now >= since + long_enough_ && given_up_.size() < kGivenUpMax) given_up_.push_back(node);
  }
}

}  // namespace ringkv
