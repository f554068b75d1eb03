#include "tools/simulation/nemesis/twin.h"

#include <algorithm>
#include <utility>

#include "base/text.h"
#include "tools/simulation/nemesis/tls_operator.h"

namespace ringkv::simulation {
namespace {

constexpr Duration kLookPause = std::chrono::seconds(1);

}  // namespace

Twin::Twin(World& world, SimulatedNetwork& network, SimulatedNode::Settings settings,
           const SimulatedNode& original, Duration pause)
    : world_(world), original_(original), machine_(world, network, std::move(settings)) {
  copy_after(pause);
}

void Twin::copy_after(Duration pause) {
  world_.events.after(pause, [this] {
    if (!original_.serving()) return copy_after(kLookPause);
    copy_ = original_.copy_disk();
    copied_ring_ = original_.life()->ring().description();
  });
}

bool Twin::start() {
  if (!copy_ || !original_.serving()) return false;
  const std::vector<Member>& members = original_.life()->ring().description().members;
  const auto is_witness = [this](const Member& member) {
    return member.node != original_.node() && original_.can_reach(member.node) &&
           believes(copied_ring_, member, original_.life()->ring().description());
  };
  if (std::none_of(members.begin(), members.end(), is_witness)) return false;
  machine_.take_copy(*copy_);
  machine_.start();
  return true;
}

std::optional<Violation> Twin::verdict(bool at_last) const {
  const auto broken = [this](std::string_view what) {
    return Violation{"I10", cat("a copy of the directory of ", original_.name(), " ", what)};
  };
  if (machine_.serving()) return broken("serves beside it");
  if (at_last && (machine_.running() || !machine_.was_refused())) return broken("isn't refused");
  return std::nullopt;
}

}  // namespace ringkv::simulation
