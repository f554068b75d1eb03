#include "replication/replica/update_stamp.h"

#include <algorithm>
#include <utility>

#include "base/plants.h"
#include "base/ring/stored_bucket.h"
#include "base/text.h"
#include "storage/record/storage_key.h"

namespace ringkv {
namespace {

// A version that the floor covers and the record lacks was replaced here, even if its tombstone is gone.
void add_what_was_read(const StampPut& put, Record& current, const RecordStore& store) {
  const Record& read = put.update->read;
  if (!needs_present_value(put.update->update)) return current.context.join(read.context);
  for (const Version& version : read.versions) {
    if (store.floor_covers(put.place.partition, version.dot))
      current.context.vector.raise(version.dot.actor, version.dot.counter);
  }
  if (planted(Plant::kUpdateIgnoresFloor) && current.versions.empty()) current.context.vector = {};
  current = merge(current, read);
  if (put.conflict == Conflict::kLastWriterWins) keep_winner(current);
}

}  // namespace

Result<AppliedUpdate> prepare_update(StampPut& put, Record& current, const RecordStore& store,
                                     WallMicros wall_now) {
  const StampUpdate& asked = *put.update;
  if (!planted(Plant::kUpdateWithoutRead)) add_what_was_read(put, current, store);
  const RetiredBoots& retired = store.retired();
  const Mark mark = store.floors().floor(put.place.partition).highest_mark();
  // A batch is appended only when every owner has closed the one before.
  Mark foldable = retired.before(mark);
  if (planted(Plant::kFoldEarly)) foldable = mark;
  if (planted(Plant::kFoldUnclosed)) foldable = retired.head();
  // stamped_record() gives the version this dot and this time.
  UpdateMoment moment{.dot = {store.actor(), store.counter() + 1},
                      .time = next_time(wall_now, current.context, nullptr,
                                        {.vector = {}, .highest_time = store.highest_time()}),
                      .now_ms = wall_now / 1000,
                      .doubt_ms = asked.doubt_ms,
                      .bucket_ttl_ms = asked.bucket_ttl_ms,
                      .conflict = put.conflict,
                      .retired = &retired,
                      .mark = mark,
                      .foldable = foldable,
                      .programs = asked.programs};
  if (planted(Plant::kSetMarkFromList)) moment.mark = retired.head();
  Result<AppliedUpdate> applied = apply_update(asked.update, current, moment);
  if (!applied.ok()) {
    const Status& why = applied.status();
    // The replica names the key of a damaged record itself.
    return why.code() == StatusCode::kCorruption
               ? why
               : why.with_message(
                     cat("key ", display_key(put.key), ": ", why.message(), "; nothing was written"));
  }
  if (applied->percent_of_limit >= kNearlyFullPercent && asked.programs != nullptr)
    asked.programs->on_nearly_full(plain_bucket(bucket_in(put.place.storage_key)), put.key,
                                   applied->percent_of_limit);
  put.context.reset();
  put.kind = applied->kind;
  put.value = std::move(applied->value);
  put.expires_at_ms = applied->expires_at_ms;
  return applied;
}

std::optional<Record> record_to_confirm(const StampUpdate& update, Record current) {
  const std::vector<Version>& read = update.read.versions;
  const auto same_dot = [](const Version& a, const Version& b) { return a.dot == b.dot; };
  const bool is_as_read =
      std::equal(read.begin(), read.end(), current.versions.begin(), current.versions.end(), same_dot);
  if (planted(Plant::kAnswerUnconfirmedUpdate)) return std::nullopt;
  if (is_as_read && update.confirmed) return std::nullopt;
  // Without versions, the context is little more than this node's floor, which the others need not store.
  if (current.versions.empty()) current.context = update.read.context;
  if (current.context.vector.empty()) return std::nullopt;
  return current;
}

}  // namespace ringkv
