#include "storage/typed/typed_state.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/plants.h"
#include "storage/typed/state_codec.h"

namespace ringkv {
namespace {

bool has_add(const Adds& adds, const Dot& dot) {
  return std::any_of(adds.begin(), adds.end(), [&dot](const Add& add) { return add.dot == dot; });
}

// An add stays if both sides have it, or if the side that lacks it has never seen it.
Adds joined_adds(Adds own, const VersionVector& own_seen, const Adds& theirs,
                 const VersionVector& their_seen) {
  std::erase_if(own, [&](const Add& add) { return their_seen.covers(add.dot) && !has_add(theirs, add.dot); });
  for (const Add& add : theirs) {
    // `seen` does not cover an add of its own side if the list doesn't know the mark that stands for it.
    if (!own_seen.covers(add.dot) && !has_add(own, add.dot)) own.push_back(add);
  }
  std::sort(own.begin(), own.end(), [](const Add& a, const Add& b) { return a.dot < b.dot; });
  return own;
}

// Walks both sides in order of name, and changes only the entries that differ.
void join_entries(TypedState& state, const TypedState& other) {
  const EntryTable own = state.entries.settled();
  const EntryTable theirs = other.entries.settled();
  state.entries = own;
  for (size_t left = 0, right = 0; left < own.size() || right < theirs.size();) {
    const bool is_own =
        left < own.size() && (right == theirs.size() || own.name_at(left) <= theirs.name_at(right));
    const std::string_view name = is_own ? own.name_at(left) : theirs.name_at(right);
    const bool is_theirs = right < theirs.size() && theirs.name_at(right) == name;
    const Adds own_adds = is_own ? own.adds_at(left++) : Adds();
    const Adds their_adds = is_theirs ? theirs.adds_at(right++) : Adds();
    if (own_adds == their_adds) continue;
    Adds adds = joined_adds(own_adds, state.seen, their_adds, other.seen);
    if (adds != own_adds) state.entries.replace(name, std::move(adds));
  }
  state.seen.join(other.seen);
}

bool is_joined(const Version& version, uint64_t now_ms) {
  if (planted(Plant::kJoinExpired)) return is_live(version, 0);
  return is_live(version, now_ms);
}

}  // namespace

ValueType type_of(VersionKind kind) {
  if (kind == VersionKind::kHash) return ValueType::kHash;
  return kind == VersionKind::kSet ? ValueType::kSet : ValueType::kString;
}

VersionKind typed_kind(ValueType type) {
  if (type == ValueType::kHash) return VersionKind::kHash;
  return type == ValueType::kSet ? VersionKind::kSet : VersionKind::kCell;
}

Result<TypedState> state_of(const Version& version, const RetiredBoots* retired) {
  Result<TypedState> state = is_typed(version.kind)
                                 ? decode_state(type_of(version.kind), version.value)
                                 : Result<TypedState>(TypedState{.cell = {version.value, version.time},
                                                                 .expiry_time = version.time});
  if (!state.ok()) return state;
  state->expires_at_ms = version.expires_at_ms;
  state->seen.read_marks_by(retired);
  return state;
}

const Version* latest_live(const Record& record, uint64_t now_ms) {
  const Version* latest = nullptr;
  for (const Version& version : record.versions) {
    if (is_joined(version, now_ms) && (latest == nullptr || beats(version, *latest))) latest = &version;
  }
  return latest;
}

void join_state(TypedState& state, const TypedState& other) {
  // No expiry (0) wraps around to the latest of all.
  if (std::tuple(other.expiry_time, other.expires_at_ms - 1) >
      std::tuple(state.expiry_time, state.expires_at_ms - 1)) {
    state.expiry_time = other.expiry_time;
    state.expires_at_ms = other.expires_at_ms;
  }
  state.first_usable_mark = std::max(state.first_usable_mark, other.first_usable_mark);
  state.type == ValueType::kString ? join_cell(state.cell, other.cell, state.seen.retired())
                                   : join_entries(state, other);
}

Result<std::optional<TypedState>> joined_state(const Record& record, uint64_t now_ms) {
  const Version* latest = latest_live(record, now_ms);
  std::optional<TypedState> joined;
  for (const Version& version : record.versions) {
    if (latest == nullptr || !is_joined(version, now_ms) || type_of(version.kind) != type_of(latest->kind))
      continue;
    if (planted(Plant::kLatestSiblingWins) && &version != latest) continue;
    Result<TypedState> state = state_of(version, record.context.vector.retired());
    if (!state.ok()) return state.status();
    if (joined) {
      join_state(*joined, *state);
    } else {
      joined = *std::move(state);
    }
  }
  return joined;
}

Value value_of(const TypedState& state) {
  Value value{.type = state.type, .bytes = text_of(state.cell).take(), .expires_at_ms = state.expires_at_ms};
  if (state.entries.empty()) return value;
  const EntryTable entries = state.entries.settled();
  value.entries.reserve(entries.size());
  for (size_t position = 0; position < entries.size(); ++position)
    value.entries.push_back(
        {std::string(entries.name_at(position)), entries.text_at(position, state.seen.retired())});
  return value;
}

TypedState state_with_entries(ValueType type, std::span<const ValueEntry> entries, const Dot& dot,
                              HybridTime time) {
  // An entry takes far more memory as a change than it does encoded.
  constexpr size_t kChangesMax = 16'384;
  TypedState state{.type = type, .expiry_time = time};
  state.seen.raise(dot.actor, dot.counter);
  size_t changes = 0;
  for (const ValueEntry& entry : entries) {
    state.entries.replace(entry.name, {{dot, type == ValueType::kHash ? Cell{entry.value, time} : Cell()}});
    if (++changes % kChangesMax == 0) state.entries = state.entries.settled();
  }
  return state;
}

}  // namespace ringkv
