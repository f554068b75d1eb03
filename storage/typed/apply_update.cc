#include "storage/typed/apply_update.h"

#include <algorithm>
#include <limits>
#include <optional>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/plants.h"
#include "base/requests/partial_read.h"
#include "base/text.h"
#include "ringkv/whole_key_types.h"
#include "storage/typed/renewed_values.h"
#include "storage/typed/state_codec.h"
#include "storage/typed/state_reads.h"
#include "storage/typed/typed_state.h"

namespace ringkv {
namespace {

// Programs have a limit on their time instead.
constexpr size_t kSettledEntriesMax = 2'000'000;

// See TypedState::first_usable_mark.
void guard_expired_siblings(TypedState& state, const Record& record, const UpdateMoment& moment) {
  if (moment.retired == nullptr || !moment.retired->head()) return;
  const auto is_left_out = [&](const Version& version) {
    return is_typed(version.kind) && type_of(version.kind) == state.type && !is_live(version, moment.now_ms);
  };
  if (std::any_of(record.versions.begin(), record.versions.end(), is_left_out))
    state.first_usable_mark = std::max(state.first_usable_mark, moment.retired->head().number + 1);
}

// Returns the states of the record's plain siblings, if it has any. Each names its origin.
std::vector<TypedState> sibling_states(const Record& record, uint64_t now_ms) {
  std::vector<TypedState> states;
  if (planted(Plant::kUpdateJoinsSiblings)) return states;
  if (!has_plain_siblings(record, now_ms)) return states;
  for (const Version& version : record.versions) {
    if (!is_live(version, now_ms)) continue;
    TypedState state = *state_of(version);
    if (state.cell.shares.empty()) add_origin(state.cell, version.dot);
    // Concurrent expiries copy a value. If the copies stayed apart, each further race would double them.
    const auto copy = std::find_if(states.begin(), states.end(), [&state](const TypedState& other) {
      return other.cell.base_time == state.cell.base_time && other.cell.base == state.cell.base;
    });
    if (copy == states.end()) {
      states.push_back(std::move(state));
    } else {
      join_state(*copy, state);
    }
  }
  return states;
}

// Whether a condition of an `expire` is false. No expiry (0) wraps around to the latest of all.
bool bars_expiry(const Operation& operation, uint64_t present, uint64_t wanted) {
  return (present == 0 ? operation.if_present || wanted == 0 : operation.if_absent) ||
         (operation.if_later && wanted - 1 <= present - 1) ||
         (operation.if_earlier && wanted - 1 >= present - 1);
}

bool uses_string(const Operation& operation) {
  using Kind = Operation::Kind;
  return operation.get || is_read(operation) || operation.kind == Kind::kIncrement ||
         operation.kind == Kind::kAppend || operation.kind == kProgramOperation;
}

class Updater {
 public:
  // `state` is the join of the record's versions.
  Updater(const Record& record, std::optional<TypedState> state, bool joins_siblings,
          const UpdateMoment& moment)
      : record_(record),
        joins_siblings_(joins_siblings),
        moment_(moment),
        state_(std::move(state)),
        siblings_(sibling_states(record, moment.now_ms)),
        had_live_version_(state_.has_value()) {
    for (TypedState& sibling : siblings_) sibling.first_usable_mark = state_->first_usable_mark;
  }

  bool has_distinct_siblings() const {
    const auto differs = [this](const TypedState& one) {
      return one.cell.base != siblings_.front().cell.base;
    };
    return !changed_ && std::any_of(siblings_.begin(), siblings_.end(), differs);
  }

  // An operation with a fault changes nothing.
  OperationResult apply(const Operation& operation) {
    if (is_read(operation)) return read(operation);
    if (operation.get && is_other_than(ValueType::kString)) return {OperationFault::kWrongType};
    std::optional<Value> before;
    if (operation.get && exists()) before = value_of(*state_);
    OperationResult result = change(operation);
    if (result.fault == OperationFault::kNone) result.value = std::move(before);
    return result;
  }

  void continue_from(Updater&& copy) {
    state_ = std::move(copy.state_);
    siblings_ = std::move(copy.siblings_);
    changed_ = copy.changed_;
    has_new_expiry_ = copy.has_new_expiry_;
    writes_ = copy.writes_;
  }

  // The count rises with each operation that changes the key.
  size_t writes() const { return writes_; }
  size_t settled_entries() const { return settled_entries_; }

