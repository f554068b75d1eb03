#include "replication/replica/stamp_rules.h"

#include <algorithm>
#include <utility>

#include "base/plants.h"
#include "base/ring/stored_bucket.h"
#include "base/text.h"
#include "ringkv/whole_key_types.h"
#include "storage/typed/renewed_values.h"

namespace ringkv {
namespace {

HybridTime latest_claimed(HybridTime highest_time, WallMicros wall_now) {
  return std::max<HybridTime>(highest_time, wall_now) + kClaimedAheadMicrosMax;
}

// Other keys share the group's leaf. The margin lets a group reach its limit beside them.
bool is_beyond_margin(uint64_t size, uint64_t limit) { return size >= limit + limit / 10; }

// The writer has seen these values, although they have got a new expiry since. Their dots can't go into its
// context, which would then also cover the earlier dots of their actors.
void drop_seen_values(const CausalContext& writer, Record& record) {
  if (planted(Plant::kExpiryHidesValue)) return;
  std::erase_if(record.versions, [&](const Version& version) {
    if (writer.covers(version.dot) || !has_seen_value(writer, version)) return false;
    record.context.vector.raise(version.dot.actor, version.dot.counter);
    return true;
  });
}

}  // namespace

void drop_unknown_marks(StampPut& put, const RetiredBoots& retired) {
  VersionVector& claimed = (put.context ? *put.context : put.seen).vector;
  claimed.read_marks_by(&retired);
  const uint64_t number = claimed.has_marks() ? claimed.entries().front().counter : 0;
  put.had_unknown_mark = claimed.drop_unknown_marks();
  if (planted(Plant::kMarkByNumber) && put.had_unknown_mark) {
    Mark own = retired.head();
    while (own.number > number) own = retired.before(own);
    claimed.add_mark(own);
  }
}

// Contexts aren't secret, and one that claims the end of time would stop this store's time for good. But an
// honest one may come from a node whose clock was wrong by days: in a bucket of siblings its time tells
// nothing and is left out (stamped_record), and where time decides the put can be tried again.
Status check_claims(const StampPut& put, const StampingLife& life, WallMicros wall_now) {
  const CausalContext& claimed = put.context ? *put.context : put.seen;
  if (claimed.vector.counter_of(life.actor) > life.counter) {
    return invalid_argument(cat("key ", display_key(put.key),
                                ": the context names a version that was never written: get the key again"));
  }
  if (put.conflict == Conflict::kSiblings ||
      claimed.highest_time <= latest_claimed(life.highest_time, wall_now))
    return {};
  return unavailable(
      cat("key ", display_key(put.key),
          ": its context was written by a clock that is more than a day ahead of this node's, and ",
          "in this bucket the later time wins: nothing was written; correct the clocks"));
}

size_t payload_bytes(const StampPut& put) {
  if (put.update != nullptr) return put.update->bytes;
  if (put.imported == nullptr) return put.value.size();
  size_t bytes = 0;
  for (const Sibling& sibling : put.imported->siblings) bytes += sibling.value.size();
  for (const ValueEntry& entry : put.imported->entries) bytes += entry.name.size() + entry.value.size();
  return bytes;
}

Status check_size(const StampPut& put, const RecordHead& before, const Record& after) {
  const bool is_import = put.imported != nullptr;
  // The siblings that stay may be older values, which the put would have replaced by the mark.
  const size_t siblings_max = is_import ? kImportSiblingsMax : kSiblingsMax * (put.had_unknown_mark ? 2 : 1);
  if (after.versions.size() > siblings_max && after.versions.size() >= before.dots.size()) {
    return too_many_siblings(cat("key ", display_key(put.key), " has ", before.dots.size(),
                                 " siblings, which is the limit: get it and put one value with its context"));
  }
  if (!within_limits(after)) {
    return invalid_argument(cat("key ", display_key(put.key), ": the context names more than ",
                                kContextActorsMax, " runs of nodes: get the key again"));
  }
  const uint64_t bytes = content_bytes(put.key, after);
  if (bytes > (is_import ? kImportBytesMax + kKeyBytesMax : kRecordBytesMax) &&
      bytes >= before.content_bytes) {
    return too_many_siblings(cat("key ", display_key(put.key), " would hold ", human_bytes(bytes),
                                 " of siblings: get it and put one value with its context"));
  }
  return {};
}

uint64_t limited_bytes(const RecordHead& head, const RecordStore& store) {
  return head.marker || store.expired().includes(head) ? 0 : head.content_bytes;
}

Status check_group_size(const StampPut& put, const RecordHead& before, const Record& after,
                        const RecordStore& store, const LeafLimits& limits) {
  if (put.imported != nullptr || put.kind == VersionKind::kTombstone || !bucket_separator(put.bucket))
    return {};
  const uint64_t bytes_before = limited_bytes(before, store);
  if (content_bytes(put.key, after) <= bytes_before) return {};
  const GroupSize size = group_size_in(store.leaves(), store.markers(), store.expired(), put.place.leaf);
  const bool has_too_many = bytes_before == 0 && is_beyond_margin(size.keys, limits.group_keys_max);
  if (!has_too_many && !is_beyond_margin(size.bytes, limits.group_bytes_max)) return {};
  return too_large(
      cat("key ", display_key(put.key), ": its group is full (the limit is ",
          has_too_many ? cat(limits.group_keys_max, " keys") : human_bytes(limits.group_bytes_max),
          "): add a month or a number to the group's name, or delete some of its keys"));
}

bool replaces_all(const std::optional<CausalContext>& context, const std::vector<Dot>& dots) {
  if (!context) return true;  // a blind put takes all that its coordinator holds
  return std::all_of(dots.begin(), dots.end(), [&](const Dot& dot) { return context->covers(dot); });
}

Record stamped_record(const StampPut& put, Record current, const Dot& dot, HybridTime highest_time,
                      WallMicros wall_now) {
  CausalContext writer = put.context ? *put.context : put.seen;
  if (put.conflict == Conflict::kSiblings) writer.highest_time = 0;  // else check_claims has bounded it
  Stamp stamp;
  stamp.version.dot = dot;
  stamp.version.kind = put.kind;
  stamp.version.time =
      next_time(wall_now, current.context, &writer, {.vector = {}, .highest_time = highest_time});
  stamp.version.expires_at_ms = put.expires_at_ms;
  stamp.version.value = put.value;
  stamp.version.operation = put.operation;
  if (put.context) {
    drop_seen_values(writer, current);
    stamp.context = std::move(writer);
  } else {
    current.context.join(writer);
  }
  return stamped(std::move(current), std::move(stamp), put.conflict);
}

// The version is added in place, because stamped() would copy the whole record for each one.
void stamp_sibling(const StampPut& put, Version version, const Dot& dot, Record& record) {
  record.context.vector.raise(dot.actor, dot.counter);
  if (!planted(Plant::kImportWithOneTime)) ++record.context.highest_time;
  version.dot = dot;
  version.time = record.context.highest_time;
  version.operation = put.operation;
  const auto behind = std::find_if(record.versions.begin(), record.versions.end(),
                                   [&dot](const Version& other) { return dot < other.dot; });
  record.versions.insert(behind, std::move(version));
}

}  // namespace ringkv
