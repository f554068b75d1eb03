#include "replication/replica/import_stamp.h"

#include <utility>

#include "base/environment/random.h"
#include "replication/replica/stamp_rules.h"
#include "ringkv/whole_key_types.h"
#include "storage/typed/state_codec.h"

namespace ringkv {

namespace {

// Siblings join to the union of their entries only if neither has seen the adds of the other. So each part
// gets an actor of its own, which nothing else uses.
Dot dot_of_import_part(const Dot& version) {
  const uint64_t boot = SeededRandom(SeededRandom(version.actor.boot.value).next() + version.counter).next();
  return {{version.actor.node, Boot{boot}}, 1};
}

}  // namespace

ValueBytes fresh_state(const WholeKey& whole, const Dot& dot, HybridTime time) {
  return encode_state(state_with_entries(whole.type, whole.entries, dot, time));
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
    const Dot of_entries = put.imports_part ? dot_of_import_part(first_dot) : first_dot;
    for (Version& version : record.versions) {
      if (version.dot == first_dot) version.value = fresh_state(whole, of_entries, version.time);
    }
  }
  for (auto next = whole.siblings.begin() + 1; next != whole.siblings.end(); ++next)
    stamp_sibling(put, {.expires_at_ms = next->expires_at_ms, .value = next->value}, store.next_dot(),
                  record);
  if (put.conflict == Conflict::kLastWriterWins) keep_winner(record);
  return record;
}

}  // namespace ringkv
