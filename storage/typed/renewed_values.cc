#include "storage/typed/renewed_values.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/check.h"
#include "base/plants.h"
#include "base/text.h"
#include "storage/typed/typed_state.h"

namespace ringkv {
namespace {

// Returns nothing for another kind of version, and for a damaged state.
std::optional<Cell> cell_in(const Version& version) {
  if (version.kind != VersionKind::kCell) return std::nullopt;
  Result<TypedState> state = state_of(version);
  return state.ok() ? std::optional(std::move(state->cell)) : std::nullopt;
}

bool is_plain_value(const Version& version) {
  if (version.kind == VersionKind::kValue) return true;
  const std::optional<Cell> cell = cell_in(version);
  return cell && is_renewed(*cell);
}

}  // namespace

bool has_plain_siblings(const Record& record, uint64_t now_ms) {
  const std::vector<Version>& versions = record.versions;
  const auto lives = [now_ms](const Version& version) { return is_live(version, now_ms); };
  const auto is_plain_or_gone = [&lives](const Version& version) {
    return !lives(version) || is_plain_value(version);
  };
  return std::count_if(versions.begin(), versions.end(), lives) > 1 &&
         std::all_of(versions.begin(), versions.end(), is_plain_or_gone);
}

Version as_plain_value(Version version) {
  if (version.kind == VersionKind::kValue) return version;
  std::optional<Cell> cell = cell_in(version);
  CHECK(cell.has_value());
  version.kind = VersionKind::kValue;
  version.value = std::move(cell->base);
  version.time = cell->base_time;
  return version;
}

bool has_seen_value(const CausalContext& context, const Version& version) {
  if (!is_typed(version.kind)) return false;
  const Result<TypedState> state = state_of(version);
  if (!state.ok()) return false;
  VersionVector writes = state->seen;
  for (const Share& share : state->cell.shares) writes.raise(share.first.actor, share.last_counter);
  return !writes.empty() && context.vector.covers(writes);
}

Status check_hides_no_update(std::string_view key, const CausalContext& context, const Record& record,
                             uint64_t now_ms) {
  const auto would_be_joined = [&](const Version& version) {
    return is_live(version, now_ms) && !context.covers(version.dot) && !is_plain_value(version) &&
           !has_seen_value(context, version);
  };
  if (planted(Plant::kPutHidesUpdate)) return {};
  if (std::ranges::none_of(record.versions, would_be_joined)) return {};
  return condition_failed(
      cat("key ", display_key(key),
          " has had an update that this context has not seen, so nothing was written; get "
          "the key again"),
      0);
}

std::vector<Dot> unnamed_origins(const Record& record, uint64_t now_ms) {
  std::vector<Dot> origins;
  for (const Version& version : record.versions) {
    if (!is_live(version, now_ms)) continue;
    const std::optional<Cell> cell = cell_in(version);
    if (version.kind == VersionKind::kValue || (cell && cell->shares.empty())) origins.push_back(version.dot);
  }
  return origins;
}

}  // namespace ringkv
