// The revisions give the order of all writes but deletes. So only the places of deletes and expiries are
// searched for. The search follows Lowe, "Testing for linearizability" (2017): it passes through the history
// once, and keeps every state that the key may be in. A call takes effect only when some call has to
// complete.
#include "tools/simulation/checkers/register_checker.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "base/text.h"

namespace ringkv::simulation {
namespace {

class RegisterCheck {
 public:
  RegisterCheck(std::vector<RegisterCall> calls, uint64_t judged_until) : calls_(std::move(calls)) {
    std::erase_if(calls_, [&](const RegisterCall& call) { return call.invoked > judged_until; });
    for (RegisterCall& call : calls_) {
      if (call.completed > judged_until || call.completed == kNoTime) call.outcome = Outcome::kUnknown;
      if (call.outcome == Outcome::kUnknown) call.revision = 0;
      is_counter_ = is_counter_ || call.kind == Kind::kIncrement;
    }
    std::stable_sort(calls_.begin(), calls_.end(),
                     [](const RegisterCall& a, const RegisterCall& b) { return a.invoked < b.invoked; });
  }

  std::optional<std::string> verdict() {
    for (RegisterCall& call : calls_) take_write(call);
    for (const RegisterCall& call : calls_) take_get(call);
    for (const RegisterCall& call : calls_) take_revision_found(call);
    for (const RegisterCall& call : calls_) take_hidden_write(call);
    if (!wrong_) list_revisions();
    if (!wrong_) search();
    return wrong_;
  }

 private:
  using Kind = RegisterCall::Kind;
  using Outcome = RegisterCall::Outcome;
  static constexpr uint64_t kNoTime = RegisterCall::kNever;

  // A revision that some call has named.
  struct Revision {
    uint64_t number = 0;
    const RegisterCall* writer = nullptr;  // Without one, a hidden write must have made it.
    const RegisterCall* shown_by = nullptr;
    std::optional<int64_t> count;
    uint64_t may_vanish = kNoTime;  // From then on, an expiry or a hidden conditional delete can end it.
  };

  struct State {
    size_t written = 0;  // how many of the revisions have been written
    bool absent = true;
    int64_t count = 0;
    std::set<size_t> done;  // the calls under way that have taken effect, apart from the writers of revisions
    size_t hidden_deletes = 0;
    size_t hidden_writes = 0;

    bool operator<(const State& other) const {
      return std::tie(written, absent, count, done, hidden_deletes, hidden_writes) <
             std::tie(other.written, other.absent, other.count, other.done, other.hidden_deletes,
                      other.hidden_writes);
    }
    bool is_as_good_as(const State& other) const {
      return std::tie(written, absent, count, done) ==
                 std::tie(other.written, other.absent, other.count, other.done) &&
             hidden_deletes <= other.hidden_deletes && hidden_writes <= other.hidden_writes;
    }
  };

  static std::string text_of(const RegisterCall& call) {
    constexpr const char* kVerbs[] = {"get", "put", "delete", "increment"};
    std::string text = cat("call ", call.id, " (", kVerbs[static_cast<size_t>(call.kind)]);
    if (!call.value.empty()) text += cat(" ", call.value);
    if (call.if_revision) text += cat(" if ", *call.if_revision);
    if (call.outcome == Outcome::kConditionFailed) text += ", refused";
    return cat(text, ", revision ", call.revision, ")");
  }

  static bool writes_value(const RegisterCall& call) {
    return call.kind == Kind::kPut || call.kind == Kind::kIncrement;
  }

  static bool is_answered(const RegisterCall& call) {
    return call.outcome == Outcome::kOk || call.outcome == Outcome::kConditionFailed;
  }

  // Whether the call changes nothing, and has found the key at its `revision`.
  static bool only_looks(const RegisterCall& call) {
    return call.outcome == Outcome::kConditionFailed || call.kind == Kind::kGet ||
           (call.kind == Kind::kDelete && call.if_revision == uint64_t{0});
  }

  static size_t count_until(const std::multiset<uint64_t>& times, uint64_t now) {
    return static_cast<size_t>(std::distance(times.begin(), times.upper_bound(now)));
  }

  void broken(std::string what) {
    if (!wrong_) wrong_ = std::move(what);
  }

  // ---- What the calls say about each revision

  void take_write(RegisterCall& call) {
    if (call.kind == Kind::kPut && (is_counter_ || !puts_.emplace(call.value, &call).second))
      return broken(
          cat(text_of(call), " can't be judged: a put needs a value of its own, and no increments"));
    if (call.outcome == Outcome::kConditionFailed &&
        call.if_revision.value_or(call.revision) == call.revision)
      return broken(cat(text_of(call), " had no false condition"));
    if (call.outcome != Outcome::kOk || call.kind == Kind::kGet) return;
    if ((call.revision == 0) != (call.kind == Kind::kDelete))
      return broken(cat(text_of(call), " has a receipt with a wrong revision"));
    if (call.kind == Kind::kDelete) return;
    Revision& revision = revisions_[call.revision];
    if (revision.writer != nullptr)
      return broken(cat(text_of(*revision.writer), " and ", text_of(call), " have one revision"));
    revision.writer = &call;
    take_value(call, revision);
  }

