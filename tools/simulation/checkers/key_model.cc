#include "tools/simulation/checkers/key_model.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <string>
#include <utility>

#include "base/check.h"
#include "base/text.h"
#include "storage/typed/typed_view.h"

namespace ringkv::simulation {
namespace {

class ModelStep {
 public:
  ModelStep(const HeldValues& held, const KeyCall& call, CallRules rules)
      : held_(held), call_(call), rules_(rules) {}

  std::vector<HeldValues> states() && {
    if (call_.is_put() || call_.kind == Kind::kDelete) {
      put_or_delete();
    } else if (call_.kind == Kind::kGet && call_.port == KeyCall::Port::kLibrary) {
      offer(shown(held_), held_);
    } else if (call_.kind == Kind::kExpire) {
      expire();
    } else if (call_.kind == Kind::kRemove) {
      offer({.number = held_.empty() ? 0 : 1}, {});
    } else if (call_.kind == Kind::kSet && !call_.returns_old) {
      set({});
    } else {
      use_value();
    }
    return std::move(states_);
  }

 private:
  using Kind = KeyCall::Kind;
  using Refusal = KeyCall::Refusal;
  using Answer = KeyCall::Answer;

  static Answer shown(const HeldValues& values) {
    std::vector<std::string> texts;
    uint64_t first_expiry = 0;
    for (const HeldValue& one : values) {
      texts.push_back(shown_value(one.value));
      if (one.expiry_days != 0 && (first_expiry == 0 || one.expiry_days < first_expiry))
        first_expiry = one.expiry_days;
    }
    std::sort(texts.begin(), texts.end());
    return {.values = std::move(texts), .expiry_days = first_expiry};
  }

  // The state is possible if the call's real answer agrees with this one, as far as its port has told it.
  void offer(const Answer& expected, HeldValues state) {
    const Answer& real = call_.answer;
    const bool agrees = real.refusal == expected.refusal &&
                        (!real.number || real.number == expected.number) &&
                        (!real.values || real.values == expected.values) &&
                        (!real.expiry_days || real.expiry_days == expected.expiry_days);
    if (agrees) states_.push_back(std::move(state));
  }
  void refuse(Refusal refusal) { offer({.refusal = refusal}, held_); }

  HeldValue new_value() const { return {&call_, {.bytes = call_.value}, call_.expiry_days}; }

  bool may_miss(const KeyCall& earlier) const {
    if (!earlier.is_put() || !rules_.may_miss_concurrent_puts) return false;
    const bool is_blind = call_.kind == Kind::kPut && !call_.reads_first;
    return !earlier.precedes(call_) || (is_blind && call_.invoked - earlier.completed <= kBlindPutLag);
  }

  bool has_seen(const HeldValue& one) const {
    return std::ranges::contains(call_.context->values, shown_value(one.value));
  }

  void put_or_delete() {
    if (rules_.may_refuse_context) refuse(Refusal::kStaleContext);
    std::vector<HeldValues> left(1);
    for (const HeldValue& one : held_) {
      if (rules_.last_writer_wins) break;
      if (call_.context) {
        if (!has_seen(one)) left.front().push_back(one);
      } else if (may_miss(*one.writer)) {
        for (size_t i = left.size(); i-- > 0;) {
          left.push_back(left[i]);
          left.back().push_back(one);
        }
      }
    }
    for (HeldValues& state : left) {
      if (call_.is_put()) state.push_back(new_value());
      offer({}, std::move(state));
    }
  }

  void expire() {
    const auto changes = [this](const HeldValue& one) { return call_.expiry_days + one.expiry_days != 0; };
    const bool has_changed = std::any_of(held_.begin(), held_.end(), changes);
    HeldValues state = held_;
    for (HeldValue& one : state) one.expiry_days = call_.expiry_days;
    if (call_.port == KeyCall::Port::kLibrary || held_.empty())
      return offer({.number = has_changed ? 1 : 0}, std::move(state));
    // A Redis client sees only the latest value's expiry.
    for (const HeldValue& one : held_) {
      if (may_be_latest(one)) offer({.number = changes(one) ? 1 : 0}, changes(one) ? state : held_);
    }
  }

