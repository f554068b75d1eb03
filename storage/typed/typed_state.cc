#include "storage/typed/typed_state.h"

#include <algorithm>
#include <iterator>
#include <tuple>
#include <utility>

#include "base/plants.h"
#include "storage/typed/state_codec.h"

namespace ringkv {
namespace {

bool has_add(const std::vector<Add>& adds, const Dot& dot) {
  return std::any_of(adds.begin(), adds.end(), [&dot](const Add& add) { return add.dot == dot; });
}

// An add stays if both sides have it, or if the side that lacks it has never seen it.
void join_entries(TypedState& state, TypedState other) {
  for (auto& [name, adds] : state.entries) {
    const auto theirs = other.entries.find(name);
    std::erase_if(adds, [&](const Add& add) {
      return other.seen.covers(add.dot) &&
             (theirs == other.entries.end() || !has_add(theirs->second, add.dot));
    });
  }
  for (auto& [name, adds] : other.entries) {
    std::vector<Add>& own = state.entries[name];
    // `seen` does not cover an add of its own side if the list doesn't know the mark that stands for it.
    std::erase_if(adds, [&](const Add& add) { return state.seen.covers(add.dot) || has_add(own, add.dot); });
    std::move(adds.begin(), adds.end(), std::back_inserter(own));
    std::sort(own.begin(), own.end(), [](const Add& a, const Add& b) { return a.dot < b.dot; });
  }
  std::erase_if(state.entries, [](const auto& entry) { return entry.second.empty(); });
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

void join_state(TypedState& state, TypedState other) {
  // No expiry (0) wraps around to the latest of all.
  if (std::tuple(other.expiry_time, other.expires_at_ms - 1) >
      std::tuple(state.expiry_time, state.expires_at_ms - 1)) {
    state.expiry_time = other.expiry_time;
    state.expires_at_ms = other.expires_at_ms;
  }
  state.first_usable_mark = std::max(state.first_usable_mark, other.first_usable_mark);
  state.type == ValueType::kString ? join_cell(state.cell, other.cell, state.seen.retired())
                                   : join_entries(state, std::move(other));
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
      join_state(*joined, *std::move(state));
    } else {
      joined = *std::move(state);
    }
  }
  return joined;
}

Cell cell_of(const std::vector<Add>& adds, const RetiredBoots* retired) {
  Cell cell;
  for (const Add& add : adds) join_cell(cell, add.cell, retired);
  return cell;
}

Value value_of(const TypedState& state) {
  Value value{.type = state.type, .bytes = text_of(state.cell), .expires_at_ms = state.expires_at_ms};
  value.entries.reserve(state.entries.size());
  for (const auto& [name, adds] : state.entries)
    value.entries.push_back({name, text_of(cell_of(adds, state.seen.retired()))});
  return value;
}

}  // namespace ringkv
