#include "replication/coordinator/stamp_draft.h"

#include <memory>
#include <utility>
#include <variant>

#include "base/limits.h"
#include "base/plants.h"
#include "base/requests/whole_key_codec.h"
#include "base/text.h"
#include "replication/coordinator/scoped_operation.h"

namespace ringkv {
namespace {

Status with_key(const ClientPut& put, StatusCode code, std::string_view message) {
  return {code, cat("key ", display_key(put.key), ": ", message)};
}

// What its client has seen goes into the stamp.
Status take_contexts(const ClientPut& put, KeyTag tag, StampPut& stamp) {
  if (put.context) {
    stamp.context = CausalContext();
    stamp.has_client_context = put.is_delete() || std::holds_alternative<PutValue>(put.change);
    if (!put.context->empty()) {
      Result<CausalContext> context = decode_client_context(*put.context, tag);
      if (!context.ok()) return context.status();
      stamp.context = std::move(*context);
    }
  } else if (!put.seen.empty()) {
    Result<CausalContext> seen = decode_client_context(put.seen, tag);
    if (!seen.ok()) return seen.status();
    stamp.seen = std::move(*seen);
  }
  return {};
}

Status take_import(WholeKey whole, StampPut& stamp) {
  if (whole.type != ValueType::kString && stamp.conflict == Conflict::kLastWriterWins) {
    return invalid_argument(
        cat("key ", display_key(whole.key),
            ": a last-writer-wins bucket drops concurrent writes, so it has no hashes or sets"));
  }
  stamp.imported = std::make_shared<const WholeKey>(std::move(whole));
  return {};
}

// Completes a draft for each kind of write.
struct Drafter {
  const ClientPut& put;
  const StampSetting& setting;
  StampDraft& draft;

  WallMicros doubt() const { return static_cast<WallMicros>(setting.clock_doubt.count()); }

  Status operator()(PutValue& value) const {
    draft.stamp.value = std::move(value.bytes);
    draft.stamp.expires_at_ms =
        expiry_of_put(put, setting.bucket.ttl_ms, milliseconds(setting.arrival.wall_now + doubt()));
    return {};
  }

  Status operator()(Delete&) const {
    draft.stamp.kind = VersionKind::kTombstone;
    return {};
  }

  Status operator()(EncodedUpdate& encoded) const {
    const size_t bytes = bytes_of(put);
    Result<Update> update = decode_update(std::exchange(encoded.bytes, {}));
    if (!update.ok()) return with_key(put, update.status().code(), update.status().message());
    update->joins_siblings = encoded.joins_siblings;
    draft.update = StampUpdate{*std::move(update), bytes, milliseconds(doubt()), setting.bucket.ttl_ms};
    draft.update->programs = setting.programs;
    draft.stamp.context.reset();
    draft.stamp.seen = {};
    return {};
  }

  Status operator()(EncodedAtomic&) const {
    return with_key(put, StatusCode::kInvalidArgument, "an atomic write needs a consistent bucket");
  }

  Status operator()(EncodedImport& encoded) const {
    draft.stamp.imports_part = is_part_of_import(encoded.bytes);
    Result<WholeKey> whole = decode_import(put.key, std::exchange(encoded.bytes, {}));
    if (!whole.ok()) return whole.status();
    return take_import(*std::move(whole), draft.stamp);
  }

  // Every key is checked before the first stamp. The versions name no operation, because a run that is
  // repeated gives the same state.
  Status operator()(EncodedRun& encoded) const {
    Result<std::vector<WholeKey>> keys = decode_run(std::exchange(encoded.bytes, {}));
    if (!keys.ok()) return keys.status();
    draft.stamp.operation = {};
    draft.stamp.seen = {};
    draft.stamp.sync = true;
    draft.run.reserve(keys->size());
    for (WholeKey& whole : *keys) {
      StampPut& stamp = draft.run.emplace_back(draft.stamp);
      if (Status status = place_in_run(whole.key, stamp); !status.ok()) return status;
      if (Status status = take_import(std::move(whole), stamp); !status.ok()) return status;
    }
    return {};
  }

  Status place_in_run(const std::string& key, StampPut& stamp) const {
    if (setting.bucket.separator) {
      if (Status status = check_ordered_key(key); !status.ok()) return status;
    }
    stamp.key = key;
    stamp.place = place_of(setting.placement, stamp.bucket, key);
    bool is_elsewhere = stamp.place.partition != setting.place.partition;
    if (planted(Plant::kRunOfTwoPartitions)) is_elsewhere = false;
    if (!is_elsewhere) return {};
    return invalid_argument(cat("key ", display_key(key), " is not in the partition of its bulk import"));
  }
};

}  // namespace

Result<StampDraft> draft_stamp(ClientPut& put, const StampSetting& setting) {
  StampDraft draft{{.place = setting.place,
                    .bucket = setting.bucket.stored_name(),
                    .key = put.key,
                    .operation = scoped_operation(put).stored(),
                    .conflict = conflict_of(setting.bucket),
                    .sync = put.durability.value_or(setting.durability) == Durability::kSynced,
                    .deadline = setting.arrival.deadline,
                    .ignore_size_limit = put.ignore_size_limit}};
  if (const Status status = take_contexts(put, setting.place.tag, draft.stamp); !status.ok())
    return with_key(put, StatusCode::kInvalidArgument, status.message());
  if (Status status = std::visit(Drafter{put, setting, draft}, put.change); !status.ok()) return status;
  return draft;
}

}  // namespace ringkv