  void set(Answer answer) {
    const auto barring = held_.empty() ? KeyCall::Condition::kIfPresent : KeyCall::Condition::kIfAbsent;
    const bool is_barred = call_.condition == barring;
    answer.number = is_barred ? 0 : 1;
    offer(answer, is_barred ? held_ : HeldValues{new_value()});
  }

  // If the writes of two values have overlapped in time, either value may be the latest.
  bool may_be_latest(const HeldValue& one) const {
    return std::none_of(held_.begin(), held_.end(),
                        [&one](const HeldValue& other) { return one.writer->precedes(*other.writer); });
  }

  void use_value() {
    if (held_.empty()) return apply({});
    const bool is_refused = held_.size() > 1 && call_.port == KeyCall::Port::kLibrary;
    // Siblings are strings, so an operation on a hash or set may give either reason.
    if (is_refused) refuse(Refusal::kTooManySiblings);
    if (is_refused && type_needed() == ValueType::kString) return;
    for (const HeldValue& one : held_) {
      if (may_be_latest(one)) apply({one});
    }
  }

  ValueType type_needed() const {
    if (call_.kind == Kind::kSetField) return ValueType::kHash;
    const bool is_of_set = call_.kind == Kind::kAddMember || call_.kind == Kind::kRemoveMember;
    return is_of_set ? ValueType::kSet : ValueType::kString;
  }

  // `seen` has the one value that the call works on, or none.
  void apply(const HeldValues& seen) {
    const bool fits = seen.empty() || call_.kind == Kind::kRead || seen.front().value.type == type_needed();
    if (!fits) return refuse(Refusal::kWrongType);
    if (call_.kind == Kind::kRead || call_.kind == Kind::kGet) return offer(shown(seen), held_);
    if (call_.kind == Kind::kSet) return set(shown(seen));
    HeldValue next = seen.empty() ? HeldValue{.value = {.type = type_needed()}} : seen.front();
    next.writer = &call_;
    if (call_.kind == Kind::kIncrement) return increment(std::move(next));
    if (call_.kind != Kind::kAppend) return change_entry(std::move(next));
    next.value.bytes += call_.value;
    offer({.number = static_cast<int64_t>(next.value.bytes.size())}, {next});
  }

  static std::optional<int64_t> integer_in(const std::string& text) {
    int64_t number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
    return number;
  }

  void increment(HeldValue next) {
    const std::optional<int64_t> before = next.value.bytes.empty() ? 0 : integer_in(next.value.bytes);
    const std::optional<int64_t> amount = integer_in(call_.value);
    CHECK(amount.has_value());
    if (!before) return refuse(Refusal::kNotAnInteger);
    next.value.bytes = cat(*before + *amount);
    offer({.number = *before + *amount}, {next});
  }

  void change_entry(HeldValue next) {
    const ValueEntry entry =
        call_.kind == Kind::kSetField ? ValueEntry{call_.field, call_.value} : ValueEntry{call_.value};
    std::vector<ValueEntry>& entries = next.value.entries;
    const bool was_there =
        std::erase_if(entries, [&](const ValueEntry& old) { return old.name == entry.name; }) > 0;
    if (call_.kind == Kind::kRemoveMember)
      return offer({.number = was_there ? 1 : 0}, entries.empty() ? HeldValues() : HeldValues{next});
    const auto is_later = [&](const ValueEntry& other) { return other.name > entry.name; };
    entries.insert(std::find_if(entries.begin(), entries.end(), is_later), entry);
    offer({.number = was_there ? 0 : 1}, {next});
  }

  const HeldValues& held_;
  const KeyCall& call_;
  const CallRules rules_;
  std::vector<HeldValues> states_;
};

}  // namespace

std::vector<HeldValues> states_after(const HeldValues& held, const KeyCall& call, CallRules rules) {
  return ModelStep(held, call, rules).states();
}

}  // namespace ringkv::simulation
