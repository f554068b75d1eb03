#include "tools/simulation/checkers/causality.h"

#include <algorithm>

namespace ringkv::simulation {
namespace {

// Twice the bound within which a node's time needn't be corrected.
constexpr Duration kClocksDiffer = std::chrono::seconds(10);

// Its dot is of one of the lives that the context of an answer names which showed it. That a life is closed
// makes no difference here: who replaces a value names it.
bool may_name(const CausalContext& context, const Write& write) {
  if (const auto dot = write.dot()) return context.covers(*dot);
  return std::all_of(write.shown_within.begin(), write.shown_within.end(), [&](const CausalContext& shown) {
    const std::vector<VersionVector::Entry>& entries = shown.vector.entries();
    return std::any_of(entries.begin(), entries.end(), [&](const VersionVector::Entry& entry) {
      return is_mark(entry.actor) || context.covers(Dot{entry.actor, 1});
    });
  });
}

}  // namespace

Causality::Causality(const KeyHistory& history, const RingFacts& ring, const DiskLosses& losses,
                     const Calendar& calendar)
    : history_(history), ring_(ring), losses_(losses), calendar_(calendar) {
  for (const Write& write : history_.writes) {
    Step& known = answers_[&write].holders_known;
    for (const Held& held : write.held) known = std::max(known, held.written.known);
  }
  for (const Write& write : history_.writes) {
    std::vector<const Write*>& replacers = replacers_[&write];
    for (const Write& later : history_.writes) {
      if (later.known != kNever && has_replaced(later, write)) replacers.push_back(&later);
    }
    std::sort(replacers.begin(), replacers.end(),
              [](const Write* a, const Write* b) { return a->known < b->known; });
  }
}

Causality::Keeps Causality::keeps(const Held& held, const Look& look) const {
  if (!held.synced && losses_.may_have_lost(held.node, held.written, look.completed)) return Keeps::kMaybeNot;
  if (!losses_.lost_with_disk(held.node, held.written, look.completed)) return Keeps::kYes;
  return losses_.lost_unnoticed(held.node, held.written, look.invoked, look.completed) ? Keeps::kMaybeNot
                                                                                       : Keeps::kFetchesAgain;
}

bool Causality::stayed_owner(std::string_view node, Step from, const Look& look) const {
  return ring_.rings == nullptr ||
         rings_of(look).stayed(history_.bucket, history_.key, node, from, look.completed_at);
}

bool Causality::owners_rested(Step from, const Look& look) const {
  return ring_.rings == nullptr ||
         rings_of(look).rested(history_.bucket, history_.key, from, look.completed_at);
}

// Where the owners have rested. The list that came next counts too: of the longer one less is owed.
uint32_t Causality::copies_at(const Look& look) const {
  if (ring_.rings == nullptr) return ring_.copies;
  return rings_of(look).copies(history_.bucket, history_.key, look.invoked, look.invoked).most;
}

// A default quorum is one of the list that the get went by. Another number may have been asked for by a list
// of long ago: a change is finished once N - r + 1 old owners have switched, r being the default, and one
// that was away then still answers whoever asks it alone (liveness seed 121).
bool Causality::asks_quorum_of_any_list(const Look& look) const {
  if (look.read_quorum == 0) return true;
  const uint32_t most =
      ring_.rings == nullptr ? ring_.copies : rings_of(look).most_copies_until(look.completed);
  return look.read_quorum >= quorum_of(most);
}

// The list that it went by is still the key's.
bool Causality::went_by_its_owners(const Look& look) const {
  return ring_.rings == nullptr || owners_rested(ring_.rings->seen_at(look.epoch), look);
}

// Of an even number of owners N - r + 1 are fewer than a quorum.
bool Causality::was_confirmed_by_quorum(const Held& held) const {
  const RingHistory::Copies copies =
      ring_.rings == nullptr ? RingHistory::Copies{ring_.copies, ring_.copies}
                             : ring_.rings->in_site(held.site).copies(history_.bucket, history_.key,
                                                                      held.written.since, held.written.known);
  return copies.fewest == copies.most && held.owners >= quorum_of(copies.most);
}

Causality::Holders Causality::holders_of(const Write& write, const Look& look) const {
  Holders holders;
  for (const Held& held : write.held) {
    if (held.written.known >= look.invoked || held.is_hint() || held.node.empty()) continue;
    const Keeps found = keeps(held, look);
    holders.first_known = std::min(holders.first_known, held.written.known);
    holders.last_known = std::max(holders.last_known, held.written.known);
    const auto [holder, is_new] = holders.found.try_emplace(held.node, found);
    if (!is_new) holder->second = std::min(holder->second, found);
  }
  return holders;
}

std::vector<std::string_view> Causality::that_keep(const Holders& holders, Keeps how) const {
  std::vector<std::string_view> nodes;
  for (const auto& [node, found] : holders.found) {
    if (found == how) nodes.push_back(node);
  }
  return nodes;
}

// In a small site, one lost disk can take the only copy that a former holder has handed over.
bool Causality::site_may_have_lost(Step since, const Look& look) const {
  if (look.site.empty()) return false;
  const uint32_t copies = rings_of(look).copies(history_.bucket, history_.key, since, look.completed).fewest;
  return losses_.disks_lost({since, kNever}, /*synced=*/true, look.completed) >= quorum_of(copies);
}

// Who fetches again hears N - w + 1 whole owners, or all: one that has the write, if a quorum had it and any
// has kept it.
bool Causality::holders_suffice(const Holders& holders, const Look& look) const {
  std::vector<std::string_view> keepers = that_keep(holders, Keeps::kYes);
  if (keepers.empty()) return false;
  if (!owners_rested(holders.first_known, look)) {
    return asks_quorum_of_any_list(look) && !site_may_have_lost(holders.first_known, look) &&
           rings_of(look).quorum_of_each_list(history_.bucket, history_.key, keepers, holders.last_known);
  }
  std::vector<std::string_view> refilled = that_keep(holders, Keeps::kFetchesAgain);
  const auto is_no_owner = [&](std::string_view node) {
    return !stayed_owner(node, holders.first_known, look);
  };
  std::erase_if(keepers, is_no_owner);
  std::erase_if(refilled, is_no_owner);
  if (!asks_quorum_of_any_list(look) && !went_by_its_owners(look)) return false;
  const uint32_t copies = copies_at(look);
  const uint32_t quorum = quorum_of(copies);
  const size_t holding = keepers.size() + (keepers.size() + refilled.size() >= quorum ? refilled.size() : 0);
  return !keepers.empty() && holding + (look.read_quorum == 0 ? quorum : look.read_quorum) > copies;
}

bool Causality::holds_by_itself(const Write& write, const Look& look) const {
  return std::any_of(write.held.begin(), write.held.end(), [&](const Held& held) {
    return held.written.known < look.invoked && !held.is_hint() && held.node == look.node &&
           keeps(held, look) == Keeps::kYes && stayed_owner(held.node, held.written.known, look);
  });
}

bool Causality::must_include(const Write& write, const Look& look) const {
  if (write.known >= look.invoked) return false;  // nobody was known to hold it
  if (!look.node.empty()) return holds_by_itself(write, look);
  Answer& answer = answers_.at(&write);
  if (answer.holders_known >= look.invoked) return must_include_now(write, look);
  const uint32_t situation = situation_of(look);
  Answer::Last& last = answer.last[std::min<size_t>(look.read_quorum, answer.last.size() - 1)];
  if (last.situation != situation) last = {situation, must_include_now(write, look)};
  return last.included;
}

// Situations are numbered from 1. The steps at which a look begins and ends identify it.
uint32_t Causality::situation_of(const Look& look) const {
  const auto [at, is_new] = situation_of_look_.try_emplace({look.invoked, look.completed});
  if (is_new) {
    const RingHistory::Situation rings =
        ring_.rings == nullptr ? RingHistory::Situation()
                               : ring_.rings->situation(look.invoked, look.completed, look.completed_at);
    at->second = situations_
                     .try_emplace({losses_.situation(look.invoked, look.completed), rings, look.read_quorum,
                                   look.healed, went_by_its_owners(look), look.site},
                                  situations_.size() + 1)
                     .first->second;
  }
  return at->second;
}

bool Causality::must_include_now(const Write& write, const Look& look) const {
  if (look.healed) return must_include_once_healed(write, look);
  if (holders_suffice(holders_of(write, look), look)) return true;
  return std::any_of(write.held.begin(), write.held.end(), [&](const Held& held) {
    return held.written.known < look.invoked && !held.is_hint() && held.node.empty() &&
           held.site == look.site && must_include_by_count(held, look);
  });
}

// Of nobody knows whom: while owners change, of all of them.
bool Causality::must_include_by_count(const Held& held, const Look& look) const {
  uint32_t cut = held.synced ? 0 : losses_.nodes_that_may_have_lost(held.written, look.completed);
  cut += losses_.disks_lost_unnoticed(held.written, look.invoked, look.completed);
  const uint32_t lost = losses_.disks_lost(held.written, held.synced, look.completed);
  if (cut + lost >= held.owners) return false;
  const bool refilled = was_confirmed_by_quorum(held);
  if (!owners_rested(held.written.since, look))
    return cut == 0 && (lost == 0 || refilled) && asks_quorum_of_any_list(look);
  if (!asks_quorum_of_any_list(look) && !went_by_its_owners(look)) return false;
  const uint32_t copies = copies_at(look);
  const uint32_t asked = look.read_quorum == 0 ? quorum_of(copies) : look.read_quorum;
  return held.owners - (refilled ? 0 : lost) + asked > copies + cut;
}

// Once it is delivered its keeper has it no more; and where owners have changed, others may have got it.
bool Causality::may_be_lost_with_receiver(const Held& hint, const Look& look) const {
  const DiskLosses::Written& written = hint.written;
  return losses_.any_disk_lost_between(hint.hint_for, written.since, look.invoked) ||
         (!owners_rested(written.since, look) && losses_.any_disk_lost_between(written.since, look.invoked));
}

// Who is no owner any more drops its copy once the owners have it, and they may lose it afterwards (seed 6).
bool Causality::may_be_lost_with_successors(const Held& held, const Look& look) const {
  if (held.is_hint() || stayed_owner(held.node, held.written.since, look)) return false;
  const RingHistory::Copies copies =
      ring_.rings->copies(history_.bucket, history_.key, held.written.since, look.completed);
  return losses_.disks_lost(held.written, true, look.completed) >= quorum_of(copies.fewest);
}

// Once all sites hold the same, the scope makes no difference.
bool Causality::must_include_once_healed(const Write& write, Look look) const {
  look.site.clear();
  return std::any_of(write.held.begin(), write.held.end(), [&](const Held& held) {
    if (held.written.known >= look.invoked) return false;
    if (held.is_hint() && may_be_lost_with_receiver(held, look)) return false;
    if (!held.node.empty())
      return keeps(held, look) == Keeps::kYes && !may_be_lost_with_successors(held, look);
    const uint32_t cut = held.synced ? 0 : losses_.nodes_that_may_have_lost(held.written, look.completed);
    return cut + losses_.disks_lost(held.written, held.synced, look.completed) < held.owners;
  });
}

// Whoever stamps a time and whoever compares it are each off by up to the bound, or it was noted.
bool Causality::may_have_expired(const Write& write, const Look& look) const {
  if (!write.ttl) return false;
  return calendar_.date(write.invoked_at) + *write.ttl <= calendar_.date(look.completed_at) + kClocksDiffer ||
         calendar_.wrong_between(write.invoked_at, look.completed_at);
}

bool Causality::must_have_expired(const Write& write, const Look& look) const {
  if (!write.ttl || !write.stamped_until || calendar_.wrong_between(write.invoked_at, look.completed_at))
    return false;
  return calendar_.date(*write.stamped_until) + *write.ttl + kClocksDiffer < calendar_.date(look.invoked_at);
}

bool Causality::surely_lacks(const CausalContext& context, const Dot& dot, Step told) const {
  if (context.covers(dot)) return false;
  const auto closed = ring_.closed_lives.find(dot.actor);
  return closed == ring_.closed_lives.end() || told < closed->second;
}

bool Causality::has_merged(const Reading& reading, const Write& write) const {
  if (!reading.context || !write.is_within(*reading.context)) return false;
  if (!reading.context->vector.has_marks()) return true;
  CausalContext named = *reading.context;
  named.vector.read_marks_by(nullptr);
  return write.is_within(named) || !may_have_lost_since(write.invoked, reading.look) ||
         must_include_once_healed(write, reading.look);
}

bool Causality::may_have_lost_since(Step step, const Look& look) const {
  return losses_.any_cut_between(step, look.invoked) || losses_.any_disk_lost_between(step, look.invoked);
}

bool Causality::has_replaced(const Write& later, const Write& write) const {
  if (&later == &write) return false;
  if (later.seen_values.contains(write.value) && !write.is_delete) return true;
  if (later.context && write.is_within(*later.context)) return true;
  // Beside a blind put nothing stays of what its coordinator held, nor beside a winner.
  const bool alone = later.left_alone || later.is_blind() || history_.last_writer_wins;
  if (alone && later.left && write.is_within(*later.left)) return true;
  if (later.check_of_run) return must_include(write, *later.check_of_run);
  return later.reads_first && later.known != kNever &&
         must_include(write, {.invoked = later.invoked,
                              .completed = later.known,
                              .invoked_at = later.invoked_at,
                              .completed_at = *later.stamped_until,
                              .site = later.site});
}

// By its time. What a wrong clock has stamped pulls all later times with it, for ever; and a clock that is
// behind when it stamps `write` makes that the older one (seed 70138).
bool Causality::was_surely_stamped_before(const Write& earlier, const Write& write) const {
  if (!earlier.stamped_until || calendar_.wrong_between(Time(), *earlier.stamped_until)) return false;
  if (write.stamped_until && calendar_.wrong_between(write.invoked_at, *write.stamped_until)) return false;
  return calendar_.date(*earlier.stamped_until) + kClocksDiffer < calendar_.date(write.invoked_at);
}

// A context that a write was given is older than the write.
bool Causality::may_follow(const Write& later, const Write& write) const {
  if (history_.last_writer_wins) return true;
  return !later.was_stamped_before(write.invoked) && !(later.context && later.invoked < write.invoked);
}

bool Causality::may_have_replaced(const Write& later, const Write& write) const {
  if (&later == &write || !later.may_have_happened()) return false;
  if (history_.last_writer_wins) {
    // A concurrent one may win by its time; one that this write follows can't.
    if (later.dot() && write.left && write.left->covers(*later.dot())) return false;
    return !was_surely_stamped_before(later, write);
  }
  if (!may_follow(later, write)) return false;
  if (later.context) return may_name(*later.context, write);
  return !later.left || may_name(*later.left, write);
}

}  // namespace ringkv::simulation
