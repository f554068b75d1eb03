#include "tools/simulation/sites/site_operator.h"

#include <algorithm>
#include <utility>

#include "base/ring/sites.h"

namespace ringkv::simulation {
namespace {

constexpr Duration kOperatorPauseMax = std::chrono::seconds(3);
constexpr uint32_t kCopiesLeftMin = 2;

template <class Layout>
bool has_table(const Layout& layout, const std::string& site) {
  return site_named(layout, site).number != kNoSite;
}

uint64_t newest_epoch_held_by(const Machines& nodes) {
  uint64_t newest = 0;
  for (const SimulatedNode* node : nodes)
    newest = std::max(newest, node->life() == nullptr ? node->epoch() : node->life()->ring().epoch());
  return newest;
}

}  // namespace

SiteOperator::SiteOperator(World& world, const SiteLayout& layout, Machines nodes, const RingHistory& rings,
                           Nemesis& nemesis)
    : world_(world), layout_(layout), nodes_(std::move(nodes)), rings_(rings), nemesis_(nemesis) {
  look();
}

void SiteOperator::look() {
  if (nemesis_.at_peace() && !is_removing_site()) return;
  if (SimulatedNode* at = anybody_up_to_date()) act(*at, RingDescription(at->life()->ring().description()));
  world_.events.after(world_.up_to(kOperatorPauseMax), [this] { look(); });
}

// A ring that is forced at such a node has an epoch that no node holds. A forced ring is lost if its node
// crashes before storing it, and must then be forced again.
SimulatedNode* SiteOperator::anybody_up_to_date() const {
  if (rings_.newest() == nullptr) return nullptr;
  const uint64_t newest = std::min(rings_.newest()->epoch(), newest_epoch_held_by(nodes_));
  Machines able;
  for (SimulatedNode* node : nodes_) {
    if (node->serving() && !node->frozen() && node->life()->ring().epoch() >= newest) able.push_back(node);
  }
  return able.empty() ? nullptr : able[world_.random.below(able.size())];
}

void SiteOperator::act(SimulatedNode& at, const RingDescription& ring) {
  if (is_removing_site()) return remove_site(at, ring);
  if (!has_set_copies_) set_copies(at, ring);
  if (phase_ == Phase::kDone || world_.events.now() < fate_at_) return;
  if (layout_.fate == SiteLayout::Fate::kJoins) return add_site(at, ring);
  if (layout_.fate == SiteLayout::Fate::kStays || !may_lose_site(at.life()->ring())) return;
  if (layout_.fate == SiteLayout::Fate::kDies) {
    if (!survivor_keeps_newest_ring()) return;
    nemesis_.kill_site(layout_.fated_site);
    world_.sightings.saw(sighting::kSiteDied);
  }
  phase_ = Phase::kRemoving;
}

void SiteOperator::set_copies(SimulatedNode& at, const RingDescription& ring) {
  if (ring.members.size() < layout_.first_members) return;
  Steps steps;
  for (const SiteLayout::Site& site : layout_.sites) {
    const SiteLabel label = site_named(ring, site.name);
    if (label.number != kNoSite && label.replicas != site.copies)
      steps.emplace_back(PlanReplicas{site.copies, site.name});
  }
  has_set_copies_ = steps.empty() && !ring.change;
  if (!steps.empty()) carry_out(at, ring, steps);
}

// The other operator may join some of the site's nodes first.
void SiteOperator::add_site(SimulatedNode& at, const RingDescription& ring) {
  const SiteLayout::Site& site = layout_.sites.back();
  if (has_table(ring, site.name)) {
    world_.sightings.saw(sighting::kSiteJoined);
    phase_ = Phase::kDone;
    return;
  }
  Steps steps;
  for (const Member& waiting : ring.waiting) {
    if (waiting.site == site.name) steps.emplace_back(PlanJoin{waiting.name});
  }
  if (steps.size() < site.copies) return;
  if (site.copies != ring.replicas) steps.emplace_back(PlanReplicas{site.copies, site.name});
  carry_out(at, ring, steps);
}

bool SiteOperator::may_lose_site(const Ring& ring) const {
  uint32_t others = 0;
  bool serves = false;
  for (const Ring::Site& site : ring.sites()) {
    if (site.name == layout_.fated_site) {
      serves = site.serves();
    } else {
      others += std::min(site.present_copies, site.next_copies);
    }
  }
  return serves && others >= kCopiesLeftMin;
}

// The checkers know rings by their epochs, so the survivors must not give one of the dead site's epochs to
// another ring.
bool SiteOperator::survivor_keeps_newest_ring() const {
  const uint64_t newest = std::max(rings_.newest()->epoch(), newest_epoch_held_by(nodes_));
  return std::any_of(nodes_.begin(), nodes_.end(), [&](const SimulatedNode* node) {
    if (node->site() == layout_.fated_site || !node->serving() || node->member_state().epoch < newest)
      return false;
    const Member* member = node->life()->ring().description().find_member(node->node());
    return member != nullptr && member->status == MemberStatus::kNormal;
  });
}

void SiteOperator::remove_site(SimulatedNode& at, const RingDescription& ring) {
  const bool is_dead = layout_.fate == SiteLayout::Fate::kDies;
  const std::string& site = layout_.fated_site;
  if (!has_table(ring, site)) {
    world_.sightings.saw(is_dead ? sighting::kSiteGivenUp : sighting::kSiteLeft);
    phase_ = Phase::kDone;
    return;
  }
  Steps steps;
  bool all_are_lost = true;
  for (const Member& member : ring.members) {
    if (member.site != site) continue;
    all_are_lost = all_are_lost && member.lost;
    if (member.status == MemberStatus::kNormal)
      steps.emplace_back(PlanLeave{member.name, is_dead && !member.lost});
  }
  if (is_dead && !all_are_lost && !std::exchange(plan_suffices_, false)) return force(at, ring);
  const bool is_other_change = ring.change && !ring.change->switched && has_table(*ring.change, site);
  if (is_dead && is_other_change) return at.ask(ClientCancelPlan{ring.epoch}, "cancels the plan");
  carry_out(at, ring, steps);
}

// A joiner that was refused at its last start stays away, so the operator declares it lost too.
void SiteOperator::force(SimulatedNode& at, const RingDescription& ring) {
  ClientForceRing request{.apply = true};
  for (const Member& member : ring.members) {
    const bool is_refused_joiner =
        member.status == MemberStatus::kJoining &&
        std::any_of(nodes_.begin(), nodes_.end(), [&](const SimulatedNode* node) {
          return node->name() == member.name && node->was_refused() && !node->running();
        });
    if (member.site == layout_.fated_site || is_refused_joiner) request.lost.push_back(member.name);
  }
  at.ask(request, "forces a ring",
         [this](const Status& status) { plan_suffices_ = status.message().contains("without force"); });
}

void SiteOperator::carry_out(SimulatedNode& at, const RingDescription& ring, const Steps& steps) {
  if (ring.change) return;
  if (ring.plan && ring.plan->steps == steps) return commit(at);
  if (ring.plan) return at.ask(ClientCancelPlan{ring.epoch}, "cancels the plan");
  at.ask(ClientPlan{steps}, "drafts a plan for a site", [this, &at](const Status& status) {
    if (status.ok() && at.serving()) commit(at);
  });
}

void SiteOperator::commit(SimulatedNode& at) {
  at.ask(ClientCommitPlan{at.life()->ring().epoch(), world_.random.next() | 1}, "commits the plan");
}

}  // namespace ringkv::simulation
