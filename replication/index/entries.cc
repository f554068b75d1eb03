#include "replication/index/entries.h"

#include <algorithm>
#include <bit>
#include <utility>

#include "base/plants.h"
#include "base/text.h"
#include "replication/atomic/intent.h"
#include "replication/index/terms.h"
#include "storage/record/record_codec.h"
#include "storage/record/storage_key.h"
#include "storage/typed/typed_state.h"

namespace ringkv {
namespace {

void add_value_of(const BucketDescription& bucket, const Version& version, std::vector<ValueFields>& values) {
  if (version.kind == VersionKind::kTombstone || version.expires_at_ms == kMarkerExpiryMs) return;
  if (planted(Plant::kIndexByClock) && version.expires_at_ms != 0) return;
  if (version.kind == VersionKind::kValue)
    return values.push_back(ValueFields::of_json(bucket.indexes, version.value));
  // An update such as a new expiry turns a string into a cell, which gets still show as that string.
  const Result<TypedState> state = state_of(version);
  if (!state.ok()) return;
  const Value value = value_of(*state);
  values.push_back(
      value.type == ValueType::kString
          ? ValueFields::of_json(bucket.indexes, value.bytes)
          : ValueFields::of_typed(bucket.indexes, value.type, value.entries, bucket.is_consistent()));
}

bool has_entry_in(const IndexDescription& index, const IndexEntries& entries) {
  const auto first = entries.lower_bound(entry_prefix(index.id));
  return first != entries.end() && index_of_entry(*first) == index.id;
}

std::string displayed_key_in(std::string_view storage_key) {
  return display_key(parse_storage_key(storage_key).value_or(StorageKeyParts()).key);
}

}  // namespace

std::string entry_prefix(uint64_t index) {
  std::string prefix;
  ByteWriter(prefix).u64(std::byteswap(index));
  return prefix;
}

uint64_t index_of_entry(std::string_view entry) { return std::byteswap(ByteReader(entry).u64()); }

std::vector<ValueFields> values_in_record(const BucketDescription& bucket, std::string_view record) {
  std::vector<ValueFields> values;
  if (record.empty()) return values;
  const Result<Record> decoded = decode_record(record);
  if (!decoded.ok()) return values;
  for (const Version& version : decoded->versions) {
    bool may_show_present = true;
    if (planted(Plant::kIndexIntentOnly)) may_show_present = !has_intent(version);
    if (may_show_present) add_value_of(bucket, version, values);
    if (planted(Plant::kIndexIgnoresIntent)) continue;
    if (has_intent(version)) {
      const std::optional<Version> next =
          settled_version(version, {AtomicStep::Kind::kApply, intent_holder(version)});
      if (next) add_value_of(bucket, *next, values);
    }
    if (planted(Plant::kIndexFirstSibling)) break;
  }
  return values;
}

std::optional<std::string> entry_of(const IndexDescription& index, const ValueFields& value, Token token,
                                    std::string_view key) {
  std::string entry = entry_prefix(index.id);
  if (!value.append_terms(index, entry)) return std::nullopt;
  ByteWriter(entry).u64(std::byteswap(token));
  entry += key;
  return entry;
}

IndexEntries entries_of(const BucketDescription& bucket, const std::vector<ValueFields>& values,
                        std::string_view storage_key) {
  IndexEntries entries;
  const std::optional<StorageKeyParts> parts = parse_storage_key(storage_key);
  if (!parts) return entries;
  for (const IndexDescription& index : bucket.indexes) {
    for (const ValueFields& value : values) {
      if (std::optional<std::string> entry = entry_of(index, value, parts->token, parts->key))
        entries.insert(*std::move(entry));
    }
  }
  return entries;
}

DueEntries::DueEntries(const BucketDescription& bucket, std::string_view storage_key, std::string_view record)
    : values(values_in_record(bucket, record)),
      entries(entries_of(bucket, values, storage_key)),
      record_bytes(record.size()) {}

std::string DueEntries::entry_value() const { return {static_cast<char>(std::bit_width(record_bytes))}; }

void DueEntries::add_to(const IndexDescription& index, std::string_view storage_key,
                        IndexCounts& counts) const {
  if (values.empty()) return;
  ++counts.keys;
  if (has_entry_in(index, entries)) return;
  ++counts.skipped;
  if (!counts.skipped_key.empty()) return;
  counts.skipped_key = displayed_key_in(storage_key);
  counts.why_skipped = values.front().why_skipped(index);
}

// The cause stays when its key goes, because other skipped keys probably share it.
void DueEntries::take_from(const IndexDescription& index, std::string_view storage_key,
                           IndexCounts& counts) const {
  if (values.empty()) return;
  counts.keys -= std::min<uint64_t>(counts.keys, 1);
  if (has_entry_in(index, entries)) return;
  counts.skipped -= std::min<uint64_t>(counts.skipped, 1);
  if (counts.skipped_key == displayed_key_in(storage_key)) counts.skipped_key.clear();
}

std::optional<EntryTarget> target_of_entry(const IndexDescription& index, std::string_view entry) {
  if (!entry.starts_with(entry_prefix(index.id))) return std::nullopt;
  entry.remove_prefix(sizeof index.id);
  for (const IndexField& field : index.fields) {
    const std::optional<size_t> length = term_length(field, entry);
    if (!length) return std::nullopt;
    entry.remove_prefix(*length);
  }
  if (entry.size() <= sizeof(Token)) return std::nullopt;
  return EntryTarget{token_at(entry), entry.substr(sizeof(Token))};
}

}  // namespace ringkv
