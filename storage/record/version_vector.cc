#include "storage/record/version_vector.h"

#include <algorithm>

namespace ringkv {
namespace {

constexpr size_t kUsualEntries = 4;
// Actors are random numbers: the processor guesses every other step of a binary search wrong, and of a walk
// one.
constexpr size_t kWalkedEntriesMax = 64;

bool before(const VersionVector::Entry& entry, const Actor& actor) { return entry.actor < actor; }

Mark highest_mark_below(const Mark& limit, const std::vector<VersionVector::Entry>& entries,
                        const RetiredBoots& retired) {
  Mark highest;
  for (const VersionVector::Entry& entry : entries) {
    if (!is_mark(entry.actor)) break;
    const Mark mark = Mark::of({entry.actor, entry.counter});
    if (mark > highest && mark < limit && retired.knows(mark)) highest = mark;
  }
  return highest;
}

}  // namespace

bool VersionVector::covers(const VersionVector& other) const {
  auto ours = entries_.begin();
  for (const Entry& theirs : other.entries_) {
    while (ours != entries_.end() && ours->actor < theirs.actor) ++ours;
    const bool is_named = ours != entries_.end() && ours->actor == theirs.actor;
    if ((!is_named || ours->counter < theirs.counter) && !marks_cover({theirs.actor, theirs.counter}))
      return false;
  }
  return true;
}

uint64_t VersionVector::counter_of(const Actor& actor) const {
  if (entries_.size() <= kWalkedEntriesMax) {
    for (const Entry& entry : entries_) {
      if (entry.actor.boot == actor.boot && entry.actor.node == actor.node) return entry.counter;
    }
    return 0;
  }
  const auto at = std::lower_bound(entries_.begin(), entries_.end(), actor, before);
  return at != entries_.end() && at->actor == actor ? at->counter : 0;
}

void VersionVector::raise(const Actor& actor, uint64_t counter) {
  if (counter == 0) return;
  const auto at = std::lower_bound(entries_.begin(), entries_.end(), actor, before);
  if (at != entries_.end() && at->actor == actor) {
    at->counter = std::max(at->counter, counter);
  } else {
    const auto position = at - entries_.begin();
    // Most come from three owners, one after the other.
    if (entries_.capacity() == 0) entries_.reserve(kUsualEntries);
    entries_.insert(entries_.begin() + position, {actor, counter});
  }
}

// True where both know the same actors, as nearly always; then nothing is left to do.
bool VersionVector::joined_in_place(const VersionVector& other) {
  auto ours = entries_.begin();
  for (const Entry& theirs : other.entries_) {
    while (ours != entries_.end() && ours->actor < theirs.actor) ++ours;
    if (ours == entries_.end() || ours->actor != theirs.actor) return false;
    ours->counter = std::max(ours->counter, theirs.counter);
  }
  return true;
}

// In one pass: raising entry by entry would be quadratic, and the other side may have come from outside.
void VersionVector::join(const VersionVector& other) {
  if (retired_ == nullptr) retired_ = other.retired_;
  if (joined_in_place(other)) return;
  std::vector<Entry> joined;
  joined.reserve(entries_.size() + other.entries_.size());
  auto theirs = other.entries_.begin();
  for (const Entry& ours : entries_) {
    while (theirs != other.entries_.end() && theirs->actor < ours.actor) joined.push_back(*theirs++);
    joined.push_back(ours);
    if (theirs == other.entries_.end() || theirs->actor != ours.actor) continue;
    joined.back().counter = std::max(ours.counter, theirs->counter);
    ++theirs;
  }
  joined.insert(joined.end(), theirs, other.entries_.end());
  entries_ = std::move(joined);
  shorten();
}

Mark VersionVector::highest_mark() const {
  return retired_ == nullptr ? Mark() : highest_mark_below({UINT64_MAX, 0}, entries_, *retired_);
}

bool VersionVector::marks_cover(const Dot& dot) const {
  for (const Entry& entry : entries_) {
    if (retired_ == nullptr || !is_mark(entry.actor)) break;
    if (entry.actor == dot.actor) continue;
    const Mark mark = Mark::of({entry.actor, entry.counter});
    if (is_mark(dot.actor) ? retired_->covers(mark, Mark::of(dot)) : retired_->covers(mark, dot.actor))
      return true;
  }
  return false;
}

void VersionVector::add_mark(const Mark& mark) {
  raise(mark.entry().actor, mark.number);
  shorten();
}

// A client's context may hold thousands of marks, so the entries are compared only with those that stay.
void VersionVector::shorten() {
  if (retired_ == nullptr || !has_marks()) return;
  const auto covers_entry = [this](const Mark& mark, const Entry& entry) {
    const Mark other = Mark::of({entry.actor, entry.counter});
    return is_mark(entry.actor) ? other != mark && retired_->covers(mark, other)
                                : retired_->covers(mark, entry.actor);
  };
  for (Mark mark = highest_mark(); mark; mark = highest_mark_below(mark, entries_, *retired_))
    erase_if([&](const Entry& entry) { return covers_entry(mark, entry); });
}

bool VersionVector::drop_unknown_marks() {
  const size_t before = entries_.size();
  if (!has_marks()) return false;
  erase_if([this](const Entry& entry) {
    return is_mark(entry.actor) &&
           (retired_ == nullptr || !retired_->knows(Mark::of({entry.actor, entry.counter})));
  });
  return entries_.size() != before;
}

}  // namespace ringkv
