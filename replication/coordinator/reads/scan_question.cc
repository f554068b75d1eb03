#include "replication/coordinator/reads/scan_question.h"

#include <algorithm>
#include <limits>
#include <optional>
#include <string>
#include <utility>

#include "base/plants.h"
#include "base/requests/key_cursor.h"
#include "base/text.h"
#include "replication/protocol/arrival.h"
#include "replication/protocol/quorum.h"
#include "storage/record/storage_key.h"

namespace ringkv {
namespace {

constexpr size_t kCursorBytesMax = kKeyBytesMax + 128;  // token, bucket, key

std::optional<std::string> position_of_cursor(std::string_view cursor, const BucketDescription& bucket,
                                              const RingView& view) {
  if (!cursor.starts_with(kKeyCursorMark)) return from_base64(cursor);
  const std::optional<std::string> key = from_base64(cursor.substr(kKeyCursorMark.size()));
  if (!key || key->empty()) return std::nullopt;
  return view.place(bucket.stored_name(), *key).storage_key;
}

Status check_lengths(const ClientScan& scan, std::string_view after) {
  if (scan.prefix.size() > kKeyBytesMax || after.size() > kCursorBytesMax)
    return too_large("the scan's prefix or cursor is longer than any key");
  const size_t first_key_bytes = scan.exported ? scan.exported->first_key.size() : 0;
  if (std::max({scan.from.size(), scan.until.size(), first_key_bytes}) > kKeyBytesMax)
    return too_large(cat("a bound of a scan has at most ", kKeyBytesMax, " bytes"));
  return {};
}

Status check_export(const ClientScan& scan, const ExportRange& range, std::string_view after) {
  if (range.salvage && (range.cut != 0 || range.all_acknowledged))
    return invalid_argument("an export that salvages can't promise a moment or all acknowledged writes");
  if (scan.has_range_options()) return invalid_argument("an export takes no from, until or reverse");
  if (range.selection && (!scan.prefix.empty() || !range.first_key.empty() || !scan.values || range.salvage))
    return invalid_argument("an export with fingerprints reads whole tokens with their values from a quorum");
  if (std::max(range.first_token, token_at(after)) > range.last_token)
    return invalid_argument("the first token or the cursor of the export lies behind its last token");
  return {};
}

// A bound is a whole key. One outside the group would select all keys or none, whatever its writer has meant.
Status check_bounds_in_group(const ClientScan& scan, const BucketDescription& bucket) {
  const std::string group = std::string(group_of_key(scan.prefix, bucket.separator)) + *bucket.separator;
  const auto check = [&group](std::string_view name, const std::string& bound) {
    if (bound.empty() || bound.starts_with(group)) return Status();
    return invalid_argument(cat("the scan's bound `", name, "` is ", display_key(bound),
                                ", which lies outside its group; a bound is a whole key, so it begins with ",
                                display_key(group)));
  };
  if (Status status = check("from", scan.from); !status.ok()) return status;
  return scan.until == position_behind_prefix(group) ? Status() : check("until", scan.until);
}

// An empty position is no bound.
void narrow(ScanBounds& bounds, const std::string& lower, const std::string& upper) {
  if (lower > bounds.lower) bounds.lower = lower;
  if (!upper.empty() && (bounds.upper.empty() || upper < bounds.upper)) bounds.upper = upper;
}

ScanBounds bounds_in_group(const ClientScan& scan, Token group, std::string_view bucket) {
  const auto position_of = [&](const std::string& key) {
    return key.empty() ? std::string() : storage_key(group, bucket, key);
  };
  ScanBounds bounds{.lower = position_of(scan.prefix), .reverse = scan.reverse};
  bounds.upper = position_behind_prefix(bounds.lower);
  narrow(bounds, position_of(scan.from), position_of(scan.until));
  return bounds;
}

// It is empty behind the last token of the ring.
std::string position_behind(Token token) {
  return token == std::numeric_limits<Token>::max() ? std::string() : position_before(token + 1);
}

void narrow_to_export(ScanBounds& bounds, const ExportRange& range, std::string_view bucket) {
  narrow(bounds, storage_key(range.first_token, bucket, range.first_key), position_behind(range.last_token));
}

// The owners that this bucket needs are enough for every bucket of the ring.
BucketDescription strictest_bucket(const RingView& view) {
  const uint32_t majority = majority_of(static_cast<uint32_t>(view.ring().read_list(0).size()));
  BucketDescription strictest{
      .name = "", .read_quorum = 1, .write_quorum = std::numeric_limits<uint32_t>::max()};
  for (const BucketDescription& bucket : view.ring().description().buckets) {
    const RequestScope scope = *scope_of(view, bucket, {Scope::kGlobal});
    const uint32_t r = scope.default_r(bucket);
    const uint32_t w = scope.default_w(bucket);
    strictest.read_quorum = std::max(strictest.read_quorum, r == 0 ? majority : r);
    strictest.write_quorum = std::min(strictest.write_quorum, w == 0 ? majority : w);
  }
  return strictest;
}

Status apply_selection(const ExportRange& range, const RingView& view, ScanRequest::Question& question) {
  if (view.ring().epoch() < range.selection->epoch)
    return unavailable(cat(view.name_of(view.self()), " doesn't have the ring of the backup yet"));
  question.bounds = {position_before(range.first_token), position_behind(range.last_token)};
  if (!range.selection->all_buckets) return {};
  question.quorums = strictest_bucket(view);
  question.scope = {};
  return {};
}

}  // namespace

Status check_reads_one_group(const BucketDescription& bucket, std::string_view prefix,
                             std::string_view options) {
  if (names_group(prefix, bucket.separator)) return {};
  if (!bucket.separator) {
    return invalid_argument(
        cat("a scan with ", options, " needs an ordered bucket, and ",
            bucket.name.empty() ? "the default bucket" : "bucket " + display_key(bucket.name),
            " is not ordered; `kvctl bucket create NAME --separator /` creates one"));
  }
  const std::string separator = separator_text(bucket.separator);
  return invalid_argument(cat("a scan with ", options, " reads one group, so its prefix must contain ",
                              display_key(separator), ", the separator of bucket ", display_key(bucket.name),
                              ", as in ",
                              display_key((prefix.empty() ? "GROUP" : std::string(prefix)) + separator)));
}

Result<ScanRequest::Question> scan_question(const ClientScan& scan, const RingView& view) {
  const BucketDescription* bucket = view.ring().description().find_bucket(scan.bucket);
  if (bucket == nullptr) {
    return invalid_argument(cat("there is no bucket ", display_key(scan.bucket)))
        .with_reason(StatusReason::kNoSuchBucket);
  }
  std::optional<std::string> after = position_of_cursor(scan.after, *bucket, view);
  if (!after)
    return invalid_argument(cat("cursor ", display_key(scan.after), " is not one that a scan gave"));
  Status status = check_lengths(scan, *after);
  if (status.ok() && scan.counts && (scan.values || scan.exported || scan.has_range_options()))
    status = invalid_argument("a count takes only a bucket, a prefix and a scope");
  if (status.ok() && scan.exported) status = check_export(scan, *scan.exported, *after);
  if (status.ok() && scan.has_range_options())
    status = check_reads_one_group(*bucket, scan.prefix, "from, until or reverse");
  if (status.ok() && scan.has_range_options()) status = check_bounds_in_group(scan, *bucket);
  if (!status.ok()) return status;
  const Result<RequestScope> scope = scope_of(view, *bucket, scan.scope);
  if (!scope.ok()) return scope.status();

  const size_t limit = scan.limit == 0 ? ScanRequest::kEntriesMax : scan.limit;
  ScanRequest::Question question{.bucket = bucket->stored_name(),
                                 .prefix = scan.prefix,
                                 .after = *std::move(after),
                                 .limit = std::min(limit, ScanRequest::kEntriesMax),
                                 .values = scan.values,
                                 .conflict = conflict_of(*bucket),
                                 .exported = scan.exported,
                                 .scope = *scope,
                                 .lists_cursors = scan.lists_cursors,
                                 .counts = scan.counts,
                                 .packs_entries = scan.packs_entries && !scan.counts};
  if (names_group(scan.prefix, bucket->separator)) {
    const Token group = view.place(question.bucket, scan.prefix).token;
    question.group = group;
    question.bounds = bounds_in_group(scan, group, question.bucket);
  } else if (scan.exported) {
    question.after = std::max(question.after, position_before(scan.exported->first_token));
  }
  if (scan.selection() != nullptr) {
    if (status = apply_selection(*scan.exported, view, question); !status.ok()) return status;
  } else if (scan.exported && bucket->separator) {
    narrow_to_export(question.bounds, *scan.exported, question.bucket);
  }
  if (question.group && !question.after.empty() && !question.bounds.contains(question.after)) {
    return invalid_argument(
        cat("cursor ", display_key(scan.after),
            " lies outside the scan's range; use it with the bucket, prefix and bounds of "
            "the scan that gave it"));
  }
  return question;
}

ScanRequest::Question slot_question(const ScanRequest::Question& exported, std::string_view slot,
                                    const RingView& view) {
  const Place place = view.place(kSlotBucket, slot);
  ScanRequest::Question question{.bucket = std::string(kSlotBucket),
                                 .limit = 1,
                                 .values = true,
                                 .conflict = Conflict::kLastWriterWins,
                                 .deadline = exported.deadline,
                                 .retired = exported.retired,
                                 .group = place.token,
                                 .bounds = {place.storage_key, place.storage_key + '\0'},
                                 .cut = exported.cut};
  if (planted(Plant::kLiveSlot)) question.cut = nullptr;
  return question;
}

}  // namespace ringkv