  void finish(AppliedUpdate& applied) {
    applied.outcome.written = changed_ || has_new_expiry_;
    if (!applied.outcome.written || !exists()) return;
    if (!changed_) keep_versions(applied);
    applied.expires_at_ms = state_->expires_at_ms;
    if (is_plain()) {
      applied.kind = VersionKind::kValue;
      applied.value = std::move(state_->cell.base);
      return;
    }
    if (state_->type != ValueType::kString) {
      if (changed_) note_seen();
      applied.percent_of_limit =
          static_cast<uint32_t>(std::max(100 * state_->entries.size() / kValueEntriesMax,
                                         100 * state_->entries.content_bytes() / kValueEntriesBytesMax));
    }
    applied.kind = typed_kind(state_->type);
    applied.value = encode_state(*state_);
  }

 private:
  // A page or a sample needs a table without changes, however small its result is.
  OperationResult read(const Operation& operation) {
    constexpr size_t kCopiedBytesOfEntry = 64;
    const bool was_changed = state_ && state_->entries.has_changes();
    OperationResult result = read_state(state_, operation);
    if (was_changed && !state_->entries.has_changes())
      settled_entries_ += state_->entries.size() + state_->entries.content_bytes() / kCopiedBytesOfEntry;
    return result;
  }

  bool exists() const { return state_ && state_->exists(); }
  bool is_other_than(ValueType type) const { return exists() && state_->type != type; }
  bool drops_siblings() const {
    if (planted(Plant::kTypedInLww)) return false;
    return moment_.conflict == Conflict::kLastWriterWins;
  }

  // Only the expiry has changed, so the siblings stay, and each value names the writes that made it.
  void keep_versions(AppliedUpdate& applied) {
    if (!siblings_.empty()) {
      state_ = std::move(siblings_.front());
      for (auto next = siblings_.begin() + 1; next != siblings_.end(); ++next) {
        applied.siblings.push_back(
            {.kind = VersionKind::kCell, .expires_at_ms = next->expires_at_ms, .value = encode_state(*next)});
      }
    } else if (state_->type == ValueType::kString && !drops_siblings() && !moment_.is_consistent) {
      for (const Dot& origin : unnamed_origins(record_, moment_.now_ms)) add_origin(state_->cell, origin);
    }
  }

  bool may_use_marks() const { return moment_.mark && moment_.mark.number >= state_->first_usable_mark; }

  // The mark is added only if it replaces an entry. A vector without one may be that of a value which was
  // made anew after it had expired, and must not remove the adds of a sibling whose expiry was put off.
  void note_seen() {
    VersionVector& seen = state_->seen;
    seen.raise(moment_.dot.actor, moment_.dot.counter);
    if (!may_use_marks()) return;
    VersionVector marked = seen;
    marked.add_mark(moment_.mark);
    if (marked.entries().size() <= seen.entries().size()) seen = std::move(marked);
  }

  OperationResult increment(Cell& cell, int64_t amount) const {
    OperationResult result = increment_cell(cell, amount, moment_.dot, moment_.time);
    if (result.fault == OperationFault::kNone && moment_.foldable && may_use_marks())
      fold_shares(cell, moment_.foldable, *moment_.retired);
    return result;
  }

  void note_change() {
    changed_ = true;
    ++writes_;
  }

  // A plain version says that its bytes and its expiry were both set at its own time.
  bool is_plain() const {
    if (state_->type != ValueType::kString || !state_->cell.shares.empty()) return false;
    return drops_siblings() ||
           (state_->cell.base_time == moment_.time && state_->expiry_time == moment_.time);
  }

  OperationResult change(const Operation& operation) {
    using Kind = Operation::Kind;
    switch (operation.kind) {
      case Kind::kSet:
        return set(operation);
      case Kind::kDelete:
        return remove();
      case Kind::kIncrement:
        return increment(operation.amount);
      case Kind::kAppend:
        return append(operation.value);
      case Kind::kExpire:
        return expire(operation);
      case Kind::kHashSet:
      case Kind::kHashDelete:
      case Kind::kHashIncrement:
        return change_entries(ValueType::kHash, operation);
      case Kind::kAtLeast:
      case Kind::kAtMost:
        return bounded_number(operation);
      case Kind::kRead:  // apply() has answered it.
      case Kind::kSetAdd:
      case Kind::kSetRemove:
        break;
    }
    return change_entries(ValueType::kSet, operation);
  }

  OperationResult bounded_number(const Operation& bound) const {
    if (is_other_than(bound.entries.empty() ? ValueType::kString : ValueType::kHash))
      return {OperationFault::kWrongType};
    if (!exists()) return {};
    if (bound.entries.empty()) return number_in(state_->cell);
    return number_in(cell_of(state_->entries.find(bound.entries.front().name), moment_.retired));
  }

