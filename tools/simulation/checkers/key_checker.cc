#include "tools/simulation/checkers/key_checker.h"

#include <algorithm>
#include <vector>

#include "base/text.h"

namespace ringkv::simulation {

KeyChecker::KeyChecker(const KeyHistory& history, const RingFacts& ring, const DiskLosses& losses,
                       const Calendar& calendar)
    : history_(history), causality_(history, ring, losses, calendar) {
  for (const Write& write : history_.writes) {
    if (!write.is_delete) by_value_[write.value] = &write;
  }
  shown_.resize(history_.readings.size());
  for (size_t i = 0; i < shown_.size(); ++i) {
    if (!history_.readings[i].values) continue;
    for (const std::string& value : *history_.readings[i].values) {
      const auto write = by_value_.find(value);
      if (write != by_value_.end()) shown_[i].push_back(write->second);
    }
  }
}

bool KeyChecker::shows(const Reading& reading, const Write& write) const {
  const std::vector<const Write*>& shown = shown_by(reading);
  return std::find(shown.begin(), shown.end(), &write) != shown.end();
}

std::optional<Violation> KeyChecker::check() {
  check_dots();
  check_own_writes();
  for (const Reading& reading : history_.readings) {
    if (violation_) return violation_;
    if (!reading.values) {
      check_something_is_there(reading);
      continue;
    }
    check_values(reading);
    check_nothing_came_back(reading);
    check_nothing_is_missing(reading);
  }
  check_nothing_was_undone();
  return violation_;
}

void KeyChecker::broken(std::string_view invariant, const std::string& what) {
  if (!violation_) violation_ = Violation{std::string(invariant), cat(history_.name(), ": ", what)};
}

// I4; I5: a write was stamped once, one that failed never.
void KeyChecker::check_dots() {
  std::map<Dot, const Write*> stamped;
  for (const Write& write : history_.writes) {
    if (std::max(write.dots.size(), write.stamps) > 1)
      broken("I5", cat(name_of(write.index), " was applied twice"));
    if (write.failed && write.stamps > 0)
      broken("I5", cat(name_of(write.index), " had failed, and was written to a disk"));
    for (const Dot& dot : write.dots) {
      const auto [at, is_new] = stamped.emplace(dot, &write);
      if (!is_new)
        broken("I4", cat("one dot names ", name_of(at->second->index), " and ", name_of(write.index)));
    }
  }
  for (const Reading& reading : history_.readings) {
    std::set<std::string> values;
    std::set<Dot> dots;
    for (const auto& [dot, value] : reading.versions) {
      if (!dots.insert(dot).second) broken("I4", cat(name_of(reading.index), " shows one dot twice"));
      if (!values.insert(value).second) broken("I5", cat(name_of(reading.index), " shows one write twice"));
    }
  }
}

// Part of I3: a client's blind write follows those that it had been acknowledged before, whatever
// coordinators they went through.
void KeyChecker::check_own_writes() {
  for (const Write& write : history_.writes) {
    if (!write.is_blind() || write.left_told == kNever) continue;
    for (const Write& earlier : history_.writes) {
      if (earlier.client != write.client || earlier.left_told > write.invoked || !earlier.dot()) continue;
      if (causality_.surely_lacks(*write.left, *earlier.dot(), write.left_told)) {
        broken("I3",
               cat(name_of(write.index), " doesn't follow ", name_of(earlier.index), " of the same client"));
      }
    }
  }
}

// I6; I5: what failed never appears; I3: of winners there is one; and what has expired is shown by no more
// than a look at one copy.
void KeyChecker::check_values(const Reading& reading) {
  if (history_.last_writer_wins && reading.values->size() > 1)
    broken("I3", cat(name_of(reading.index), " shows ", reading.values->size(), " winners"));
  for (const std::string& value : *reading.values) {
    const auto write = by_value_.find(value);
    if (write == by_value_.end() || write->second->invoked > reading.look.completed) {
      broken("I6", cat(name_of(reading.index), " shows what nobody had written: '",
                       escaped(value.substr(0, 40)), "'"));
    } else if (write->second->failed) {
      broken("I5",
             cat(name_of(reading.index), " shows ", name_of(write->second->index), ", which had failed"));
    } else if (reading.look.node.empty() && causality_.must_have_expired(*write->second, reading.look)) {
      broken("expiry",
             cat(name_of(reading.index), " shows ", name_of(write->second->index), ", which had expired"));
    }
  }
}

// The record behind the answer has merged the write: its context says so, or an owner was asked that had.
bool KeyChecker::includes(const Reading& reading, const Write& write) const {
  if (causality_.has_merged(reading, write)) return true;
  return causality_.must_include(write, reading.look);
}

// I2, I3: what was replaced stays away.
void KeyChecker::check_nothing_came_back(const Reading& reading) {
  for (const Write* shown : shown_by(reading)) {
    for (const Write* later : causality_.replacers(*shown)) {
      if (!includes(reading, *later)) continue;
      broken(later->is_delete ? "I2" : "I3",
             cat(name_of(reading.index), " shows ", name_of(shown->index), ", which ", name_of(later->index),
                 " had ", later->is_delete ? "deleted" : "replaced"));
    }
  }
}

// The same of an answer that only says that the key exists.
void KeyChecker::check_something_is_there(const Reading& reading) {
  const auto is_included = [&](const Write* later) { return includes(reading, *later); };
  for (auto write = history_.writes.rbegin(); write != history_.writes.rend(); ++write) {
    if (write->invoked > reading.look.completed || write->is_delete || !write->may_have_happened()) continue;
    if (causality_.must_have_expired(*write, reading.look)) continue;
    const std::vector<const Write*>& replacers = causality_.replacers(*write);
    if (std::none_of(replacers.begin(), replacers.end(), is_included)) return;
  }
  broken("I2", cat(name_of(reading.index), " finds it, though every value had been deleted or had expired"));
}

// I2, I3, where nobody knows what has replaced a value (a write of unknown outcome, say): a confirmed answer
// whose context covers the value doesn't show it. So owners have merged what did that, and, where nothing was
// lost, all of them once everything has converged. (A former owner may show itself what it has still.)
void KeyChecker::check_nothing_was_undone() {
  for (const Write& write : history_.writes) {
    if (write.is_delete || write.ttl) continue;
    const Reading* gone = nullptr;
    for (const Reading& reading : history_.readings) {
      if (!reading.values || !reading.look.node.empty()) continue;
      const bool shown = shows(reading, write);
      if (shown && reading.look.healed && gone != nullptr &&
          !causality_.may_have_lost_since(gone->look.invoked, reading.look))
        broken(gone->values->empty() ? "I2" : "I3",
               cat(name_of(reading.index), " shows ", name_of(write.index), ", which was gone in ",
                   name_of(gone->index)));
      if (!shown && reading.confirmed && reading.context && write.is_within(*reading.context))
        gone = &reading;
    }
  }
}

// Something included is known to have replaced it: its turn comes by itself.
bool KeyChecker::is_discharged(const Write& write, const Reading& reading) const {
  const std::vector<const Write*>& replacers = causality_.replacers(write);
  const auto is_covered = [&](const Write* later) { return later->is_within(*reading.context); };
  const auto is_owed = [&](const Write* later) { return causality_.must_include(*later, reading.look); };
  // As includes(), with the cheap question first for all of them.
  return (reading.context && std::any_of(replacers.begin(), replacers.end(), is_covered)) ||
         std::any_of(replacers.begin(), replacers.end(), is_owed);
}

// The answer's context covers all that is in the record; what it doesn't cover was in one that a delete or an
// expiry has let go. But of a winner's context owners know more or less.
bool KeyChecker::was_let_go(const Reading& reading, const Write& write) const {
  return !history_.last_writer_wins && reading.context && write.dot() &&
         causality_.surely_lacks(*reading.context, *write.dot(), reading.look.completed);
}

// The write is shown, or a delete, something that has expired, or something shown may have replaced it, over
// however many steps.
bool KeyChecker::is_accounted_for(const Write& write, const Reading& reading, bool let_go,
                                  Search& search) const {
  if (write.is_delete || causality_.may_have_expired(write, reading.look)) return true;
  if (!let_go && shows(reading, write)) return true;
  for (const Write& later : history_.writes) {
    if (later.invoked > reading.look.completed) break;
    if (!causality_.may_follow(later, search.missing) || !causality_.may_have_replaced(later, write))
      continue;
    const bool later_let_go = let_go || was_let_go(reading, later);
    if (!(later_let_go ? search.visited_let_go : search.visited).insert(&later).second) continue;
    if (is_accounted_for(later, reading, later_let_go, search)) return true;
  }
  return false;
}

// I1, I3: what the owners that were asked must have held, and what the answer's context claims, is accounted
// for.
void KeyChecker::check_nothing_is_missing(const Reading& reading) {
  for (const Write& write : history_.writes) {
    if (write.invoked > reading.look.completed) return;
    if (write.failed || write.is_delete) continue;
    const bool shown = shows(reading, write);
    const bool lacks = reading.context && write.dot() &&
                       causality_.surely_lacks(*reading.context, *write.dot(), reading.look.completed);
    if (!lacks && (shown || is_discharged(write, reading))) continue;
    const bool covered = causality_.has_merged(reading, write);
    const bool expected = causality_.must_include(write, reading.look);
    if (!covered && !expected) continue;
    if (shown) {
      broken("I3", cat(name_of(reading.index), " shows ", name_of(write.index), " and doesn't cover it"));
      continue;
    }
    Search search{.missing = write};
    if (is_accounted_for(write, reading, was_let_go(reading, write), search)) continue;
    broken(expected ? "I1" : "I3", cat(name_of(reading.index), " lacks ", name_of(write.index),
                                       expected ? ", which its owners held" : ", which its context covers",
                                       " and which nothing replaced"));
  }
}

}  // namespace ringkv::simulation
