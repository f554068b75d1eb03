#include "storage/typed/typed_view.h"

#include <algorithm>

#include "base/text.h"
#include "storage/typed/json_entries.h"
#include "storage/typed/renewed_values.h"
#include "storage/typed/typed_state.h"

namespace ringkv {
namespace {

constexpr size_t kStateLinesMax = 1000;

void describe_cell(const std::string& prefix, const Cell& cell, std::vector<std::string>& lines) {
  if (cell.base_time != 0)
    lines.push_back(cat(prefix, "base ", display_key(cell.base), " set at ", cell.base_time, " us"));
  for (const Share& share : cell.shares) {
    if (cell.base_time != 0 && is_origin(share)) {
      lines.push_back(cat(prefix, "origin ", dot_text(share.first)));
      continue;
    }
    const std::string whose = is_mark(share.first.actor)
                                  ? cat("of retired boots up to batch ", share.first.counter)
                                  : dot_text(share.first);
    lines.push_back(cat(prefix, "share ", whose, " adds ", wide_text(share.sum)));
  }
}

}  // namespace

std::string dot_text(const Dot& dot) {
  return cat(hex(dot.actor.node.value), "-", hex(dot.actor.boot.value), ":", dot.counter);
}

bool shows_joined_value(const Record& record, uint64_t now_ms) {
  const auto is_live_and_typed = [now_ms](const Version& version) {
    return is_typed(version.kind) && is_live(version, now_ms);
  };
  return std::any_of(record.versions.begin(), record.versions.end(), is_live_and_typed) &&
         !has_plain_siblings(record, now_ms);
}

Result<std::optional<Value>> joined_value(const Record& record, uint64_t now_ms) {
  const Result<std::optional<TypedState>> state = joined_state(record, now_ms);
  if (!state.ok()) return state.status();
  return *state && (*state)->exists() ? std::optional(value_of(**state)) : std::nullopt;
}

void show_in(GetResult& result, Value value) {
  result.values.clear();
  result.values.push_back(value.type == ValueType::kString ? std::move(value.bytes) : shown_value(value));
  result.expires_at_ms = value.expires_at_ms;
  result.type = value.type;
  result.entries = std::move(value.entries);
}

std::string shown_value(const Value& value) {
  return value.type == ValueType::kString ? value.bytes : entries_json(value.type, value.entries);
}

VersionView view_of(const Version& version, const RetiredBoots* retired) {
  const ValueType type = type_of(version.kind);
  VersionView view{
      .type = std::string(type == ValueType::kString ? "cell" : name_of(type)), .value = {}, .lines = {}};
  const Result<TypedState> state = state_of(version, retired);
  if (!state.ok()) {
    view.lines.push_back(state.status().message());
    return view;
  }
  view.value = shown_value(value_of(*state));
  describe_cell("", state->cell, view.lines);
  const EntryTable& entries = state->entries;
  for (size_t position = 0; position < entries.size() && view.lines.size() <= kStateLinesMax; ++position) {
    const std::string_view name = entries.name_at(position);
    for (const Add& add : entries.adds_at(position)) {
      if (type == ValueType::kSet)
        view.lines.push_back(cat("member ", display_key(name), " added by ", dot_text(add.dot)));
      describe_cell(cat("field ", display_key(name), " written by ", dot_text(add.dot), ": "), add.cell,
                    view.lines);
    }
  }
  if (view.lines.size() > kStateLinesMax) {
    view.lines.resize(kStateLinesMax);
    view.lines.back() = "and more";
  }
  return view;
}

}  // namespace ringkv