  // Returns 0 for never, 1 for any time that has passed, and nothing for one that is out of range.
  std::optional<uint64_t> expiry_of(const Expiry& expiry) const {
    const uint64_t from_ms = moment_.now_ms + moment_.doubt_ms;
    const auto ms = static_cast<uint64_t>(expiry.ms);
    if (expiry.kind == Expiry::Kind::kNever) return 0;
    if (expiry.kind == Expiry::Kind::kAt)
      return expiry.ms <= 0 || ms <= moment_.now_ms ? 1 : std::min(ms, kExpiryMsMax);
    if (expiry.kind != Expiry::Kind::kAfter)
      return moment_.bucket_ttl_ms == 0 ? 0 : from_ms + moment_.bucket_ttl_ms;
    if (expiry.ms <= 0) return 1;
    if (from_ms + ms > std::numeric_limits<int64_t>::max()) return std::nullopt;
    return std::min(from_ms + ms, kExpiryMsMax);
  }

  void set_expiry(uint64_t expires_at_ms) {
    has_new_expiry_ = true;
    ++writes_;
    state_->expires_at_ms = expires_at_ms;
    state_->expiry_time = moment_.time;
    if (expires_at_ms == 1) state_.reset();
  }

  // A hash or set that was emptied keeps its vector, so that what was removed does not come back.
  TypedState& state_for(ValueType type) {
    if (exists()) return *state_;
    const bool was_emptied = state_ && state_->type == type;
    VersionVector seen = was_emptied ? std::move(state_->seen) : VersionVector();
    const uint64_t first_usable_mark = was_emptied ? state_->first_usable_mark : 0;
    seen.read_marks_by(moment_.retired);
    return state_.emplace(TypedState{.type = type,
                                     .seen = std::move(seen),
                                     .expires_at_ms = *expiry_of({}),
                                     .first_usable_mark = first_usable_mark});
  }

  OperationResult set(const Operation& operation) {
    if (operation.value.size() > kValueBytesMax) return {OperationFault::kTooLarge};
    const std::optional<uint64_t> expires_at_ms = expiry_of(operation.expiry);
    if (!expires_at_ms) return {OperationFault::kInvalidExpiry};
    if (exists() ? operation.if_absent : operation.if_present) return {};
    TypedState next{.cell = {operation.value, moment_.time}};
    const bool keeps_expiry = operation.expiry.kind == Expiry::Kind::kKeep && exists();
    if (keeps_expiry) {
      next.expires_at_ms = state_->expires_at_ms;
      next.expiry_time = state_->expiry_time;
    }
    state_ = std::move(next);
    note_change();
    if (!keeps_expiry) set_expiry(*expires_at_ms);
    return {.number = 1};
  }

  OperationResult remove() {
    const OperationResult result{.number = exists() ? 1 : 0};
    changed_ = changed_ || had_live_version_;
    if (changed_ && state_) ++writes_;
    state_.reset();
    return result;
  }

  OperationResult increment(int64_t amount) {
    if (drops_siblings()) return {OperationFault::kLastWriterWins};
    if (is_other_than(ValueType::kString)) return {OperationFault::kWrongType};
    OperationResult result = increment(state_for(ValueType::kString).cell, amount);
    if (result.fault == OperationFault::kNone) note_change();
    return result;
  }

  OperationResult append(const std::string& suffix) {
    if (is_other_than(ValueType::kString)) return {OperationFault::kWrongType};
    const bool has_shares = exists() && !state_->cell.shares.empty();
    const size_t bytes = !exists() ? 0 : has_shares ? text_of(state_->cell).size() : state_->cell.base.size();
    if (bytes + suffix.size() > kValueBytesMax) return {OperationFault::kTooLarge};
    Cell& cell = state_for(ValueType::kString).cell;
    if (has_shares) cell = {text_of(cell)};
    cell.base.append(suffix);
    cell.base_time = moment_.time;
    note_change();
    return {.number = static_cast<int64_t>(cell.base.size())};
  }

  // The base keeps its time, so that this never undoes a concurrent set.
  OperationResult expire(const Operation& operation) {
    const std::optional<uint64_t> wanted = expiry_of(operation.expiry);
    if (!wanted) return {OperationFault::kInvalidExpiry};
    if (!exists()) return {};
    if (!changed_ && !siblings_.empty()) return expire_siblings(operation, *wanted);
    if (bars_expiry(operation, state_->expires_at_ms, *wanted)) return {};
    if (planted(Plant::kTouchRenewsBase) && state_->cell.shares.empty())
      state_->cell.base_time = moment_.time;
    set_expiry(*wanted);
    return {.number = 1};
  }

