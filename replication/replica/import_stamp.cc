#include "replication/replica/import_stamp.h"

#include <utility>

#include "replication/replica/stamp_rules.h"
#include "ringkv/whole_key_types.h"
#include "storage/typed/state_codec.h"

namespace ringkv {

std::string fresh_state(const WholeKey& whole, const Version& version) {
  TypedState state{.type = whole.type, .expires_at_ms = version.expires_at_ms, .expiry_time = version.time};
  state.seen.raise(version.dot.actor, version.dot.counter);
  for (const ValueEntry& entry : whole.entries) {
    Add add{version.dot};
    if (whole.type == ValueType::kHash) add.cell = {.base = entry.value, .base_time = version.time};
    state.entries[entry.name] = {std::move(add)};
  }
  return encode_state(state);
}

Record imported_record(const StampPut& put, Record current, RecordStore& store, WallMicros wall_now) {
  const WholeKey& whole = *put.imported;
  StampPut first = put;
  first.expires_at_ms = whole.siblings.front().expires_at_ms;
  first.value = whole.siblings.front().value;
  if (whole.type != ValueType::kString) first.kind = typed_kind(whole.type);
  const Dot first_dot = store.next_dot();
  Record record = stamped_record(first, std::move(current), first_dot, store.highest_time(), wall_now);
  if (whole.type != ValueType::kString) {
    for (Version& version : record.versions) {
      if (version.dot == first_dot) version.value = fresh_state(whole, version);
    }
  }
  for (auto next = whole.siblings.begin() + 1; next != whole.siblings.end(); ++next)
    stamp_sibling(put, {.expires_at_ms = next->expires_at_ms, .value = next->value}, store.next_dot(),
                  record);
  if (put.conflict == Conflict::kLastWriterWins) keep_winner(record);
  return record;
}

}  // namespace ringkv