  void take_value(const RegisterCall& call, Revision& revision) {
    if (revision.shown_by != nullptr && revision.shown_by->value != call.value)
      return broken(cat(text_of(*revision.shown_by), " and ", text_of(call), " differ about one revision"));
    revision.shown_by = &call;
    if (!is_counter_) return;
    int64_t count = 0;
    const char* end = call.value.data() + call.value.size();
    if (std::from_chars(call.value.data(), end, count).ptr != end || count <= 0)
      return broken(cat(text_of(call), " shows no count"));
    revision.count = count;
  }

  void take_get(const RegisterCall& get) {
    if (get.kind != Kind::kGet || get.outcome != Outcome::kOk) return;
    if (get.revision == 0 && !get.value.empty())
      broken(cat(text_of(get), " shows a value without a revision"));
    if (get.revision == 0) return;
    Revision& revision = revisions_[get.revision];
    take_value(get, revision);
    if (is_counter_) return;
    const auto found = puts_.find(get.value);
    if (found == puts_.end()) return broken(cat(text_of(get), " shows a value that nobody has put"));
    RegisterCall& put = *found->second;
    if (put.outcome == Outcome::kFailed || put.outcome == Outcome::kConditionFailed)
      return broken(cat(text_of(get), " shows ", text_of(put), ", which had failed"));
    if (put.revision != 0 && put.revision != get.revision)
      return broken(cat(text_of(get), " shows ", text_of(put), " under another revision"));
    put.revision = get.revision;
    revision.writer = &put;
  }

  void take_revision_found(const RegisterCall& call) {
    const bool took_effect = call.outcome == Outcome::kOk || call.revision != 0;
    if (!is_answered(call) && !took_effect) return;
    const uint64_t number = only_looks(call) ? call.revision : call.if_revision.value_or(0);
    if (number == 0) return;
    const RegisterCall* writer = revisions_[number].writer;
    if (writer != nullptr && call.invoked > writer->must_expire)
      broken(cat(text_of(call), " has found ", text_of(*writer), ", which had expired"));
  }

  // A hidden write has an unknown outcome, and no get has shown it. A hidden put that expires is as good as a
  // delete.
  void take_hidden_write(const RegisterCall& call) {
    if (call.outcome != Outcome::kUnknown || call.kind == Kind::kGet || call.revision != 0) return;
    const uint64_t deletes_from = call.kind == Kind::kDelete ? call.invoked : call.may_expire;
    if (writes_value(call)) {
      hidden_writes_.insert(call.invoked);
      first_hidden_write_.try_emplace(call.if_revision, call.invoked);
      first_hidden_expiry_ = std::min(first_hidden_expiry_, call.may_expire);
    }
    if (!call.if_revision) {
      if (deletes_from != kNoTime) hidden_deletes_.insert(deletes_from);
    } else if (const auto found = revisions_.find(*call.if_revision); found != revisions_.end()) {
      found->second.may_vanish = std::min(found->second.may_vanish, deletes_from);
    }
  }

  void list_revisions() {
    for (auto& [number, revision] : revisions_) {
      revision.number = number;
      revision.may_vanish =
          std::min(revision.may_vanish,
                   revision.writer != nullptr ? revision.writer->may_expire : first_hidden_expiry_);
      in_order_.push_back(&revision);
    }
  }

  // ---- The search

  void search() {
    std::vector<size_t> by_end;
    for (size_t index = 0; index < calls_.size(); ++index) {
      if (is_answered(calls_[index])) by_end.push_back(index);
    }
    std::stable_sort(by_end.begin(), by_end.end(),
                     [this](size_t a, size_t b) { return calls_[a].completed < calls_[b].completed; });
    std::vector<State> states(1);
    size_t begun = 0;
    for (const size_t ending : by_end) {
      now_ = calls_[ending].completed;
      for (; begun < calls_.size() && calls_[begun].invoked <= now_; ++begun) {
        if (is_answered(calls_[begun])) under_way_.insert(begun);
      }
      const uint64_t before = revision_of(states.front());
      states = states_after(ending, std::move(states));
      if (states.empty()) {
        return broken(cat(text_of(calls_[ending]),
                          " fits no order of the calls; before it, the key may have ", "had revision ",
                          before));
      }
      under_way_.erase(ending);
    }
  }

  // Returns the states in which this call has taken effect.
  std::vector<State> states_after(size_t ending, std::vector<State> open) const {
    std::set<State> visited;
    std::set<State> reached;
    while (!open.empty()) {
      State state = std::move(open.back());
      open.pop_back();
      look(state);
      if (!visited.insert(state).second) continue;
      if (has_taken_effect(ending, state)) {
        state.done.erase(ending);
        reached.insert(std::move(state));
        continue;
      }
      for (auto& next : {written(state), deleted(state, true), deleted(state, false), vanished(state)}) {
        if (next) open.push_back(*next);
      }
    }
    std::vector<State> best;
    for (const State& state : reached) {
      if (best.empty() || !best.back().is_as_good_as(state)) best.push_back(state);
    }
    return best;
  }