  // Each sibling is tested by its own expiry, unless the caller sees only their join.
  OperationResult expire_siblings(const Operation& operation, uint64_t wanted) {
    OperationResult result;
    for (TypedState& sibling : siblings_) {
      if (bars_expiry(operation, (joins_siblings_ ? *state_ : sibling).expires_at_ms, wanted)) continue;
      sibling.expires_at_ms = wanted;
      sibling.expiry_time = moment_.time;
      has_new_expiry_ = true;
      ++writes_;
      result.number = 1;
    }
    std::erase_if(siblings_, [](const TypedState& sibling) { return sibling.expires_at_ms == 1; });
    state_.reset();
    for (const TypedState& sibling : siblings_) {
      if (state_) {
        join_state(*state_, sibling);
      } else {
        state_ = sibling;
      }
    }
    return result;
  }

  OperationResult change_entries(ValueType type, const Operation& operation) {
    if (drops_siblings()) return {OperationFault::kLastWriterWins};
    if (is_other_than(type)) return {OperationFault::kWrongType};
    EntryTable& entries = state_for(type).entries;
    const size_t count_before = entries.size();
    const size_t bytes_before = entries.content_bytes();
    OperationResult result;
    std::vector<std::pair<std::string_view, Adds>> undo;
    for (const ValueEntry& entry : operation.entries) {
      std::optional<Adds> next = next_adds(operation, entry, entries.find(entry.name), result);
      if (next) undo.emplace_back(entry.name, entries.replace(entry.name, *std::move(next)));
    }
    const bool too_many = entries.size() > std::max(kValueEntriesMax, count_before);
    if (too_many || entries.content_bytes() > std::max(kValueEntriesBytesMax, bytes_before)) {
      for (auto step = undo.rbegin(); step != undo.rend(); ++step)
        entries.replace(step->first, std::move(step->second));
      return {OperationFault::kTooLarge};
    }
    if (!undo.empty()) note_change();
    return result;
  }

  // Returns nothing if the entry stays as it is. An add of a member that is there counts too, because it must
  // survive a concurrent removal.
  std::optional<Adds> next_adds(const Operation& operation, const ValueEntry& entry, const Adds& present,
                                OperationResult& result) const {
    using Kind = Operation::Kind;
    if (operation.kind == Kind::kHashDelete || operation.kind == Kind::kSetRemove) {
      if (present.empty()) return std::nullopt;
      ++result.number;
      return Adds();
    }
    Cell cell;
    if (operation.kind == Kind::kHashIncrement) {
      cell = cell_of(present, moment_.retired);
      result = increment(cell, operation.amount);
      if (result.fault != OperationFault::kNone) return std::nullopt;
    } else {
      if (!present.empty() && operation.if_absent) return std::nullopt;
      if (present.empty()) ++result.number;
      if (operation.kind == Kind::kHashSet) cell = {entry.value, moment_.time};
    }
    return Adds{{moment_.dot, std::move(cell)}};
  }

  const Record& record_;
  const bool joins_siblings_;
  const UpdateMoment& moment_;
  std::optional<TypedState> state_;
  std::vector<TypedState> siblings_;  // They count only until the value is changed.
  const bool had_live_version_;
  bool changed_ = false;  // the value
  bool has_new_expiry_ = false;
  size_t writes_ = 0;
  size_t settled_entries_ = 0;
};

// A program changes a copy of the state, which is made at its first write.
class ProgramDraft final : public ProgramKey {
 public:
  ProgramDraft(Updater& updater, const UpdateMoment& moment) : updater_(updater), moment_(moment) {}

  OperationResult apply(const Operation& operation) override {
    if (!changed_ && !is_read(operation)) changed_.emplace(updater_);
    return (changed_ ? *changed_ : updater_).apply(operation);
  }
  uint64_t now_ms() const override { return moment_.now_ms; }
  bool is_in_consistent_bucket() const override { return moment_.is_consistent; }

  void keep_changes() {
    if (changed_) updater_.continue_from(*std::move(changed_));
  }

