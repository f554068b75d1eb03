#include "storage/typed/state_reads.h"

#include <algorithm>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/environment/random.h"
#include "base/requests/partial_read.h"
#include "base/text.h"
#include "ringkv/whole_key_types.h"

namespace ringkv {
namespace {

// An entry of a result takes some 64 bytes of memory beside its text.
constexpr size_t kResultEntryCost = 16;

std::string_view range_of_bytes(std::string_view bytes, int64_t first, int64_t last) {
  const int64_t size = std::ssize(bytes);
  if (first < 0 && last < 0 && first > last) return {};
  if (first < 0) first = std::max<int64_t>(0, size + first);
  if (last < 0) last = std::max<int64_t>(0, size + last);
  last = std::min(last, size - 1);
  if (first > last) return {};
  return bytes.substr(static_cast<size_t>(first), static_cast<size_t>(last - first + 1));
}

std::vector<ValueEntry> named_entries(const TypedState& state, std::vector<ValueEntry> names,
                                      bool with_values) {
  std::sort(names.begin(), names.end(),
            [](const ValueEntry& a, const ValueEntry& b) { return a.name < b.name; });
  std::vector<ValueEntry> found;
  for (ValueEntry& entry : names) {
    if (!found.empty() && found.back().name == entry.name) continue;
    const Adds adds = state.entries.find(entry.name);
    if (adds.empty()) continue;
    found.push_back({std::move(entry.name)});
    if (with_values) found.back().value = text_of(cell_of(adds, state.seen.retired())).take();
  }
  return found;
}

struct ChosenPositions {
  std::vector<size_t> positions;
  uint64_t next_cursor = 0;
};

ChosenPositions all_positions(const EntryTable& entries) {
  ChosenPositions all;
  for (size_t position = 0; position < entries.size(); ++position) all.positions.push_back(position);
  return all;
}

// The cursor is the checksum of the next name. A page never ends between two names with one checksum, so a
// scan returns each entry that stays exactly once.
ChosenPositions page_of_entries(const EntryTable& entries, uint64_t cursor, uint64_t count) {
  if (cursor == 0 && entries.size() <= std::max<uint64_t>(kEntriesOfOnlyPageMax, count))
    return all_positions(entries);
  const std::span<const uint64_t> order = entries.scan_order();
  const auto checksum_of = [](uint64_t element) { return element >> 32; };
  ChosenPositions page;
  auto next = std::partition_point(order.begin(), order.end(),
                                   [&](uint64_t element) { return checksum_of(element) < cursor; });
  for (; next != order.end(); ++next) {
    const bool is_full = page.positions.size() >= std::max<uint64_t>(count, 1);
    if (is_full && checksum_of(*next) != checksum_of(next[-1])) break;
    page.positions.push_back(static_cast<uint32_t>(*next));
  }
  if (next != order.end()) page.next_cursor = checksum_of(*next);
  return page;
}

// This is the beginning of a Fisher-Yates shuffle, which remembers only the positions that it has moved.
ChosenPositions sample_of_entries(const EntryTable& entries, uint64_t seed, uint64_t count) {
  SeededRandom random(seed);
  std::unordered_map<size_t, size_t> moved;
  const auto position_at = [&moved](size_t place) { return moved.try_emplace(place, place).first->second; };
  ChosenPositions sample;
  for (size_t place = 0; place < std::min<uint64_t>(count, entries.size()); ++place) {
    const size_t other = place + random.below(entries.size() - place);
    sample.positions.push_back(position_at(other));
    moved[other] = position_at(place);
  }
  return sample;
}

void add_chosen_entries(TypedState& state, const PartialRead& read, OperationResult& result) {
  const EntryTable& entries = state.entries = state.entries.settled();
  const auto first = static_cast<uint64_t>(read.first);
  const ChosenPositions chosen =
      read.what == PartialRead::Of::kPage     ? page_of_entries(entries, first, read.count)
      : read.what == PartialRead::Of::kSample ? sample_of_entries(entries, first, read.count)
                                              : all_positions(entries);
  if (read.what == PartialRead::Of::kPage) result.number = static_cast<int64_t>(chosen.next_cursor);
  result.value->entries.reserve(chosen.positions.size());
  for (const size_t position : chosen.positions) {
    result.value->entries.push_back(
        {std::string(entries.name_at(position)),
         read.with_values ? entries.text_at(position, state.seen.retired()) : ""});
  }
}

}  // namespace

OperationResult read_state(std::optional<TypedState>& state, const Operation& read) {
  if (!state || !state->exists()) return {};
  if (read.kind == Operation::Kind::kRead) return {.number = 1, .value = value_of(*state)};
  const std::optional<PartialRead> part = partial_read_in(read);
  CHECK(part.has_value());
  OperationResult result{.value = Value{.type = state->type, .expires_at_ms = state->expires_at_ms}};
  if (state->type == ValueType::kString) {
    const ValueBytes text = text_of(state->cell);
    result.number = std::ssize(text.view());
    if (part->what == PartialRead::Of::kBytes)
      result.value->bytes = range_of_bytes(text, part->first, part->last);
    return result;
  }
  result.number = static_cast<int64_t>(state->entries.size());
  if (part->what == PartialRead::Of::kNamedEntries) {
    result.value->entries = named_entries(*state, read.entries, part->with_values);
  } else if (part->what > PartialRead::Of::kNamedEntries) {
    add_chosen_entries(*state, *part, result);
  }
  return result;
}

// Whatever a record holds can be read once, so only the results before the last one are limited.
Result<UpdateOutcome> read_joined(const Record& record, std::span<const Operation> reads, uint64_t now_ms) {
  Result<std::optional<TypedState>> state = joined_state(record, now_ms);
  if (!state.ok()) return state.status();
  UpdateOutcome outcome{.now_ms = now_ms};
  size_t bytes = 0;
  for (const Operation& read : reads) {
    if (!outcome.results.empty()) bytes += result_bytes(outcome.results.back());
    if (bytes > kImportBytesMax)
      return too_large(
          cat("the results would exceed ", human_bytes(kImportBytesMax), ": ask for less at once"));
    outcome.results.push_back(read_state(*state, read));
  }
  return outcome;
}

Result<UpdateOutcome> read_joined(const Record& record, std::string_view encoded_reads, uint64_t now_ms) {
  const Result<std::vector<Operation>> reads = decode_reads(encoded_reads);
  if (!reads.ok()) return reads.status();
  return read_joined(record, *reads, now_ms);
}

std::optional<TypedState> state_to_read(const std::optional<Value>& value) {
  if (!value) return std::nullopt;
  TypedState state = state_with_entries(value->type, value->entries, {Actor{NodeId{1}, Boot{1}}, 1}, 1);
  state.cell = {value->bytes, 1};
  state.expires_at_ms = value->expires_at_ms;
  return state;
}

size_t result_bytes(const OperationResult& result) {
  if (!result.value) return 0;
  size_t bytes = result.value->bytes.size();
  for (const ValueEntry& entry : result.value->entries)
    bytes += entry.name.size() + entry.value.size() + kResultEntryCost;
  return bytes;
}

}  // namespace ringkv
