#include "replication/coordinator/stamp_draft.h"

#include <memory>
#include <utility>
#include <variant>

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

// Completes a draft for each kind of write.
struct Drafter {
  const ClientPut& put;
  const StampSetting& setting;
  StampDraft& draft;

  WallMicros doubt() const { return static_cast<WallMicros>(setting.clock_doubt.count()); }

  Status operator()(PutValue& value) const {
    const uint64_t ttl_ms = put.ttl_ms.value_or(setting.bucket.ttl_ms);
    draft.stamp.value = std::move(value.bytes);
    if (ttl_ms != 0) draft.stamp.expires_at_ms = milliseconds(setting.arrival.wall_now + doubt()) + ttl_ms;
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
    Result<WholeKey> whole = decode_import(put.key, std::exchange(encoded.bytes, {}));
    if (!whole.ok()) return whole.status();
    if (whole->type != ValueType::kString && draft.stamp.conflict == Conflict::kLastWriterWins) {
      return with_key(put, StatusCode::kInvalidArgument,
                      "a last-writer-wins bucket drops concurrent writes, so it has no hashes or sets");
    }
    draft.stamp.imported = std::make_shared<const WholeKey>(*std::move(whole));
    return {};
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

Status check_encoding(const ClientPut& put) {
  if (const auto* update = std::get_if<EncodedUpdate>(&put.change))
    return decode_update(update->bytes).status();
  if (const auto* whole = std::get_if<EncodedImport>(&put.change))
    return decode_import(put.key, whole->bytes).status();
  return {};
}

}  // namespace ringkv