  uint64_t revision_of(const State& state) const {
    return state.absent ? 0 : in_order_[state.written - 1]->number;
  }

  bool has_taken_effect(size_t index, const State& state) const {
    const RegisterCall& call = calls_[index];
    if (only_looks(call) || !writes_value(call)) return state.done.contains(index);
    return state.written > 0 && in_order_[state.written - 1]->number >= call.revision;
  }

  // A call that changes nothing can take effect as soon as the key is as it has found it.
  void look(State& state) const {
    for (const size_t index : under_way_) {
      if (only_looks(calls_[index]) && calls_[index].revision == revision_of(state)) state.done.insert(index);
    }
  }

  bool hidden_write_may_follow(uint64_t revision) const {
    const auto has_begun = [this](const std::optional<uint64_t>& condition) {
      const auto first = first_hidden_write_.find(condition);
      return first != first_hidden_write_.end() && first->second <= now_;
    };
    return has_begun(std::nullopt) || has_begun(revision);
  }

  // Returns the state after the next revision has been written, if that can happen now.
  std::optional<State> written(State state) const {
    if (state.written == in_order_.size()) return std::nullopt;
    const Revision& next = *in_order_[state.written];
    const RegisterCall* writer = next.writer;
    const uint64_t present = revision_of(state);
    const bool may_write = writer == nullptr
                               ? hidden_write_may_follow(present)
                               : writer->invoked <= now_ && writer->if_revision.value_or(present) == present;
    // A count also tells how many hidden increments have come before it.
    const int64_t skipped = next.count ? *next.count - state.count - 1 : 0;
    if (!may_write || skipped < 0) return std::nullopt;
    const bool knows_count = state.absent || in_order_[state.written - 1]->count.has_value();
    if (skipped > 0 && knows_count && writer != nullptr && writer->if_revision) return std::nullopt;
    const size_t hidden = static_cast<size_t>(skipped) + (writer == nullptr ? 1 : 0);
    state.hidden_writes += hidden;
    if (hidden > 0 && state.hidden_writes > count_until(hidden_writes_, now_)) return std::nullopt;
    state.count += is_counter_ ? skipped + 1 : 0;
    state.absent = false;
    ++state.written;
    return state;
  }

  // Of the deletes that can take effect, the one that completes first is never a worse choice than another.
  std::optional<State> deleted(State state, bool conditional) const {
    std::optional<size_t> first;
    for (const size_t index : under_way_) {
      const RegisterCall& call = calls_[index];
      if (call.kind != Kind::kDelete || only_looks(call)) continue;
      if (conditional ? call.if_revision != revision_of(state) : call.if_revision.has_value()) continue;
      if (!state.done.contains(index) && (!first || call.completed < calls_[*first].completed)) first = index;
    }
    if (!first) return std::nullopt;
    state.done.insert(*first);
    return emptied(std::move(state));
  }

  // Returns the state after an expiry or a hidden delete.
  std::optional<State> vanished(State state) const {
    if (state.absent) return std::nullopt;
    if (in_order_[state.written - 1]->may_vanish > now_ &&
        ++state.hidden_deletes > count_until(hidden_deletes_, now_))
      return std::nullopt;
    return emptied(std::move(state));
  }

  static State emptied(State state) {
    state.absent = true;
    state.count = 0;
    return state;
  }

  std::vector<RegisterCall> calls_;  // in the order of their invocations
  bool is_counter_ = false;
  std::map<std::string, RegisterCall*> puts_;  // by value
  std::map<uint64_t, Revision> revisions_;
  std::vector<const Revision*> in_order_;

  // Hidden writes and unconditional hidden deletes, by the times from which they may take effect.
  std::multiset<uint64_t> hidden_writes_;
  std::multiset<uint64_t> hidden_deletes_;
  std::map<std::optional<uint64_t>, uint64_t> first_hidden_write_;  // by condition
  uint64_t first_hidden_expiry_ = kNoTime;

  uint64_t now_ = 0;
  std::set<size_t> under_way_;
  std::optional<std::string> wrong_;
};

}  // namespace

RegisterCall::Outcome register_outcome(const Status& status) {
  using Outcome = RegisterCall::Outcome;
  if (status.ok()) return Outcome::kOk;
  if (status.code() == StatusCode::kConditionFailed) return Outcome::kConditionFailed;
  return status.code() == StatusCode::kUnknownOutcome ? Outcome::kUnknown : Outcome::kFailed;
}

std::optional<std::string> check_register(std::vector<RegisterCall> calls, uint64_t judged_until) {
  return RegisterCheck(std::move(calls), judged_until).verdict();
}

}  // namespace ringkv::simulation
