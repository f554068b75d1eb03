#include "replication/replica/import_stamp.h"

#include <algorithm>
#include <utility>

#include "base/plants.h"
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
  // The versions are added in place, because stamped() would copy the whole record for each of them.
  for (size_t i = 1; i < whole.siblings.size(); ++i) {
    const Dot dot = store.next_dot();
    record.context.vector.raise(dot.actor, dot.counter);
    if (!planted(Plant::kImportWithOneTime)) ++record.context.highest_time;
    const auto behind = std::find_if(record.versions.begin(), record.versions.end(),
                                     [&dot](const Version& version) { return dot < version.dot; });
    record.versions.insert(behind, {.dot = dot,
                                    .time = record.context.highest_time,
                                    .expires_at_ms = whole.siblings[i].expires_at_ms,
                                    .value = whole.siblings[i].value,
                                    .operation = put.operation});
  }
  if (put.conflict == Conflict::kLastWriterWins) keep_winner(record);
  return record;
}

}  // namespace ringkv
