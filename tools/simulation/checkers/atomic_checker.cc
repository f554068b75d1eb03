#include "tools/simulation/checkers/atomic_checker.h"

#include <algorithm>
#include <compare>
#include <cstdlib>
#include <set>
#include <utility>

#include "base/text.h"

namespace ringkv::simulation {
namespace {

constexpr size_t kSearchedStatesMax = 500'000;

// One key of the map.
class SerialKey {
 public:
  // These three return false if the access can't have had its answer in this state.
  bool admit(const KeyAccess& access) {
    return (!access.if_revision || take_revision(*access.if_revision)) && !exceeds_bound(access);
  }
  bool perform(const KeyAccess& access) {
    if (!admit(access)) return false;
    if (access.kind == KeyAccess::Kind::kDelete) {
      remove();
    } else if (access.kind != KeyAccess::Kind::kRead) {
      value_ = access.operand + (access.kind == KeyAccess::Kind::kAdd ? value_ : 0);
      if (access.kind == KeyAccess::Kind::kPut) may_expire_ = access.may_expire;
      exists_ = true;
      has_revision_ = false;
    }
    return show(access.seen);
  }
  bool refuse(const KeyAccess& access) {
    return show(access.seen) &&
           (exceeds_bound(access) || (access.if_revision && access.if_revision != access.seen.revision));
  }

  void remove() {
    exists_ = false;
    has_revision_ = false;
    value_ = 0;
    may_expire_ = RegisterCall::kNever;
  }
  uint64_t may_expire() const { return may_expire_; }

  friend auto operator<=>(const SerialKey&, const SerialKey&) = default;

 private:
  bool exceeds_bound(const KeyAccess& access) const {
    return std::abs(value_ + access.operand) > access.bound;
  }

  bool show(const KeyAccess::Seen& seen) {
    return seen.exists.value_or(exists_) == exists_ && (!seen.value || (exists_ && seen.value == value_)) &&
           (!seen.revision || take_revision(*seen.revision));
  }

  // The first call that names the revision of a value fixes it.
  bool take_revision(uint64_t revision) {
    if (!exists_) return revision == 0;
    if (std::exchange(has_revision_, true)) return revision == last_revision_;
    return revision > std::exchange(last_revision_, revision);
  }

  bool exists_ = false;
  bool has_revision_ = false;  // `last_revision_` belongs to the present value.
  int64_t value_ = 0;
  uint64_t last_revision_ = 0;
  uint64_t may_expire_ = RegisterCall::kNever;
};

class OrderSearch {
 public:
  // The calls are sorted by their completion, so the unknown ones come last.
  explicit OrderSearch(std::vector<AtomicCall> calls) : calls_(std::move(calls)) {}

  std::optional<std::string> verdict() {
    State start{std::vector<uint8_t>(calls_.size()), {}};
    for (const AtomicCall& call : calls_) {
      for (const KeyAccess& access : call.accesses)
        start.keys.resize(std::max(start.keys.size(), access.key + 1));
    }
    if (can_finish(std::move(start))) return std::nullopt;
    return cat(visited_.size() < kSearchedStatesMax ? "no order of the calls explains"
                                                    : "the search has given up at",
               " the answer to call ", calls_[furthest_].id);
  }

 private:
  using Keys = std::vector<SerialKey>;

  struct State {
    std::vector<uint8_t> is_placed;  // by call
    Keys keys;

    friend auto operator<=>(const State&, const State&) = default;
  };

  static std::optional<Keys> after(const AtomicCall& call, Keys keys) {
    const bool is_refused = call.outcome == RegisterCall::Outcome::kConditionFailed;
    for (const KeyAccess& access : call.accesses) {
      SerialKey& key = keys[access.key];
      const bool is_last = &access == &call.accesses.back();
      if (!(!is_refused ? key.perform(access) : is_last ? key.refuse(access) : key.admit(access)))
        return std::nullopt;
    }
    return keys;
  }

  bool may_precede(const State& state, size_t call, size_t due) const {
    return state.is_placed[call] == 0 && calls_[call].invoked <= calls_[due].completed;
  }

  // A read that fits is placed at once, because that rules out no order of the other calls. Returns the first
  // call that is left.
  size_t place_reads(State& state) const {
    for (size_t due = 0; due < calls_.size(); ++due) {
      for (size_t i = calls_.size(); state.is_placed[due] == 0 && i-- > due;) {
        const AtomicCall& call = calls_[i];
        if (may_precede(state, i, due) &&
            (!call.writes() || call.outcome == RegisterCall::Outcome::kConditionFailed) &&
            after(call, state.keys) == state.keys)
          state.is_placed[i] = 1;
      }
      if (state.is_placed[due] == 0) return due;
    }
    return calls_.size();
  }

  bool can_finish(State state) {
    const size_t due = place_reads(state);
    if (due == calls_.size() || !calls_[due].has_answer()) return true;
    furthest_ = std::max(furthest_, due);
    if (visited_.size() == kSearchedStatesMax || !visited_.insert(state).second) return false;
    for (size_t i = due; i < calls_.size(); ++i) {
      if (!may_precede(state, i, due)) continue;
      std::optional<Keys> keys = after(calls_[i], state.keys);
      if (!keys) continue;
      State next{state.is_placed, *std::move(keys)};
      next.is_placed[i] = 1;
      if (can_finish(std::move(next))) return true;
    }
    for (size_t key = 0; key < state.keys.size(); ++key) {
      if (state.keys[key].may_expire() > calls_[due].completed) continue;
      State next = state;
      next.keys[key].remove();
      if (can_finish(std::move(next))) return true;
    }
    return false;
  }

  const std::vector<AtomicCall> calls_;
  std::set<State> visited_;
  size_t furthest_ = 0;
};

}  // namespace

bool AtomicCall::writes() const {
  return std::any_of(accesses.begin(), accesses.end(),
                     [](const KeyAccess& access) { return access.kind != KeyAccess::Kind::kRead; });
}

bool AtomicCall::has_answer() const {
  return outcome == RegisterCall::Outcome::kOk || outcome == RegisterCall::Outcome::kConditionFailed;
}

std::optional<std::string> check_serializable(std::vector<AtomicCall> calls, uint64_t judged_until) {
  for (AtomicCall& call : calls) {
    if (call.completed > judged_until || call.outcome == RegisterCall::Outcome::kUnknown) {
      call.outcome = RegisterCall::Outcome::kUnknown;
      call.completed = RegisterCall::kNever;
      for (KeyAccess& access : call.accesses) access.seen = {};
    }
    // A refusal tells nothing about the later entries.
    if (call.outcome == RegisterCall::Outcome::kConditionFailed) call.accesses.resize(call.refused + 1);
  }
  std::erase_if(calls, [](const AtomicCall& call) {
    return call.outcome == RegisterCall::Outcome::kFailed || (!call.has_answer() && !call.writes());
  });
  std::stable_sort(calls.begin(), calls.end(),
                   [](const AtomicCall& a, const AtomicCall& b) { return a.completed < b.completed; });
  return OrderSearch(std::move(calls)).verdict();
}

}  // namespace ringkv::simulation