 private:
  Updater& updater_;
  const UpdateMoment& moment_;
  std::optional<Updater> changed_;
};

OperationResult run_program(std::string_view program, Updater& updater, const UpdateMoment& moment) {
  ProgramDraft draft(updater, moment);
  ProgramEnd end = moment.programs->run(program, draft);
  if (planted(Plant::kKeepFailedProgram) && end.has_failed) draft.keep_changes();
  if (!end.has_failed) draft.keep_changes();
  return {.value = Value{.bytes = std::move(end.reply)}};
}

Status check_bound(const Operation& bound, int64_t number, const UpdateMoment& moment) {
  if (!moment.is_consistent)
    return invalid_argument(
        "at_least and at_most need a consistent bucket, which `kvctl bucket create NAME --conflict "
        "consistent` creates");
  const bool is_lower = bound.kind == Operation::Kind::kAtLeast;
  if (is_lower ? number >= bound.amount : number <= bound.amount) return {};
  const std::string subject =
      bound.entries.empty() ? "the value" : "field " + display_key(bound.entries.front().name);
  return condition_failed(cat(subject, " would be ", number, ", and must be at ",
                              is_lower ? "least " : "most ", bound.amount),
                          0)
      .with_reason(StatusReason::kOutOfBounds);
}

}  // namespace

bool needs_present_value(const Update& update) {
  const Operation& first = update.operations.front();
  return update.operations.size() > 1 || first.kind != Operation::Kind::kSet || first.get ||
         first.if_absent || first.if_present || first.expiry.kind == Expiry::Kind::kKeep ||
         first.value.size() > kValueBytesMax || first.expiry.ms > std::numeric_limits<int64_t>::max() / 2;
}

Result<AppliedUpdate> apply_update(const Update& update, const Record& record, const UpdateMoment& moment) {
  Result<std::optional<TypedState>> state = joined_state(record, moment.now_ms);
  // A key whose state is damaged can still be deleted.
  const bool only_deletes = update.operations == std::vector{Operation::remove()};
  if (!state.ok() && !only_deletes) return state.status();
  if (state.ok() && *state) guard_expired_siblings(**state, record, moment);
  Updater updater(record, state.ok() ? *std::move(state) : TypedState(), update.joins_siblings, moment);
  AppliedUpdate applied{.outcome = {.now_ms = moment.now_ms}};
  size_t bytes = 0;
  for (const Operation& operation : update.operations) {
    const bool is_program = operation.kind == kProgramOperation;
    if (is_program && moment.programs == nullptr) return invalid_argument("this node can't run programs");
    if (!update.joins_siblings && uses_string(operation) && updater.has_distinct_siblings()) {
      return too_many_siblings(
          "the update needs one value, but the key has siblings: get it and put one value with its context");
    }
    const size_t writes_before = updater.writes();
    const OperationResult& result = applied.outcome.results.emplace_back(
        is_program ? run_program(operation.value, updater, moment) : updater.apply(operation));
    if (update.operations.size() > 1) applied.has_written.push_back(updater.writes() != writes_before);
    if (is_program && result.value && result.value->bytes.empty())
      return overloaded("scripts have used up their share of the node's time");
    if (result.fault != OperationFault::kNone && (!update.keep_going || is_bound(operation))) {
      const std::string place =
          update.operations.size() == 1 ? "" : cat("operation ", applied.outcome.results.size(), ": ");
      return Status(result.fault == OperationFault::kTooLarge ? StatusCode::kTooLarge
                                                              : StatusCode::kInvalidArgument,
                    cat(place, message_of(result.fault)))
          .with_reason(result.fault == OperationFault::kWrongType ? StatusReason::kWrongType
                                                                  : StatusReason::kNone);
    }
    if (is_bound(operation)) {
      if (Status status = check_bound(operation, result.number, moment); !status.ok()) return status;
    }
    if (updater.settled_entries() > kSettledEntriesMax)
      return too_large(
          "the update alternates too often between changing a large hash or set and scanning or sampling it");
    bytes += result_bytes(result);
    if (bytes > kValueBytesMax)
      return too_large(cat("the results of the update would exceed ", human_bytes(kValueBytesMax)));
  }
  updater.finish(applied);
  if (applied.value.size() > kUpdateBytesMax)
    return too_large(
        "concurrent writes have made it too large to store as one value: remove more entries in one update, "
        "or delete the key");
  return applied;
}

std::vector<std::string> encode_outcomes_of_parts(AppliedUpdate& applied, std::span<const size_t> parts) {
  std::vector<std::string> outcomes;
  size_t next = 0;
  for (const size_t operations : parts) {
    UpdateOutcome part{.now_ms = applied.outcome.now_ms};
    for (const size_t end = next + operations; next < end; ++next) {
      part.written = part.written || applied.has_written[next];
      part.results.push_back(std::move(applied.outcome.results[next]));
    }
    outcomes.push_back(encode_outcome(part));
  }
  CHECK(next == applied.outcome.results.size());
  return outcomes;
}

}  // namespace ringkv
