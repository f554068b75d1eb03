#include "tools/simulation/peace.h"

#include <algorithm>
#include <utility>

#include "base/ring/sites.h"
#include "base/text.h"
#include "replication/watch/group/group_views.h"
#include "tools/simulation/checkers/checkers.h"
#include "tools/simulation/checkers/copies_checker.h"
#include "tools/simulation/checkers/entries_checker.h"
#include "tools/simulation/checkers/peace_checker.h"
#include "tools/simulation/cut_off_sites.h"

namespace ringkv::simulation {
namespace {

using std::chrono::seconds;

// Longer than any deadline, and after that as long as it takes, but no longer than this: a process may stand
// still for the first minute of it.
constexpr Duration kPeaceMin = seconds(6);
constexpr Duration kPeaceMax = seconds(180);
constexpr Duration kLookAtPeace = seconds(1);
constexpr Duration kTwinRefusedWithin = seconds(10);
constexpr Duration kLookAtTwin = std::chrono::milliseconds(10);
// A view makes up for a lost notice within 10 s, and a read that began before may take 5 s to fail.
constexpr Duration kMirrorsCatchUp = seconds(15);
constexpr Duration kLastReads = seconds(6);
// Between two rounds of a pair there is up to a quarter more than the interval.
constexpr double kTwoRounds = 2.6;
// Longer than what is left to do then.
constexpr uint64_t kExpiresSoonMs = 45'000;
// Marks of what rounds have found are always on their way to the disk.
constexpr size_t kStagedBytesAtRest = size_t{64} << 10;
constexpr Duration kPullEndsWithin = seconds(1);
constexpr const char* kKeysReceived = "rounds.keys_received";
constexpr const char* kReadRepairs = "get.read_repairs";
constexpr const char* kFiguresOfRest[] = {"rounds.differences", kKeysReceived, kReadRepairs};
// Of a node at rest: each client, both channels of each other node both ways, and what is just replaced.
constexpr size_t kConnectionsPerPeer = 6;

const SimulatedNode& any_member(const SimulatedRing& ring) {
  const auto is_there = [&ring](const auto& node) { return ring.is_there(*node); };
  return **std::find_if(ring.nodes().begin(), ring.nodes().end(), is_there);
}

// Returns whether any partition has only owners that have lost a disk in this run.
bool have_all_owners_lost_disks(SimulatedRing& cluster) {
  const Ring* ring = cluster.newest_ring();
  if (ring == nullptr) return false;
  const auto has_lost_disk = [&](uint16_t position) {
    const std::string& name = ring->member(position).name;
    const std::vector<DiskLoss>& losses = cluster.history().disk_losses();
    return std::any_of(losses.begin(), losses.end(), [&](const DiskLoss& loss) { return loss.node == name; });
  };
  for (Partition partition = 0; partition < ring->partitions(); ++partition) {
    const auto owners = ring->preference_list(partition);
    if (std::all_of(owners.begin(), owners.end(), has_lost_disk)) return true;
  }
  return false;
}

// I13: views end after their last wait, and leave no read behind.
void outlast_views(SimulatedRing& ring) {
  ring.pass(GroupViews::kLingerFor + kLastReads);
  for (const auto& node : ring.nodes()) {
    Statistics figures = node->figures();
    if (ring.is_there(*node) &&
        figures["watch.views"] + figures["watch.view_bytes"] + figures["requests.under_way"] > 0)
      ring.note(Violation{"I13", cat(node->name(), " still has a view or a request after the last mirror")});
  }
}

}  // namespace

void Peace::demand() {
  if (ring_.sites() != nullptr) ring_.sites()->links().heal_all();
  ring_.nemesis().make_peace();
  ring_.end_random_faults();
  if (ring_.sites() != nullptr) remove_site();
  ring_.end_waits();
  const bool has_mirrors = ring_.watch_load() != nullptr && ring_.watch_load()->has_mirrors();
  if (has_mirrors) ring_.watch_load()->set_keeping_views(true);
  converge();
  Statistics converged = convergence_figures();
  const Duration two_rounds(
      static_cast<int64_t>(kTwoRounds * static_cast<double>(ring_.round_interval().count())));
  const Duration rest = has_mirrors ? std::max(two_rounds, kMirrorsCatchUp) : two_rounds;
  // A pull may have found its differences just before the copies became equal, and still receive those keys.
  // Likewise, converge() doesn't wait for the get of a view, which may have read a record before its erasure.
  const Duration for_last_pulls = std::min(kPullEndsWithin, rest / 2);
  ring_.pass(for_last_pulls);
  for (const auto& [name, figure] : convergence_figures()) {
    if (name.starts_with(kKeysReceived) || (has_mirrors && name.starts_with(kReadRepairs)))
      converged[name] = figure;
  }
  ring_.pass(rest - for_last_pulls);
  if (has_mirrors) {
    ring_.watch_load()->set_keeping_views(false);
    ring_.end_waits();
  }
  const size_t last_reads = ring_.history().operations().size();
  if (!ring_.violation()) ring_.workload().read_everything(ring_.absent());
  if (!ring_.violation() && ring_.watch_load() != nullptr)
    ring_.watch_load()->watch_once_more(ring_.absent());
  if (!ring_.violation() && ring_.user_load() != nullptr) ring_.user_load()->on_quiet();
  // A scan needs a quorum of every partition.
  const bool scans = !ring_.violation() && ring_.gone().empty();
  if (scans) ring_.cold_keys().read_all();
  UpdateLoad* const updates = ring_.violation() ? nullptr : ring_.update_load();
  if (updates != nullptr) updates->read_all(any_member(ring_).client_addresses());
  ring_.pass(kLastReads);
  if (ring_.has_far_nodes()) end_far_reads(scans, updates);
  if (scans && updates != nullptr) ring_.note(updates->check_all_read());
  if (scans) ring_.note(ring_.cold_keys().verdict());
  if (!ring_.violation()) check_at_rest(converged);
  if (!ring_.violation() && ring_.user_load() != nullptr) ring_.note(ring_.user_load()->verdict());
  if (!ring_.violation()) ring_.note(check_history(ring_.history(), ring_.facts()));
  if (!ring_.violation()) ring_.note(check_peace(ring_.history(), last_reads, ring_.facts()));
  if (has_mirrors) outlast_views(ring_);
  if (!ring_.violation() && ring_.twin() != nullptr) refuse_twin(*ring_.twin());
  demand_registers();
  if (ring_.sites() != nullptr && ring_.gone().empty() && !ring_.violation()) cut_sites_apart();
}

void Peace::remove_site() {
  const SiteOperator& site_operator = ring_.sites()->site_operator();
  const Time give_up_at = ring_.now() + kPeaceMax;
  while (site_operator.is_removing_site() && ring_.now() < give_up_at && !ring_.violation())
    ring_.pass(kLookAtPeace);
  if (site_operator.is_removing_site())
    ring_.note(Violation{
        "L5", cat("site ", ring_.sites()->layout().fated_site, " can't be removed: ", readiness())});
}

// These reads follow each other, and each takes a round trip between sites or over a long link.
void Peace::end_far_reads(bool scans, const UpdateLoad* updates) {
  const auto have_ended = [&] {
    return (!scans || ring_.cold_keys().has_read_all()) && (updates == nullptr || updates->has_read_all());
  };
  const Time give_up_at = ring_.now() + kPeaceMax;
  while (!have_ended() && ring_.now() < give_up_at && !ring_.violation()) ring_.pass(kLookAtPeace);
}

void Peace::cut_sites_apart() {
  CutOffSites cut(ring_);
  cut.demand_service();
  converge();
  cut.demand_all_writes();
}

// A node of a site without copies waits for a plan, even if it has asked to join.
bool Peace::is_owed_a_place(const SimulatedNode& node) const {
  if (!node.asks_to_join()) return false;
  const Ring* ring = ring_.newest_ring();
  return node.site().empty() || ring == nullptr ||
         site_named(ring->description(), node.site()).number != kNoSite;
}

// It writes and deletes, so it comes after all checks that the cluster is at rest.
void Peace::demand_registers() {
  std::vector<uint32_t> members;
  for (uint32_t node = 0; node < ring_.nodes().size(); ++node) {
    if (ring_.is_there(*ring_.nodes()[node])) members.push_back(node);
  }
  const RingFacts facts = ring_.facts();
  ring_.demand_registers(
      [&](const std::string& bucket, const std::string& key) {
        return facts.rings->quorum_without(bucket, key, facts.gone);
      },
      std::move(members));
}

// And all must be as well afterwards as before.
void Peace::refuse_twin(Twin& twin) {
  if (!twin.start()) return;
  const Time give_up_at = ring_.now() + kTwinRefusedWithin;
  while (twin.running() && ring_.now() < give_up_at && !ring_.violation()) {
    ring_.pass(kLookAtTwin);
    ring_.note(twin.verdict(false));
  }
  ring_.note(twin.verdict(true));
  ring_.sightings().saw(sighting::kTwinRefused);
  ring_.pass(kLookAtPeace);
  for (const auto& node : ring_.nodes()) {
    if (ring_.is_there(*node)) ring_.note(what_is_lacking(*node));
  }
}

// Until nothing differs any more, or it has taken too long: then what still does is the broken promise.
void Peace::converge() {
  ring_.pass(kPeaceMin);
  const Time give_up_at = ring_.now() + kPeaceMax;
  std::optional<Violation> lacking = what_is_lacking(kExpiresSoonMs);
  while ((lacking || is_anybody_asking()) && ring_.now() < give_up_at && !ring_.violation()) {
    ring_.drop_draft();
    ring_.pass(kLookAtPeace);
    lacking = what_is_lacking(kExpiresSoonMs);
    if (ring_.now() < give_up_at - kPeaceMax / 2) continue;
    accept_losses();
    restart_awaited_members();
    cancel_hopeless_change();
  }
  if (!ring_.violation()) ring_.note(std::move(lacking));
  ring_.history().heal();
}

// Who is taken in late, after a change that had to be cancelled, has the ring change once more. One that has
// just given up is started again, and asks anew (seed 500).
bool Peace::is_anybody_asking() const {
  return std::any_of(ring_.nodes().begin(), ring_.nodes().end(), [&](const auto& node) {
    const bool is_gone =
        ring_.sites() != nullptr ? ring_.nemesis().is_gone(*node) : ring_.gone().contains(node->name());
    const bool stays_away = node->has_left() || node->was_refused() || is_gone;
    return is_owed_a_place(*node) || (!node->running() && !stays_away);
  });
}

// Who has lost something that only a member had which is gone for good, or nobody else, waits for its
// operator's word.
void Peace::accept_losses() {
  const Ring* ring = ring_.newest_ring();
  if (ring_.gone().empty() && (ring == nullptr || ring->preference_list(0).size() > 1)) return;
  for (const auto& node : ring_.nodes()) {
    if (!node->serving() || node->life()->wholeness().incomplete() == 0) continue;
    if (ring_.registers() != nullptr) ring_.registers()->on_loss_accepted(*node);
    node->accept_loss();
    ring_.sightings().saw(sighting::kLossAccepted);
  }
}

// A former owner can't vouch for what it wrote before it dropped a partition. If all owners have lost their
// floors, a tombstone therefore waits for its boot to end. The operator restarts the member that is named.
void Peace::restart_awaited_members() {
  if (!have_all_owners_lost_disks(ring_)) return;
  for (const auto& node : ring_.nodes()) {
    const std::string awaited = blocking(*node);
    for (const auto& member : ring_.nodes()) {
      if (!member->serving()) continue;
      const std::string boot = hex(member->life()->store().actor().boot.value);
      if (awaited.find(boot) != std::string::npos) member->stop();
    }
  }
}

// A change that waits for a member which is gone for good, or has ended since it alone was told that the
// change is cancelled, ends by itself after ten minutes; an operator cancels it.
void Peace::cancel_hopeless_change() {
  const auto has_left = [](const auto& node) { return node->has_left(); };
  if (ring_.gone().empty() && ring_.absent().empty() &&
      std::none_of(ring_.nodes().begin(), ring_.nodes().end(), has_left))
    return;
  const Ring* ring = ring_.newest_ring();
  if (ring != nullptr && ring->description().change && !ring->description().change->switched)
    ring_.cancel_plan();
}

std::optional<Violation> Peace::what_is_lacking(uint64_t expires_within_ms) const {
  Convergent found;
  for (const auto& node : ring_.nodes()) {
    if (!ring_.is_there(*node)) {
      if (auto violation = what_is_wrong_outside(*node)) return violation;
      continue;
    }
    if (auto violation = what_is_lacking(*node)) return violation;
    found.ring = &node->life()->ring();
    found.copies.push_back(ring_.copy_of(*node));
  }
  found.expires_within_ms = expires_within_ms;
  found.now_ms = ring_.true_now_ms();
  return check_copies(found);
}

// I9: who is no member serves nobody, once a member can tell it so. L5: who asks to be taken in is.
std::optional<Violation> Peace::what_is_wrong_outside(const SimulatedNode& node) const {
  if (node.serving() && ring_.can_be_told(node))
    return Violation{"I9", cat(node.name(), " serves, and is no member any more")};
  if (is_owed_a_place(node) && ring_.gone().empty())
    return Violation{"L5", cat(node.name(), " asks to join, and isn't taken in")};
  return std::nullopt;
}

// I13: nothing is left of requests that were answered.
std::optional<Violation> Peace::what_is_lacking(const SimulatedNode& node) const {
  if (!node.serving() || !ring_.workload().ready())
    return Violation{"L6", cat(node.name(), " doesn't serve")};
  const Life& life = *node.life();
  Statistics figures = node.figures();
  // A view lists its group every 10 s, so outlast_views() checks the requests of its node.
  const bool has_requests = figures["requests.under_way"] > 0 && figures["watch.views"] == 0;
  if (has_requests || ring_.workload().under_way() > 0)
    return Violation{"I13", cat(node.name(), " still has requests under way")};
  if (life.store().staged_bytes() > kStagedBytesAtRest || node.connections() > connections_max())
    return Violation{"I13", cat(node.name(), " still holds ", life.store().staged_bytes(),
                                " staged bytes and ", node.connections(), " connections")};
  if (auto violation = change_under_way(node, life.ring().description())) return violation;
  if (life.wholeness().incomplete() > 0)
    return Violation{"L3", cat(node.name(), " still lacks ", life.wholeness().incomplete(), " partitions")};
  // The node would open its store again during the last reads.
  if (life.ring().description().index_count() > 0 && check_index_entries(node.disk()).is_damaged)
    return Violation{"I19", cat(node.name(), " doesn't find its damaged file")};
  if (ring_.gone().empty() && figures["transient.blocked"] > 0)
    return Violation{"tombstones",
                     cat(node.name(), " can't let go of what was deleted: it waits for", blocking(node))};
  for (const auto& other : ring_.nodes()) {
    if (life.ring().description().find_member(other->node()) == nullptr) continue;
    if (node.can_reach(other->node()) == (&node == other.get() || ring_.is_there(*other))) continue;
    return Violation{
        "L1", cat(node.name(), ring_.is_there(*other) ? " doesn't reach " : " doesn't miss ", other->name())};
  }
  return std::nullopt;
}

std::string Peace::blocking(const SimulatedNode& node) {
  constexpr std::string_view kBlockedBy = "transient.blocked_by.";
  std::string text;
  for (const auto& [name, figure] : node.figures()) {
    if (figure > 0 && name.starts_with(kBlockedBy)) text += cat(" ", name.substr(kBlockedBy.size()));
  }
  return text;
}

// L5: a change ends, all who were to leave have left, and what moved is nowhere else. (Who is gone for good
// would have to take what former owners have.)
std::optional<Violation> Peace::change_under_way(const SimulatedNode& node,
                                                 const RingDescription& ring) const {
  if (ring.change)
    return Violation{"L5", cat(node.name(), " is in a change of the ring that doesn't end: ", readiness())};
  for (const Member& member : ring.members) {
    if (member.status != MemberStatus::kNormal && !waits_for_gone(member))
      return Violation{"L5", cat(member.name, " is joining or leaving and doesn't come to an end")};
    if (!member.voter && !ring_.gone().contains(member.name))
      return Violation{"L5", cat(member.name, " doesn't vote yet")};
  }
  const uint32_t former = node.life()->convergence().former().partitions();
  if (former > 0 && ring_.gone().empty())
    return Violation{"L5", cat(node.name(), " still has ", former, " partitions of others")};
  return std::nullopt;
}

// By the rules, as core_checker.h has them: a leaver stays until its hints are delivered, or an operator has
// removed whom they are for. One that is gone for good itself is removed after ten minutes.
bool Peace::waits_for_gone(const Member& leaver) const {
  const auto holds_hints_for = [&](const SimulatedNode& node, const std::string& gone) {
    const std::vector<KeptHint> hints = kept_hints(node.disk());
    const Member* member = node.life()->ring().description().find_member(gone);
    return member != nullptr && std::any_of(hints.begin(), hints.end(), [&](const KeptHint& hint) {
             return hint.intended == member->node;
           });
  };
  const std::set<std::string> gone = ring_.gone();
  if (leaver.status == MemberStatus::kLeaving && gone.contains(leaver.name)) return true;
  return std::any_of(ring_.nodes().begin(), ring_.nodes().end(), [&](const auto& node) {
    return node->node() == leaver.node && node->serving() && leaver.status == MemberStatus::kLeaving &&
           std::any_of(gone.begin(), gone.end(),
                       [&](const std::string& name) { return holds_hints_for(*node, name); });
  });
}

std::string Peace::readiness() const {
  std::string text;
  for (const auto& node : ring_.nodes()) {
    if (!node->serving()) continue;
    const PeerState state = node->member_state();
    text += cat(text.empty() ? "" : ", ", node->name(), " ready for ", state.ready_epoch, " in ", state.epoch,
                " lacks ", state.incomplete_partitions);
  }
  return text;
}

// L4: where all are equal nothing is sent, or repaired, or found to differ any more.
Statistics Peace::convergence_figures() const {
  // A life may begin yet: the last reads may come upon a file of hints that was damaged long ago.
  Statistics by_life;
  for (const auto& node : ring_.nodes()) {
    if (!node->serving()) continue;
    Statistics figures = node->figures();
    for (const char* name : kFiguresOfRest)
      by_life[cat(name, " of ", node->name(), "'s life ", hex(node->life()->boot().value))] = figures[name];
  }
  return by_life;
}

void Peace::check_at_rest(const Statistics& converged) {
  for (const auto& [name, figure] : convergence_figures()) {
    const double before = converged.contains(name) ? converged.at(name) : 0;
    if (ring_.violation() || figure == before) continue;
    ring_.note(Violation{"L4", cat("after all were equal ", name, " went from ",
                                   static_cast<uint64_t>(before), " to ", static_cast<uint64_t>(figure))});
  }
  if (!ring_.violation()) ring_.note(what_is_lacking(0));
  for (const auto& node : ring_.nodes()) {
    if (!ring_.violation() && ring_.is_there(*node)) ring_.check_node_leaves(*node, *node->life());
  }
}

size_t Peace::connections_max() const {
  const size_t users = ring_.user_load() == nullptr ? 0 : ring_.user_load()->clients();
  const size_t updaters = ring_.update_load() == nullptr ? 0 : ring_.update_load()->client_names().size();
  const size_t watchers = ring_.watch_load() == nullptr ? 0 : ring_.watch_load()->client_names().size();
  const size_t of_registers =
      ring_.registers() == nullptr ? 0 : ring_.registers()->load().client_names().size();
  const size_t scanners = ring_.indexes() == nullptr ? 0 : ring_.indexes()->client_names().size();
  const size_t racers = ring_.race_load() == nullptr ? 0 : ring_.race_load()->machines().size();
  constexpr size_t kOfColdKeys = 1;
  return ring_.workload().client_names().size() + kOfColdKeys + users + updaters + watchers + of_registers +
         scanners + racers + kConnectionsPerPeer * ring_.nodes().size();
}

}  // namespace ringkv::simulation
