#include "tools/simulation/checkers/order_checker.h"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <set>
#include <utility>

#include "base/check.h"
#include "base/text.h"
#include "storage/typed/typed_view.h"
#include "tools/simulation/checkers/key_model.h"

namespace ringkv::simulation {
namespace {

constexpr size_t kReportedCallsMax = 14;

class KeyOrderSearch {
 public:
  // The calls are sorted by their completion.
  KeyOrderSearch(std::vector<KeyCall> calls, bool last_writer_wins)
      : calls_(std::move(calls)),
        last_writer_wins_(last_writer_wins),
        first_change_(std::find_if(calls_.begin(), calls_.end(), has_changed_key)) {}

  std::optional<std::string> verdict() {
    if (can_finish(0, {})) return std::nullopt;
    std::vector<const KeyCall*> begun;
    for (const KeyCall& call : calls_) {
      if (!calls_[furthest_].precedes(call)) begun.push_back(&call);
    }
    std::stable_sort(begun.begin(), begun.end(),
                     [](const KeyCall* a, const KeyCall* b) { return a->invoked < b->invoked; });
    std::string text = "no order of the calls explains the marked answer";
    const size_t first = begun.size() - std::min(begun.size(), kReportedCallsMax);
    if (first > 0) text += cat("\n      after ", first, " earlier calls:");
    for (size_t i = first; i < begun.size(); ++i)
      text += cat(begun[i] == &calls_[furthest_] ? "\n    > " : "\n      ", begun[i]->text());
    return text;
  }

 private:
  using Placed = uint64_t;  // It has one bit for each call.

  static Placed with(Placed placed, size_t call) { return placed | Placed{1} << call; }

  static bool has_changed_key(const KeyCall& call) {
    return call.is_update() && call.answer.number.value_or(0) != 0;
  }

  static std::string fingerprint(const HeldValues& held) {
    std::string text;
    for (const HeldValue& one : held)
      text += cat(one.writer->value, "=", shown_value(one.value), "/", one.expiry_days, " ");
    return text;
  }

  // See the header.
  bool is_unordered(const KeyCall& call) const {
    const bool is_put_or_delete = call.is_put() || call.kind == KeyCall::Kind::kDelete;
    return !last_writer_wins_ && is_put_or_delete &&
           (first_change_ == calls_.end() || !first_change_->precedes(call));
  }

  std::vector<HeldValues> after(const HeldValues& held, const KeyCall& call) const {
    return states_after(held, call,
                        {.last_writer_wins = last_writer_wins_,
                         .may_miss_concurrent_puts = is_unordered(call),
                         .may_refuse_context = may_be_refused(call)});
  }

  // An update that works on the value may lie between the context's get and the write.
  bool may_be_refused(const KeyCall& write) const {
    if (write.answer.refusal != KeyCall::Refusal::kStaleContext || !write.context || last_writer_wins_)
      return false;
    return std::ranges::any_of(calls_, [&write](const KeyCall& update) {
      const bool works_on_value =
          update.kind >= KeyCall::Kind::kAppend && update.kind != KeyCall::Kind::kExpire;
      return works_on_value && update.completed >= write.context->asked_at && !write.precedes(update);
    });
  }

  bool may_precede(Placed placed, size_t call, const KeyCall& other) const {
    return with(placed, call) != placed && !other.precedes(calls_[call]);
  }

  // The get may also show unordered writes that have begun, and whose place comes later.
  bool can_show(const KeyCall& get, Placed placed, const HeldValues& held) const {
    if (!after(held, get).empty()) return true;
    for (size_t i = 0; i < calls_.size(); ++i) {
      if (!may_precede(placed, i, get) || !is_unordered(calls_[i])) continue;
      for (const HeldValues& state : after(held, calls_[i])) {
        if (can_show(get, with(placed, i), state)) return true;
      }
    }
    return false;
  }

  bool can_finish(Placed placed, const HeldValues& held) {
    // This call has ended first of those that are left, so the next one must have begun by then.
    const auto due = static_cast<size_t>(std::countr_one(placed));
    if (due == calls_.size()) return true;
    furthest_ = std::max(furthest_, due);
    if (!visited_.emplace(placed, fingerprint(held)).second) return false;
    for (size_t i = due; i < calls_.size(); ++i) {
      if (!may_precede(placed, i, calls_[due])) continue;
      if (calls_[i].kind == KeyCall::Kind::kGet) {
        // A get that fits is placed at once, because that rules out no order of the other calls.
        if (can_show(calls_[i], placed, held)) return can_finish(with(placed, i), held);
        continue;
      }
      for (const HeldValues& state : after(held, calls_[i])) {
        if (can_finish(with(placed, i), state)) return true;
      }
    }
    return false;
  }

  const std::vector<KeyCall> calls_;
  const bool last_writer_wins_;
  const std::vector<KeyCall>::const_iterator first_change_;  // by an update
  std::set<std::pair<Placed, std::string>> visited_;
  size_t furthest_ = 0;
};

}  // namespace

std::optional<std::string> check_order(std::vector<KeyCall> calls, bool last_writer_wins) {
  CHECK(calls.size() <= kOrderedCallsMax);
  std::stable_sort(calls.begin(), calls.end(),
                   [](const KeyCall& a, const KeyCall& b) { return a.completed < b.completed; });
  return KeyOrderSearch(std::move(calls), last_writer_wins).verdict();
}

}  // namespace ringkv::simulation
